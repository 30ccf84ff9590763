#include "peer/network/reception.hpp"

#include <utility>

namespace syncline::peer {

Reception::Reception(Context& context, Objects& objects, ssb::Node& node)
    : context_(context),
      objects_(objects),
      serving_(node.serve_guest_stream(kControlMethod,
                                       [this](ssb::Connection& connection, const Value::Array&,
                                              std::unique_ptr<ssb::Channel> channel) {
                                         begin(connection, std::move(channel));
                                       })) {}

bool Reception::accepts_guest(const PublicKey& key) const {
  const auto stranger = strangers_.find(key);
  return stranger == strangers_.end() ||
         context_.clock.now() - stranger->second >= tuning::kStrangerPause;
}

bool Reception::forget_strangers() { return !std::exchange(strangers_, {}).empty(); }

void Reception::begin(ssb::Connection& connection, std::unique_ptr<ssb::Channel> channel) {
  const auto visit = visits_.insert(visits_.end(), {connection, std::move(channel)});
  visit->channel->set_events(
      {.on_message = [this, visit](const ssb::Body& body) { receive(*visit, body.bytes); },
       .on_end = [this, visit](const Result<void>&) { visits_.erase(visit); }});
  // The answer to an empty list is a Have for each object that the guest shares with this peer.
  visit->channel->send({.bytes = encode_message(Hello{})});
  visit->channel->send({.bytes = encode_message(List{})});
  await_answers(*visit);
}

void Reception::await_answers(Visit& visit) {
  visit.barrier = visit.connection.call("whoami", {}, [this, &visit](const Result<Value>& answer) {
    if (!answer.ok()) return;
    // The entries may take longer than a call, since the guest reads them from its disk.
    if (!visit.url.empty()) return;
    if (strangers_.size() >= tuning::kRememberedKeysMax) strangers_.erase(strangers_.begin());
    strangers_[visit.connection.peer()] = context_.clock.now();
    visit.connection.close("unknown peer");
  });
}

void Reception::receive(Visit& visit, ByteView bytes) {
  const PublicKey& guest = visit.connection.peer();
  const Result<Message> message = decode_message(bytes);
  if (!message.ok()) return visit.connection.close(message.error().message());
  if (const auto* have = std::get_if<Have>(&*message); have != nullptr && visit.url.empty()) {
    const ObjectId id = object_id(context_.crypto, have->url);
    // A relay accepts more, but only from the peers that it knows.
    if (!objects_.is_involved_in(have->url)) return;
    const Object* const object = objects_.find(id);
    Want want{id, have->controls};
    std::erase_if(want.hashes,
                  [&](const Hash& hash) { return object && object->ledger().knows(hash); });
    if (want.hashes.empty()) return;
    visit.url = have->url;
    visit.channel->send({.bytes = encode_message(want)});
  } else if (const auto* entries = std::get_if<Entries>(&*message);
             entries != nullptr && entries->url == visit.url) {
    Result<std::vector<Entry>> decoded = unpack_entries(context_.crypto, entries->packed);
    if (!decoded.ok()) return objects_.report(visit.url, guest, decoded.error());
    objects_.receive(visit.url, std::move(*decoded), guest);
    if (objects_.knows_member(guest)) visit.connection.close("it is a member");
  }
}

}  // namespace syncline::peer

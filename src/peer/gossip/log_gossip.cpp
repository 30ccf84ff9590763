#include "peer/gossip/log_gossip.hpp"

#include <utility>

#include "peer/wire.hpp"

namespace syncline::peer {

ssb::LogId gossip_id(const ObjectId& object, const LogId& log) {
  ssb::LogId id(text_of(object));
  return id.append(text_of(log.grant)).append(text_of(log.session));
}

LogGossip::LogGossip(Context& context, Objects& objects, Links& links, ssb::Node& node)
    : context_(context),
      objects_(objects),
      links_(links),
      node_(node),
      ebt_(node, *this, ssb::binary_ebt_format()) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
  // What is offered depends on the neighbour's hello, which precedes this on both sides.
  links.watch({.on_open =
                   [this](const PublicKey& neighbour) {
                     if (ssb::Connection* connection = node_.find(neighbour);
                         connection && connection->dialed())
                       ebt_.start(*connection);
                   },
               .on_closed = [this](const PublicKey& neighbour) { offered_.erase(neighbour); }});
  objects.on_room([this](const ObjectId& object) { refresh(object); });
}

void LogGossip::on_changed(Object& object, const Change& change) {
  for (const auto& [log, length] : change.logs.cut) ebt_.reset(gossip_id(object.id(), log), length);
  for (const auto& [log, length] : change.logs.grown)
    ebt_.advance(gossip_id(object.id(), log), length);
  if (change.reloaded) loading_.erase(object.id());
  if (change.affects_members()) refresh(object.id());
}

std::optional<LogGossip::Located> LogGossip::locate(const ssb::LogId& id) const {
  encoding::Reader in(view_of(id));
  Object* const object = objects_.find(read_array<ObjectId>(in));
  const LogId log{read_array<Hash>(in), read_array<decltype(LogId::session)>(in)};
  if (object == nullptr || in.failed() || !in.at_end()) return std::nullopt;
  return Located{object, log};
}

bool LogGossip::offers(const PublicKey& peer, const ssb::LogId& id) const {
  const auto found = locate(id);
  return found && links_.offers(peer, *found->object);
}

bool LogGossip::wants(const PublicKey& peer, const ssb::LogId& id) const {
  const auto found = locate(id);
  if (!found) return false;
  const Object& object = *found->object;
  return objects_.replicates(object) && links_.may_hold(peer, object) &&
         object.membership().limit(found->log) > 0;
}

bool LogGossip::is_author(const PublicKey& peer, const ssb::LogId& id) const {
  const auto found = locate(id);
  const PublicKey* const author =
      found ? found->object->membership().author_of(found->log) : nullptr;
  return author != nullptr && *author == peer;
}

ByteView LogGossip::read(const PublicKey& peer, const ssb::LogId& id, Sequence sequence) {
  const auto found = locate(id);
  const Entry* const entry =
      found ? found->object->ledger().find(Position{found->log, sequence}) : nullptr;
  if (entry == nullptr) return {};
  if (entry->size > tuning::kWholeEntryBytesMax) {
    if (std::exchange(offered_[peer][id], sequence) != sequence)
      links_.send(peer, Offer{found->object->url(), entry->hash, entry->size});
    return {};
  }
  if (entry->has_payload()) return *entry->bytes;
  if (const ObjectId object = found->object->id(); loading_.insert(object).second)
    found->object->with_payloads([this, object] {
      loading_.erase(object);
      refresh(object);
    });
  return {};
}

Result<Entry> LogGossip::decode_at(ByteView bytes, const Position& expected) const {
  SYNCLINE_TRY_ASSIGN(entry, decode_entry(context_.crypto, bytes));
  const Data* const data = entry.as<Data>();
  if (data == nullptr || data->log != expected.log)
    return Error(Code::kMalformed, "the entry belongs to another log");
  if (data->sequence == expected.sequence) return std::move(entry);
  const char* const fault = data->sequence < expected.sequence ? "replayed" : "reordered";
  return Error(Code::kConflict, std::string(fault) + " entry: it has sequence number " +
                                    std::to_string(data->sequence) + ", but " +
                                    std::to_string(expected.sequence) + " is next");
}

ssb::Appended LogGossip::append(const PublicKey& peer, const ssb::LogId& id, Sequence first,
                                std::span<const ByteView> entries) {
  const auto found = locate(id);
  if (!found) return {};
  Object& object = *found->object;
  if (!object.can_receive()) {
    retry_later(object.id());
    return {};
  }
  std::vector<Entry> decoded;
  for (const ByteView bytes : entries) {
    Result<Entry> entry = decode_at(bytes, {found->log, first + decoded.size()});
    if (!entry.ok()) {
      objects_.report(object.url(), peer, entry.error());
      break;
    }
    decoded.push_back(std::move(*entry));
  }
  const Sequence count = decoded.size();
  objects_.receive(object.url(), std::move(decoded), peer);
  throttle(peer, object);
  const Sequence length = object.ledger().length(found->log);
  return {.count =
              length < first ? 0 : static_cast<std::size_t>(std::min(count, length - first + 1))};
}

void LogGossip::on_duplicate(const PublicKey& peer, const ssb::LogId& id, Sequence sequence,
                             ByteView bytes) {
  const auto found = locate(id);
  if (!found) return;
  const Object& object = *found->object;
  Result<Entry> entry = decode_at(bytes, {found->log, sequence});
  if (!entry.ok()) return objects_.report(object.url(), peer, entry.error());
  const std::optional<Intake> intake = objects_.receive(object.url(), {std::move(*entry)}, peer);
  if (!intake || intake->known == 0) return;
  // Honest peers cause this too, when a log changes its source.
  const std::string line = object.url() + ": ignored a repeated or replayed entry from " +
                           identity_of(peer) + ": it is already here";
  context_.rejections.warning(line, line);
}

void LogGossip::retry_later(const ObjectId& object) {
  Handle& timer = retries_[object];
  if (timer) return;
  timer = context_.executor.after(tuning::kReloadDelay, [this, object] {
    retries_.erase(object);
    objects_.find(object)->can_receive() ? refresh(object) : retry_later(object);
  });
}

void LogGossip::throttle(const PublicKey& peer, Object& object) {
  ssb::Connection* const connection = node_.find(peer);
  if (connection == nullptr || object.unstored_bytes() < tuning::kUnstoredBytesMax) return;
  object.when_stored([paused = std::make_shared<Handle>(connection->pause())](const Result<void>&) {
    paused->reset();
  });
}

}  // namespace syncline::peer

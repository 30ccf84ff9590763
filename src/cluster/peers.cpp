#include "cluster/peers.hpp"

#include <iterator>
#include <utility>

#include "base/log.hpp"
#include "bus/address.hpp"
#include "cluster/envelope.hpp"
#include "cluster/tuning.hpp"
#include "table/internal.hpp"

namespace syncline::cluster {
namespace {

/// Follows the format at the start of each NATS message between hubs.
constexpr std::uint8_t kLinkFrame = 0;
constexpr std::uint8_t kAnnouncement = 1;

/// The sender of an internal message does not know the threads of the receiver.
bus::Address recipient_of_internal(const bus::Message& message, std::size_t shard) {
  if (table::internal_in<table::ParentRights>(message) != nullptr) return message.to;
  if (table::internal_in<table::TopicChanged>(message) != nullptr) return bus::Address(bus::kLists);
  const bool to_directory = table::internal_in<table::NoticeAdded>(message) != nullptr ||
                            table::internal_in<table::NoticeRemoved>(message) != nullptr ||
                            table::internal_in<table::VolatileListed>(message) != nullptr;
  return to_directory ? bus::Address(bus::kRooms) : table::table_address(shard);
}

}  // namespace

Peers::Peers(const room::Ports& ports, Broker& broker,
             std::function<void(const HubRecord&)> on_record)
    : ports_(ports), broker_(broker), on_record_(std::move(on_record)) {
  broker_.set_receiver([this](ByteView bytes) { receive(bytes); });
}

Peers::~Peers() { broker_.set_receiver({}); }

std::vector<bus::Message> Peers::set_view(std::shared_ptr<const View> view) {
  const bool same_self = view->self == view_->self;
  view_ = std::move(view);
  std::vector<Endpoint> ended;
  for (const auto& [endpoint, peer] : peers_)
    if (!same_self || view_->gone.contains(endpoint.hub)) ended.push_back(endpoint);
  std::vector<bus::Message> messages;
  for (const Endpoint& endpoint : ended) {
    const auto removed = peers_.extract(endpoint);
    const Peer& peer = removed.mapped();
    // If this hub is the one that is gone, so are its rooms.
    if (same_self) {
      const bus::Address table = table::table_address(ports_.bus.shard());
      for (bus::Message& message : peer.incoming.after_caller_loss(table)) {
        message.from = remote_address(endpoint, message.from);
        messages.push_back(std::move(message));
      }
    }
    std::ranges::move(peer.outgoing.after_callee_loss(), std::back_inserter(messages));
  }
  return messages;
}

Peers::Peer* Peers::peer_at(const Endpoint& endpoint) {
  if (view_->self.empty() || view_->gone.contains(endpoint.hub)) return nullptr;
  if (const auto found = peers_.find(endpoint); found != peers_.end()) return &found->second;
  const auto transmit_to = [this, endpoint](const LinkFrame& frame) { transmit(endpoint, frame); };
  return &peers_.try_emplace(endpoint, ports_, transmit_to).first->second;
}

std::set<std::string> Peers::tick() {
  std::set<std::string> stalled;
  const Duration old = ports_.clock.now() - kLinkStalled;
  for (auto& [endpoint, peer] : peers_) {
    peer.link.tick();
    peer.outgoing.forget_namings(old);
    peer.incoming.forget_namings(old);
    if (peer.link.stalled()) stalled.insert(endpoint.hub);
  }
  return stalled;
}

bool Peers::uses(const Endpoint& owner, const std::string& url) const {
  const auto found = peers_.find(owner);
  return found != peers_.end() && found->second.outgoing.uses(url);
}

bool Peers::drained() const {
  return std::ranges::all_of(peers_, [](const auto& one) { return one.second.link.drained(); });
}

// ---- sending ----

void Peers::send(const Endpoint& to, const bus::Message& message) {
  Peer* const peer = peer_at(to);
  if (peer == nullptr) return;
  peer->outgoing.add_request(message, ports_.clock.now());
  peer->incoming.add_reply(message);
  peer->link.push(encode_envelope(message), bus::is_object(message.to));
  ++messages_sent_;
  if (unflushed_.empty()) {
    ports_.executor.post(scope_.bind([this] {
      for (const Endpoint& endpoint : std::exchange(unflushed_, {}))
        if (const auto found = peers_.find(endpoint); found != peers_.end())
          found->second.link.flush();
    }));
  }
  unflushed_.insert(to);
}

void Peers::transmit(const Endpoint& to, const LinkFrame& frame) {
  encoding::Writer writer;
  writer.var_uint(kFormat);
  writer.u8(kLinkFrame);
  writer.var_string(view_->self);
  writer.var_uint(ports_.bus.shard());
  writer.var_string(to.hub);
  writer.var_uint(frame.number);
  writer.var_uint(frame.confirmed);
  writer.raw(frame.content);
  ++frames_sent_;
  broker_.send(to.inbox(), writer.bytes());
}

void Peers::announce(const std::string& hub, const HubRecord& record) {
  encoding::Writer writer;
  writer.var_uint(kFormat);
  writer.u8(kAnnouncement);
  writer.raw(encode_hub(record));
  broker_.send(Endpoint{hub, 0}.inbox(), writer.bytes());
}

// ---- receiving ----

void Peers::receive(ByteView bytes) {
  encoding::Reader reader(bytes);
  if (!read_format(reader).ok()) return;
  if (reader.u8() == kAnnouncement) {
    if (const auto record = decode_hub(reader.raw(reader.left()))) on_record_(*record);
    return;
  }
  const Endpoint from{std::string(reader.var_string()),
                      static_cast<std::size_t>(reader.var_uint())};
  // Otherwise it is for an earlier id of this hub.
  const bool for_self = reader.var_string() == view_->self;
  const LinkFrame frame{reader.var_uint(), reader.var_uint(), reader.raw(reader.left())};
  Peer* const peer = for_self && !reader.failed() ? peer_at(from) : nullptr;
  if (peer == nullptr) return;
  for (const Bytes& encoded : peer->link.receive(frame)) {
    Result<bus::Message> message = decode_envelope(encoded);
    if (message.ok()) {
      deliver(from, *peer, *std::move(message));
    } else {
      log::error("cluster",
                 "dropped a message from hub " + from.hub + ": " + message.error().message());
    }
  }
}

void Peers::deliver(const Endpoint& from, Peer& peer, bus::Message message) {
  if (peer.outgoing.defer(message)) return;
  if (std::optional<bus::Message> request = peer.outgoing.misrouted(message)) {
    peer.outgoing.add_reply(message);
    on_moved_(message.from, from);
    return ports_.bus.send(*std::move(request));
  }
  if (std::holds_alternative<bus::Internal>(message.body))
    message.to = recipient_of_internal(message, ports_.bus.shard());
  peer.outgoing.add_reply(message);
  peer.incoming.add_request(message, ports_.clock.now());
  if (!bus::is_object(message.from)) message.from = remote_address(from, message.from);
  ports_.bus.send(std::move(message));
}

}  // namespace syncline::cluster

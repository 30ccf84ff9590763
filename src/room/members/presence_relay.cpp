#include "room/members/presence_relay.hpp"

#include <utility>

#include "room/replication.hpp"

namespace syncline::room {

void PresenceRelay::receive(const bus::Message& message, const bus::Presence& frame) {
  const Member* const member = room_.subscribers.find(message.from);
  if (member == nullptr || member->write_only) return;
  // A frame without content is a Yjs client's query.
  if (!frame.awareness) return member->congested ? void() : send_to(*member);
  const Result<std::vector<crdt::PresenceState>> states = crdt::decode_presence(*frame.awareness);
  if (!states.ok()) return room_.refuse(message, states.error());
  using Returning = Presence::Returning;
  const Returning returning = !member->plain        ? Returning::kSyncApi
                              : member->had_content ? Returning::kLikely
                                                    : Returning::kIfKnown;
  Presence::Received received = presence_.make().receive(message.from, message.identity, *states,
                                                         room_.ports.clock.now(), returning);
  if (room_.log.replicated()) room_.ports.replicator->on_presence(room_.url(), received.changed);
  relay(received.raised ? bus::Address() : message.from, std::move(received.changed));
  if (received.over_limit)
    room_.refuse(message, Error(Code::kTooLarge,
                                "presence: a state was left out because this connection or " +
                                    room_.url() + " holds too many, or too large ones"));
}

void PresenceRelay::receive(const bus::Message& message, const bus::Event& event) {
  Result<void> allowed;
  if (event.standalone) {
    allowed = room_.gate.judge_as_subscriber(message);
  } else if (room_.subscribers.find(message.from) == nullptr) {
    allowed = unsubscribed(room_.url());
  }
  if (!allowed.ok()) return event.request == 0 ? void() : room_.refuse(message, allowed.error());
  // It follows what its sender has written before.
  room_.when_durable(
      [this, sender = message.from,
       relayed = bus::Event{.name = event.name, .value = event.value, .by = message.identity}] {
        flush();
        room_.subscribers.relay(sender, relayed);
        if (room_.log.replicated()) room_.ports.replicator->on_event(room_.url(), relayed);
      });
  if (event.request != 0) room_.send(message.from, bus::Done{.request = event.request});
}

void PresenceRelay::send_to(const Member& member) const {
  const std::vector<crdt::PresenceState> states = presence_->states(room_.ports.clock.now());
  if (!states.empty())
    room_.subscribers.send(member.session,
                           bus::Presence{.awareness = share(crdt::encode_presence(states))});
}

void PresenceRelay::remove(const bus::Address& session) {
  if (!presence_.made()) return;
  std::vector<crdt::PresenceState> removed =
      presence_.make().leave(session, room_.ports.clock.now());
  if (room_.log.replicated()) room_.ports.replicator->on_presence(room_.url(), removed);
  relay(session, std::move(removed));
}

void PresenceRelay::add_remote(const std::string& identity,
                               std::span<const crdt::PresenceState> states) {
  relay(identity,
        presence_.make().receive(identity, identity, states, room_.ports.clock.now()).changed);
}

void PresenceRelay::remove_remote(const std::string& identity) {
  if (presence_.made()) relay(identity, presence_.make().leave(identity, room_.ports.clock.now()));
}

void PresenceRelay::relay_remote(bus::Event event) {
  room_.when_durable([this, event = std::move(event)] {
    flush();
    room_.subscribers.relay({}, event);
  });
}

void PresenceRelay::relay(const bus::Address& sender, std::vector<crdt::PresenceState> changed) {
  if (changed.empty()) return;
  if (!batch_) {
    batch_ = std::make_unique<PresenceBatch>();
    // The task runs after the input that is ready now, so an idle hub adds no delay.
    room_.jobs.post([this] { flush(); });
  }
  batch_->add(sender, std::move(changed));
  if (batch_->full()) flush();
}

void PresenceRelay::flush() {
  if (const auto batch = std::move(batch_))
    room_.subscribers.relay(
        batch->sender(), bus::Presence{.awareness = share(crdt::encode_presence(batch->states()))});
}

}  // namespace syncline::room

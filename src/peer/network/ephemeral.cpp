#include "peer/network/ephemeral.hpp"

#include <utility>

#include "room/room.hpp"
#include "table/table.hpp"

namespace syncline::peer {

Ephemeral::Ephemeral(Context& context, Objects& objects, Links& links, const FileCatalog& files)
    : context_(context),
      objects_(objects),
      links_(links),
      files_(files),
      relays_(context, objects, links, [this](const PublicKey& sender, const Message& message) {
        heard_[sender] = context_.clock.now();
        repeat_later();
        receive(sender, message);
      }) {
  links.watch({.on_open = [this](const PublicKey& neighbour) { on_open(neighbour); },
               .on_message = [this](const PublicKey& neighbour,
                                    const Message& message) { receive(neighbour, message); },
               .on_closed = [this](const PublicKey& neighbour) { on_closed(neighbour); }});
}

bool Ephemeral::shares(const PublicKey& neighbour, const Object& object) const {
  return object.role() != Role::kNone && object.membership().role_of(neighbour) != Role::kNone;
}

void Ephemeral::send_to_members(const Object& object, const Message& message) {
  for (const PublicKey& neighbour : links_.neighbours())
    if (shares(neighbour, object) && !links_.congested(neighbour)) links_.send(neighbour, message);
  relays_.send(object, message);
}

void Ephemeral::repeat_later() {
  if (timer_) return;
  timer_ = context_.executor.after(tuning::kPresencePeriod, [this] {
    timer_.reset();
    for (const auto& [id, states] : states_) send_local_states(context_.self(), id);
    for (const auto& [member, at] : std::map(heard_)) {
      if (context_.clock.now() - at < 3 * tuning::kPresencePeriod) continue;
      heard_.erase(member);
      if (!links_.is_open(member)) on_closed(member);
    }
    if (!states_.empty() || !heard_.empty()) repeat_later();
  });
}

// ---- from the room ----

void Ephemeral::on_room_opened(const Object& object) {
  states_.erase(object.id());
  send_to_members(object, Presence{object.id()});
}

void Ephemeral::on_presence(const std::string& url, std::span<const crdt::PresenceState> states) {
  const Object* const object = objects_.find(url);
  if (object == nullptr || states.empty()) return;
  States& known = states_[object->id()];
  repeat_later();
  std::vector<crdt::PresenceState> own;
  for (const crdt::PresenceState& state : states) {
    // Yjs clients repeat the states of others.
    if (known.remote.contains(state.client)) continue;
    state.is_null() ? void(known.local.erase(state.client))
                    : void(known.local[state.client] = state);
    own.push_back(state);
  }
  if (known.local.empty() && known.remote.empty()) states_.erase(object->id());
  if (!own.empty()) send_to_members(*object, Presence{object->id(), crdt::encode_presence(own)});
}

void Ephemeral::on_event(const std::string& url, const bus::Event& event) {
  if (const Object* object = objects_.find(url))
    send_to_members(*object, Event{object->id(), event.name, event.value});
}

// ---- from neighbours ----

void Ephemeral::send_local_states(const PublicKey& member, const ObjectId& id) {
  const auto known = states_.find(id);
  const Object& object = *objects_.find(id);
  if (known == states_.end() || known->second.local.empty() || !shares(member, object)) return;
  std::vector<crdt::PresenceState> own;
  for (const auto& [client, state] : known->second.local) own.push_back(state);
  const Presence presence{id, crdt::encode_presence(own)};
  links_.is_open(member) ? links_.send(member, presence) : relays_.send(object, presence);
}

void Ephemeral::on_open(const PublicKey& neighbour) {
  for (const auto& [id, states] : states_) {
    send_local_states(neighbour, id);
    if (!links_.is_relay(neighbour)) continue;
    send_local_states(context_.self(), id);
    relays_.send(*objects_.find(id), Presence{id});
  }
}

void Ephemeral::receive(const PublicKey& member, const Message& message) {
  if (const auto* presence = std::get_if<Presence>(&message)) receive(member, *presence);
  if (const auto* event = std::get_if<Event>(&message)) receive(member, *event);
}

void Ephemeral::receive(const PublicKey& neighbour, const Presence& presence) {
  const Object* const object = objects_.find(presence.object);
  if (object == nullptr || !shares(neighbour, *object)) return;
  if (presence.awareness.empty()) return send_local_states(neighbour, object->id());
  Result<std::vector<crdt::PresenceState>> states = crdt::decode_presence(presence.awareness);
  if (!states.ok()) return objects_.report(object->url(), neighbour, states.error());
  if (!context_.rooms->is_open(object->url())) return;
  States& known = states_[object->id()];
  for (const crdt::PresenceState& state : *states) {
    if (state.is_null()) {
      known.remote.erase(state.client);
    } else if (!known.local.contains(state.client) &&
               known.remote.size() < crdt::kPresenceEntries) {
      known.remote.emplace(state.client, neighbour);
    }
  }
  context_.rooms->with_room(
      object->url(), [identity = identity_of(neighbour), changed = std::move(*states)](
                         room::Room& room) { room.presence().add_remote(identity, changed); });
}

void Ephemeral::receive(const PublicKey& neighbour, const Event& event) {
  const Object* const object = objects_.find(event.object);
  if (object == nullptr || !shares(neighbour, *object)) return;
  const bus::Event local{.name = event.name, .value = event.value, .by = identity_of(neighbour)};
  context_.rooms->with_room(object->url(),
                            [local](room::Room& room) { room.presence().relay_remote(local); });
}

void Ephemeral::on_closed(const PublicKey& neighbour) {
  std::vector<ObjectId> affected;
  for (auto& [id, known] : states_)
    if (std::erase_if(known.remote, [&](const auto& of) { return of.second == neighbour; }) > 0)
      affected.push_back(id);
  for (const ObjectId& id : affected)
    context_.rooms->with_room(objects_.find(id)->url(),
                              [identity = identity_of(neighbour)](room::Room& room) {
                                room.presence().remove_remote(identity);
                              });
}

}  // namespace syncline::peer

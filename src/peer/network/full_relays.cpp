#include "peer/network/full_relays.hpp"

namespace syncline::peer {
namespace {

Warnings::Key full_relay_key(const PublicKey& relay, const PublicKey& founder) {
  return {"relay_full", identity_of(relay) + identity_of(founder)};
}

std::string full_relay_warning(const PublicKey& relay, const PublicKey& founder) {
  return "the relay " + identity_of(relay) + " has no room for the objects of " +
         identity_of(founder) +
         "; delete files, delete content on an owner's peer, or restart it with a larger --quota";
}

}  // namespace

FullRelays::FullRelays(Context& context, Objects& objects, Links& links)
    : context_(context), objects_(objects), links_(links) {
  objects.on_starved([this](const ObjectId& id) {
    for (const PublicKey& neighbour : links_.neighbours()) tell_full(neighbour, id);
  });
  objects.on_room([this](const ObjectId& id) {
    if (const Object* const object = objects_.find(id)) tell_room(object->membership().founder());
  });
  objects.observe([this](Object& object, const Change&) {
    if (!full_.empty() && fault_of(object)) shrink_later(object);
  });
  links.watch({.on_open =
                   [this](const PublicKey& neighbour) {
                     for (const ObjectId& id : objects_.starved()) tell_full(neighbour, id);
                   },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* full = std::get_if<Full>(&message)) receive(neighbour, *full);
                   },
               .on_closed =
                   [this](const PublicKey& neighbour) {
                     std::erase_if(told_, [&](const Quota& one) { return one.first == neighbour; });
                     for (const Quota& quota : std::set(full_))
                       if (quota.first == neighbour) forget(quota);
                   }});
}

void FullRelays::tell_full(const PublicKey& neighbour, const ObjectId& id) {
  const Object* const object = objects_.find(id);
  if (object == nullptr || !links_.carries_files(neighbour) || !links_.offers(neighbour, *object))
    return;
  const PublicKey& founder = object->membership().founder();
  if (told_.insert({neighbour, founder}).second) links_.send(neighbour, Full{founder, true});
}

void FullRelays::tell_room(const PublicKey& founder) {
  for (const PublicKey& neighbour : links_.neighbours())
    if (told_.erase({neighbour, founder}) > 0) links_.send(neighbour, Full{founder, false});
}

void FullRelays::receive(const PublicKey& relay, const Full& full) {
  if (!full.is_full) return forget({relay, full.founder});
  for (const auto& [id, object] : objects_.all()) {
    if (object->membership().founder() != full.founder || object->role() == Role::kNone ||
        !links_.is_relay(relay) || !links_.offers(relay, *object))
      continue;
    full_.insert({relay, full.founder});
    context_.warnings.raise(full_relay_key(relay, full.founder),
                            full_relay_warning(relay, full.founder));
    shrink_later(*object);
  }
}

void FullRelays::forget(const Quota& quota) {
  context_.warnings.clear(full_relay_key(quota.first, quota.second));
  full_.erase(quota);
}

std::optional<std::string> FullRelays::fault_of(const Object& object) const {
  for (const auto& [relay, founder] : full_)
    if (founder == object.membership().founder()) return full_relay_warning(relay, founder);
  return std::nullopt;
}

void FullRelays::shrink_later(Object& object) {
  Handle& timer = shrinking_[object.id()];
  if (timer || object.role() < Role::kWriter) return;
  // Each attempt merges the whole object. The random part keeps two owners from acting at once.
  const Duration pause =
      tuning::kShrinkPause + (tuning::kShrinkPausePerMib * (object.ledger().bytes() >> 20));
  const auto percent = static_cast<int>(100 + (context_.random.next() % 50));
  timer = context_.executor.after(pause * percent / 100, [this, &object] {
    shrinking_.erase(object.id());
    object.shrink();
  });
}

}  // namespace syncline::peer

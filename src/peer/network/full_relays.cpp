#include "peer/network/full_relays.hpp"

#include <algorithm>

namespace syncline::peer {
namespace {

Warnings::Key refusal_key(const PublicKey& relay, const PublicKey& founder, Refusal refusal) {
  return {refusal == Refusal::kFounder ? "relay_refuses" : "relay_full",
          identity_of(relay) + identity_of(founder)};
}

std::string refusal_warning(const PublicKey& relay, const PublicKey& founder, Refusal refusal) {
  const std::string subject = "the relay " + identity_of(relay);
  const std::string objects = "the objects of " + identity_of(founder);
  if (refusal == Refusal::kFounder)
    return subject + " refuses " + objects +
           "; add that founder to its --allow, or found the objects with a code that it allows";
  if (refusal == Refusal::kDisk)
    return subject + " has no room for " + objects + ", because its disk is full; free space there";
  return subject + " has no room for " + objects +
         "; delete files, delete content on an owner's peer, or restart it with a larger --quota";
}

}  // namespace

FullRelays::FullRelays(Context& context, Objects& objects, Links& links)
    : context_(context), objects_(objects), links_(links) {
  objects.observe([this](Object& object, const Change&) {
    if (std::ranges::any_of(refusals_, [&](const auto& one) {
          return one.second == Refusal::kQuota && one.first.second == object.membership().founder();
        }))
      shrink_later(object);
  });
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* full = std::get_if<Full>(&message)) receive(neighbour, *full);
                   },
               .on_closed =
                   [this](const PublicKey& neighbour) {
                     for (const auto& [pair, refusal] : std::map(refusals_))
                       if (pair.first == neighbour) forget(neighbour, pair.second);
                   }});
}

void FullRelays::receive(const PublicKey& relay, const Full& full) {
  forget(relay, full.founder);
  if (full.refusal == Refusal::kNone || !links_.is_relay(relay)) return;
  for (const auto& [id, object] : objects_.all()) {
    if (object->membership().founder() != full.founder || object->role() == Role::kNone ||
        !links_.offers(relay, *object) ||
        (full.refusal == Refusal::kFounder && object->membership().deleted()))
      continue;
    refusals_[{relay, full.founder}] = full.refusal;
    context_.warnings.raise(refusal_key(relay, full.founder, full.refusal),
                            refusal_warning(relay, full.founder, full.refusal));
    if (full.refusal == Refusal::kQuota) shrink_later(*object);
  }
}

void FullRelays::forget(const PublicKey& relay, const PublicKey& founder) {
  if (const auto known = refusals_.extract({relay, founder}))
    context_.warnings.clear(refusal_key(relay, founder, known.mapped()));
}

std::optional<std::string> FullRelays::fault_of(const Object& object) const {
  for (const auto& [pair, refusal] : refusals_)
    if (pair.second == object.membership().founder())
      return refusal_warning(pair.first, pair.second, refusal);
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

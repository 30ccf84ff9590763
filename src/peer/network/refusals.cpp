#include "peer/network/refusals.hpp"

#include <algorithm>

namespace syncline::peer {

Refusals::Refusals(Context& context, Objects& objects, Links& links, FileCatalog& catalog)
    : context_(context), objects_(objects), links_(links) {
  if (!context.options.relay) return;
  objects.on_starved([this](const ObjectId& id) {
    for (const PublicKey& neighbour : links_.neighbours()) tell_quota(neighbour, id);
  });
  objects.on_room([this](const ObjectId& id) {
    if (const Object* const object = objects_.find(id))
      end(object->membership().founder(), Refusal::kQuota);
  });
  // The disk counts as full until the next attempt to write is due.
  objects.observe([this](Object& object, const Change& change) {
    if (change.reloaded && object.loading() && object.has_failed_write())
      note_full_disk(object, tuning::kWantTimeout + tuning::kReloadDelay);
  });
  objects.on_full_disk([this](const Object& object) {
    note_full_disk(object, tuning::kPartTimeout + tuning::kReloadDelay);
  });
  catalog.observe([this, &catalog](const FileName& name, FileEvent event) {
    if (event != FileEvent::kEntry || !catalog.find(name)->entry.is_drop) return;
    const auto full = full_disks_.find(objects_.find(name.object)->membership().founder());
    if (full != full_disks_.end()) full->second.until = {};
  });
  links.watch({.on_open =
                   [this](const PublicKey& neighbour) {
                     for (const ObjectId& id : objects_.starved()) tell_quota(neighbour, id);
                   },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* have = std::get_if<Have>(&message))
                       receive(neighbour, have->url);
                   },
               .on_closed =
                   [this](const PublicKey& neighbour) {
                     std::erase_if(told_,
                                   [&](const auto& one) { return one.first.first == neighbour; });
                   }});
}

void Refusals::tell(const PublicKey& neighbour, const PublicKey& founder, Refusal refusal) {
  if (told_.size() >= tuning::kItemsMax) told_.erase(told_.begin());
  Refusal& told = told_[{neighbour, founder}];
  if (told == refusal || told == Refusal::kDisk) return;
  told = refusal;
  links_.send(neighbour, Full{founder, refusal});
}

void Refusals::end(const PublicKey& founder, Refusal refusal) {
  for (const PublicKey& neighbour : links_.neighbours()) {
    const auto told = told_.find({neighbour, founder});
    if (told == told_.end() || told->second != refusal) continue;
    told_.erase(told);
    links_.send(neighbour, Full{founder, Refusal::kNone});
  }
}

/// The neighbour has announced an object, which this relay may not hold at all.
void Refusals::receive(const PublicKey& neighbour, const std::string& url) {
  const PublicKey founder = owner_of(url).value();
  if (!objects_.accepts(url)) return tell(neighbour, founder, Refusal::kFounder);
  if (full_disks_.contains(founder)) tell(neighbour, founder, Refusal::kDisk);
}

void Refusals::tell_quota(const PublicKey& neighbour, const ObjectId& id) {
  const Object* const object = objects_.find(id);
  if (object != nullptr && links_.offers(neighbour, *object))
    tell(neighbour, object->membership().founder(), Refusal::kQuota);
}

void Refusals::note_full_disk(const Object& object, Duration at_least) {
  const PublicKey& founder = object.membership().founder();
  FullDisk& full = full_disks_[founder];
  full.until = std::max(full.until, context_.clock.now() + at_least);
  if (!full.timer) watch_disk(founder);
  // After a failed write, the object knows no members. It asks them once it is read again.
  for (const PublicKey& neighbour : links_.neighbours())
    if (links_.offers(neighbour, object)) tell(neighbour, founder, Refusal::kDisk);
}

void Refusals::watch_disk(const PublicKey& founder) {
  full_disks_.at(founder).timer = context_.executor.after(tuning::kReloadDelay, [this, founder] {
    if (context_.clock.now() < full_disks_.at(founder).until || !context_.storage.writable().ok())
      return watch_disk(founder);
    end(founder, Refusal::kDisk);
    for (const PublicKey& neighbour : links_.neighbours())
      for (const ObjectId& id : objects_.starved()) tell_quota(neighbour, id);
    full_disks_.erase(PublicKey(founder));
  });
}

}  // namespace syncline::peer

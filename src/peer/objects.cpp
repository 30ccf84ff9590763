#include "peer/objects.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {
namespace {

/// The objects that are read at once. It bounds the payloads in memory at start-up.
constexpr std::size_t kLoadPage = 32;

}  // namespace

void Objects::load_after(const std::string& after, Done<> done) {
  const auto on_page = scope_.bind(
      [this, done = std::move(done)](const Result<std::vector<storage::ListEntry>>& page) {
        if (!page.ok()) return done(page.error());
        if (page->empty()) return done({});
        const auto left = std::make_shared<std::size_t>(page->size());
        const auto loaded = [this, left, last = page->back().object, done] {
          if (--*left == 0) load_after(last, done);
        };
        for (const storage::ListEntry& entry : *page)
          owner_of(entry.object).ok() ? open(entry.object).load(loaded) : loaded();
      });
  context_.storage.list(std::string(kScheme) + "**", after, kLoadPage, on_page);
}

Object* Objects::find(const ObjectId& id) const {
  const auto found = objects_.find(id);
  return found == objects_.end() ? nullptr : found->second.get();
}

Object& Objects::open(const std::string& url) {
  std::unique_ptr<Object>& object = objects_[object_id(context_.crypto, url)];
  if (!object) {
    object = std::make_unique<Object>(context_, url, [this](Object& changed, const Change& change) {
      for (const Object::Observer& observer : observers_) observer(changed, change);
      notify_if_room(changed.membership().founder(), change.affects_members());
    });
    by_owner_.emplace(object->membership().founder(), object.get());
  }
  return *object;
}

Handle Objects::want(const std::string& url) {
  const ObjectId id = object_id(context_.crypto, url);
  wanted_.emplace(id, url);
  return Handle([this, id] { wanted_.erase(id); });
}

bool Objects::relays(const PublicKey& owner) const {
  return context_.options.relay && context_.options.allows(owner);
}

bool Objects::accepts(const std::string& url) const {
  if (const Object* const object = find(url); object != nullptr && replicates(*object)) return true;
  const Result<PublicKey> owner = owner_of(url);
  return owner.ok() && (relays(*owner) || is_involved_in(url));
}

bool Objects::is_involved_in(const std::string& url) const {
  const Result<PublicKey> owner = owner_of(url);
  if (!owner.ok()) return false;
  const ObjectId id = object_id(context_.crypto, url);
  const Object* const object = find(id);
  const bool involved = object != nullptr && (object->role() != Role::kNone ||
                                              object->membership().is_former(context_.self()));
  return involved || *owner == context_.self() || wanted_.contains(id);
}

bool Objects::replicates(const Object& object) const {
  return object.ready() && (object.role() != Role::kNone || relays(object.membership().founder()));
}

bool Objects::knows_member(const PublicKey& key) const {
  return std::ranges::any_of(objects_, [&](const auto& held) {
    const Membership& membership = held.second->membership();
    return membership.role_of(key) != Role::kNone || membership.is_former(key);
  });
}

bool Objects::knows_only_as_former(const PublicKey& key) const {
  return knows_member(key) && std::ranges::none_of(objects_, [&](const auto& held) {
           return held.second->membership().role_of(key) != Role::kNone;
         });
}

// ---- a relay's quota ----

std::size_t Objects::bytes_of(const PublicKey& founder) const {
  std::size_t used = 0;
  const auto [begin, end] = by_owner_.equal_range(founder);
  for (auto owned = begin; owned != end; ++owned) {
    const auto files = file_bytes_.find(owned->second->id());
    used += owned->second->ledger().bytes() + (files != file_bytes_.end() ? files->second : 0);
  }
  return used;
}

void Objects::set_file_bytes(const ObjectId& id, std::size_t bytes, bool has_deleted) {
  const bool has_shrunk = std::exchange(file_bytes_[id], bytes) > bytes || has_deleted;
  const Object* const object = find(id);
  if (has_shrunk && object != nullptr) notify_if_room(object->membership().founder(), true);
}

std::vector<ObjectId> Objects::starved() const {
  std::vector<ObjectId> ids;
  for (const auto& [founder, starved] : starved_)
    ids.insert(ids.end(), starved.objects.begin(), starved.objects.end());
  return ids;
}

Allowance Objects::allowance_for(const std::string& url) const {
  const PublicKey founder = owner_of(url).value();
  const ObjectId id = object_id(context_.crypto, url);
  const Object* const object = find(id);
  const bool asked_for =
      (object != nullptr && object->role() != Role::kNone) || wanted_.contains(id);
  if (asked_for || founder == context_.self()) return {};
  const std::size_t used = bytes_of(founder);
  const std::size_t quota = context_.options.quota_bytes;
  return {.content = quota - std::min(used, quota),
          .control = 2 * quota - std::min(used, 2 * quota)};
}

bool Objects::has_room(const std::string& url, std::size_t bytes, const PublicKey& source) {
  return report_if_full(bytes <= allowance_for(url).control, url, source);
}

bool Objects::has_room_for_file(const std::string& url, std::size_t bytes,
                                const PublicKey& source) {
  const std::size_t for_edits = context_.options.quota_bytes / tuning::kQuotaShareForEdits;
  return report_if_full(bytes + for_edits <= allowance_for(url).content, url, source);
}

bool Objects::report_if_full(bool fits, const std::string& url, const PublicKey& source) {
  if (fits) return true;
  report(url, source, quota_error(owner_of(url).value()));
  note_starved(url);
  return false;
}

void Objects::note_starved(const std::string& url) {
  const PublicKey founder = owner_of(url).value();
  if (!by_owner_.contains(founder)) return;
  context_.warnings.raise({"quota", identity_of(founder)},
                          quota_error(founder).message() + "; restart it with a larger --quota");
  Starved& starved = starved_[founder];
  if (starved.objects.size() < tuning::kItemsMax)
    starved.objects.insert(object_id(context_.crypto, url));
  starved.bytes = std::max(starved.bytes, bytes_of(founder));
  for (const auto& observer : starved_observers_) observer(object_id(context_.crypto, url));
}

void Objects::notify_if_room(const PublicKey& founder, bool may_have_pruned) {
  const auto found = starved_.find(founder);
  if (found == starved_.end()) return;
  const std::size_t used = bytes_of(founder);
  // Only a checkpoint or a deletion frees space, and other entries may have come before it.
  const bool freed =
      used < found->second.bytes || (may_have_pruned && used < context_.options.quota_bytes);
  if (!freed) return;
  context_.warnings.clear({"quota", identity_of(founder)});
  const auto starved = starved_.extract(found);
  for (const ObjectId& id : starved.mapped().objects)
    for (const auto& observer : room_observers_) observer(id);
}

// ---- input ----

std::optional<Intake> Objects::receive(const std::string& url, std::vector<Entry> entries,
                                       const PublicKey& source) {
  received_ += entries.size();
  if (!accepts(url)) return std::nullopt;
  const bool is_new = find(url) == nullptr;
  Object& object = open(url);
  if (!object.can_receive()) return std::nullopt;
  Intake intake = object.receive(std::move(entries), allowance_for(url));
  if (intake.error) report(url, source, *intake.error);
  if (intake.over_quota) note_starved(url);
  if (is_new && intake.added == 0) {
    const auto [begin, end] = by_owner_.equal_range(object.membership().founder());
    by_owner_.erase(std::find_if(begin, end, [&](const auto& of) { return of.second == &object; }));
    objects_.erase(ObjectId(object.id()));
  }
  return intake;
}

void Objects::report(const std::string& subject, const PublicKey& source, const Error& error) {
  ++rejected_;
  const std::string line =
      subject + ": rejected input from " + identity_of(source) + ": " + error.message();
  context_.rejections.warning(line, line);
}

}  // namespace syncline::peer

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
    });
    by_owner_.emplace(object->membership().owner(), object.get());
  }
  return *object;
}

void Objects::discard(Object& object, Done<> done) {
  object.discard([&object, done = std::move(done)](const Result<void>& dropped) {
    dropped.ok() ? object.load([done] { done({}); }) : done(dropped);
  });
}

Handle Objects::want(const std::string& url) {
  const ObjectId id = object_id(context_.crypto, url);
  wanted_.emplace(id, url);
  return Handle([this, id] { wanted_.erase(id); });
}

bool Objects::relays(const PublicKey& owner) const {
  const StoreOptions& options = context_.options;
  return options.relay && (options.allow.empty() || options.allow.contains(owner));
}

bool Objects::accepts(const std::string& url) const {
  const Result<PublicKey> owner = owner_of(url);
  if (!owner.ok()) return false;
  const ObjectId id = object_id(context_.crypto, url);
  const Object* const object = find(id);
  const bool involved = object != nullptr && (object->role() != Role::kNone ||
                                              object->membership().is_former(context_.self()));
  return involved || *owner == context_.self() || relays(*owner) || wanted_.contains(id);
}

bool Objects::replicates(const Object& object) const {
  return object.ready() && (object.role() != Role::kNone || relays(object.membership().owner()));
}

bool Objects::knows_member(const PublicKey& key) const {
  return std::ranges::any_of(objects_, [&](const auto& held) {
    const Membership& membership = held.second->membership();
    return membership.role_of(key) != Role::kNone || membership.is_former(key);
  });
}

Allowance Objects::allowance_for(const Object& object) const {
  const PublicKey& owner = object.membership().owner();
  const bool asked_for = object.role() != Role::kNone || wanted_.contains(object.id());
  if (asked_for || owner == context_.self()) return {};
  std::size_t used = 0;
  const auto [begin, end] = by_owner_.equal_range(owner);
  for (auto owned = begin; owned != end; ++owned) used += owned->second->ledger().bytes();
  const std::size_t quota = context_.options.quota_bytes;
  return {.content = quota - std::min(used, quota),
          .control = 2 * quota - std::min(used, 2 * quota)};
}

std::optional<Intake> Objects::receive(const std::string& url, std::vector<Entry> entries,
                                       const PublicKey& source) {
  received_ += entries.size();
  if (!accepts(url)) return std::nullopt;
  const bool is_new = find(url) == nullptr;
  Object& object = open(url);
  if (!object.can_receive()) return std::nullopt;
  Intake intake = object.receive(std::move(entries), allowance_for(object));
  if (intake.error) report(url, source, *intake.error);
  if (is_new && intake.added == 0) {
    const auto [begin, end] = by_owner_.equal_range(object.membership().owner());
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

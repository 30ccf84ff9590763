#include "peer/households.hpp"

#include <algorithm>
#include <utility>

#include "peer/object/role_change.hpp"

namespace syncline::peer {
namespace {

/// The URLs that `url` lies under, shortest first.
std::vector<std::string_view> ancestors_of(std::string_view url) {
  std::vector<std::string_view> ancestors;
  for (std::size_t end = url.find('/', kScheme.size()); end != std::string_view::npos;
       end = url.find('/', end + 1))
    ancestors.push_back(url.substr(0, end));
  return ancestors;
}

}  // namespace

Households::Households(Context& context, Objects& objects) : context_(context), objects_(objects) {
  context.share_members = [this](Object& object) { share(object); };
  objects.observe([this](Object& object, const Change& change) {
    if (change.reloaded) on_reloaded(object);
  });
}

Object* Households::above(const std::string& url) const {
  if (households_.empty()) return nullptr;
  for (const std::string_view ancestor : ancestors_of(url)) {
    const auto found = households_.find(ancestor);
    Object* const object = found != households_.end() ? objects_.find(found->first) : nullptr;
    if (object != nullptr && (!object->ready() || object->membership().is_household()))
      return object;
  }
  return nullptr;
}

std::vector<Object*> Households::children_of(const Object& object) const {
  std::vector<Object*> children;
  const auto found = households_.find(object.url());
  if (found == households_.end()) return children;
  for (const auto& [id, sharer] : found->second.sharers)
    if (sharer.object != &object && !sharer.object->membership().erased())
      children.push_back(sharer.object);
  return children;
}

std::vector<Object*> Households::with_children(Object& object) const {
  std::vector<Object*> all = children_of(object);
  all.push_back(&object);
  return all;
}

// ---- changes ----

Result<void> Households::check_may_add(const Object& household) const {
  const std::string& url = household.url();
  if (!household.ready())
    return Error(Code::kUnavailable, "storage", url + " cannot be read now: see the peer's log");
  if (household.membership().deleted()) return Error(Code::kGone, url + " was deleted");
  if (!household.author().can_write(household.ledger()))
    return Error(Code::kDenied, "only a writer of the household " + url + " can add an object");
  return {};
}

Result<void> Households::check_has_no_children(const Object& object) const {
  const std::vector<Object*> children = children_of(object);
  if (children.empty()) return {};
  return Error(Code::kConflict, "household",
               "first drop the copies of the objects under " + object.url() + ", such as " +
                   children.front()->url());
}

Result<void> Households::set_role(Object& object, const PublicKey& member, Role role) {
  if (object.membership().is_household()) {
    SYNCLINE_TRY(
        check_role_change(object.url(), object.membership(), context_.self(), member, role));
    keep_edits(object, member, role, context_.keys);
  }
  return object.set_role(member, role);
}

void Households::keep_edits(const Object& household, const PublicKey& member, Role role,
                            const ssb::KeyPair& signer) {
  if (role >= household.membership().role_of(member)) return;
  for (Object* child : children_of(household)) {
    // A child that lags behind the household may not know the signer's grant.
    if (child->membership().role_of(signer.public_key) != Role::kOwner) continue;
    Author author(context_.crypto, signer, child->url());
    if (std::optional<Entry> cut = author.keep_entries_of(child->ledger(), member))
      child->add_own(*std::move(cut));
  }
}

// ---- sharing ----

void Households::share(Object& object) {
  const std::string& household = object.membership().household();
  if (!household.empty() && object.ready()) exchange(household, object);
}

void Households::exchange(const std::string& household, Object& object) {
  Shared& shared = households_[household];
  Sharer& sharer = shared.sharers.try_emplace(object.id(), Sharer{&object}).first->second;
  const std::size_t before = shared.entries.size();
  if (sharer.version != object.membership().version()) {
    for (const Hash& hash : object.ledger().controls()) {
      const Entry& entry = *object.ledger().find(hash);
      if (entry.url == household && entry.as<Checkpoint>() == nullptr &&
          shared.hashes.insert(hash).second)
        shared.entries.push_back(entry);
    }
  }
  catch_up(shared, sharer);
  if (shared.entries.size() > before)
    for (auto& [id, other] : shared.sharers) catch_up(shared, other);
}

void Households::catch_up(const Shared& shared, Sharer& sharer) {
  Object& object = *sharer.object;
  const std::span<const Entry> news = std::span(shared.entries).subspan(sharer.given);
  // A write that is bound to fail would make the object unreadable again and again.
  if (news.empty() || object.can_receive() || object.has_updates()) {
    sharer.given = shared.entries.size();
    if (!news.empty()) object.inherit(news);
  } else if (!retry_) {
    retry_ = context_.executor.after(tuning::kReloadDelay, [this] {
      retry_.reset();
      for (auto& [url, each] : households_)
        for (auto& [id, lagging] : each.sharers) catch_up(each, lagging);
    });
  }
  sharer.version = object.membership().version();
}

// ---- loading ----

void Households::on_reloaded(Object& object) {
  std::vector<std::string_view> candidates = ancestors_of(object.url());
  candidates.push_back(object.url());
  for (const std::string_view url : candidates)
    if (const auto found = households_.find(url); found != households_.end())
      found->second.sharers.erase(object.id());
  if (!object.ready()) return;
  share(object);
  if (households_.contains(object.members_url())) restore(object.members_url());
}

void Households::restore(const std::string& household) {
  Object& object = objects_.open(household);
  if (!object.ready() || object.membership().is_household()) return;
  if (!children_of(object).empty()) return exchange(household, object);
  if (households_.at(household).sharers.empty()) households_.erase(household);
}

}  // namespace syncline::peer

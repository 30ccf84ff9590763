#include "stored/invited.hpp"

#include "access/policy.hpp"
#include "stored/tuning.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

namespace syncline::stored {

InvitedList::InvitedList(std::vector<Invited> entries)
    : entries_(std::move(entries)), index_(entries_.size()) {
  std::iota(index_.begin(), index_.end(), 0U);
  std::ranges::sort(index_, {}, std::bind_front(&InvitedList::identity_at, this));
  index_groups();
}

void InvitedList::index_groups() {
  groups_.clear();
  for (auto at = lower_bound(access::kGroupPrefix);
       at != index_.end() && access::is_group(identity_at(*at)); ++at)
    groups_.emplace(identity_at(*at).substr(access::kGroupPrefix.size()), *at);
}

InvitedList::Index::const_iterator InvitedList::lower_bound(std::string_view identity) const {
  return std::ranges::lower_bound(index_, identity, {},
                                  std::bind_front(&InvitedList::identity_at, this));
}

const Invited* InvitedList::find(std::string_view identity) const {
  const auto at = lower_bound(identity);
  return at != index_.end() && identity_at(*at) == identity ? &entries_[*at] : nullptr;
}

std::vector<const Invited*> InvitedList::groups_of(std::string_view identity,
                                                   const access::Token* token,
                                                   const access::Policy* policy) const {
  std::vector<const Invited*> found;
  if (groups_.empty() || access::is_anonymous(identity)) return found;
  const auto add = [&](const auto& names) {
    for (const std::string_view name : names)
      if (const auto at = groups_.find(name); at != groups_.end())
        found.push_back(&entries_[at->second]);
  };
  if (token != nullptr) add(token->groups);
  if (policy != nullptr) add(policy->groups_of(identity));
  return found;
}

void InvitedList::set(Invited entry) {
  const auto at = lower_bound(entry.identity);
  if (at != index_.end() && identity_at(*at) == entry.identity) {
    entries_[*at] = std::move(entry);
    return;
  }
  index_.insert(at, static_cast<std::uint32_t>(entries_.size()));
  entries_.push_back(std::move(entry));
  if (access::is_group(entries_.back().identity)) index_groups();
}

void InvitedList::erase(std::string_view identity) {
  const auto at = lower_bound(identity);
  if (at == index_.end() || identity_at(*at) != identity) return;
  const std::uint32_t erased = *at;
  index_.erase(at);
  entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(erased));
  for (std::uint32_t& position : index_)
    if (position > erased) --position;
  index_groups();
}

Result<void> check_invited(const InvitedList& invited, const std::string& url, std::size_t more) {
  std::size_t bytes = (invited.size() + more) * url.size();
  for (const Invited& one : invited) bytes += one.identity.size() + one.from.size();
  if (invited.size() + more <= kInvited && bytes <= kInvitedBytes) return {};
  return Error(Code::kTooLarge, "an object can have at most " + std::to_string(kInvited) +
                                    " invited identities, and the URLs in its invitations "
                                    "(invitee, inviter and object) at most " +
                                    std::to_string(kInvitedBytes) + " bytes in total");
}

}  // namespace syncline::stored

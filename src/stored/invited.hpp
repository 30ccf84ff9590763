// The members of an object: the identities and groups that it has invited, and their roles.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "access/identity.hpp"
#include "base/result.hpp"

namespace syncline::access {
class Policy;
}

namespace syncline::stored {

struct Invited {
  /// Or group:NAME, which is never `pending`.
  std::string identity;
  std::string from;
  /// It has not subscribed since, and is notified of the invitation at every hello.
  bool pending = true;
  /// Empty for none.
  std::string role = {};

  friend bool operator==(const Invited&, const Invited&) = default;
};

/// In the order of the invitations. It has an index, since each message looks up its sender. Value
/// type.
class InvitedList {
 public:
  InvitedList() = default;
  explicit InvitedList(std::vector<Invited> entries);

  const std::vector<Invited>& entries() const { return entries_; }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  std::size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }

  /// Returns null if there is none. The result is valid until the next change.
  const Invited* find(std::string_view identity) const;
  std::size_t group_count() const { return groups_.size(); }
  /// The groups among the entries that `identity` is in, by its token or the hub's policy. Both may
  /// be null. The results are valid until the next change, and may repeat.
  std::vector<const Invited*> groups_of(std::string_view identity, const access::Token* token,
                                        const access::Policy* policy) const;
  /// Replaces the entry of that identity, or appends one.
  void set(Invited entry);
  void erase(std::string_view identity);

  friend bool operator==(const InvitedList& a, const InvitedList& b) {
    return a.entries_ == b.entries_;
  }

 private:
  using Index = std::vector<std::uint32_t>;
  struct NameHash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  void index_groups();
  std::string_view identity_at(std::uint32_t position) const { return entries_[position].identity; }
  Index::const_iterator lower_bound(std::string_view identity) const;

  std::vector<Invited> entries_;
  /// The positions in `entries_`, sorted by identity.
  Index index_;
  /// The positions of the groups, by their names without the prefix.
  std::unordered_map<std::string, std::uint32_t, NameHash, std::equal_to<>> groups_;
};

/// Fails with kTooLarge if the object at `url` has no room for `more` members.
Result<void> check_invited(const InvitedList& invited, const std::string& url, std::size_t more);

}  // namespace syncline::stored

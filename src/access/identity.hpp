// Who asks: identities, the roles that tokens grant, and the subject that rules are asked about.
//
// Pure values. Whose identity a session has is decided before (a verified token, or the client's
// word on a loopback hub); here it is believed.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bus/address.hpp"

namespace syncline::access {

inline bool is_anonymous(std::string_view identity) {
  return identity.empty() || identity == bus::kAnonymous;
}

/// Precedes a group's name in a rule, and in the list of an object's members.
inline constexpr std::string_view kGroupPrefix = "group:";

inline bool is_group(std::string_view member) { return member.starts_with(kGroupPrefix); }

/// What a token allows on the objects its glob covers. Ordered: a later one includes the earlier.
/// kNone: the object does not exist for this session. kReader: at most reading, whatever the
/// object's rules say. kWriter: what the rules say. kOwner: acts as the owner. kAdmin: everything.
enum class Role { kNone, kReader, kWriter, kOwner, kAdmin };

std::string_view name(Role role);
/// "reader", "writer", "owner", "admin".
std::optional<Role> role_from(std::string_view text);

/// One grant of a token: a role on every object whose URL the glob matches.
struct Grant {
  std::string object;
  Role role = Role::kNone;

  friend bool operator==(const Grant&, const Grant&) = default;
};

/// What somebody's token says of them, beside their identity.
struct Token {
  std::vector<Grant> grants;
  /// Besides those that the hub's policy knows.
  std::vector<std::string> groups;
  std::vector<std::string> roles;

  friend bool operator==(const Token&, const Token&) = default;
};

/// The largest role that the grants give on `url`.
Role role_on(std::span<const Grant> grants, std::string_view url);
/// The same of a token; where there are no tokens (null) everybody is a writer everywhere.
Role role_on(const Token* token, std::string_view url);

/// Whoever asks, as an object's room sees them.
struct Subject {
  std::string identity;
  bool owner = false;    ///< owns the object
  bool invited = false;  ///< is a member of the object, by name or through a group
  /// Besides those that the hub's policy knows.
  std::vector<std::string> groups = {};
  std::vector<std::string> roles = {};
  Role grant = Role::kWriter;
  /// Its role as a member of the object; empty for none. Unrelated to `roles`.
  std::string member_role = {};
  /// The further ones that it has through groups that are members.
  std::vector<std::string> group_roles = {};

  /// Owns the object, or may do what its owner may.
  bool acts_as_owner() const { return owner || grant == Role::kOwner; }
};

}  // namespace syncline::access

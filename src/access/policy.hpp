// Policy: what a hub says for all its objects: who is in which group, who has which role, and rules
// of its own.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "access/rules.hpp"

namespace syncline::access {

class Login;

/// Value type. The default says nothing.
class Policy {
 public:
  /// Identities and globs of identities, by the name that rules use.
  using Members = std::map<std::string, std::vector<Who>, std::less<>>;

  Policy();

  /// Reads the JSON form of docs/guides/access.md: `groups`, `roles`, `access`, each optional.
  /// kMalformed names the field and what would do. Bounded by tuning.hpp.
  static Result<Policy> parse(const Value& value);

  /// Whether the group or role that a rule names has this identity. Anonymous sessions, which are
  /// nobody in particular, are in none.
  bool has(const Who& named, std::string_view identity) const;
  /// The names of all groups that have this identity, some perhaps twice.
  std::vector<std::string_view> groups_of(std::string_view identity) const;

  /// Asked before an object's rules; what they deny stays denied.
  const Rules& rules() const { return rules_; }
  const Members& groups() const { return groups_; }
  const Members& roles() const { return roles_; }

  /// The section "auth", for checking the rights of an identity without its token. May be null.
  const Login* login() const { return login_.get(); }
  void set_login(std::shared_ptr<const Login> login) { login_ = std::move(login); }

 private:
  static Result<Members> parse_members(const Value& value, const std::string& what);

  Members groups_;
  /// The names of `groups_` by each identity and glob that they list.
  std::multimap<std::string, std::string, std::less<>> groups_by_identity_;
  std::vector<std::pair<std::string, std::string>> groups_by_glob_;
  Members roles_;
  Rules rules_;
  std::shared_ptr<const Login> login_;
};

}  // namespace syncline::access

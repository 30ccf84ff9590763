// Rules: what an object lets whom do. Parsed from and printed to the JSON form of
// docs/guides/access.md; the presets are names for four of them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/conditions.hpp"
#include "access/patterns.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::access {

enum class Action : std::uint8_t {
  kRead,
  kSubscribe,
  kAdd,
  kChange,
  kRemove,
  kInvite,
  kTransfer,
  kDelete,
  kExecute,
  kEvent,
  kPresence,
  kAdminister,
  kHistory,
  kDeleteFile,
};
inline constexpr std::size_t kActions = 14;

/// "read", "subscribe", … as rules spell them.
std::string_view name(Action action);

/// A set of actions. `write` is add, change and remove.
class ActionSet {
 public:
  constexpr ActionSet() = default;
  constexpr ActionSet(std::initializer_list<Action> actions) {
    for (const Action action : actions) add(action);
  }
  constexpr void add(Action action) { bits_ = static_cast<std::uint16_t>(bits_ | bit(action)); }
  constexpr void add(ActionSet other) { bits_ = static_cast<std::uint16_t>(bits_ | other.bits_); }
  constexpr void remove(Action action) { bits_ = static_cast<std::uint16_t>(bits_ & ~bit(action)); }
  constexpr bool contains(Action action) const { return (bits_ & bit(action)) != 0; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr ActionSet operator&(ActionSet other) const {
    ActionSet both;
    both.bits_ = bits_ & other.bits_;
    return both;
  }
  friend constexpr bool operator==(ActionSet, ActionSet) = default;

 private:
  static constexpr unsigned bit(Action action) { return 1U << static_cast<unsigned>(action); }
  std::uint16_t bits_ = 0;
};

inline constexpr ActionSet kWrite{Action::kAdd, Action::kChange, Action::kRemove};

enum class Effect : std::uint8_t { kAllow, kDeny };
enum class Combine : std::uint8_t { kDenyOverrides, kAllowOverrides, kFirstApplicable };

/// Whom a rule is about.
struct Who {
  enum class Kind : std::uint8_t {
    kAnyone,      ///< "*"
    kOwner,       ///< "owner"
    kCreator,     ///< "creator": of the node that a path names
    kSelf,        ///< "self": whose identity is the key at the last `*` of a path
    kSubscriber,  ///< "subscriber": whoever may subscribe now
    kInvited,     ///< "invited"
    kUnnamed,     ///< "anonymous"
    kIdentity,    ///< an identity, or a glob of identities
    kGroup,       ///< "group:NAME"
    kRole,        ///< "role:NAME"
    kAt,          ///< "at:POINTER"
    kMember,      ///< "member:NAME"
  };
  Kind kind = Kind::kAnyone;
  std::string text;  ///< the glob, the NAME, or all of "at:POINTER"

  friend bool operator==(const Who&, const Who&) = default;
};

/// Fails with kMalformed unless `role` can name the role of a member.
Result<void> check_member_role(std::string_view role);

/// Reads the subjects of a rule: a list, or one string. kMalformed; `where` begins the message.
Result<std::vector<Who>> parse_who(const Value& value, const std::string& where);

struct Rule {
  std::size_t number = 0;  ///< its place in the set as written, from 1
  std::string name;        ///< as given; empty: known by its number
  Effect effect = Effect::kAllow;
  ActionSet actions;
  std::vector<std::string>
      methods;  ///< of "execute:METHOD"; without any, `execute` is every method
  std::vector<Who> who;
  std::vector<std::string> paths;  ///< JSON-pointer globs; none: every node
  std::vector<Pattern> patterns;   ///< the same, read
  /// A root's name or "*"; empty: not given, which is "data" with a path and every root without.
  std::string root;
  std::optional<Condition> when;
  /// Of the subjects "at:POINTER".
  std::vector<DataPointer> who_at;
  std::int64_t priority = 0;  ///< for first-applicable: smaller comes first

  /// About every node of every root.
  bool everywhere() const { return paths.empty() && root.empty(); }
  bool covers_root(std::string_view of) const {
    if (root.empty()) return paths.empty() || of == "data";
    return root == "*" || root == of;
  }
  bool asks(Who::Kind kind) const;
  bool tests_new() const { return when && when->tests_new(); }
  /// Whether its condition, or else also a subject, looks at the object or at the written value.
  bool when_reads_data() const { return tests_new() || (when && !when->pointers().empty()); }
  bool reads_data() const { return when_reads_data() || !who_at.empty(); }
  /// All that its subjects and its condition read.
  std::vector<DataPointer> pointers() const;
  /// Whether it allows or denies reading a part of the object.
  bool reads_part() const { return actions.contains(Action::kRead) && !everywhere(); }

  friend bool operator==(const Rule&, const Rule&) = default;
};

/// A rule set. Value type; copies share their rules.
class Rules {
 public:
  /// Those of the preset "owner".
  Rules() : Rules(owner()) {}

  static Rules owner();
  static Rules open();
  static Rules closed();  ///< the preset "private"
  static Rules members();

  /// A preset's name or the JSON form. kMalformed names the rule, the field and what would do:
  /// unknown fields, actions, subjects and conditions are refused. Bounded by tuning.hpp.
  /// A set without a version has version 2.
  static Result<Rules> parse(const Value& value) { return parse(value, 2); }
  /// The same for what print() has returned. Up to 0.7, that left out the version 1.
  static Result<Rules> parse_printed(const Value& value) { return parse(value, 1); }

  /// kMalformed: an object's rules may not ask so much at every verdict. Not looked at by parse,
  /// which reads what was stored, too.
  Result<void> check_subjects() const;

  /// What parse reads: the preset's name where it is one.
  Value print() const;
  /// The JSON form, also of a preset, with each rule named as in decisions.
  Value expand() const;

  /// Whether deciding on writes takes more than "all or none": rules with paths or a root, rules
  /// about creators or data, and rules that tell add, change and remove apart.
  bool needs_paths() const;
  /// Whether some rule allows or denies reading a part of the object.
  bool reads_parts() const;
  /// Whether some rule has the subject "member:ROLE". An empty `role` stands for any.
  bool names_member(std::string_view role = {}) const;
  /// Returns a rule whose effect can differ between the versions, or null. That is a deny rule for
  /// writing a part, and a rule that names only some of add, change and remove.
  const Rule* find_version_dependent() const;
  /// Whether decisions may change with time alone.
  bool depends_on_time() const;

  /// As they hold in a subdocument. It has another schema, and other nodes than those that paths
  /// and roots speak of: of such rules what they deny is denied everywhere and always, and what
  /// they allow falls away.
  Rules for_subdocuments() const;

  Combine combine() const { return combine_; }
  /// 1 or 2. Version 2 judges the members of added values, and may read data.
  int version() const { return version_; }
  /// In the order in which first-applicable asks them.
  const std::vector<Rule>& rules() const { return *rules_; }
  /// "owner: rule 2", "rule 3", or the name the rule was given.
  std::string name_of(std::size_t index) const;

  friend bool operator==(const Rules& a, const Rules& b) {
    return a.preset_ == b.preset_ && a.combine_ == b.combine_ && a.version_ == b.version_ &&
           *a.rules_ == *b.rules_;
  }

 private:
  static Result<Rules> parse(const Value& value, int implied_version);
  Rules(std::string preset, Combine combine, std::vector<Rule> rules, int version = 1)
      : preset_(std::move(preset)),
        combine_(combine),
        version_(version),
        rules_(std::make_shared<const std::vector<Rule>>(std::move(rules))) {}

  std::string preset_;
  Combine combine_ = Combine::kDenyOverrides;
  int version_ = 1;
  std::shared_ptr<const std::vector<Rule>> rules_;
};

/// Adds `"version": 2` to a submitted rule set that has none. A hub of 0.7 would take it for 1.
void add_version(Value& access);
/// The same for the rules of a new object. Null becomes the host's default: "members" if the
/// creator has a token, and otherwise "owner".
void complete_new_rules(Value& access, bool has_token);

}  // namespace syncline::access

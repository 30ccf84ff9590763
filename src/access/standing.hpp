// Standing: how one subject stands to one rule set now. What `who` and `when` of a rule say is
// settled here, before any node is known, but for who created the node.
//
// There are two sets: the object's, and the hub's own, which narrows it. Both mean the same with
// `subscriber`: whoever both let in.
#pragma once

#include "access/decide.hpp"

namespace syncline::access {

/// Refers to what it is made of; lives shorter.
class Standing {
 public:
  /// `object`: the object's rules, where `rules` are the hub's.
  Standing(const Rules& rules, const Rules& object, const Subject& subject,
           const Circumstances& now)
      : rules_(rules), object_(object), subject_(subject), now_(now) {}

  enum class Match : std::uint8_t {
    kNo,
    kCreator,  ///< of the nodes this subject created, or for which a value names it
    kYes,
  };
  /// Whether a rule is about this subject, now. `action`: what is being asked; while it is asked
  /// who may subscribe, `subscriber` is false. A condition that reads data is left to the caller.
  Match match(const Rule& rule, Action action) const;

  /// Whether a rule is about this subject, now, at the keys that are its identity.
  bool matches_self(const Rule& rule) const;

  /// Whether this subject is whom a rule means with `who`; of nodes it created, nothing is said.
  bool is(const Who& who, Action action) const;

  /// The rule that decides among those for which `applies(index)` holds.
  template <typename Applies>
  static std::optional<std::size_t> deciding(const Rules& rules, const Applies& applies) {
    std::optional<std::size_t> allowed;
    std::optional<std::size_t> denied;
    for (std::size_t i = 0; i < rules.rules().size(); ++i) {
      const bool allows = rules.rules()[i].effect == Effect::kAllow;
      std::optional<std::size_t>& slot = allows ? allowed : denied;
      if (slot || !applies(i)) continue;
      slot = i;
      const bool settled = rules.combine() == Combine::kFirstApplicable ||
                           (rules.combine() == Combine::kAllowOverrides) == allows;
      if (settled) return slot;
    }
    // Nothing that overrides applied; at most one of the two is set.
    return allowed ? allowed : denied;
  }

  /// Whether the rule `index` would decide in place of `other`, which has the opposite effect.
  static bool overrides(const Rules& rules, std::size_t index, std::size_t other);

  /// The rule that decides about the object as a whole. Reading is allowed if any part is.
  std::optional<std::size_t> decide(Action action, std::string_view method = {}) const;

 private:
  bool may_hold(const Rule& rule) const;
  bool may_subscribe() const;
  /// Returns a rule that allows reading a part, although `whole` denies it or no rule applies.
  std::optional<std::size_t> opening_part(std::optional<std::size_t> whole, Action action) const;

  const Rules& rules_;
  const Rules& object_;
  const Subject& subject_;
  const Circumstances& now_;
  /// Found out once: rules may ask for it very often.
  mutable std::optional<bool> may_subscribe_;
};

}  // namespace syncline::access

// The answers to bus::Inspect: an object's subscribers, its rules, and what they decide.
// docs/reference/rest.md describes the arguments and the replies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "access/check.hpp"
#include "room/members/presence.hpp"
#include "room/members/subscribers.hpp"

namespace syncline::room {

/// The arguments of bus::Inspect.
struct Inspection {
  enum class Topic : std::uint8_t { kSubscribers, kRules, kCheck };

  /// Errors: kMalformed.
  static Result<Inspection> parse(const bus::Inspect& request);

  /// Whether it asks about other rights than the caller's own, which needs `administer`.
  bool is_hypothetical(const std::string& caller) const {
    return token || identity.value_or(caller) != caller;
  }

  Topic topic = Topic::kSubscribers;
  // The rest is for kCheck.
  std::optional<std::string> identity;  ///< nullopt: the caller
  std::optional<access::Token> token;   ///< the assumed groups and roles, and perhaps a grant
  std::string action;                   ///< empty: every action
  std::string root = "data";
  std::string path;
  std::optional<Value> value = {};  ///< what `add` puts there
};

/// Lists all sessions if `all` is set, and otherwise those of `caller`. `presence` may be null.
Value list_subscribers(Subscribers& subscribers, const Presence* presence,
                       const std::string& caller, bool all);

/// The values that rules read are named only if the sender `reads_all`. REQUIRES: it may ask this;
/// see is_hypothetical().
Result<Value> check_access(const stored::ObjectState& state, const access::Circumstances& now,
                           const bus::Message& message, const Inspection& asked,
                           const access::Target& target, bool reads_all);

}  // namespace syncline::room

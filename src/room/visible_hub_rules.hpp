// VisibleHubRules: the part of the hub-wide rules that one caller may learn about.
//
// These rules are the operator's configuration, and may name the users of every tenant. Only a
// caller whose grant is for all objects sees those that name others.
#pragma once

#include <set>
#include <string>

#include "access/policy.hpp"
#include "bus/message.hpp"
#include "stored/head.hpp"

namespace syncline::room {

class VisibleHubRules {
 public:
  /// For the sender of `message` to the object `head`. `now.hub` must outlive it.
  VisibleHubRules(const stored::Head& head, const bus::Message& message,
                  const access::Circumstances& now);

  /// Returns the visible rules, as Rules::expand() does.
  Value expand() const;
  /// Whether `rule`, as a decision names it, is hidden from the caller.
  bool hides(const std::string& rule) const { return hidden_.contains(rule); }

 private:
  const access::Policy* const policy_;
  std::set<std::string> hidden_;
};

/// Stands in a decision for the name of a hidden rule.
inline constexpr const char* kHiddenHubRule = "hub: a hidden rule";

}  // namespace syncline::room

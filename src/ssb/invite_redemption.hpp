// Redeems a pub invite: connects as the invite's one-time identity and asks to be followed.
#pragma once

#include <functional>

#include "ssb/node.hpp"

namespace syncline::ssb {

/// Thread: the executor of `invited`.
class InviteRedemption {
 public:
  enum class Outcome { kFollowed, kFollowedBefore };

  /// `done` runs once, in a task of its own, and may destroy this object. Errors: kUnavailable,
  /// kTimeout, kDenied.
  InviteRedemption(const Node& invited, const Invite& invite,
                   std::function<void(const Result<Outcome>&)> done);

 private:
  void on_answer(const Result<Value>& answer);
  void finish(const Result<Outcome>& outcome);

  const Address pub_;
  std::function<void(const Result<Outcome>&)> done_;
  Node guest_;
  Handle watch_;
  Handle dial_;
  Handle call_;
  Handle timer_;
};

}  // namespace syncline::ssb

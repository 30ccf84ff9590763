// Withdrawal: takes back a request for as long as nothing of it was sent.
#pragma once

#include <functional>
#include <utility>

#include "syncline/error.hpp"

namespace syncline::sync {

/// Each step that holds the unsent request arms this, and disarms it when it lets the request go.
/// Thread: the syncer's executor.
class Withdrawal {
 public:
  /// `fail` drops the request and reports the error to its caller.
  void arm(std::function<void(const Error&)> fail) { fail_ = std::move(fail); }
  void disarm() { fail_ = nullptr; }
  /// Returns false if it is too late.
  bool withdraw(const Error& why) {
    const auto fail = std::exchange(fail_, nullptr);
    if (fail) fail(why);
    return fail != nullptr;
  }

  static constexpr const char* kCancelled = "cancelled";

 private:
  std::function<void(const Error&)> fail_;
};

}  // namespace syncline::sync

// Reconnects: the calls of Link::reconnect() that wait for the host to accept a new token.
#pragma once

#include <cstddef>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "base/result.hpp"

namespace syncline::sync {

/// Only a token that was requested after a call completes it, since an earlier one may lack the
/// rights that the caller expects. Thread: the link's executor.
class Reconnects {
 public:
  using Done = std::function<void(Result<void>)>;

  bool empty() const { return calls_.empty(); }
  void add(Done done) { calls_.push_back(std::move(done)); }
  void note_token_request() { covered_ = calls_.size(); }

  /// Completes the calls from before the last token request.
  void finish(const Result<void>& result) {
    const auto end = calls_.begin() + static_cast<std::ptrdiff_t>(std::exchange(covered_, 0));
    const std::vector<Done> finished(std::make_move_iterator(calls_.begin()),
                                     std::make_move_iterator(end));
    calls_.erase(calls_.begin(), end);
    for (const Done& done : finished) done(result);
  }

  void finish_all(const Result<void>& result) {
    covered_ = calls_.size();
    finish(result);
  }

 private:
  std::vector<Done> calls_;
  /// How many of the first calls preceded the last token request.
  std::size_t covered_ = 0;
};

}  // namespace syncline::sync

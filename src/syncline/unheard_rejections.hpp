// UnheardRejections: the rejected writes that neither a callback nor a data file has. The next
// flush() or close fails with one, so that the program does not take them for saved.
#pragma once

#include <cstdint>
#include <utility>

#include "base/result.hpp"

namespace syncline {

/// Thread: its syncer's executor.
class UnheardRejections {
 public:
  /// The number of rejections of which a call has told the program.
  using Told = std::uint64_t;

  void add(Error error) {
    // Later ones may only follow from the first.
    if (count_++ == told_) first_ = std::move(error);
  }
  Told told() const { return told_; }
  /// Returns the result of a call that began when told() was `before`. So calls that wait together
  /// all fail.
  Result<void> tell(Told before) {
    told_ = count_;
    return count_ > before ? first_ : Result<void>();
  }

 private:
  Result<void> first_;
  Told count_ = 0;
  Told told_ = 0;
};

}  // namespace syncline

// Queued edits whose place has left a partial copy.
//
// The hub usually accepts them. If it does not, the copy can no longer describe them. So they are
// stored as a parked edit beforehand, which the program learns of only if it is needed.
#pragma once

#include <deque>
#include <vector>

#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

class UnplacedEdits {
 public:
  /// `upto`: the number of the last local change that `parked` may describe.
  void add(ParkedEdit parked, std::uint64_t upto) { all_.push_back({std::move(parked), upto}); }

  /// Removes and returns those that describe only changes up to `number`.
  std::vector<ParkedEdit> take_upto(std::uint64_t number) {
    std::vector<ParkedEdit> taken;
    for (; !all_.empty() && all_.front().second <= number; all_.erase(all_.begin()))
      taken.push_back(std::move(all_.front().first));
    return taken;
  }

 private:
  std::vector<std::pair<ParkedEdit, std::uint64_t>> all_;
};

}  // namespace syncline::sync

// Randomness for a job on a worker, which must not use the executor's Random.
#pragma once

#include <cstdint>

#include "base/executor.hpp"

namespace syncline::room {

/// Returns a number that was drawn in advance. For jobs that need one client id.
class DrawnRandom final : public Random {
 public:
  explicit DrawnRandom(std::uint64_t number) : number_(number) {}
  std::uint64_t next() override { return number_; }

 private:
  std::uint64_t number_;
};

}  // namespace syncline::room

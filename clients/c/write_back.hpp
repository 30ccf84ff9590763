// Gives plain JSON that is written back the kinds which syncline_get() could not show.
#pragma once

#include <cstddef>
#include <mutex>
#include <unordered_set>

#include "syncline/data_object.hpp"

namespace syncline::c {

/// The bytes that one syncer has given to the program as objects such as {"0": 7}. Thread: any.
class ShownBytes {
 public:
  void note(const Value& shown);
  /// Turns each of those objects in `given` into its bytes.
  void restore(Value& given);

 private:
  /// It remembers at least this many values, and at most twice as many.
  static constexpr std::size_t kGeneration = 100'000;

  std::mutex mutex_;
  std::unordered_set<std::size_t> hashes_, older_hashes_;
};

/// Turns an object such as {"0": 7} into bytes, if `node` has bytes at that place or the same bytes
/// elsewhere. Turns a rounded number into the one 64-bit integer of `node` that rounds to it.
void restore_kinds(Value& given, const Node& node);

}  // namespace syncline::c

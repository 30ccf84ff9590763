// Gives plain JSON that is written back the kinds which syncline_get() could not show.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <string_view>
#include <unordered_set>

#include "syncline/data_object.hpp"

namespace syncline::c {

/// The bytes and the small 64-bit integers that one syncer has given to the program as plain JSON,
/// each with the name of its member. Thread: any.
class ShownKinds {
 public:
  void note(const Value& shown, std::string_view name = {});
  /// Gives each member of `given` its kind again, if one of that name had the same JSON.
  void restore(Value& given, std::string_view name = {});

 private:
  /// It remembers at least this many values, and at most twice as many.
  static constexpr std::size_t kGeneration = 100'000;

  bool has(std::size_t hash);

  std::mutex mutex_;
  std::unordered_set<std::size_t> hashes_, older_hashes_;
  /// Whether there is any. Most programs have none, and their writes take no lock.
  std::atomic<bool> has_any_ = false;
};

/// Turns an object such as {"0": 7} into bytes, if `node` has bytes at that place or the same bytes
/// elsewhere. Turns a rounded number into the one 64-bit integer of `node` that rounds to it.
void restore_kinds(Value& given, const Node& node);

}  // namespace syncline::c

// Gives plain JSON that is written back the kinds which syncline_get() could not show.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "syncline/data_object.hpp"

namespace syncline::c {

/// The bytes and the 64-bit integers that one syncer has given to the program as plain JSON,
/// each with the name of its member. Thread: any.
class ShownKinds {
 public:
  void note(const Value& shown, std::string_view name = {});
  /// Gives each member of `given` its kind again, if one of that name had the same JSON. Throws
  /// kMalformed for a number to which several of them round.
  void restore(Value& given, std::string_view name = {});

 private:
  /// It remembers at least this many values, and at most twice as many.
  static constexpr std::size_t kGeneration = 100'000;

  struct Shown {
    std::int64_t integer = 0;
    /// Whether another integer of that name rounds alike.
    bool is_ambiguous = false;
  };

  /// REQUIRES: `mutex_` is held.
  std::optional<Shown> find(std::size_t hash) const;

  std::mutex mutex_;
  std::unordered_map<std::size_t, Shown> by_hash_, older_;
  /// Whether there is any. Most programs have none, and their writes take no lock.
  std::atomic<bool> has_any_ = false;
};

/// Turns an object such as {"0": 7} into bytes, if `node` has bytes at that place or the same bytes
/// elsewhere. Turns a rounded number into the one 64-bit integer of `node` that rounds to it. If
/// there are several, it takes the one at the same place outside any list, or throws kMalformed.
void restore_kinds(Value& given, const Node& node);

}  // namespace syncline::c

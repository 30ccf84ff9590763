// A list of callbacks or other values, each of which stays until its handle ends.
#pragma once

#include <cstdint>
#include <map>

#include "syncline/handle.hpp"

namespace syncline::ssb {

/// REQUIRES: the handles end before it does.
template <typename T>
class Registry {
 public:
  Handle add(T value) {
    values_.emplace(++last_id_, std::move(value));
    return Handle([this, id = last_id_] { values_.extract(id); });
  }

  /// Calls `visit` with a copy of each value, oldest first. `visit` may end handles, and values
  /// that it adds are not visited.
  template <typename Visit>
  void for_each(Visit visit) const {
    const std::uint64_t newest = last_id_;
    for (auto next = values_.begin(); next != values_.end() && next->first <= newest;) {
      const auto [id, value] = *next;
      visit(value);
      next = values_.upper_bound(id);
    }
  }

 private:
  std::map<std::uint64_t, T> values_;
  std::uint64_t last_id_ = 0;
};

}  // namespace syncline::ssb

// A search of sorted things that has no branch but for their number.
#pragma once

#include <cstdint>

namespace syncline::crdt {

/// The last of `count` numbers from 0 on that `holds` is true of, as it is of all before it; 0
/// where there is none. By quarters: the three looks of a step do not wait for each other.
template <typename Holds>
inline std::uint32_t last_that(std::uint32_t count, const Holds& holds) {
  const auto one_if = [&](std::uint32_t at) { return std::uint32_t{holds(at)}; };
  std::uint32_t last = 0;
  for (; count >= 4; count -= 3 * (count / 4)) {
    const std::uint32_t step = count / 4;
    last += step * (one_if(last + step) + one_if(last + 2 * step) + one_if(last + 3 * step));
  }
  // One, two or three are left.
  return last + (one_if(last + count / 2) & count / 2) + (one_if(last + count - 1) & count / 3);
}

}  // namespace syncline::crdt

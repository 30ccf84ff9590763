// Builds an IdSet from the ranges of many clients.
#pragma once

#include <algorithm>
#include <vector>

#include "crdt/id.hpp"

namespace syncline::crdt {

/// Each hot key has a client of its own. Added in any order but the set's, each would move others.
inline IdSet id_set_of(std::vector<IdRange> ranges) {
  std::sort(ranges.begin(), ranges.end(), [](const IdRange& a, const IdRange& b) {
    return a.client != b.client ? a.client > b.client : a.clock < b.clock;
  });
  IdSet set;
  for (const IdRange& range : ranges) set.add(range.client, range.clock, range.length);
  return set;
}

}  // namespace syncline::crdt

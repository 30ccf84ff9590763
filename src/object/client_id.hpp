// Client ids for new documents.
#pragma once

#include <cstdint>

#include "base/executor.hpp"
#include "crdt/id.hpp"

namespace syncline::object {

/// Returns a random client id. It has 32 bits, as in Yjs 13: yrs before 0.26 truncates wider ones.
inline crdt::ClientId draw_client_id(Random& random) {
  return static_cast<std::uint32_t>(random.next());
}

}  // namespace syncline::object

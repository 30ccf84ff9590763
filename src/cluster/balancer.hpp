// Decides which objects a hub leaves to others (docs/internals/decisions/0081-moves.md).
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "cluster/endpoint.hpp"
#include "cluster/membership.hpp"

namespace syncline::cluster {

struct MoveBatch {
  std::string hub;
  std::size_t objects = 0;
};

/// Returns the next batch of a hub with `load` objects in memory; nullopt if it has no more than
/// its share, or no new hub has less.
std::optional<MoveBatch> next_move_batch(const View& view, std::size_t load);

/// Selects one of the live hubs by the hash of `url`. Returns nullopt for this hub.
std::optional<Endpoint> other_hub_for(const View& view, const std::string& url);

}  // namespace syncline::cluster

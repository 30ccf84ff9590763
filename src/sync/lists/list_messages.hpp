// Reads the messages of live lists.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "bus/message.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

struct HubEntry : ListEntry {
  /// Its version, if the hub is one without stamps. Empty if the entry has neither.
  std::string stamp;
};

HubEntry entry_from(const bus::Entry& listed);
/// Whether `change` has the whole page.
bool is_whole(const bus::ListChanged& change);
std::optional<std::uint64_t> total_in(const bus::ListChanged& change);

}  // namespace syncline::sync

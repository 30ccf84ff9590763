// Deletes a database and every file beside it that may hold its content.
#pragma once

#include <string>

#include "base/result.hpp"

namespace syncline::adapters {

/// Deletes the closed database at `path`, its logs, and the copies that a repair has kept.
/// Errors: {kConflict, "in_use"}; {kInternal, "not_writable"}.
Result<void> wipe_database(const std::string& path);

}  // namespace syncline::adapters

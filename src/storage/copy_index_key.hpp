// The key of the index in a client's data file (sync/copy_index.hpp).
#pragma once

namespace syncline::storage {

/// Its content follows from the other objects. Checks, repairs and backups leave it out, since it
/// could be wrong about a file that has lost rows. The next start builds it again.
inline constexpr const char* kCopyIndexKey = "syncline:index";

}  // namespace syncline::storage

// Connects a transfer to a file on this machine. Errors about that file have the reason
// "local_file".
#pragma once

#include <string>

#include "sync/files/transfers.hpp"

namespace syncline {

/// Makes `upload` read the file at `path`. The upload fails if its size changes meanwhile.
Result<void> read_from_path(const std::string& path, sync::Transfer& upload);

/// Makes `download` write a temporary file, which replaces the one at `path` after a success and is
/// removed otherwise. REQUIRES: `download.done` is set.
Result<void> write_to_path(const std::string& path, Random& random, sync::Transfer& download);

}  // namespace syncline

// Connects a transfer to a file on this machine.
#pragma once

#include <string>

#include "sync/transfers.hpp"

namespace syncline {

/// Makes `upload` read the file at `path`. Errors: kNotFound if it cannot be opened.
Result<void> read_from_path(const std::string& path, sync::Transfer& upload);

/// Makes `download` write a temporary file, which replaces the one at `path` after a success and is
/// removed otherwise. REQUIRES: `download.done` is set. Errors: kInternal "storage".
Result<void> write_to_path(const std::string& path, Random& random, sync::Transfer& download);

}  // namespace syncline

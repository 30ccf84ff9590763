// Prepares a file that will be written through a memory mapping.
#pragma once

#include <string>

namespace syncline::adapters::os {

/// On btrfs, creates `path` empty and without copy-on-write. Otherwise each write to a mapped page
/// needs new space, and raises SIGBUS on a full disk. Does nothing if the file exists, on other
/// file systems, or on an error.
void prepare_mapped_file(const std::string& path);

}  // namespace syncline::adapters::os

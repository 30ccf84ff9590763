// Secrets that a program draws at its first start, and keeps in a file that only its user can read.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/executor.hpp"

namespace syncline {

/// Returns at most `size_max` bytes of the file, or nullopt if there is none. Throws kInternal.
std::optional<Bytes> read_secret_file(const std::string& path, std::size_t size_max);
/// Returns when the file would survive a loss of power. Throws kInternal.
void write_secret_file(const std::string& path, std::string_view content);

/// The file in a data directory that has the secret for links to files.
inline constexpr const char* kLinkSecretFile = "links.key";
/// Returns the secret at `path`, which it writes if that is missing. If `path` is empty or fails,
/// as on a full disk, the secret lasts only for this run.
Bytes link_secret_at(const std::string& path, Random& random);

}  // namespace syncline

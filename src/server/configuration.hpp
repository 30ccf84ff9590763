// Reads a hub's configuration file (`--config`).
#pragma once

#include <string>

#include "access/warnings.hpp"
#include "server/settings.hpp"

namespace syncline::server {

/// Returns the file's sections, or the defaults if `path` is empty. `warnings` receives repeated
/// keys, and rules or members that cannot match. Throws Error kNotFound or kMalformed, which names
/// the file, the key and the cause.
Settings read_configuration(const std::string& path, access::Warnings& warnings);

}  // namespace syncline::server

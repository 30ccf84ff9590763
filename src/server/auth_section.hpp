// Reads the section "auth" of a hub's configuration, and key files.
#pragma once

#include <string>

#include "access/warnings.hpp"
#include "server/settings.hpp"

namespace syncline::server {

/// Reads a file of JSON Web Keys or PEM. Adds skipped keys, repeated JSON keys and unsafe
/// permissions to `warnings`.
/// Throws Error kNotFound or kMalformed. All messages name the file.
adapters::KeySet read_key_file(const std::string& path, access::Warnings& warnings);

/// Reads the section and the key files that it names, relative to `config_path`. Throws Error
/// kMalformed, which names the field. No message has the secret.
void read_auth_section(const Value& section, const std::string& config_path,
                       access::Warnings& warnings, Settings& out);

}  // namespace syncline::server

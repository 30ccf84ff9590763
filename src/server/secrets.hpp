// Reads the secrets of the configuration from the environment.
#pragma once

#include "access/warnings.hpp"
#include "syncline/value.hpp"

namespace syncline::server {

/// Replaces each {"env": "NAME"} that stands for a secret in `file` by that variable's value, and
/// adds a warning for each value that ends with a line end.
/// Returns whether the file has a secret of its own. Throws Error, whose message has no secret.
bool resolve_secrets(Value& file, access::Warnings& warnings);

}  // namespace syncline::server

// Reads the secrets of the configuration from the environment.
#pragma once

#include "syncline/value.hpp"

namespace syncline::server {

/// Replaces each {"env": "NAME"} that stands for a secret in `file` by that variable's value.
/// Returns whether the file has a secret of its own. Throws Error, whose message has no secret.
bool resolve_secrets(Value& file);

}  // namespace syncline::server

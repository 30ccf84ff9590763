// The option `--at` of the commands that read an object.
#pragma once

#include <optional>
#include <string>

#include "syncline/client.hpp"

namespace syncline::command {

/// Throws Usage unless `at` is missing or can be a version, a time or a name.
void check_at(const std::optional<std::string>& at);

/// Client::read() and Client::fetch(), at a past version if `at` is given.
Value read_at(Client& hub, const std::string& url, const bus::Place& place,
              const std::optional<std::string>& at);
Bytes fetch_at(Client& hub, const std::string& url, const std::optional<std::string>& at);

}  // namespace syncline::command

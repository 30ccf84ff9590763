// `syncline files --unused`: finds the files to which their object does not refer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "syncline/client.hpp"

namespace syncline::command {

/// Removes the listed `files` that are younger than `age_seconds`, or whose ID is in the object or
/// in one of its kept versions. Returns notes on what the search has left out. Throws Error.
std::vector<std::string> keep_unused(Client& hub, const std::string& url, std::int64_t age_seconds,
                                     std::vector<Value>& files);

}  // namespace syncline::command

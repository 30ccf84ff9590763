// The keys under which rooms store the history of objects (room/history/archive.hpp).
#pragma once

#include <string_view>

namespace syncline::storage {

/// It sorts after every URL, so a list of objects can stop at the first such key.
inline constexpr std::string_view kHistoryPrefix = "~history/";

inline bool is_history_key(std::string_view key) { return key.starts_with(kHistoryPrefix); }

}  // namespace syncline::storage

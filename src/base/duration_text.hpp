// Durations as users type them.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace syncline {

/// Reads "90s", "15m", "8h" or "30d", of up to 31 years. Returns the seconds.
inline std::optional<std::int64_t> parse_duration_seconds(std::string_view text) {
  constexpr std::int64_t kSecondsMax = 1'000'000'000;
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  const std::string_view unit(rest, end);
  const std::int64_t seconds = unit == "s"   ? 1
                               : unit == "m" ? 60
                               : unit == "h" ? 60 * 60
                               : unit == "d" ? 24 * 60 * 60
                                             : 0;
  if (error != std::errc() || seconds == 0 || number <= 0 || number > kSecondsMax / seconds)
    return std::nullopt;
  return number * seconds;
}

}  // namespace syncline

#include "webhook/retry_after.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

#include "webhook/tuning.hpp"

namespace syncline::webhook {

std::optional<Duration> retry_after(const transport::Headers& headers) {
  constexpr std::int64_t kMost = kRetryAfterMost / std::chrono::seconds(1);
  const std::string_view text = headers.find("Retry-After").value_or("");
  if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos)
    return std::nullopt;
  // A number that does not fit leaves the value as it is.
  std::int64_t seconds = kMost;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::chrono::seconds(std::min(seconds, kMost));
}

std::optional<Duration> requested_pause(const transport::Response& response) {
  if (response.status != 429 && response.status != 503) return std::nullopt;
  const std::optional<Duration> wait = retry_after(response.headers);
  return !wait && response.status == 429 ? kRetryFirst : wait;
}

}  // namespace syncline::webhook

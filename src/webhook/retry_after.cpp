#include "webhook/retry_after.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <string_view>
#include <vector>

#include "base/iso_time.hpp"
#include "webhook/tuning.hpp"

namespace syncline::webhook {
namespace {

constexpr std::array<std::string_view, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                      "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

std::string two_digits(std::string_view number) {
  return std::string(number.size() == 1 ? "0" : "").append(number);
}

/// Reads the three forms of an HTTP date:
///
///     Sun, 06 Nov 1994 08:49:37 GMT
///     Sunday, 06-Nov-94 08:49:37 GMT
///     Sun Nov  6 08:49:37 1994
std::optional<std::int64_t> parse_http_date(std::string_view text) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" ,-"), text.size());
    if (end > 0) words.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  if (words.size() == 5) words = {words[0], words[2], words[1], words[4], words[3], "GMT"};
  if (words.size() != 6 || words[5] != "GMT") return std::nullopt;
  const auto month = std::ranges::find(kMonths, words[2]);
  if (month == kMonths.end()) return std::nullopt;
  return parse_iso_time((words[3].size() == 2 ? "20" : "") + std::string(words[3]) + '-' +
                        two_digits(std::to_string(month - kMonths.begin() + 1)) + '-' +
                        two_digits(words[1]) + 'T' + std::string(words[4]));
}

}  // namespace

std::optional<Duration> retry_after(const transport::Headers& headers, std::int64_t now_ms) {
  using std::chrono::milliseconds;
  constexpr std::int64_t kMostMs = kRetryAfterMost / milliseconds(1);
  const std::string_view text = headers.find("Retry-After").value_or("");
  if (!text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos) {
    // A number that does not fit leaves the value as it is.
    std::int64_t seconds = kMostMs;
    std::from_chars(text.data(), text.data() + text.size(), seconds);
    return std::chrono::seconds(std::min(seconds, kMostMs / 1000));
  }
  const std::optional<std::int64_t> until = parse_http_date(text);
  if (!until) return std::nullopt;
  const std::int64_t from = parse_http_date(headers.find("Date").value_or("")).value_or(now_ms);
  return milliseconds(std::clamp<std::int64_t>(*until - from, 0, kMostMs));
}

std::optional<Duration> requested_pause(const transport::Response& response, std::int64_t now_ms) {
  if (response.status != 429 && response.status != 503) return std::nullopt;
  const std::optional<Duration> wait = retry_after(response.headers, now_ms);
  return !wait && response.status == 429 ? kRetryFirst : wait;
}

}  // namespace syncline::webhook

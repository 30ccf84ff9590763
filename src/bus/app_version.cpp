#include "bus/app_version.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "encoding/json.hpp"

namespace syncline::bus {
namespace {

constexpr std::string_view kAppVersionPrefix = "app_version=";

}  // namespace

std::uint64_t parse_app_version(std::string_view text) {
  std::uint64_t version = 0;
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  return std::from_chars(begin, end, version).ptr == end ? std::min(version, kHighestAppVersion)
                                                         : 0;
}

std::string app_version_feature(std::uint64_t version) {
  return std::string(kAppVersionPrefix) + std::to_string(version);
}

std::uint64_t app_version_in(std::span<const std::string> features) {
  for (const std::string_view feature : features)
    if (feature.starts_with(kAppVersionPrefix))
      return parse_app_version(feature.substr(kAppVersionPrefix.size()));
  return 0;
}

Result<std::uint64_t> read_min_app_version(const Value& value) {
  const double number = value.is_number() ? value.number() : -1;
  if (number >= 0 && number <= static_cast<double>(kHighestAppVersion) &&
      std::trunc(number) == number)
    return static_cast<std::uint64_t>(number);
  return Error(Code::kMalformed, "invalid minimum app version " +
                                     encoding::write_json_short(value) +
                                     ": expected an integer from 0 to 2^53 - 1");
}

Result<void> check_app_version(std::uint64_t version, std::uint64_t minimum,
                               const std::string& url) {
  if (version >= minimum) return {};
  return Error(Code::kDenied, kUpgradeRequired,
               "upgrade required: this program has app version " + std::to_string(version) +
                   ", but " + url + " needs " + std::to_string(minimum));
}

}  // namespace syncline::bus

// How an application's version, and an object's minimum version, travel
// (docs/guides/new-version.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::bus {

/// Claimed by the callers that no minimum applies to, such as REST and the command.
inline constexpr std::uint64_t kHighestAppVersion = (std::uint64_t{1} << 53) - 1;
/// The reason of the kDenied error for a program below an object's minimum version.
inline constexpr const char* kUpgradeRequired = "upgrade_required";

/// Returns 0 for a text that is no version.
std::uint64_t parse_app_version(std::string_view text);
/// The feature in `hello` that announces `version`, and the version that `features` announce.
std::string app_version_feature(std::uint64_t version);
std::uint64_t app_version_in(std::span<const std::string> features);

/// Errors: kMalformed.
Result<std::uint64_t> read_min_app_version(const Value& value);
/// Fails with kUpgradeRequired if `version` is below the `minimum` of the object at `url`.
Result<void> check_app_version(std::uint64_t version, std::uint64_t minimum,
                               const std::string& url);

}  // namespace syncline::bus

// A stamp names the state of an object as one user sees it: its version, which is
// INCARNATION-EPOCH-SEQ, and ~VIEW if rules hide a part. It equals
// clients/js/src/protocol/stamp.ts.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bus/precondition.hpp"

namespace syncline::bus {

/// The feature of a client that wants the stamps of entries, and of a host that has them.
inline constexpr std::string_view kStamps = "stamps";
/// Stands for the stamp of an entry that has none. No copy has reached it.
inline constexpr const char* kUnknownStamp = "?";

inline std::string stamp_of(const std::string& version, std::optional<std::uint64_t> view) {
  return view ? version + "~" + std::to_string(*view) : version;
}

inline std::string_view version_in(std::string_view stamp) {
  return stamp.substr(0, stamp.find('~'));
}

/// Whether `stamp` is that state or a later one. A restore breaks this order, so it holds only
/// within one connection.
inline bool reaches(std::string_view stamp, std::string_view other) {
  std::string_view ours = version_in(stamp);
  std::string_view theirs = version_in(other);
  if (stamp.substr(ours.size()) != other.substr(theirs.size())) return false;
  const auto take_number = [](std::string_view& version) -> std::optional<std::uint64_t> {
    const std::size_t dash = version.rfind('-');
    if (dash == std::string_view::npos) return std::nullopt;
    std::uint64_t number = 0;
    std::from_chars(version.data() + dash + 1, version.data() + version.size(), number);
    version = version.substr(0, dash);
    return number;
  };
  for (int part = 0; part < 2; ++part) {
    const std::optional<std::uint64_t> needed = take_number(theirs);
    if (!needed || take_number(ours) < needed) return false;
  }
  return ours == theirs;
}

}  // namespace syncline::bus

// Preconditions of a request, as HTTP's If-Match and If-None-Match state them (RFC 9110 13.1). They
// exist only on the bus: the room evaluates them in the turn in which it applies the request.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bus/message.hpp"

namespace syncline::bus {

/// The `reason` of the kConflict error that a false precondition causes.
inline constexpr const char* kPreconditionFailed = "precondition_failed";

/// Names one state of an object. It changes with the content, the rules and the owner, survives a
/// restart, and is not reused after the object is deleted and created again.
inline std::string object_version(const Position& position, std::uint64_t epoch) {
  return position.incarnation + "-" + std::to_string(epoch) + "-" + std::to_string(position.seq);
}

/// The value of one header: "*", or a list of versions.
struct VersionSet {
  bool any = false;
  std::vector<std::string> versions = {};

  bool lists(const std::string& version) const {
    return std::ranges::find(versions, version) != versions.end();
  }
};

struct Precondition {
  std::optional<VersionSet> if_match = {};
  std::optional<VersionSet> if_none_match = {};
};

}  // namespace syncline::bus

// HistoryQuery: a validated `history` request (docs/reference/protocol.md#history).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/sight.hpp"
#include "bus/message.hpp"

namespace syncline::room {

/// Selects a version.
struct VersionRef {
  enum class Kind { kLatest, kNumber, kTime, kName };

  Kind kind = Kind::kLatest;
  std::uint64_t number = 0;
  std::int64_t time_ms = 0;
  /// The name, or else the number or time as it was written.
  std::string text = {};

  /// Takes a number, or a text with digits, an ISO 8601 time or a name. Error: kMalformed.
  static Result<VersionRef> parse(const Value& at);
};

struct HistoryQuery {
  enum class Op { kList, kRead, kExport, kRevert, kName, kFiles };

  Op op = Op::kList;
  VersionRef at = {};
  // For kList.
  std::uint64_t after = 0;
  std::optional<std::uint64_t> before = {};
  std::uint64_t limit = 0;
  bool only_named = false;
  /// For kRead.
  bus::Read read = {};
  /// For kRevert: paths without wildcards, none of which lies inside another.
  access::Selection only = {};
  /// For kName; empty removes the name.
  std::string name = {};
  /// For kFiles: the IDs to look for.
  std::vector<std::string> files = {};

  bool writes() const { return op == Op::kRevert || op == Op::kName; }

  /// Error: kMalformed, which names the argument.
  static Result<HistoryQuery> parse(const bus::History& request);
};

}  // namespace syncline::room

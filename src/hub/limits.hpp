// What an operator may set of a hub's limits: "limits" in its configuration.
#pragma once

#include <cstddef>

#include "base/executor.hpp"
#include "base/result.hpp"
#include "host/tuning.hpp"
#include "hub/tuning.hpp"
#include "room/tuning.hpp"
#include "syncline/value.hpp"

namespace syncline::hub {

/// Value type.
struct Limits {
  std::size_t connections = tuning::kConnectionsMax;
  std::size_t yjs_message_bytes = tuning::kYjsMessageBytesMax;
  Duration handshake = host::tuning::kHelloTimeout;
  Duration stalled = host::tuning::kStalledTimeout;
  std::size_t object_bytes = room::kObjectBytesMost;
  std::uint64_t conversion_bytes = room::kConversionBytes;
  /// 0: what the system allows the process.
  std::uint64_t memory_bytes = 0;
  room::FileLimits files;

  /// `{"connections": 20000, "yjs_message_bytes": 104857600, "handshake_seconds": 10,
  /// "stalled_seconds": 60, "object_bytes": 402653184, "conversion_bytes": 536870912, "file_bytes":
  /// 4294967296, "object_file_bytes": 34359738368}`, or some of it. kMalformed names what is wrong.
  static Result<Limits> parse(const Value& value);

  friend bool operator==(const Limits&, const Limits&) = default;
};

}  // namespace syncline::hub

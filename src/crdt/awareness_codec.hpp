// The awareness update of y-protocols, which carries presence.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "crdt/id.hpp"

namespace syncline::crdt {

/// States in one room, and clocks remembered of those that left. Past it: new ids are dropped, the
/// smallest remembered ones forgotten.
inline constexpr std::size_t kPresenceEntries = 10'000;
/// Bytes of one state's JSON. Past it: the frame is malformed.
inline constexpr std::size_t kPresenceStateBytes = std::size_t{64} << 10;

/// One state of an awareness update. `json` is "null" where the client has none (any more).
struct PresenceState {
  ClientId client = 0;
  std::uint64_t clock = 0;
  std::string json;

  bool is_null() const { return json == "null"; }
  friend bool operator==(const PresenceState&, const PresenceState&) = default;
};

/// y-protocols' awareness update. kMalformed also for states that are no JSON, or longer than
/// kPresenceStateBytes.
Result<std::vector<PresenceState>> decode_presence(ByteView bytes);
Bytes encode_presence(std::span<const PresenceState> states);

}  // namespace syncline::crdt

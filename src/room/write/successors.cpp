#include "room/write/successors.hpp"

#include <cstdint>

#include "crdt/inspect.hpp"

namespace syncline::room {
namespace {

/// A client may leave some successors unused. These constants are part of the protocol.
constexpr int kSuccessors = 4;
constexpr std::uint32_t kMultiplier = 1'664'525;
constexpr std::uint32_t kIncrement = 1'013'904'223;

bool has_successor(crdt::ClientId client, const crdt::Doc& doc) {
  auto next = static_cast<std::uint32_t>(client);
  for (int step = 0; step < kSuccessors; ++step) {
    next = next * kMultiplier + kIncrement;
    if (crdt::clock_of(doc, next) > 0) return true;
  }
  return false;
}

}  // namespace

bool is_superseded(const crdt::Update& update, const crdt::Doc& doc) {
  for (const auto& [client, structs] : update.structs) {
    if (structs.empty()) continue;
    const bool adds = structs.back().id.clock + structs.back().length > crdt::clock_of(doc, client);
    if (adds && has_successor(client, doc)) return true;
  }
  return false;
}

}  // namespace syncline::room

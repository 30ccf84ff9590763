// HubPage: one page of a list at the hub, and the hashes by which the hub leaves out what the
// syncer has (docs/reference/protocol.md#reopening-a-list).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bus/list_hashes.hpp"
#include "bus/message.hpp"

namespace syncline::sync {

/// By URL.
using EntryHashes = std::map<std::string, bus::EntryHash>;

bus::BucketSums sums_of(const EntryHashes& hashes);
/// Returns one for each entry of `change`, or none.
std::vector<bus::EntryHash> hashes_in(const bus::ListChanged& change);

/// Value type.
struct HubPage {
  /// Returns the URLs that have left. `had` are the hashes whose sums the request has sent.
  std::vector<std::string> apply(const bus::ListChanged& change, const EntryHashes& had);

  /// Names it in messages.
  std::uint64_t number = 0;
  /// It begins behind this URL.
  std::string after;
  std::set<std::string> members = {};
  bool more = false;
  std::optional<std::uint64_t> total = {};
  /// Whether the hub has answered it on this connection, and whether a request for that is waiting.
  bool is_following = false;
  bool is_asking = false;
};

}  // namespace syncline::sync

// HubPage: what the host has last said of a list, with the hashes by which it leaves out what the
// syncer has (docs/reference/protocol.md#reopening-a-list).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bus/list_hashes.hpp"
#include "bus/message.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

/// Value type.
struct HubPage {
  struct Row {
    ListEntry entry;
    /// A page that was stored from a hub of 0.6 has none.
    std::optional<bus::EntryHash> hash;
  };
  /// By URL.
  using Rows = std::map<std::string, std::shared_ptr<const Row>>;

  /// Returns no bucket if an entry has no hash.
  static bus::BucketSums sums_of(const Rows& rows);

  /// Returns the URLs of the entries that have changed or left. `had` are the rows whose sums the
  /// request has sent.
  std::vector<std::string> apply(const bus::ListChanged& change, const Rows& had);
  /// Returns null if it has no such entry.
  const ListEntry* find(const std::string& url) const;

  Rows rows;
  bool more = false;
  std::optional<std::uint64_t> total;
};

}  // namespace syncline::sync

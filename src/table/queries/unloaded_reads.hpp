// Reads of many unloaded objects for one query. A scan hands a batch to the table that owns them,
// which reads their stored rows or their content, and hands it back.
//
// The table leaves out each object that has a room. A room that is loaded later announces its first
// change, so no cell goes stale.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/lists/query_row.hpp"
#include "room/ports.hpp"
#include "storage/row_store.hpp"

namespace syncline::table {

/// Thread: whichever has the message.
struct UnloadedBatch {
  struct Object {
    std::string url;
    /// Of the head by which the caller sees all of it. With another head, it is not read.
    std::size_t head_hash = 0;
    /// The result, if there is one.
    std::optional<room::QueryRow> row = {};
    bool is_from_stored_row = false;
  };

  std::uint64_t number = 0;
  std::shared_ptr<const query::Query> query;
  std::vector<Object> objects = {};
};

std::size_t hash_of_head(ByteView head);

/// The side of the scans; one per hub. Identity. Thread: the executor of its ports.
class UnloadedReads {
 public:
  using Done = std::function<void(UnloadedBatch&)>;

  /// `ports` must outlive it.
  explicit UnloadedReads(const room::Ports& ports) : ports_(ports) {}

  bool is_possible() const;
  /// Calls back in a later turn. REQUIRES: is_possible(), and `shard` owns the objects.
  void read(std::size_t shard, UnloadedBatch batch, Done done);
  void receive(const std::shared_ptr<UnloadedBatch>& batch);

 private:
  const room::Ports& ports_;
  std::map<std::uint64_t, Done> waiting_;
  std::uint64_t last_number_ = 0;
};

/// The side of one table. Identity. Thread: the executor of its ports.
class UnloadedReader {
 public:
  /// `ports` must outlive it.
  UnloadedReader(const room::Ports& ports, std::function<bool(const std::string& url)> is_open)
      : ports_(ports), is_open_(std::move(is_open)) {}

  void read(const std::shared_ptr<UnloadedBatch>& batch);

 private:
  /// `wanted` are indexes of the batch's objects, in ascending order.
  void read(const std::shared_ptr<UnloadedBatch>& batch, std::vector<std::size_t> wanted,
            bool takes_rows);
  /// Returns the objects whose stored rows lack a cell.
  std::vector<std::size_t> take(UnloadedBatch& batch, const std::vector<std::size_t>& wanted,
                                storage::SmallPage page) const;

  const room::Ports& ports_;
  const std::function<bool(const std::string&)> is_open_;
  CallbackScope scope_;
};

}  // namespace syncline::table

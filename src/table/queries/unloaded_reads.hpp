// Reads of many unloaded objects for one query. A scan hands a batch to the table that owns them,
// which reads their content, stores their rows, and hands it back.
//
// The table leaves out each object whose room is ahead of the storage. Any other room announces its
// next change, and so does one that is loaded later, so no cell goes stale.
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
    std::uint64_t head_hash = 0;
    /// False after a change, when a room answers sooner and the row would not last.
    bool takes_loaded = true;
    /// False if the storage has its row already.
    bool needs_row = true;
    /// The result, if there is one.
    std::optional<room::QueryRow> row = {};
  };

  std::uint64_t number = 0;
  std::shared_ptr<const query::Query> query;
  std::vector<Object> objects = {};
};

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
  using MayRead = std::function<bool(const std::string& url, bool takes_loaded)>;

  /// `ports` must outlive it.
  UnloadedReader(const room::Ports& ports, MayRead may_read)
      : ports_(ports), may_read_(std::move(may_read)) {}

  void read(const std::shared_ptr<UnloadedBatch>& batch);

 private:
  void take(UnloadedBatch& batch, storage::SmallPage page) const;

  const room::Ports& ports_;
  const MayRead may_read_;
  CallbackScope scope_;
};

}  // namespace syncline::table

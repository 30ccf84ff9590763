// EntryStore: the entries of one object in a storage::Storage.
//
// They are stored under the object's URL. Each log record holds the entries of one commit, and the
// snapshot those that were left at the last pruning. The head is a room's, so lists work unchanged.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "peer/object/entry.hpp"
#include "storage/storage.hpp"
#include "stored/head.hpp"

namespace syncline::peer {

struct StoredObject {
  /// Empty if the object was never stored.
  std::optional<stored::Head> head;
  std::vector<Entry> entries;
};

/// Checks no signatures. Errors: kMalformed; kUnavailable for the format of a newer version.
Result<StoredObject> decode_stored(const ssb::Crypto& crypto, const storage::Stored& stored);

/// Callbacks run in a later turn, unless the store is gone. Thread: the storage's executor.
class EntryStore {
 public:
  EntryStore(storage::Storage& storage, const ssb::Crypto& crypto, std::string url)
      : storage_(storage), crypto_(crypto), url_(std::move(url)) {}

  void load(std::function<void(Result<StoredObject>)> done);
  /// Stores all or nothing. `head` is null if it has not changed. REQUIRES: if the object is in the
  /// storage, load() has succeeded.
  void append(std::span<const SharedBytes> entries, const stored::Head* head,
              std::function<void(Result<void>)> done);
  /// Replaces all entries that were appended so far. A failure is only logged.
  void rewrite(std::span<const SharedBytes> entries);
  /// Drops the object without reading it.
  void discard(std::function<void(Result<void>)> done);

 private:
  void write(std::vector<storage::Record> records, std::function<void(Result<void>)> done);

  storage::Storage& storage_;
  const ssb::Crypto& crypto_;
  const std::string url_;
  std::uint64_t seq_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::peer

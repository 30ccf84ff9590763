// HistoryArchive: stores the index, the segments and the snapshots of one object's history.
//
// Each of these parts has a key of its own in the storage that holds the objects. So every storage,
// backup and repair handles them without knowing about history. The keys contain the object's
// incarnation: an object that is created again cannot reach the history of the deleted one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "storage/storage.hpp"
#include "stored/head.hpp"
#include "stored/history/index.hpp"

namespace syncline::stored {

/// The slot of an archive's index.
inline constexpr HistorySlot kIndexSlot = 0;

/// The start of the storage keys of all parts.
std::string history_prefix(std::string_view incarnation);
/// The storage key of a part. The last number is the slot.
std::string history_key(std::string_view incarnation, HistorySlot slot);

/// Says what a slot holds. It is stored as the head of the slot's key.
struct HistoryLabel {
  enum class Kind : std::uint8_t { kIndex = 1, kSegment = 2, kSnapshot = 3 };

  Kind kind = Kind::kIndex;
  /// The base of a segment, or the version of a snapshot.
  std::uint64_t version = 0;

  friend bool operator==(const HistoryLabel&, const HistoryLabel&) = default;
};

/// What one key holds.
struct HistoryPart {
  HistoryLabel label;
  HistoryIndex index = {};
  /// The changes of a segment, or a room snapshot.
  Bytes content = {};

  /// Returns nullopt for an erased part. Errors: kMalformed, or kUnavailable for a newer format.
  static Result<std::optional<HistoryPart>> decode(storage::Stored stored);
  /// Returns the records that make this part the only content of `key`.
  std::vector<storage::Record> records(const std::string& key) &&;
};

/// Returns the records that erase the listed parts.
std::vector<storage::Record> erasing_records(const std::vector<storage::ListEntry>& parts);

/// Callbacks come in a later turn, unless the archive has been destroyed. Their errors may be shown
/// to clients. Identity. Thread: the storage's executor.
class HistoryArchive {
 public:
  template <typename T>
  using Done = std::function<void(Result<T>)>;

  /// A part that is to be stored.
  struct Entry {
    HistorySlot slot = 0;
    HistoryLabel label;
    Bytes content;
  };

  /// `storage` must outlive the archive.
  HistoryArchive(storage::Storage& storage, Origin object)
      : storage_(storage), object_(std::move(object)) {}
  HistoryArchive(const HistoryArchive&) = delete;
  HistoryArchive& operator=(const HistoryArchive&) = delete;

  /// Returns nullopt if no index is stored.
  void read_index(Done<std::optional<HistoryIndex>> done);
  /// Fails unless the slot holds the part with this label.
  void read(HistorySlot slot, HistoryLabel label, Done<SharedBytes> done);
  /// Stores `entries`, then `index`, and erases the slots of `previous` that it no longer uses.
  /// After a failure, either index may be stored.
  void write(std::vector<Entry> entries, const HistoryIndex& index, const HistoryIndex& previous,
             Done<void> done);

  /// Logs `cause`, and returns the error for a client.
  Error failure(const Error& cause) const;

  /// Erases the whole history of a deleted object, and logs a failure. Does nothing if `tombstone`
  /// has no history mark.
  static void erase(storage::Storage& storage, const Head& tombstone);

 private:
  void load(HistorySlot slot, Done<std::optional<HistoryPart>> done);
  void append(std::vector<storage::Record> records, Done<void> done);

  storage::Storage& storage_;
  const Origin object_;
  CallbackScope scope_;
};

}  // namespace syncline::stored

// RequestStore: the unsent, rejected and kept files and the unsent deletions in a data file, with
// the bytes of those files.
//
// A row is stored before its file's first part, and erased after the last. So a start finds the
// parts that a crash has left.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sync/offline/record_table.hpp"

namespace syncline::sync {

/// Value type.
struct StoredRequest {
  enum class State : std::uint8_t {
    /// Its parts are being stored or erased.
    kIncomplete = 0,
    kUnsent = 1,
    kRejected = 2,
    /// The hub has the file, and the device keeps it.
    kKept = 3,
  };
  /// What the device knows of the object that a request is for. One match suffices.
  struct Target {
    /// The incarnation of its copy, without the tag of a compaction.
    std::string base = {};
    /// From its entry in a list.
    std::int64_t created_ms = 0;

    bool empty() const { return base.empty() && created_ms == 0; }
  };

  std::uint64_t id = 0;
  std::string url = {};
  State state = State::kIncomplete;
  /// `{file, size, type}`; null for a deletion.
  Value file = {};
  std::uint64_t parts = 0;
  /// What the file's ID was derived from.
  Bytes proof = {};
  /// Whether the bytes stay after the upload.
  bool keep = false;
  /// Whether it waits for the hub to confirm its copy, which is then the target.
  bool awaits_creation = false;
  /// If it is empty, any object at the URL is meant.
  Target target = {};
  std::optional<Error> rejection = {};
  std::int64_t rejected_ms = 0;

  bool is_deletion() const { return file.is_null(); }
};

/// Identity. Thread: the executor.
class RequestStore {
 public:
  /// The IDs begin here, above those of an object's rejected edits.
  static constexpr std::uint64_t kFirstId = std::uint64_t{1} << 40;

  RequestStore(const JournalPorts& ports, Random& random);

  /// Errors: as RecordTable::read().
  void read(Finished done);
  void save(Finished done) { table_.save(std::move(done)); }

  /// The oldest come first. All results are valid until the next change.
  const std::map<std::uint64_t, StoredRequest>& all() const { return requests_; }
  std::vector<const StoredRequest*> of(const std::string& url) const;
  const StoredRequest* find(std::uint64_t id) const;
  /// Returns null unless the device has all bytes of that file.
  const StoredRequest* find_file(const std::string& url, const std::string& file) const;

  /// Adds a request without an ID, or replaces one. Returns the ID.
  std::uint64_t put(StoredRequest request);
  /// Removes a request at once, and its parts in the background.
  void remove(std::uint64_t id);

  /// Stores the next parts of an incomplete file. Errors: kInternal "storage", also if they would
  /// take the space that is reserved for edits.
  void add_parts(std::uint64_t id, std::vector<Bytes> parts, Finished done);
  /// Errors: kGone "lost"; those of the disk.
  void load_part(const StoredRequest& request, std::uint64_t part,
                 std::function<void(Result<Bytes>)> done);

 private:
  void erase_parts(std::uint64_t id, std::uint64_t parts);

  const JournalPorts ports_;
  Random& random_;
  RecordTable table_;
  std::map<std::uint64_t, StoredRequest> requests_;
  std::set<std::pair<std::string, std::uint64_t>> by_url_;
  std::uint64_t last_id_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync

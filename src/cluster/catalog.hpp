// Catalog: answers lists from a copy of the index stream, which it brings up to date for each.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/streams.hpp"
#include "storage/head_source.hpp"

namespace syncline::cluster {

/// The copy is made at the first list with a wildcard. Thread: the executor.
class Catalog {
 public:
  using Entries = std::vector<storage::ListEntry>;
  struct Query {
    std::string glob;
    std::string after;
    std::size_t limit = 0;
    Done<Entries> done;
    /// If set, only these objects are examined.
    std::optional<std::vector<std::string>> among = {};
    /// Whether the entries keep their sizes.
    bool measures = false;

    /// Whether `glob` is the URL of one object.
    bool exact() const { return !among && !glob.empty() && glob.find('*') == std::string::npos; }
  };

  /// `streams` must outlive it.
  explicit Catalog(Streams& streams) : streams_(streams) {}

  /// As Storage::list. Sees every change that any hub has acknowledged.
  void list(Query query);
  /// Takes the changes that lists have brought into the copy.
  storage::HeadChanges take_changes() { return journal_.take(); }
  /// Fails all queries at once. REQUIRES: the operations of `streams` were cancelled.
  void fail_all(const Error& error);

 private:
  void look_up(Query query);
  void update();
  void read_index();
  /// Removes the files that were erased, and ends an update that has read the index up to
  /// `position`.
  void apply_erasures(std::uint64_t position);
  /// Removes each of `keys`, a URL, a file's record or the prefix of its parts, unless it was
  /// stored again.
  void remove_erased(const std::shared_ptr<std::vector<std::string>>& keys,
                     const std::function<void()>& done);
  void clear();
  /// Decodes index entries, and reads the heads that they omit from the logs.
  void resolve(const std::vector<StreamEntry>& entries, Done<Entries> done);
  void read_heads(std::shared_ptr<Entries> entries, std::vector<std::size_t> omitted,
                  Done<Entries> done);
  void finish_update(const Result<void>& result);
  Entries select(const Query& query) const;

  Streams& streams_;
  storage::HeadJournal journal_;
  struct Indexed {
    Bytes head;
    std::optional<storage::Sizes> sizes;
  };
  std::map<std::string, Indexed> heads_;
  /// The sequence of the last index entry in `heads_`.
  std::uint64_t position_ = 0;
  /// The same for the journal of erased files.
  std::uint64_t erasures_position_ = 0;
  /// The queries that the running update answers, and those that need the next one.
  std::vector<Query> updating_;
  std::vector<Query> waiting_;
  std::map<std::uint64_t, Query> exact_;
  std::uint64_t last_exact_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::cluster

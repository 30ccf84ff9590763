#include "cluster/log_changes.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "room/lists/stored_row.hpp"

namespace syncline::cluster {

struct LogChanges::Search {
  struct Change {
    /// Of the last update.
    std::uint64_t seq = 0;
    std::optional<std::uint64_t> head_hash;
  };

  /// Returns false once it has read too much.
  bool add(const StreamEntry& entry) {
    bytes += entry.bytes.size() + kChangeEntryBytes;
    const Result<Chunk> chunk = decode_chunk(entry.bytes);
    // The keys of snapshots and markers are not those of objects, so no query asks for them.
    Change& change = by_digest[entry.key];
    const bool is_whole = chunk.ok() && chunk->header.first && chunk->header.last;
    const auto items = is_whole ? decode_commit(chunk->content) : std::vector<CommitItem>();
    if (!is_whole || !items.ok()) change.seq = std::numeric_limits<std::uint64_t>::max();
    for (std::size_t i = 0; items.ok() && i < items->size(); ++i) {
      const auto* const record = std::get_if<storage::Record>(&(*items)[i]);
      // A fold may have purged the entries of the updates that it covers.
      if (record == nullptr)
        change.seq = std::max(change.seq, std::get<SnapshotRecord>((*items)[i]).upto);
      else if (record->kind == storage::RecordKind::kUpdate)
        change.seq = std::max(change.seq, record->seq);
      else
        change.head_hash = room::hash_of_head(record->bytes);
    }
    return bytes <= kChangesBytesMax;
  }

  Positions after;
  Positions upto;
  Found found;
  std::unordered_map<std::string, Change> by_digest = {};
  std::size_t bytes = 0;
};

void LogChanges::tick() {
  if (clock_.now() < due_) return;
  due_ = clock_.now() + kChangesHorizon;
  take_positions({}, 0, [this](const Result<Positions>& taken) {
    if (!taken.ok()) return;
    older_ = older_ ? newer_ : *taken;
    newer_ = *taken;
  });
}

void LogChanges::reset() {
  scope_.cancel();
  older_.reset();
  due_ = {};
}

void LogChanges::take_positions(Positions taken, std::size_t stream, const Done<Positions>& done) {
  if (stream == taken.size()) return done(taken);
  streams_.last(whole_log(stream),
                scope_.bind([=, this](const Result<std::optional<StreamEntry>>& newest) mutable {
                  if (!newest.ok()) return done(newest.error());
                  taken.at(stream) = *newest ? (*newest)->sequence : 0;
                  take_positions(taken, stream + 1, done);
                }));
}

void LogChanges::find(const Found& found) {
  if (!older_) return found(nullptr);
  take_positions({}, 0, [this, found, after = *older_](const Result<Positions>& upto) {
    upto.ok() ? read(std::make_shared<Search>(Search{after, *upto, found}), 0) : found(nullptr);
  });
}

void LogChanges::read(const std::shared_ptr<Search>& search, std::size_t stream) {
  if (stream == search->upto.size())
    return search->found([this, search](const std::string& url, std::uint64_t seq,
                                        std::uint64_t head_hash) {
      const auto found = search->by_digest.find(streams_.topics_of(url).log.key);
      return found != search->by_digest.end() &&
             (found->second.seq > seq || found->second.head_hash.value_or(head_hash) != head_hash);
    });
  if (search->upto.at(stream) <= search->after.at(stream)) return read(search, stream + 1);
  streams_.visit(
      whole_log(stream), search->after.at(stream) + 1, search->upto.at(stream),
      [search](const StreamEntry& entry) { return search->add(entry); },
      scope_.bind([this, search, stream](const Result<void>& visited) {
        visited.ok() && search->bytes <= kChangesBytesMax ? read(search, stream + 1)
                                                          : search->found(nullptr);
      }));
}

}  // namespace syncline::cluster

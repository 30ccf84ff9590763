#include "cluster/log_reader.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/contents.hpp"

namespace syncline::cluster {
namespace {

/// A fold can purge entries under a reader that is not the owner. So many reads in a row must fail
/// before the object counts as damaged.
constexpr int kReadAttempts = 10;

/// Rebuilds an object from its log entries.
class Replay {
 public:
  Replay(std::string url, LogRange range) : url_(std::move(url)), range_(range) {}

  Result<void> add_log(const std::vector<StreamEntry>& entries) {
    std::uint64_t previous = range_.obsolete_upto;
    std::uint64_t before_commit = previous;
    Bytes commit;
    for (const StreamEntry& entry : entries) {
      if (entry.sequence > range_.position) break;
      SYNCLINE_TRY_ASSIGN(chunk, decode_chunk(entry.bytes));
      if (chunk.header.previous != previous) return missing(chunk.header.previous);
      // This also discards the chunks of a commit that its writer never finished.
      if (chunk.header.first) {
        commit.clear();
        before_commit = previous;
      }
      commit.insert(commit.end(), chunk.content.begin(), chunk.content.end());
      if (chunk.header.last) SYNCLINE_TRY(apply(commit, before_commit));
      previous = entry.sequence;
    }
    return previous == range_.position ? Result<void>() : missing(range_.position);
  }

  Result<void> add_snapshot(const std::vector<StreamEntry>& entries) {
    Bytes& snapshot = content_.stored->snapshot;
    if (snapshot_.size() > 1) snapshot.reserve(entries.size() * kChunkBytes);
    for (const std::uint64_t sequence : snapshot_) {
      const auto entry = std::ranges::lower_bound(entries, sequence, {}, &StreamEntry::sequence);
      if (entry == entries.end() || entry->sequence != sequence) return missing(sequence);
      snapshot.insert(snapshot.end(), entry->bytes.begin(), entry->bytes.end());
    }
    return {};
  }

  /// The entries of the newest snapshot.
  const std::vector<std::uint64_t>& snapshot() const { return snapshot_; }

  Result<LogContent> finish(const Result<void>& outcome) {
    if (outcome.ok()) return std::move(content_);
    if (outcome.error().code() != Code::kMalformed) return outcome.error();
    return storage::damage_error("the log of " + url_ +
                                 " is damaged: " + outcome.error().message());
  }

 private:
  static Error missing(std::uint64_t sequence) {
    return {Code::kMalformed, "stream entry " + std::to_string(sequence) + " is missing"};
  }

  Result<void> apply(ByteView commit, std::uint64_t previous) {
    SYNCLINE_TRY_ASSIGN(items, decode_commit(commit));
    std::optional<std::uint64_t> last_seq;
    std::uint64_t bytes = 0;
    for (CommitItem& item : items) {
      storage::Stored& stored = content_.stored ? *content_.stored : content_.stored.emplace();
      if (auto* const fold = std::get_if<SnapshotRecord>(&item)) {
        stored.upto = fold->upto;
        snapshot_ = std::move(fold->sequences);
        std::erase_if(stored.tail, [&](const auto& old) { return old.seq <= fold->drop_upto; });
        std::erase_if(content_.commits,
                      [&](const CommitMark& old) { return old.last_seq <= fold->drop_upto; });
        continue;
      }
      auto& record = std::get<storage::Record>(item);
      if (record.kind == storage::RecordKind::kUpdate) {
        last_seq = record.seq;
        bytes += record.bytes.size();
        record.object = url_;
        stored.tail.push_back(std::move(record));
        continue;
      }
      if (record.kind == storage::RecordKind::kReset) {
        stored = {};
        snapshot_.clear();
        content_.commits.clear();
        last_seq.reset();
        bytes = 0;
      }
      stored.head = std::move(record.bytes);
    }
    if (last_seq) content_.commits.push_back({previous, *last_seq, bytes});
    return {};
  }

  const std::string url_;
  const LogRange range_;
  LogContent content_;
  std::vector<std::uint64_t> snapshot_;
};

void read_range(Streams& streams, const std::string& url, LogRange range, Done<LogContent> done,
                CheckSnapshot check = {}) {
  using Entries = Result<std::vector<StreamEntry>>;
  const ObjectTopics topics = streams.topics_of(url);
  const auto replay = std::make_shared<Replay>(url, range);
  const auto on_snapshot = [replay, done](const Entries& entries) {
    done(replay->finish(entries.ok() ? replay->add_snapshot(*entries) : entries.error()));
  };
  streams.read(topics.log, range.obsolete_upto + 1, range.position,
               [&streams, topics, replay, on_snapshot, check = std::move(check),
                done = std::move(done)](const Entries& log) {
                 const Result<void> added = log.ok() ? replay->add_log(*log) : log.error();
                 const std::vector<std::uint64_t>& snapshot = replay->snapshot();
                 if (!added.ok() || snapshot.empty()) return done(replay->finish(added));
                 if (check)
                   if (const Result<void> fits = check(snapshot.size() * kChunkBytes); !fits.ok())
                     return done(fits.error());
                 streams.read(topics.snapshots, snapshot.front(), snapshot.back(), on_snapshot);
               });
}

void read_current(Streams& streams, const std::string& url, int attempts,
                  const Done<std::optional<storage::Stored>>& done) {
  const auto on_content = [&streams, url, attempts, done](Result<LogContent> content) {
    if (content.ok()) return done(std::move(content->stored));
    if (content.error().reason() != storage::kDamaged || attempts == 1)
      return done(content.error());
    read_current(streams, url, attempts - 1, done);
  };
  streams.last(streams.topics_of(url).log, [&streams, url, on_content](
                                               const Result<std::optional<StreamEntry>>& newest) {
    if (!newest.ok()) return on_content(newest.error());
    if (!*newest) return on_content(LogContent{});
    // If this entry cannot be decoded, read_range() reports why.
    const Result<Chunk> chunk = decode_chunk((*newest)->bytes);
    read_range(streams, url, {chunk.ok() ? chunk->header.obsolete_upto : 0, (*newest)->sequence},
               on_content);
  });
}

}  // namespace

void read_log(Streams& streams, const std::string& url, LogRange range, Done<LogContent> done,
              CheckSnapshot check) {
  const auto confirm = [&streams, url, range, done = std::move(done)](Result<LogContent> read) {
    if (!read.ok() && read.error().reason() != storage::kDamaged) return done(std::move(read));
    // A replica that lags has no later entries, so only the stream's leader can tell.
    streams.last(
        streams.topics_of(url).log,
        [url, range, done, content = std::make_shared<Result<LogContent>>(std::move(read))](
            const Result<std::optional<StreamEntry>>& newest) {
          if (!newest.ok()) return done(newest.error());
          if (*newest && (*newest)->sequence > range.position)
            return done(Error(Code::kConflict, "another hub has claimed " + url));
          done(std::move(*content));
        });
  };
  if (range.obsolete_upto == range.position) return confirm(LogContent{});
  read_range(streams, url, range, confirm, std::move(check));
}

void read_object(Streams& streams, const std::string& url,
                 Done<std::optional<storage::Stored>> done) {
  read_current(streams, url, kReadAttempts, done);
}

}  // namespace syncline::cluster

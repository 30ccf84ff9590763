#include "cluster/erasure.hpp"

#include <utility>

namespace syncline::cluster {
namespace {

using JournalEntries = Result<std::vector<StreamEntry>>;

void append_erased_key(Streams& streams, Topic topic, std::string_view key, Done<void> done) {
  streams.append(std::move(topic), encode_index({.url = std::string(key), .head = Bytes()}),
                 std::nullopt, IfFull::kUseReserve,
                 [done = std::move(done)](const Result<std::uint64_t>& stored) {
                   done(stored.ok() ? Result<void>() : stored.error());
                 });
}

void trim_journal(Streams& streams) {
  streams.read(erasure_journal(), 1, 1, [&streams](const JournalEntries& entries) {
    if (entries.ok() && entries->size() > kErasuresKept)
      streams.purge(erasure_journal(), (*entries)[entries->size() - kErasuresKept].sequence);
  });
}

}  // namespace

void erase_subjects(Streams& streams, const std::string& key, Done<void> done) {
  const ObjectTopics topics = streams.topics_of(key);
  const Done<void> purge_index = [&streams, index = topics.index,
                                  done](const Result<void>& marked) {
    marked.ok() ? streams.purge(index, Topic::kEnd, done) : done(marked);
  };
  const Done<void> mark = [&streams, purge_index,
                           done = std::move(done)](const Result<void>& so_far) {
    so_far.ok() ? append_erased_key(streams, erasure_marker(), kErasureMarkerKey, purge_index)
                : done(so_far);
  };
  if (!storage::is_file_record_key(key)) return streams.purge(topics.log, Topic::kEnd, mark);
  // The digest selects one file in 256, so the hubs need no shared count.
  if (topics.index.key.ends_with("00")) trim_journal(streams);
  streams.purge(topics.log, Topic::kEnd, [&streams, key, mark](const Result<void>& purged) {
    streams.request_allowance();
    purged.ok() ? append_erased_key(streams, erasure_journal(), key, mark) : mark(purged);
  });
}

void erase_object(Streams& streams, const std::string& url, std::uint64_t log_position,
                  std::uint64_t index_position, const Done<void>& done) {
  const auto after = [done](std::function<void()> step) {
    return [done, step = std::move(step)](const Result<void>& so_far) {
      so_far.ok() ? step() : done(so_far);
    };
  };
  const ObjectTopics topics = streams.topics_of(url);
  if (topics.index.key.ends_with("00")) trim_journal(streams);
  const auto mark = after(
      [&streams, done] { append_erased_key(streams, erasure_marker(), kErasureMarkerKey, done); });
  const auto note =
      after([&streams, url, mark] { append_erased_key(streams, erasure_journal(), url, mark); });
  streams.purge(topics.index, index_position + 1, after([&streams, topics, log_position, note] {
                  streams.purge(topics.log, log_position + 1, note);
                }));
}

void read_erasures(Streams& streams, std::uint64_t position, Done<Erasures> done) {
  const auto on_entries = [position, done = std::move(done)](const JournalEntries& entries) {
    if (!entries.ok()) return done(entries.error());
    Erasures erasures{.records = {}, .position = position};
    for (const StreamEntry& entry : *entries) {
      Result<IndexRecord> record = decode_index(entry.bytes);
      if (record.ok()) erasures.records.push_back(std::move(record->url));
      erasures.position = entry.sequence;
    }
    done(std::move(erasures));
  };
  streams.last(erasure_journal(),
               [&streams, position, on_entries](const Result<std::optional<StreamEntry>>& newest) {
                 if (!newest.ok()) return on_entries(newest.error());
                 if (!*newest || (*newest)->sequence <= position)
                   return on_entries(std::vector<StreamEntry>());
                 streams.read(erasure_journal(), position + 1, (*newest)->sequence, on_entries);
               });
}

}  // namespace syncline::cluster

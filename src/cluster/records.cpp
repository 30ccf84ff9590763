#include "cluster/records.hpp"

#include <array>
#include <utility>

#include "cluster/tuning.hpp"

namespace syncline::cluster {
namespace {

using encoding::Reader;
using encoding::Writer;

/// Follows the values of storage::RecordKind.
constexpr std::uint8_t kSnapshotItem = 4;
constexpr std::uint8_t kFirstChunk = 1;
constexpr std::uint8_t kLastChunk = 2;

std::string log_stream(int number) { return "log" + std::to_string(number); }

Bytes copy_of(ByteView bytes) { return {bytes.begin(), bytes.end()}; }

template <typename T>
Result<T> unless_failed(const Reader& reader, T value) {
  if (reader.failed()) return reader.error();
  return value;
}

/// Without these bytes in a hub's record, a hub of 0.7 takes it for an older one, and stops lists.
constexpr std::array<std::uint8_t, 5> kCapabilities{1, 1, 1, 1, 1};

}  // namespace

std::vector<StreamSpec> all_streams() {
  std::vector<StreamSpec> streams{
      {.name = kHubsStream, .latest_only = true, .max_age = kHubRecordAge},
      {.name = kIndexStream, .latest_only = true}};
  for (int number = 0; number < kLogStreams; ++number)
    streams.push_back({.name = log_stream(number)});
  return streams;
}

Topic whole_log(std::size_t stream) { return {log_stream(static_cast<int>(stream)), Topic::kAll}; }

Topic restore_marker() { return {log_stream(0), "restore"}; }

Topic erasure_journal() { return {log_stream(0), "erased"}; }

Topic erasure_marker() { return {kIndexStream, "erased"}; }

ObjectTopics::ObjectTopics(const std::string& digest)
    : log{log_stream(std::stoi(digest.substr(0, 2), nullptr, 16) % kLogStreams), digest},
      snapshots{log.stream, digest + "-snapshot"},
      index{kIndexStream, digest} {}

Result<void> read_format(Reader& reader) {
  const std::uint64_t format = reader.var_uint();
  if (format == 0) return Error(Code::kMalformed, "invalid cluster format 0");
  if (format <= kFormat) return {};
  return fault("the cluster has data from a newer version of Syncline (format " +
               std::to_string(format) + ", this version reads " + std::to_string(kFormat) +
               "): upgrade this hub");
}

Bytes encode_chunk(const Chunk& chunk) {
  const ChunkHeader& header = chunk.header;
  Writer writer;
  writer.var_uint(kFormat);
  writer.var_string(header.owner.hub);
  writer.var_uint(header.owner.shard);
  writer.var_uint(header.previous);
  writer.var_uint(header.obsolete_upto);
  writer.u8(
      static_cast<std::uint8_t>((header.first ? kFirstChunk : 0) | (header.last ? kLastChunk : 0)));
  writer.raw(chunk.content);
  return writer.take();
}

Result<Chunk> decode_chunk(ByteView bytes) {
  Reader reader(bytes);
  SYNCLINE_TRY(read_format(reader));
  Chunk chunk;
  chunk.header.owner.hub = reader.var_string();
  chunk.header.owner.shard = reader.var_uint();
  chunk.header.previous = reader.var_uint();
  chunk.header.obsolete_upto = reader.var_uint();
  const std::uint8_t flags = reader.u8();
  chunk.header.first = (flags & kFirstChunk) != 0;
  chunk.header.last = (flags & kLastChunk) != 0;
  chunk.content = reader.raw(reader.left());
  return unless_failed(reader, std::move(chunk));
}

void write_item(Writer& commit, const storage::Record& record) {
  commit.u8(static_cast<std::uint8_t>(record.kind));
  if (record.kind == storage::RecordKind::kUpdate) {
    commit.var_uint(record.seq);
    commit.var_bytes(view_of(record.author));
    commit.var_int(record.time_ms);
  }
  commit.var_bytes(record.bytes);
}

void write_item(Writer& commit, const SnapshotRecord& snapshot) {
  commit.u8(kSnapshotItem);
  commit.var_uint(snapshot.upto);
  commit.var_uint(snapshot.drop_upto);
  commit.var_uint(snapshot.sequences.size());
  for (const std::uint64_t sequence : snapshot.sequences) commit.var_uint(sequence);
}

Result<std::vector<CommitItem>> decode_commit(ByteView commit) {
  std::vector<CommitItem> items;
  Reader reader(commit);
  while (!reader.at_end()) {
    const std::uint8_t kind = reader.u8();
    if (kind == 0 || kind > kSnapshotItem) return Error(Code::kMalformed, "unknown kind of record");
    if (kind == kSnapshotItem) {
      SnapshotRecord snapshot{.upto = reader.var_uint(), .drop_upto = reader.var_uint()};
      for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
        snapshot.sequences.push_back(reader.var_uint());
      items.emplace_back(std::move(snapshot));
      continue;
    }
    storage::Record record;
    record.kind = static_cast<storage::RecordKind>(kind);
    if (record.kind == storage::RecordKind::kUpdate) {
      record.seq = reader.var_uint();
      record.author = text_of(reader.var_bytes());
      const encoding::SignedVar time = reader.var_int();
      record.time_ms = static_cast<std::int64_t>(time.magnitude) * (time.negative ? -1 : 1);
    }
    record.bytes = copy_of(reader.var_bytes());
    items.emplace_back(std::move(record));
  }
  return unless_failed(reader, std::move(items));
}

Bytes encode_index(const IndexRecord& record) {
  Writer writer;
  writer.var_uint(kFormat);
  writer.var_string(record.url);
  writer.var_uint(record.position);
  if (record.head) writer.var_bytes(*record.head);
  if (record.head && record.sizes)
    for (const std::uint64_t bytes :
         {record.sizes->snapshot, record.sizes->log, record.sizes->folded})
      writer.var_uint(bytes);
  return writer.take();
}

Result<IndexRecord> decode_index(ByteView bytes) {
  Reader reader(bytes);
  SYNCLINE_TRY(read_format(reader));
  IndexRecord record;
  record.url = reader.var_string();
  record.position = reader.var_uint();
  if (!reader.at_end()) record.head = copy_of(reader.var_bytes());
  if (!reader.at_end() && !reader.failed())
    record.sizes = {reader.var_uint(), reader.var_uint(), reader.var_uint()};
  return unless_failed(reader, std::move(record));
}

Bytes encode_hub(const HubRecord& record) {
  Writer writer;
  writer.var_uint(kFormat);
  writer.var_string(record.hub);
  writer.var_uint(record.threads);
  if (record.load) {
    writer.var_uint(record.load->objects);
    writer.u8(record.load->is_new ? 1 : 0);
    writer.raw(kCapabilities);
    if (!record.release.empty()) writer.var_string(record.release);
  }
  return writer.take();
}

Result<HubRecord> decode_hub(ByteView bytes) {
  Reader reader(bytes);
  SYNCLINE_TRY(read_format(reader));
  HubRecord record;
  record.hub = reader.var_string();
  record.threads = reader.var_uint();
  if (!reader.at_end())
    record.load = HubLoad{static_cast<std::size_t>(reader.var_uint()), reader.u8() != 0};
  for (std::size_t i = 0; i < kCapabilities.size() && !record.is_short; ++i)
    record.is_short = reader.at_end() || reader.u8() == 0;
  if (!reader.at_end()) record.release = reader.var_string();
  return unless_failed(reader, std::move(record));
}

}  // namespace syncline::cluster

// The streams of a cluster and the encoding of their entries (docs/internals/formats.md).
//
// Every entry begins with kFormat. Decoding fails with fault() for a newer format, and with
// kMalformed for other bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cluster/broker.hpp"
#include "cluster/endpoint.hpp"
#include "encoding/lib0.hpp"
#include "storage/storage.hpp"

namespace syncline::cluster {

/// The version of the streams, their entries, and the frames between hubs.
inline constexpr std::uint64_t kFormat = 1;

inline constexpr const char* kHubsStream = "hubs";
inline constexpr const char* kIndexStream = "index";
/// Each stream has its own leader and its own files, so several of them use more cores and servers.
/// The number is part of the format.
inline constexpr int kLogStreams = 8;

std::vector<StreamSpec> all_streams();

/// All keys of one of the kLogStreams.
Topic whole_log(std::size_t stream);

/// Has an entry from the start of a restore until its end. No hub joins meanwhile.
Topic restore_marker();

/// See erasure.hpp. The entries of both are IndexRecords without a head.
Topic erasure_journal();
Topic erasure_marker();

/// Where one object is stored.
struct ObjectTopics {
  /// `digest`: Broker::digest() of the object's URL.
  explicit ObjectTopics(const std::string& digest);

  Topic log;
  /// In the same stream as `log`.
  Topic snapshots;
  Topic index;
};

/// Reads the format at the start of an entry or frame.
Result<void> read_format(encoding::Reader& reader);

// ---- an object's log ----

/// The start of each log entry. The rest is a chunk of a commit; a claim is an empty commit.
struct ChunkHeader {
  Endpoint owner;
  /// The sequence of the entry before this one, or 0. A missing entry breaks this chain.
  std::uint64_t previous = 0;
  /// Entries up to this sequence are obsolete.
  std::uint64_t obsolete_upto = 0;
  bool first = true;
  /// A commit counts only once its last chunk is stored.
  bool last = true;
};

struct Chunk {
  ChunkHeader header;
  ByteView content;
};

Bytes encode_chunk(const Chunk& chunk);
/// The result refers to `bytes`.
Result<Chunk> decode_chunk(ByteView bytes);

/// A fold, as a commit records it.
struct SnapshotRecord {
  std::uint64_t upto = 0;
  /// Updates up to this one are dropped.
  std::uint64_t drop_upto = 0;
  /// The entries of the snapshots topic that hold its bytes.
  std::vector<std::uint64_t> sequences = {};
};

using CommitItem = std::variant<storage::Record, SnapshotRecord>;

/// A commit is a series of these.
void write_item(encoding::Writer& commit, const storage::Record& record);
void write_item(encoding::Writer& commit, const SnapshotRecord& snapshot);
/// Leaves Record::object empty.
Result<std::vector<CommitItem>> decode_commit(ByteView commit);

// ---- the index ----

/// A copy of an object's head, for lists.
struct IndexRecord {
  std::string url;
  /// The sequence of a log entry at which the head was current.
  std::uint64_t position = 0;
  /// Nullopt if it does not fit one entry. Readers then take it from the log.
  std::optional<Bytes> head;
  /// Only a record with a `head` can have them. Version 0.6 neither writes nor reads them.
  std::optional<storage::Sizes> sizes = {};
};

Bytes encode_index(const IndexRecord& record);
Result<IndexRecord> decode_index(ByteView bytes);

// ---- membership ----

struct HubLoad {
  /// Objects in memory.
  std::size_t objects = 0;
  /// The hub has joined recently, and takes objects from the others.
  bool is_new = false;
};

/// A renewal of a hub's lease, or its end.
struct HubRecord {
  std::string hub;
  /// 0: the hub has left or was evicted. That is final.
  std::size_t threads = 0;
  /// Missing in announcements, which have no further field either.
  std::optional<HubLoad> load = {};
  /// Such as "release=0.8.0". A hub of 0.7 names none.
  std::string release = {};
  /// Whether it lacks a byte that the stored records of 0.7 have. Set by decode_hub().
  bool is_short = false;
};

Bytes encode_hub(const HubRecord& record);
Result<HubRecord> decode_hub(ByteView bytes);

}  // namespace syncline::cluster

// The port to NATS: replicated streams with compare-and-set, and unreliable messages between hubs.
// adapters/nats implements it, and so does the simulator of tests/sim.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/result.hpp"
#include "storage/storage.hpp"

namespace syncline::cluster {

template <typename T>
using Done = std::function<void(Result<T>)>;

/// An error that may pass. If it ends a write, the write may still be applied.
inline Error fault(std::string message) {
  return {Code::kUnavailable, storage::kClusterFault, std::move(message)};
}

struct StreamSpec {
  std::string name;
  /// Keeps only the newest entry of each key.
  bool latest_only = false;
  /// 0: entries never expire.
  Duration max_age{0};
};

/// The entries of one key in a stream.
struct Topic {
  /// For reading all keys.
  static constexpr const char* kAll = ">";
  /// For purging all entries.
  static constexpr std::uint64_t kEnd = UINT64_MAX;

  std::string stream;
  std::string key;
};

/// Of one replica.
struct StreamUsage {
  std::uint64_t bytes = 0;
  std::optional<std::uint64_t> limit = {};
};

struct StreamEntry {
  /// Ascends within a stream, from 1.
  std::uint64_t sequence = 0;
  Bytes bytes;
  /// That of its AppendOptions. Only Broker::last() sets it.
  std::string id = {};
  /// That of its topic. Only Broker::read() sets it.
  std::string key = {};
};

struct AppendOptions {
  /// The sequence of the topic's newest entry, or 0 for an empty topic. Nullopt: unconditional.
  std::optional<std::uint64_t> expected = {};
  /// If not empty, repeating the append with this id stores nothing and returns the same sequence.
  std::string id = {};
};

struct EntryBatch {
  std::vector<StreamEntry> entries;
  bool more = false;
};

/// Each call makes one attempt and may fail with fault(). Callbacks come in a later turn, and not
/// after the broker is destroyed. Thread: its executor.
class Broker {
 public:
  virtual ~Broker() = default;

  /// Whether the first attempt to connect is still in progress.
  virtual bool starting() const = 0;
  /// Fails while there is no connection.
  virtual Result<void> status() const = 0;
  /// Checks the server and the existing streams, and creates the missing ones. Fails if a stream
  /// for objects is missing while another has had entries.
  virtual void prepare(std::vector<StreamSpec> streams, Done<void> done) = 0;
  /// Checks that a stream still exists and answers. Error: fault(), or kNotFound.
  virtual void check(const StreamSpec& stream, Done<StreamUsage> done) = 0;
  /// Estimates how many more bytes the account and the servers allow one replica of all streams.
  /// The figure may be kStatisticsAge old. Nullopt: no limit is known.
  virtual void measure_free_space(Done<std::optional<std::uint64_t>> done) = 0;
  /// Whether the last measurement found no limit of the account, so that a disk may be the bound.
  virtual bool may_fill_disk() const { return false; }
  /// A collision-resistant hash of `text`, as lower-case hexadecimal digits.
  virtual std::string digest(std::string_view text) const = 0;

  /// Returns the entry's sequence once a quorum has it. Nothing was stored after kConflict (the
  /// expectation failed) or {kInternal, "storage"} (the stream is full).
  virtual void append(const Topic& topic, ByteView bytes, const AppendOptions& options,
                      Done<std::uint64_t> done) = 0;
  /// Asks the stream's leader for the topic's newest entry.
  virtual void last(const Topic& topic, Done<std::optional<StreamEntry>> done) = 0;
  /// Asks any replica for the topic's next entries, beginning at sequence `from`. The replica may
  /// lag behind.
  virtual void read(const Topic& topic, std::uint64_t from, Done<EntryBatch> done) = 0;
  /// Removes the topic's entries before sequence `below`.
  virtual void purge(const Topic& topic, std::uint64_t below, Done<void> done) = 0;

  /// Delivers `bytes` at most once to the broker that was made for `inbox`.
  virtual void send(const std::string& inbox, ByteView bytes) = 0;
  virtual void set_receiver(std::function<void(ByteView)> receiver) = 0;
};

}  // namespace syncline::cluster

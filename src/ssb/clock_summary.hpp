// Request skipping: two peers find the logs in which they differ without listing the others.
//
// The logs are spread over a tree of buckets by a hash of their id. The peers take turns to send
// the digests of buckets, starting with the root. A peer splits a bucket whose digest differs from
// its own into 16, or lists its logs if they are few. Nothing is remembered between connections, so
// a restart or a restored backup cannot leave a peer with a stale view of another.
#pragma once

#include <vector>

#include "ssb/crypto.hpp"
#include "ssb/ebt_format.hpp"

namespace syncline::ssb {

/// The lengths of the logs that one peer offers to another, at one moment.
class ClockSummary {
 public:
  struct Entry {
    const LogId* log;  ///< must outlive the summary
    Sequence sequence;
  };
  struct Answer {
    /// The logs for which to send notes first.
    std::vector<const LogId*> listed;
    /// Up to two messages to send after the notes.
    std::vector<Summary> replies;
  };

  /// REQUIRES: `entries` are sorted by id.
  ClockSummary(const Crypto& crypto, const std::vector<Entry>& entries);

  Summary opening() const;
  /// REQUIRES: `received` is valid, as after EbtFormat::decode().
  Answer answer(const Summary& received) const;

 private:
  struct Placed {
    std::uint32_t leaf;
    Entry entry;
  };

  std::span<const Placed> bucket(unsigned depth, std::uint32_t index) const;
  Summary::Digest digest(std::span<const Placed> logs) const;

  const Crypto& crypto_;
  /// Sorted by leaf, then by id.
  std::vector<Placed> placed_;
};

/// The number of buckets at `depth`.
constexpr std::uint32_t bucket_count(unsigned depth) { return std::uint32_t{1} << (4 * depth); }

}  // namespace syncline::ssb

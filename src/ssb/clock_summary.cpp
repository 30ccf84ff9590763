#include "ssb/clock_summary.hpp"

#include <algorithm>

#include "encoding/lib0.hpp"
#include "ssb/keys.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

/// The bucket of the greatest depth: the first bits of the id's hash.
std::uint32_t leaf_of(const Crypto& crypto, const LogId& log) {
  static_assert(tuning::kSummaryDepthMax == 3, "the wire format has 12-bit leaves");
  const Hash hash = crypto.blake2b(view_of(log));
  return std::uint32_t{hash[0]} << 4 | std::uint32_t{hash[1]} >> 4;
}

}  // namespace

ClockSummary::ClockSummary(const Crypto& crypto, const std::vector<Entry>& entries)
    : crypto_(crypto) {
  placed_.reserve(entries.size());
  for (const Entry& entry : entries) placed_.push_back({leaf_of(crypto, *entry.log), entry});
  std::ranges::stable_sort(placed_, {}, &Placed::leaf);
}

Summary ClockSummary::opening() const { return {0, {{0, digest(placed_)}}}; }

ClockSummary::Answer ClockSummary::answer(const Summary& received) const {
  Answer result;
  Summary requests{received.depth, {}};
  Summary children{received.depth + 1, {}};
  const Summary::Digest empty = digest({});
  for (const Summary::Bucket& theirs : received.buckets) {
    const std::span<const Placed> logs = bucket(received.depth, theirs.index);
    if (theirs.digest == digest(logs)) continue;
    const bool peer_has_more = theirs.digest && theirs.digest != empty;
    if (peer_has_more && logs.size() > tuning::kListedLogsMax &&
        received.depth < tuning::kSummaryDepthMax) {
      for (std::uint32_t child = theirs.index * 16; child < (theirs.index + 1) * 16; ++child)
        children.buckets.push_back({child, digest(bucket(children.depth, child))});
      continue;
    }
    for (const Placed& log : logs) result.listed.push_back(log.entry.log);
    if (peer_has_more) requests.buckets.push_back({theirs.index, std::nullopt});
  }
  if (!requests.buckets.empty()) result.replies.push_back(std::move(requests));
  if (!children.buckets.empty()) result.replies.push_back(std::move(children));
  return result;
}

std::span<const ClockSummary::Placed> ClockSummary::bucket(unsigned depth,
                                                           std::uint32_t index) const {
  const std::uint32_t leaves = bucket_count(tuning::kSummaryDepthMax - depth);
  return {std::ranges::lower_bound(placed_, index * leaves, {}, &Placed::leaf),
          std::ranges::lower_bound(placed_, (index + 1) * leaves, {}, &Placed::leaf)};
}

Summary::Digest ClockSummary::digest(std::span<const Placed> logs) const {
  encoding::Writer writer;
  for (const Placed& log : logs) {
    writer.var_bytes(view_of(*log.entry.log));
    writer.var_uint(log.entry.sequence);
  }
  return to_array<sizeof(Summary::Digest)>(crypto_.blake2b(writer.bytes()));
}

}  // namespace syncline::ssb

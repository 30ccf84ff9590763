#include "cluster/reserve.hpp"

#include <algorithm>
#include <limits>

#include "bus/files.hpp"
#include "cluster/tuning.hpp"
#include "storage/contents.hpp"
#include "storage/file_space.hpp"

namespace syncline::cluster {
namespace {

/// NATS stops counting purged bytes at once, but frees their disk space only at its next
/// `sync_interval`, by default 2 minutes.
constexpr Duration kPurgedBytesAge = std::chrono::minutes(3);
/// The disk must have space for one block of each log stream in any case.
constexpr std::uint64_t kOpenBlockBytes = kLogStreams * (std::uint64_t{8} << 20);

/// The bytes of content that may be added to `used`.
std::uint64_t space_below(std::uint64_t limit, std::uint64_t used) {
  const std::uint64_t reserve =
      std::clamp(limit / kReserveShare, std::min(kReserveBytesMin, limit / 4), kReserveBytesMax);
  return limit - reserve - std::min(used, limit - reserve);
}

std::uint64_t file_space_below(std::uint64_t limit, std::uint64_t used) {
  return storage::Space{.capacity = limit, .free = space_below(limit, used)}.for_files();
}

Error storage_full(const std::string& what) {
  return storage::storage_error(what + " is full: delete objects, raise its limits or add storage");
}

}  // namespace

void Reserve::update(const StreamUsages& usages) {
  const Duration now = clock_.now();
  usages_ = usages;
  Sample total{now, 0};
  for (const auto& [name, usage] : usages) total.bytes += usage.bytes;
  totals_.push_back(total);
  while (totals_.front().time + kPurgedBytesAge < now) totals_.pop_front();

  // The first measurement had no earlier sizes to go by, so it is repeated soon.
  const bool soon = measurements_ < 2 ||
                    (limit_ && file_space_below(*limit_, total.bytes) < *limit_ / kReserveShare);
  if (!measuring_ &&
      (measurements_ == 0 || now >= measured_at_ + (soon ? kStatisticsAge : kMeasureEvery)))
    measure();
  if (measurements_ > 0) on_space_(space());
}

void Reserve::measure() {
  measuring_ = true;
  broker_.measure_free_space(scope_.bind([this](const Result<std::optional<std::uint64_t>>& free) {
    measuring_ = false;
    measured_at_ = clock_.now();
    if (free.ok() || measurements_ == 0) measurements_ = std::min(measurements_ + 1, 2);
    if (free.ok()) estimate_limit(*free);
    on_space_(space());
  }));
}

void Reserve::estimate_limit(std::optional<std::uint64_t> free) {
  if (!free) return limit_.reset();
  // The servers' figure belongs to one of the recent sizes. An estimate that agrees with it stays,
  // or a large upload or deletion would lower the limit by its size, and stop the edits.
  const auto recent =
      std::ranges::lower_bound(totals_, totals_.back().time - kStatisticsAge, {}, &Sample::time);
  const auto [least, most] = std::ranges::minmax_element(recent, totals_.end(), {}, &Sample::bytes);
  limit_ = std::clamp(limit_.value_or(0), *free + least->bytes, *free + most->bytes);
}

std::optional<std::uint64_t> Reserve::shared_limit() const {
  // NATS has set the `max_bytes` of such streams aside, so it is not part of the free space.
  const bool all_limited = std::ranges::all_of(
      usages_, [](const auto& stream) { return stream.second.limit.has_value(); });
  return all_limited ? std::nullopt : limit_;
}

FileSpace Reserve::file_space() const {
  FileSpace space;
  if (const auto limit = shared_limit()) {
    const std::uint64_t used = totals_.back().bytes;
    std::uint64_t purged = 0;
    for (std::size_t i = 1; broker_.may_fill_disk() && i < totals_.size(); ++i)
      purged += totals_[i - 1].bytes - std::min(totals_[i - 1].bytes, totals_[i].bytes);
    // By default the limit is three quarters of the disk. What fits into the rest does not count.
    purged -= std::min(purged, std::max(*limit / 3, kOpenBlockBytes));
    // Purged bytes stop neither edits nor files that are smaller than one part.
    const auto on_disk =
        std::max<std::uint64_t>(file_space_below(*limit, used + purged), bus::kFilePartBytes);
    space.total = space.allowance = std::min(file_space_below(*limit, used), on_disk);
  }
  for (const auto& [name, usage] : usages_) {
    if (!usage.limit) continue;
    const std::uint64_t left = file_space_below(*usage.limit, usage.bytes);
    if (left == 0) return {.total = 0, .allowance = 0};
    if (name == kIndexStream) continue;
    space.allowance = std::min(space.allowance, left);
    // Parts spread evenly over the log streams.
    if (left < space.total / kLogStreams) space.total = left * kLogStreams;
  }
  return space;
}

Result<std::uint64_t> Reserve::space() const {
  const std::optional<std::uint64_t> limit = shared_limit();
  std::uint64_t space =
      limit ? space_below(*limit, totals_.back().bytes) : std::numeric_limits<std::uint64_t>::max();
  if (space == 0) return storage_full("the NATS storage");
  for (const auto& [name, usage] : usages_) {
    if (usage.limit) space = std::min(space, space_below(*usage.limit, usage.bytes));
    if (space == 0) return storage_full("the cluster's NATS stream " + name);
  }
  return space;
}

Result<void> Reserve::status() const {
  const Result<std::uint64_t> left = space();
  return left.ok() ? Result<void>() : left.error();
}

}  // namespace syncline::cluster

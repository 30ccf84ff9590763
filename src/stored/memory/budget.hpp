// MemoryBudget: decides whether a hub's objects fit into its memory. It works with estimates,
// because a failed allocation cannot be undone.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <set>

#include "base/result.hpp"
#include "syncline/handle.hpp"

namespace syncline::stored {

/// The 503 "memory" error.
Error no_memory();
bool is_no_memory(const Error& error);

/// One for each hub. Identity. Thread: any.
class MemoryBudget {
 public:
  /// What one object takes, in bytes.
  struct Claim {
    std::uint64_t held = 0;
    /// Needed in addition while it is loaded, encoded or stored.
    std::uint64_t work = 0;
  };
  /// Growth stops first, so that what was written can be loaded, and small objects go on.
  enum class Use : std::uint8_t { kGrowth, kLoad, kSmallObject };

  /// `read_limit` returns bytes. It is called again as claims grow, on any thread.
  /// `lock` excludes other threads until its handle ends.
  MemoryBudget(std::function<std::uint64_t()> read_limit, std::function<Handle()> lock);

  std::uint64_t limit() const { return limit_; }
  /// The size to which one object may grow.
  std::uint64_t object_bytes() const { return limit() / 4; }

  /// Replaces `claim` by `wanted`, if all that is held and the largest work then fit.
  bool try_change(Claim& claim, Claim wanted, Use use);
  /// The same without a check, for memory that is taken already.
  void change(Claim& claim, Claim wanted);
  /// Whether a stored snapshot of `bytes` may be read now. Error: no_memory().
  Result<void> check_read(std::uint64_t bytes);
  /// The same for decoding, applying and logging an update of `bytes`.
  Result<void> check_update(std::uint64_t bytes);

  /// False if the work has to wait for other work. Otherwise end_work() must follow.
  bool begin_work(std::uint64_t bytes);
  void end_work(std::uint64_t bytes);

 private:
  Result<void> check_copies(std::uint64_t bytes, std::uint64_t copies);
  void replace(Claim& claim, Claim wanted);
  std::uint64_t available(Use use) const;

  const std::function<std::uint64_t()> read_limit_;
  std::atomic<std::uint64_t> limit_;
  const std::function<Handle()> lock_;
  std::uint64_t held_ = 0;
  /// The work of each claim that is not small.
  std::multiset<std::uint64_t> work_;
  std::uint64_t running_ = 0;
  /// Bytes that were asked for since the limit was read.
  std::uint64_t asked_ = 0;
  /// The last growth of a large object was refused, and the log has said so.
  bool is_exhausted_ = false;
};

}  // namespace syncline::stored

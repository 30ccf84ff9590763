// MemoryBudget: decides whether a hub's objects fit into its memory.
//
// A failed allocation cannot be undone, so each step first claims an estimate. The claims must fit,
// and so must the measured use of the process with the new claim. See
// docs/internals/decisions/0146-measured-memory.md.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <set>
#include <string>

#include "base/result.hpp"
#include "stored/tenants/tenant.hpp"
#include "syncline/handle.hpp"

namespace syncline::stored {

/// The 503 "memory" error.
Error no_memory();
bool is_no_memory(const Error& error);

/// Measures the process. Without it, as in a simulation, only claims count. Thread: any.
struct MemoryGauge {
  /// Returns the bytes that count towards `limit`.
  std::function<std::uint64_t(std::uint64_t limit)> used = {};
  /// Returns the allocator's free memory to the system.
  std::function<void()> trim = {};
};

/// One for each hub. Identity. Thread: any.
class MemoryBudget {
 public:
  /// What one object takes, in bytes.
  struct Claim {
    std::uint64_t held = 0;
    /// Needed in addition while it is loaded, encoded or stored. All objects leave room for it.
    std::uint64_t work = 0;
    /// What it is about to allocate, which no measurement shows yet.
    std::uint64_t promised = 0;
  };
  /// Growth stops first, so that what was written can be loaded, and small objects go on.
  enum class Use : std::uint8_t { kGrowth, kLoad, kSmallObject };
  /// What one piece of work may take.
  struct Allowance {
    std::uint64_t bytes = 0;
    Handle claim;
  };
  /// Unloads the idle rooms of one thread, only those of `tenant` unless that is null, and then
  /// drops `round`. It must not block.
  using Evictor =
      std::function<void(std::shared_ptr<void> round, std::shared_ptr<const Tenant> tenant)>;

  /// `read_limit` returns bytes. It is called again as claims grow, on any thread.
  /// `lock` excludes other threads until its handle ends.
  MemoryBudget(std::function<std::uint64_t()> read_limit, std::function<Handle()> lock,
               MemoryGauge gauge = {});

  std::uint64_t limit() const { return limit_; }
  /// The size to which one object may grow.
  std::uint64_t object_bytes() const { return limit() / 4; }
  /// Measures the process now.
  std::uint64_t used();
  /// The same, after returning much free memory to the system, which may take milliseconds.
  void tidy();

  /// Replaces `claim` by `wanted`, if all that is held and the largest work then fit. `own_work`
  /// must fit too, but later claims need not leave room for it.
  bool try_change(Claim& claim, Claim wanted, Use use, std::uint64_t own_work = 0);
  /// The same without a check, for memory that is taken already.
  void change(Claim& claim, Claim wanted);
  /// Whether a stored snapshot of `bytes` may be read now. Error: no_memory().
  Result<void> check_read(std::uint64_t bytes);
  /// The same for decoding, applying and logging an update of `bytes`.
  Result<void> check_update(std::uint64_t bytes);
  /// Whether a buffer of `bytes` for an incoming message fits now, with a decoded copy. A refusal
  /// starts the evictors.
  bool admit_buffer(std::uint64_t bytes);
  /// The same for a buffer that is filled later, which the handle claims. Error: no_memory().
  Result<Handle> claim_buffer(std::uint64_t bytes);
  std::uint64_t refused_buffers() const { return refused_buffers_; }

  /// False if the work has to wait for other work. Otherwise end_work() must follow.
  bool begin_work(std::uint64_t bytes);
  void end_work(std::uint64_t bytes);
  /// Raises the claim of a running job from `own` to `bytes`, until the handle ends. Error:
  /// no_memory().
  Result<Handle> extend_work(std::uint64_t bytes, std::uint64_t own);
  /// Allows work what is free, up to `most`, and claims `likely` of that. `own`: what its job has
  /// claimed with begin_work().
  Allowance allow(std::uint64_t most, std::uint64_t likely, std::uint64_t own);

  Handle add_evictor(Evictor evictor);
  /// Counts an idle room until the handle ends.
  Handle count_idle_room();
  /// Starts the evictors, if `bytes` or a quarter of the limit would not fit beside the idle rooms.
  /// If only the limit of `tenant` is in the way, they spare the rooms of others. The result
  /// expires when all have finished.
  std::weak_ptr<void> evict_for(std::uint64_t bytes, const Tenant* tenant = nullptr);
  bool is_evicting() const;

 private:
  Result<void> check_copies(std::uint64_t bytes, std::uint64_t copies);
  /// Returns `fits()`, with a new measurement if one is due or the answer would be no.
  template <typename Fits>
  bool decide(Fits fits);
  void measure();
  bool has_freed(std::uint64_t bytes) const;
  void replace(Claim& claim, Claim wanted);
  /// Whether `bytes` more fit, and `work` beside them.
  bool has_space(std::uint64_t bytes, std::uint64_t work, Use use) const;
  /// The estimated use of the process now, without the running work, of which `unstarted` bytes are
  /// not allocated yet.
  std::uint64_t process_bytes(std::uint64_t unstarted = 0) const;
  /// What is left for a job that has claimed `own`, and has not allocated it yet.
  std::uint64_t left_for_job(std::uint64_t own) const;
  std::uint64_t largest_work() const { return work_.empty() ? 0 : *work_.rbegin(); }
  std::uint64_t reserve(Use use) const;

  const std::function<std::uint64_t()> read_limit_;
  std::atomic<std::uint64_t> limit_;
  const std::function<Handle()> lock_;
  const MemoryGauge gauge_;

  // The claims.
  std::uint64_t held_ = 0;
  std::uint64_t promised_ = 0;
  /// The work of each claim that is not small.
  std::multiset<std::uint64_t> work_;
  std::uint64_t running_ = 0;
  /// The last growth of a large object was refused, and the log has said so.
  bool is_exhausted_ = false;

  // The last measurement, and the bytes that were claimed since.
  std::uint64_t measured_ = 0;
  std::uint64_t grown_ = 0;
  // The measurement after the last trim, and the bytes that were released since.
  std::uint64_t trimmed_to_ = 0;
  std::uint64_t freed_ = 0;

  std::atomic<std::uint64_t> refused_buffers_ = 0;

  std::list<Evictor> evictors_;
  std::atomic<std::size_t> idle_rooms_ = 0;
  std::weak_ptr<void> eviction_;
};

}  // namespace syncline::stored

// Tenant: what one tenant uses, as this hub estimates it, and the limits for that.
//
// A census sets the bytes and the objects from the storage (table/tenants/tenant_census.hpp).
// Between two counts, rooms add what they accept.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "base/result.hpp"
#include "stored/tenants/settings.hpp"

namespace syncline::stored {

/// Identity. Thread: any.
class Tenant {
 public:
  /// Indexes the arrays below.
  enum Limit : std::uint8_t { kTotalBytes, kObjects, kMemoryBytes };
  /// The keys in the configuration.
  static constexpr std::array<const char*, 3> kLimitNames = {"total_bytes", "objects",
                                                             "memory_bytes"};
  using Amounts = std::array<std::uint64_t, kLimitNames.size()>;

  Tenant(std::string name, std::string url_prefix)
      : name_(std::move(name)), url_prefix_(std::move(url_prefix)) {}

  const std::string& name() const { return name_; }
  const std::string& url_prefix() const { return url_prefix_; }
  void set_limits(const TenantLimits& limits);

  std::uint64_t limit(Limit which) const { return limits_[which]; }
  std::uint64_t used(Limit which) const;
  /// The same, but it may be negative.
  std::int64_t balance(Limit which) const { return used_[which]; }
  void add(Limit which, std::int64_t amount) { used_[which] += amount; }
  bool is_full() const { return used(kTotalBytes) >= limit(kTotalBytes); }
  /// The limit that forbids so many further stored objects, if any.
  std::optional<Limit> limit_on_creation(std::uint64_t count = 1) const;

  /// Counts the bytes of uploads in progress, which no census sees.
  void add_uploading(std::int64_t bytes) { uploading_ += bytes; }
  /// Whether the uploads in progress may grow by `bytes`.
  bool has_space_for_upload(std::uint64_t bytes) const;
  /// Whether `bytes`, or a quarter of the limit, would not fit beside its loaded objects.
  bool lacks_memory(std::uint64_t bytes) const;

  /// Counts a refusal, and returns its error: 413 "tenant_full", or 503 "memory".
  Error refuse(Limit which);
  /// Returns the refusals since the last call.
  Amounts take_refusals();

 private:
  template <typename T>
  using Each = std::array<std::atomic<T>, kLimitNames.size()>;

  const std::string name_;
  const std::string url_prefix_;
  Each<std::uint64_t> limits_ = {};
  /// Signed, because a census may see a deletion before its room subtracts it.
  Each<std::int64_t> used_ = {};
  Each<std::uint64_t> refusals_ = {};
  std::atomic<std::int64_t> uploading_ = 0;
};

}  // namespace syncline::stored

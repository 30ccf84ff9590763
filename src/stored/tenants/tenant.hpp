// Tenant: what one tenant uses, as this hub estimates it, and the limits for that.
//
// A census sets the bytes and the objects from the storage (table/tenants/tenant_census.hpp).
// Between two counts, rooms add what they accept.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/result.hpp"
#include "stored/tenants/settings.hpp"

namespace syncline::stored {

/// Identity. Thread: any.
class Tenant : public std::enable_shared_from_this<Tenant> {
 public:
  /// Indexes the arrays below.
  enum Limit : std::uint8_t { kTotalBytes, kObjects, kMemoryBytes, kScanMs };
  /// The keys in the configuration.
  static constexpr std::array<const char*, 4> kLimitNames = {"total_bytes", "objects",
                                                             "memory_bytes", "scan_ms"};
  /// What a file counts beside its content, and a deleted object beside its metadata.
  static constexpr std::uint64_t kFileBytes = 512;
  static constexpr std::uint64_t kKeyBytes = 128;
  using Amounts = std::array<std::uint64_t, kLimitNames.size()>;

  Tenant(std::string name, const TenantSettings& settings)
      : name_(std::move(name)),
        pattern_prefix_(settings.prefix),
        url_prefix_(is_outside() ? "" : settings.prefix_of(name_)) {}

  const std::string& name() const { return name_; }
  bool is_outside() const { return name_ == TenantSettings::kOutside; }
  /// Its name for a sentence.
  std::string title() const;
  /// All its URLs begin with this.
  const std::string& url_prefix() const { return url_prefix_; }
  bool has(std::string_view url) const {
    return TenantSettings::name_in(pattern_prefix_, url) == name_;
  }
  void set_limits(const TenantLimits& limits);

  std::uint64_t limit(Limit which) const { return limits_[which]; }
  std::uint64_t used(Limit which) const;
  /// The same, but it may be negative.
  std::int64_t balance(Limit which) const { return used_[which]; }
  void add(Limit which, std::int64_t amount) { used_[which] += amount; }
  bool is_full() const { return used(kTotalBytes) >= limit(kTotalBytes); }
  /// The limit that forbids so many further stored objects, if any.
  std::optional<Limit> limit_on_creation(std::uint64_t count = 1) const;

  /// Counts the subdocuments that are about to be stored.
  void add_announced(std::int64_t objects) { announced_ += objects; }
  /// Counts the bytes of uploads in progress, which no census sees.
  void add_uploading(std::int64_t bytes) { uploading_ += bytes; }
  /// Whether the uploads in progress may grow by `bytes`.
  bool has_space_for_upload(std::uint64_t bytes) const;
  /// Whether `bytes`, or a quarter of the limit, would not fit beside its loaded objects.
  bool lacks_memory(std::uint64_t bytes) const;

  /// Counts the memory of lists and of their cache, which is a part of kMemoryBytes.
  void add_list_bytes(std::int64_t bytes);
  std::int64_t list_bytes() const { return list_bytes_; }

  /// Notes that it may store less than the estimates say.
  void note_freed() { has_freed_ = true; }
  bool has_freed() const { return has_freed_; }
  /// Whether a limit on what it stores has rejected a request.
  bool has_lacked_space() const { return has_lacked_space_; }
  /// Resets both.
  void begin_count() { has_freed_ = has_lacked_space_ = false; }

  /// Counts a refusal, and returns its error: 413 "tenant_full", 503 "memory", or 429.
  Error refuse(Limit which);
  /// Returns the refusals since the last call.
  Amounts take_refusals();

 private:
  template <typename T>
  using Each = std::array<std::atomic<T>, kLimitNames.size()>;

  const std::string name_;
  const std::string pattern_prefix_;
  const std::string url_prefix_;
  Each<std::uint64_t> limits_ = {};
  /// Signed, because a census may see a deletion before its room subtracts it.
  Each<std::int64_t> used_ = {};
  Each<std::uint64_t> refusals_ = {};
  std::atomic<std::int64_t> uploading_ = 0;
  std::atomic<std::int64_t> announced_ = 0;
  std::atomic<std::int64_t> list_bytes_ = 0;
  std::atomic<bool> has_freed_ = false;
  std::atomic<bool> has_lacked_space_ = false;
};

}  // namespace syncline::stored

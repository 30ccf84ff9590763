// Enforces the size limit of one object. A write is rejected if the object would pass the limit
// with it, so every object can be exported and imported again under the same limit.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "bus/message.hpp"
#include "crdt/doc.hpp"
#include "stored/memory/share.hpp"

namespace syncline::room {

class TenantSpace;

/// Returns the 413 "object_full" error for an object with a limit of `limit` bytes.
Error object_full(const std::string& url, std::size_t limit);

/// Checks the first state of a new object against `limit`. Error: object_full().
Result<void> check_initial_size(const crdt::Update& state, const std::string& url,
                                std::size_t limit);

/// Tracks the memory that one document takes. Measuring walks the document, so writes are
/// estimated in between. Value type.
class Capacity {
 public:
  /// The pointers may be null, and must outlive it.
  explicit Capacity(std::size_t limit, const stored::MemoryBudget* budget = nullptr,
                    stored::MemoryShare* share = nullptr, const TenantSpace* tenant = nullptr)
      : limit_(limit), budget_(budget), share_(share), tenant_(tenant) {}

  std::size_t limit() const { return stored::object_limit(limit_, budget_); }
  /// The document's bytes at the last measurement, if there was one.
  std::optional<std::size_t> measured() const { return measured_; }
  /// Why the last write did not fit: object_full(), 503 "memory" or 413 "tenant_full".
  Error error(const std::string& url) const;

  /// Returns the bytes by which `doc` would grow if that takes it past the limit. Otherwise returns
  /// nullopt and counts the write as applied. A write that frees what it adds always fits.
  std::optional<std::size_t> reserve(const crdt::Doc& doc, const crdt::Update& update);
  std::optional<std::size_t> reserve(crdt::Doc& doc, const bus::Edit& edit);
  std::optional<std::size_t> reserve(const crdt::Doc& doc, std::size_t added);

  /// Whether `doc` can grow by `bytes`.
  bool has_room(const crdt::Doc& doc, std::size_t bytes);
  /// Whether `doc` takes kNearlyFullPercent of the limit or more.
  bool is_nearly_full(const crdt::Doc& doc);

  /// Whether `doc` has enough tombstones for an automatic compaction. They are counted again only
  /// after it has grown by a fraction, or after recheck_tombstones().
  bool compaction_pays(const crdt::Doc& doc);
  void recheck_tombstones() { recount_at_structs_ = 0; }

 private:
  std::optional<std::size_t> reserve(const crdt::Doc& doc, std::size_t added,
                                     FunctionRef<std::size_t()> freed);

  std::size_t limit_;
  const stored::MemoryBudget* budget_;
  stored::MemoryShare* share_;
  const TenantSpace* tenant_;
  bool lacks_memory_ = false;
  bool is_tenant_full_ = false;
  std::optional<std::size_t> measured_;
  /// Estimated bytes of the writes since the document was measured.
  std::size_t added_ = 0;
  std::size_t recount_at_structs_ = 0;
};

}  // namespace syncline::room

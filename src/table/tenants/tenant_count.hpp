// TenantCount: adds up what each tenant stores, from the lists of a storage. It loads no object.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/callback_scope.hpp"
#include "storage/storage.hpp"
#include "stored/history/index.hpp"
#include "stored/tenants/settings.hpp"

namespace syncline::table {

struct TenantUsage {
  std::uint64_t objects = 0;
  std::uint64_t stored_bytes = 0;
  std::uint64_t history_bytes = 0;
  std::uint64_t file_bytes = 0;
  std::uint64_t deleted_bytes = 0;
  /// The objects whose size the storage does not know.
  std::uint64_t unmeasured = 0;

  std::uint64_t total_bytes() const {
    return stored_bytes + history_bytes + file_bytes + deleted_bytes;
  }
};

/// By name. It has only tenants with an object, which may be deleted.
using TenantUsages = std::map<std::string, TenantUsage, std::less<>>;

/// One count, which ends when it is destroyed. Identity. Thread: the storage's executor.
class TenantCount {
 public:
  using Done = std::function<void(Result<TenantUsages>)>;

  /// `done` is called in a later turn, and may destroy the count.
  TenantCount(storage::Storage& storage, std::shared_ptr<const stored::TenantSettings> settings,
              Done done);

 private:
  /// The keys that one glob matches, and what to do with each.
  struct Pass {
    std::string glob;
    void (TenantCount::*add)(const storage::ListEntry&);
  };

  void read_page(const std::string& after);
  void add_object(const storage::ListEntry& entry);
  void add_history_part(const storage::ListEntry& entry);
  void add_file(const storage::ListEntry& entry);

  storage::Storage& storage_;
  const std::shared_ptr<const stored::TenantSettings> settings_;
  Done done_;
  /// The current one is last.
  std::vector<Pass> passes_;
  TenantUsages usages_;
  /// Where the archive of each object with a history counts, by the start of its keys.
  std::unordered_map<std::string, TenantUsage*> archives_;
  /// The same for deleted objects, whose erased parts keep their keys.
  std::unordered_map<std::string, TenantUsage*> erased_archives_;
  /// The incarnations of the deleted objects whose files may still be being erased.
  std::unordered_set<std::string> erased_files_;
  /// The start of the keys that are being read, and the sizes that their index has.
  std::string archive_;
  std::map<stored::HistorySlot, std::uint64_t> part_sizes_;
  CallbackScope scope_;
};

}  // namespace syncline::table

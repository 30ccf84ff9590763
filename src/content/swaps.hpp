// Finds the assignments that make records of one map change places in a partial copy.
//
// An assignment edits a record member by member, so each absent part would stay with the other
// record's content. clients/js/src/assign/swaps.ts does the same.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>

#include "base/function_ref.hpp"
#include "content/tree.hpp"

namespace syncline::content {

/// The records that the assignments of one transaction change.
class Swaps {
 public:
  /// Whether the copy may lack a part of the member of `map` that is at `path`.
  using IsPartial = FunctionRef<bool(SharedType& map, const Path& path)>;

  /// Call it before `value` is assigned over `stored`.
  void note(const Found& stored, const Value& value, IsPartial is_partial);

  /// Fails if contents go round among records of which one is partial.
  Result<void> check() const;

 private:
  struct Record {
    /// Hashes of its visible content.
    std::uint64_t before = 0;
    std::uint64_t after = 0;
    bool is_partial = false;
  };
  /// By their pointers.
  using Records = std::map<std::string, Record>;
  struct Holders {
    std::set<const Record*> had;
    std::set<const Record*> get;
  };
  using Contents = std::map<std::uint64_t, Holders>;

  /// Keeps the records that each get the old content of another, and pass on their own.
  static Contents rotating(const Records& records);

  std::map<const SharedType*, Records> maps_;
};

/// Fails if `value` is a view of a sibling of the record `stored`, and either is partial. That may
/// be the first half of a swap, which cannot be taken back outside a transaction.
Result<void> check_sibling_view(const Found& stored, const Value& value,
                                std::span<const SourceAt> sources, Swaps::IsPartial is_partial);

}  // namespace syncline::content

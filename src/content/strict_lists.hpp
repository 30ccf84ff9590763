// Finds the reorderings of plain lists that the syncer option `strict_lists` rejects.
// docs/internals/decisions/0127-strict-lists.md has the rules.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "content/move_log.hpp"
#include "content/writer.hpp"

namespace syncline::content {

/// The reason of reordering_error().
inline constexpr const char* kStrictLists = "strict_lists";
/// Returns the kMalformed error for a reordering at `pointer`.
Error reordering_error(const std::string& pointer);

/// Whether assigning `after` over `before` would reorder a list.
bool is_reordering(const Value& before, const Value& after);

/// Whether `writer` has strict lists, and `value` is a record that a list has now. Assigning that
/// to an index is the first half of a swap, which is sent before the second is known.
bool may_begin_swap(const Writer& writer, const Value& value, std::span<const SourceAt> sources);

/// The moves that one assignment would make. Its Diff reports them while it plans.
class PlannedMoves {
 public:
  void note_reordering(SharedType& list) { reordered_ = &list; }
  /// Notes that a list gets a copy of the element `source`.
  void note_copy(ID source) { copied_.insert(source); }
  /// Notes that `list` gets a new string.
  void note_string(const SharedType& list, const std::string& text) { strings_[text] = &list; }
  /// Notes that the removals from `list` are no moves.
  void exempt(const SharedType& list) { exempt_.insert(&list); }
  /// Fails if an element changes its place. `touches` are all edits of the assignment.
  Result<void> check(std::span<const TreeTouch> touches) const;

 private:
  bool is_moved(SharedType& list, std::size_t index) const;

  SharedType* reordered_ = nullptr;
  std::set<ID> copied_;
  std::set<const SharedType*> exempt_;
  std::map<std::string, const SharedType*> strings_;
};

/// The moves whose removal and insertion are two writes of one transaction.
class SplitMoves {
 public:
  /// Elements of one list.
  struct Range {
    SharedType* list = nullptr;
    std::size_t index = 0;
    std::size_t count = 1;
    bool is_overwritten = false;
  };

  void begin_write() { ++write_; }
  /// Call it before the removal.
  void note_removal(const Range& range) { note(range, removed_); }
  /// Call it after the insertion.
  void note_insertion(const Range& range) { note(range, inserted_); }
  /// Fails if an element has changed its place. REQUIRES: the transaction is still open.
  Result<void> check(const Doc& doc, std::span<const MoveLog::Entry> moves) const;

 private:
  struct Half {
    Range place;
    std::size_t write = 0;
    std::optional<std::string> text;
  };

  void note(const Range& range, std::map<ID, Half>& halves) const;
  Result<void> check_strings() const;

  std::size_t write_ = 0;
  std::map<ID, Half> removed_;
  std::map<ID, Half> inserted_;
};

}  // namespace syncline::content

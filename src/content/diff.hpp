// Diff: the edits that give stored content a wanted value. Every assignment goes through it.
//
// It is planned first and applied afterwards, so an error or a denied edit changes nothing. What
// stays keeps its IDs and its stored kind, so cursors and concurrent edits in it survive.
// docs/internals/decisions/0074-one-assignment.md has the rules.
#pragma once

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "content/copier.hpp"
#include "content/list_plan.hpp"
#include "content/strict_lists.hpp"
#include "syncline/changes.hpp"

namespace syncline::content {

/// A value to assign: JSON, which takes the kinds that are stored, or content with its own kinds.
/// What it refers to must be UTF-8, and outlive the diff.
struct Wanted {
  explicit Wanted(const Value& value, const Shape& its_shape = Shape::value())
      : json(&value), shape(&its_shape) {}
  /// REQUIRES: `content` went through prepare_comparison().
  explicit Wanted(const ContentNode& content) : node(&content) {}

  const Value* json = nullptr;
  const Shape* shape = &Shape::value();
  const ContentNode* node = nullptr;
  /// As AssignOptions::element_ids.
  std::span<const std::optional<ID>> element_ids = {};
};

/// The change records of the live texts that were given a string, by their paths afterwards.
struct TextRecords {
  std::string before;
  Changes changes;
};
using RecordsByText = std::map<Path, TextRecords>;

/// Planning errors: kSchema for a value that cannot have the kind stored at its path, kTooLarge for
/// types that nest too deep. Identity.
class Diff {
 public:
  /// `copier` and `equal`, if any, must outlive it.
  Diff(Writer writer, Grain grain, Likeness likeness, const Copier* copier = nullptr,
       const EqualParts* equal = nullptr)
      : writer_(writer), grain_(grain), likeness_(likeness), copier_(copier), equal_(equal) {}
  Diff(const Diff&) = delete;
  Diff& operator=(const Diff&) = delete;

  /// Plans to add, edit or replace a member.
  Result<void> plan_member(Map map, const std::string& key, Wanted wanted, Seen seen);
  /// Plans to edit or replace an existing element. `is_same_record` overrides the matching.
  Result<void> plan_element(Array list, std::size_t index, Wanted wanted, Seen seen,
                            bool is_same_record);
  /// Plans to edit `type`. REQUIRES: `wanted` has its kind.
  Result<void> plan_content(SharedType& type, Wanted wanted, Seen seen);
  /// Plans to edit the children of the type that `stored` was read from. REQUIRES: as for Wanted.
  Result<void> plan_children(const ContentNode& stored, const ContentNode& wanted);

  /// What the edits will do, for the access rules.
  const std::vector<TreeTouch>& touches() const { return touches_; }
  /// The objects and arrays that the edits insert without a source.
  const std::vector<const Value*>& inserted() const { return inserted_; }
  /// Whether Grain::kNoGrids might give other edits.
  bool has_matched_grid() const { return has_matched_grid_; }
  /// Fails if the writer has strict lists, and the edits would move an element.
  Result<void> check_order() const { return planned_moves_.check(touches_); }
  /// Makes the edits in one transaction. REQUIRES: `doc` has not changed since the edits were
  /// planned.
  void apply(Doc& doc, RecordsByText* records = nullptr);

 private:
  /// A new member or element. If it is an empty type, `content`, `copy` or a copy of `moved` fills
  /// it.
  struct Insertion {
    Input input = Value();
    const ContentNode* content = nullptr;
    const Copy* copy = nullptr;
    SharedType* moved = nullptr;
    /// The element of the same list that it continues, and whether it has that one's content.
    std::optional<ID> from = {};
    bool is_equal = false;
  };
  struct Splice {
    std::size_t count = 0;
    std::vector<Insertion> insertions;
  };
  /// Where a value is, for errors.
  struct Place {
    SharedType& holder;
    Step step;
    Path path() const;
  };

  /// Plans the edits inside `stored`. Returns false, and plans nothing, if it has to be replaced.
  Result<bool> revise(const Element& stored, Wanted wanted, Seen seen, const Place& place);
  Result<bool> revise_as_node(const Element& stored, const ContentNode& wanted);
  Result<void> plan_members(SharedType& type, Wanted wanted, Seen seen);
  EqualParts::InContainer equal_in(const SharedType& type, Wanted wanted) const {
    return equal_ != nullptr ? equal_->in(wanted.json, &type) : EqualParts::InContainer();
  }
  Result<void> plan_by_index(Array list, Wanted wanted, Seen seen);
  Result<void> plan_elements(SharedType& type, Wanted wanted, Seen seen);
  Result<void> plan_steps(SharedType& type, const ListPlan& plan, Wanted wanted,
                          std::span<const Value> items, bool has_ids);
  /// Returns `plan()`, whose edits are exempt from strict lists if `is_exempt`.
  template <typename Plan>
  auto exempting(bool is_exempt, const Plan& plan);
  Result<std::optional<Insertion>> plan_step(Array list, const ListPlan& plan, std::size_t n,
                                             Wanted wanted, std::size_t next, bool moves_numbers);
  /// Both tell `planned_moves_`, if the writer has strict lists.
  void note_moves(SharedType& list, const ListPlan& plan, Wanted wanted,
                  std::span<const Value> items);
  void note_copies(const Copy& copy, const Place& place);
  Result<void> plan_replacement(Array list, std::size_t index, Wanted wanted, Seen seen);
  void plan_replacement(Array list, std::size_t index, Insertion made);
  void copy_moved(Insertion& made);
  /// Gives the new unit `id` its content, and reports a copy.
  void complete(const Insertion& made, Doc& doc, FunctionRef<ID()> id) const;
  void plan_splices(Array list, std::map<std::size_t, Splice> splices);
  void plan_text(SharedType& text, const std::string& wanted, Seen seen);
  Result<Insertion> insertion(Wanted wanted, std::span<const Element> models, const Place& place);
  Result<Insertion> replacement(const Element& stored, Wanted wanted, Seen seen,
                                const Place& place);

  /// That of the part which is being planned.
  Writer writer_;
  const Grain grain_;
  const Likeness likeness_;
  const Copier* const copier_;
  const EqualParts* const equal_;
  bool has_matched_grid_ = false;
  std::vector<TreeTouch> touches_;
  PlannedMoves planned_moves_;
  std::vector<const Value*> inserted_;
  std::vector<std::function<void()>> edits_;
  /// Content that was read or parsed for the edits.
  std::deque<ContentNode> nodes_;
  std::list<Copy> copies_;
  bool records_texts_ = false;
  std::vector<std::pair<SharedType*, TextRecords>> texts_;
};

}  // namespace syncline::content

// RecordFinder: finds the marked records of a rejected edit (record_marks.hpp) in the current
// document. docs/internals/decisions/0104-resuming-by-key.md has the rules.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "content/tree.hpp"
#include "object/resume/context.hpp"
#include "object/resume/keyed_records.hpp"

namespace syncline::object {

struct ResumeRules {
  /// The document lacks parts of its object.
  bool is_partial = false;
  /// The edit was made on another object, whose strings may differ.
  bool is_other_object = false;
  /// Another client's element without a key is never identified by its value or place, and a
  /// change never goes into a list or text that has taken the name of its own. It holds for a
  /// report, and not for what a conflict hook has just decided.
  bool is_strict = false;
};

/// Serves one edit, inside a transaction that is rolled back on an error.
class RecordFinder {
 public:
  struct Place {
    Path path;
    /// It is in a copy of its record, where the IDs of the change mean nothing.
    bool is_copy = false;
  };

  /// `edit` and `memory` must outlive this.
  RecordFinder(const Writes& edit, ResumeMemory& memory, ResumeRules rules)
      : edit_(edit), memory_(memory), rules_(rules) {}

  /// Returns where `change` applies now. Puts a record back whose removal has overtaken the edit.
  /// Errors: kNotFound if another record is gone, or a list or text was replaced; kConflict
  /// "ambiguous_key"; those of Tree.
  Result<Place> place_of(const Write& change, content::Tree& tree);

  /// Whether `change` comes from RecordMarker::removal_of().
  static bool is_removal(const Write& change);
  /// Repeats such a change, unless its element is gone. Errors: as place_of().
  Result<void> remove(const Write& change, content::Tree& tree);

  const Writes& edit() const { return edit_; }
  const ResumeRules& rules() const { return rules_; }
  /// Returns the records that place_of() has put back.
  const std::vector<crdt::ID>& restored() const { return restored_; }

 private:
  using Marks = std::span<const RecordMark>;
  enum class Missing { kFail, kRestore };

  /// Translates `path`, on which `marks` lie.
  Result<Path> follow(const Path& path, Marks marks, content::Tree& tree, Missing missing);
  /// Returns the path of the record with the last mark, which was at `recorded`.
  Result<Path> locate(const Path& recorded, Marks marks, content::Tree& tree, Missing missing);
  /// Fails if `now`, the current path of `change`, is in a namesake of one of its lists or texts.
  Result<void> check_sequences(const Write& change, const Path& now, content::Tree& tree);

  const Writes& edit_;
  ResumeMemory& memory_;
  const ResumeRules rules_;
  /// The current IDs of the records that were found, since the edit may change their keys.
  std::map<crdt::ID, crdt::ID> found_;
  std::vector<crdt::ID> restored_;
};

}  // namespace syncline::object

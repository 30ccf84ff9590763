// Copier: gives the new values of one write the kinds of the stored values that they come from.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "content/source.hpp"
#include "content/stored_kind.hpp"

namespace syncline::content {

/// The content of a new member or element that is, or contains, a copy.
struct Copy {
  struct Part {
    Path path;
    SharedSource source;
    /// As for MoveLog::note_copy().
    bool is_exact = true;
    bool is_equal = false;
  };

  /// Fills the new unit `made`, whose input was input_of(content), and reports the parts.
  void complete(Doc& doc, ID made, const Writer& writer) const;

  ContentNode content;
  std::vector<Part> parts;
};

/// The values that it is given must outlive it.
class Copier {
 public:
  Copier(Writer writer, Likeness likeness) : writer_(writer), likeness_(likeness) {}

  /// Notes the sources of parts of `value`.
  void add(const Value& value, std::span<const SourceAt> sources);
  /// Pairs the records in `inserted` with the list elements that `touches` remove, by their key.
  /// `read` is what the writer had read, or null. Returns whether it has found a new pair.
  bool pair_records(std::span<const TreeTouch> touches, std::span<const Value* const> inserted,
                    const Value* read);
  /// The same with all list elements in `stored`.
  bool pair_records(SharedType& stored, const Value& inserted, const Value* read);

  bool has_source(const Value& json) const { return sources_.contains(&json); }
  /// Returns nullopt if no part of `json` has a source. With `by_key`, a record that the edit has
  /// removed counts as one. Errors: kSchema if a changed part cannot have its source's kind.
  Result<std::optional<Copy>> copy_for(const Value& json, const Shape& shape, bool by_key) const;

 private:
  struct Known {
    SharedSource source;
    /// The source as the writer had read it, if that may differ.
    const Value* read = nullptr;
  };
  class Candidates;

  bool pair(const Candidates& candidates, std::span<const Value* const> inserted,
            const Value* read);
  Result<Copy> edited(const Known& known, const Value& json, const Shape& shape) const;

  const Writer writer_;
  const Likeness likeness_;
  std::map<const Value*, Known> sources_;
};

}  // namespace syncline::content

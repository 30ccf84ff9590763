// Decides what becomes of each element when a list is assigned.
#pragma once

#include <span>
#include <vector>

#include "content/baseline.hpp"
#include "content/equal_parts.hpp"
#include "content/grain.hpp"
#include "content/stored_kind.hpp"
#include "content/writer.hpp"

namespace syncline::content {

struct ListAssignment {
  SharedType& list;
  std::span<const Value> wanted;
  /// Empty, or the ID that each wanted element continues.
  std::span<const std::optional<ID>> ids;
  /// Of the elements.
  const Shape& shape;
  Seen seen;
  Grain grain = Grain::kFine;
  Likeness likeness = Likeness::kExact;
  /// Whether `wanted` stands for content with its own kinds, as opposed to JSON.
  bool has_kinds = false;
  EqualParts::InContainer equal = {};
};

/// Covers the part of both lists between their equal start and end.
struct ListPlan {
  struct Step {
    enum class Kind {
      kInsert,
      kRevise,   ///< edit the stored element
      kMove,     ///< edit it, and then put a copy here
      kCarry,    ///< the same, but the copy is another record
      kReplace,  ///< put this one in its place
      kSkip,     ///< another client has removed it
    };

    Kind kind = Kind::kInsert;
    /// The index in `stored`.
    std::size_t from = 0;
    Seen seen = {};
    /// As in GridMatch.
    bool is_found_row = false;
  };

  /// The index of the part in both lists.
  std::size_t first = 0;
  std::vector<Element> stored;
  /// For each of `stored`.
  std::vector<bool> removed;
  /// For each wanted element of the part.
  std::vector<Step> steps;
  /// As in GridMatch.
  bool is_redrawn = false;

  /// Whether no element is added, replaced or dropped.
  bool is_permutation() const;
};

using StepKind = ListPlan::Step::Kind;

ListPlan plan_list(const ListAssignment& assignment, const Writer& writer);

/// Whether `json`, assigned to an index, is the record that is there.
bool continues_element(const Array& list, std::size_t index, const Value& json, const Shape& shape);

}  // namespace syncline::content

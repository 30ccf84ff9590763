// Effects: asks the rules about all that a write does at and below one node, by comparing the value
// before with the value after. docs/internals/decisions/0100-rules-judge-effects.md has the rules.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "access/stored.hpp"
#include "access/verdict.hpp"

namespace syncline::access {

/// Something that a writer may not do.
struct Denial {
  /// The steps to the denied node, last first, from the node that was asked about.
  std::vector<Step> steps;
  Action action = Action::kChange;
  PathVerdict::Ruling ruling;
};

/// Identity. Valid until the document changes. Each call returns the first denial, if any.
class Effects {
 public:
  using Way = PathVerdict::Way;
  using Answer = std::optional<Denial>;

  /// An element that a write removes from a list, or inserts.
  struct Element {
    Stored value;
    /// Equal for the elements between the same two that stay.
    std::optional<crdt::ID> gap = {};
    /// The write declares that it comes back unchanged.
    bool is_reordered = false;
  };
  struct ListAnswer {
    /// One for each given element.
    std::vector<Answer> removed;
    std::vector<Answer> added;
    /// Whether an added element takes the place of a removed one.
    bool has_pairs = false;
  };

  /// Without `compares`, no answer depends on the content of a replaced value.
  Effects(const PathVerdict& verdict, const Authors& authors, bool compares)
      : verdict_(verdict), authors_(authors), compares_(compares) {}

  /// Returns the way to `value`, which is at `step` below `way`.
  Way below(Way way, const Step& step, const Stored& value) const;

  // `way` leads to the node.
  Answer ask(const Way& way, Action action) const;
  Answer add(Way way, const Stored& value);
  /// Asks only about what is inside `value`.
  Answer add_parts(Way way, const Stored& value);
  Answer remove(Way way, const Stored& value);
  /// `after` takes the place of `before` under a key.
  Answer replace(Way way, const Stored& before, const Stored& after);
  /// The same two for a type that is embedded in the text at `way`.
  Answer embed(const Way& way, const Stored& type);
  Answer unembed(const Way& way, const Stored& type);
  /// `way` leads to the list. Both sequences are in its order within each gap.
  ListAnswer splice(const Way& way, std::span<const Element> removed,
                    std::span<const Element> added);

 private:
  /// Which parts of a value that goes count as removed.
  enum class Parts : bool { kItems, kAll };

  Answer remove_parts(const Way& way, const Stored& value, Parts parts);
  Answer remove_element(const Way& list, const Element& element, const Stored* successor);
  /// How each version judges the element `after`, which takes the place of `before`.
  Answer succeed_in_version_1(Way way, const Stored& before, const Stored& after);
  Answer succeed_in_version_2(Way list, const Stored& before, const Stored& after);
  Answer compare(const Way& way, const Stored& before, const Stored& after);
  Answer compare_member(Way way, const Stored& before, const Stored& after);
  Answer compare_members(const Way& way, const Stored& before, const Stored& after);
  Answer compare_elements(const Way& way, const Stored& before, const Stored& after);

  const PathVerdict& verdict_;
  const Authors& authors_;
  const bool compares_;
  /// Results of remove_parts() for types, so that nested removals visit each part once.
  std::map<std::tuple<crdt::ID, std::size_t, unsigned, Parts>, Answer> removals_;
};

}  // namespace syncline::access

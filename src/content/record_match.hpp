// Recognises the elements of a list in another version of it.
//
// docs/internals/decisions/0074-one-assignment.md lists the steps. The JavaScript client takes the
// same ones, and tests/conformance/assignments.json has the examples that both run.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "content/engine_names.hpp"
#include "syncline/shape.hpp"

namespace syncline::content {

/// The members that identify a record, in order of preference.
inline constexpr std::array<std::string_view, 5> kKeyMembers{"id", "_id", "uuid", "guid", "key"};

/// Whether two objects have a key member in common, with one value or with different ones.
bool has_same_key(const Value& a, const Value& b);
bool has_other_key(const Value& a, const Value& b);
/// Whether `value` is a short list of numbers, booleans or enums, such as a position or a colour.
bool is_tuple(const Value& value, const detail::Shape& shape = detail::Shape::value());
/// Whether `after` takes the place of `before` as one value: it is a tuple of the same length, and
/// most of its elements differ. Without `by_majority`, one difference is enough.
bool is_other_tuple(const Value& before, const Value& after, const detail::Shape& shape,
                    bool by_majority);

struct Listed {
  const Value* value = nullptr;
  /// In the old list, the element's ID. In the new one, the ID of the element that it continues. If
  /// that one is gone, no merely similar element takes its place.
  std::optional<ID> id = {};
  /// In the old list: a change rewrites the element, so no other one is moved for its sake.
  bool is_plain = false;
};

std::vector<Listed> listed(std::span<const Value> values);

/// What an element of the new list is to the old one.
struct Pairing {
  enum class Kind {
    kNew,
    kStays,     ///< the same element, in the same order
    kMoved,     ///< the same element, elsewhere
    kReplaces,  ///< another element at the position of one that is gone
  };

  Kind kind = Kind::kNew;
  /// The index in the old list, except for kNew.
  std::size_t from = 0;

  bool is_same() const { return kind == Kind::kStays || kind == Kind::kMoved; }
};

/// Returns a pairing for each element of `to`. `others` are further elements, which both lists
/// have: a value that occurs in them identifies no record. Takes O(n log n) time.
std::vector<Pairing> match_records(std::span<const Listed> from, std::span<const Listed> to,
                                   std::span<const Value* const> others = {});

/// Counts the scalars, with the member names that lead to them, that only one of the two has.
std::size_t count_differences(const Value& a, const Value& b);

}  // namespace syncline::content

// Paths: a selection of values in the root "data", as a list, a partial copy or a row has it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crdt/doc.hpp"
#include "query/leads.hpp"

namespace syncline::sync {

/// The default selects nothing, and the path "" everything. Value type; copies are cheap.
class Paths {
 public:
  Paths() = default;
  /// Takes the paths of the option `only`. It leaves out invalid ones, and those of other roots.
  explicit Paths(std::vector<std::string> texts);
  static const Paths& all();

  bool empty() const { return shared_ == nullptr; }
  /// Sorted, and without their root.
  const std::vector<std::string>& texts() const;
  /// The same as the option `only` has them.
  std::vector<std::string> as_only() const;

  /// Whether these select all that the others do.
  bool covers(std::string_view path) const;
  bool covers(const Paths& others) const;
  Paths with(const Paths& others) const;
  /// Return those of these paths that `others` cover, or do not cover.
  Paths within(const Paths& others) const { return where_covered(others, true); }
  Paths outside(const Paths& others) const { return where_covered(others, false); }

  /// Returns the selected parts of an object, and the containers that lead to them, as a hub does.
  Value select(const Value& object) const;
  /// The same for the root "data". It converts only the members that a path reaches.
  Value select(crdt::Doc& doc) const;
  /// Returns `old` with the selected parts taken from `fresh`.
  Value replace(const Value& old, const Value& fresh) const;

 private:
  struct Parsed {
    std::vector<std::string> texts;
    std::vector<access::Pattern> patterns;
    query::Leads leads;
  };

  Paths where_covered(const Paths& others, bool is_covered) const;

  std::shared_ptr<const Parsed> shared_;
};

}  // namespace syncline::sync

// Finds what the tree of a CommonMark parser does not show: syntax that GitHub and note apps give a
// meaning, and link definitions that nothing uses.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "editors/warnings.hpp"

namespace syncline::adapters {

/// The warnings and all lines must outlive it.
class ForeignSyntax {
 public:
  explicit ForeignSyntax(editors::Warnings& warnings) : warnings_(warnings) {}

  /// Warns of wiki links, callouts and formulas. Code spans and escaped characters do not count.
  /// REQUIRES: the line is not in a code block.
  void check_line(std::string_view line);
  /// Notes the address of a link or an image.
  void add_use(std::string_view address) { used_.emplace(address); }
  /// Warns of a definition in the lines whose address has no use.
  void check_definitions() const;

 private:
  editors::Warnings& warnings_;
  /// Addresses, and the lines that define them.
  std::vector<std::pair<std::string_view, std::string_view>> definitions_;
  std::set<std::string, std::less<>> used_;
};

/// The number of cells up to the last one with content, in a row of a table.
std::size_t cells_in_row(std::string_view row);

}  // namespace syncline::adapters

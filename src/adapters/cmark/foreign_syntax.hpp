// Finds syntax that GitHub and note apps give a meaning, and CommonMark does not.
#pragma once

#include <string_view>

#include "editors/warnings.hpp"

namespace syncline::adapters {

/// Warns of footnotes, wiki links, callouts and formulas in one line of Markdown. Code spans and
/// escaped characters do not count. REQUIRES: the line is not in a code block.
void warn_of_foreign_syntax(std::string_view line, editors::Warnings& warnings);

/// The number of cells up to the last one with content, in a row of a table.
std::size_t cells_in_row(std::string_view row);

}  // namespace syncline::adapters

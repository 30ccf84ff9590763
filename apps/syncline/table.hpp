// Lays out rows of text for a terminal.
#pragma once

#include <string>
#include <vector>

#include "syncline/value.hpp"

namespace syncline::command {

/// A cell of a table: strings as they are, everything else as JSON.
std::string cell(const Value* value);

/// The cells of an array, with commas between them.
std::string joined(const Value& array);

/// Rows in columns, two spaces apart; the first row is the heading.
std::string table(const std::vector<std::vector<std::string>>& rows);

}  // namespace syncline::command

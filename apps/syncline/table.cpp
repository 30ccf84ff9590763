#include "table.hpp"

#include <algorithm>

#include "encoding/json.hpp"
#include "terminal.hpp"

namespace syncline::command {

std::string cell(const Value* value) {
  if (value == nullptr) return "";
  return value->is_string() ? value->string() : encoding::write_json(*value);
}

std::string joined(const Value& array) {
  std::string text;
  for (const Value& item : array.items()) text += (text.empty() ? "" : ", ") + cell(&item);
  return text;
}

std::string table(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const auto& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string out;
  for (std::size_t n = 0; n < rows.size(); ++n) {
    std::string line;
    for (std::size_t i = 0; i < rows[n].size(); ++i) {
      line += rows[n][i];
      if (i + 1 < rows[n].size()) line.append(widths[i] - rows[n][i].size() + 2, ' ');
    }
    out += (n == 0 ? styled(Style::kBold, line) : line) + "\n";
  }
  return out;
}

}  // namespace syncline::command

#include "adapters/cmark/foreign_syntax.hpp"

#include <string>

namespace syncline::adapters {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

/// Returns `line` with blanks in place of code spans, and a backslash for each escaped character.
std::string without_literals(std::string_view line) {
  std::string out(line);
  bool in_code = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '`' && (i == 0 || line[i - 1] != '`')) in_code = !in_code;
    if (in_code)
      out[i] = ' ';
    else if (line[i] == '\\' && ++i < line.size())
      out[i] = '\\';
  }
  return out;
}

/// Whether `line` has TeX between dollar signs, as opposed to two prices.
bool has_formula(std::string_view line) {
  for (std::size_t open = line.find('$'), close = 0;
       open != kNowhere && (close = line.find('$', open + 1)) != kNowhere; open = close) {
    const std::string_view inside = line.substr(open + 1, close - open - 1);
    if (inside.empty() || (!inside.starts_with(' ') && !inside.ends_with(' ') &&
                           inside.find_first_of("\\_^*") != kNowhere))
      return true;
  }
  return false;
}

}  // namespace

void warn_of_foreign_syntax(std::string_view line, editors::Warnings& warnings) {
  if (line.find_first_of("[$") == kNowhere) return;
  const std::string text = without_literals(line);
  const std::size_t start = std::min(text.find_first_not_of(" \t>"), text.size());
  const std::string_view content = std::string_view(text).substr(start);
  if (content.starts_with("[^") && content.find("]:") != kNowhere)
    warnings.add("footnotes are not supported, and became text or links", line);
  if (content.starts_with("[!") && !content.starts_with("[![") && text.find('>') < start)
    warnings.add("callouts are not supported, and became quotes", line);
  if (const std::size_t open = text.find("[[");
      open != kNowhere && text.find("]]", open) != kNowhere)
    warnings.add("wiki links are not supported, and became text", line);
  if (has_formula(text))
    warnings.add("formulas are not supported, and were read as Markdown", line);
}

std::size_t cells_in_row(std::string_view row) {
  row = row.substr(0, row.find_last_not_of(" \t|") + 1);
  std::size_t cells = 1;
  for (std::size_t i = row.find_first_not_of(" \t>"); i != kNowhere && ++i < row.size();)
    if (row[i] == '|' && row[i - 1] != '\\') ++cells;
  return cells;
}

}  // namespace syncline::adapters

#include "adapters/cmark/foreign_syntax.hpp"

#include <algorithm>
#include <optional>

#include "editors/standard_nodes.hpp"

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

/// The address in a line that has only a link definition, after the markers of its containers.
std::optional<std::string_view> address_defined_by(std::string_view line) {
  const auto skip = [&line](std::size_t bytes) {
    line.remove_prefix(std::min(bytes, line.size()));
  };
  skip(line.find_first_not_of(" \t>-+*.)0123456789"));
  const std::size_t close = line.find(']');
  if (!line.starts_with('[') || close == kNowhere || !line.substr(close).starts_with("]:"))
    return std::nullopt;
  if (line.starts_with("[^") && close > 2 &&
      std::ranges::all_of(line.substr(2, close - 2), editors::fits_footnote_label))
    return std::nullopt;
  skip(line.find_first_not_of(" \t", close + 2));
  const bool is_enclosed = line.starts_with('<');
  skip(is_enclosed ? 1 : 0);
  const std::string_view address = line.substr(0, line.find_first_of(is_enclosed ? ">" : " \t"));
  skip(line.find_first_not_of(" \t>", address.size()));
  const bool ends = line.empty() || line.find_first_of("\"'(") == 0;
  return ends && !address.empty() ? std::optional(address) : std::nullopt;
}

}  // namespace

void ForeignSyntax::check_line(std::string_view line) {
  if (line.find_first_of("[$") == kNowhere) return;
  if (const auto address = address_defined_by(line)) definitions_.emplace_back(*address, line);
  const std::string text = without_literals(line);
  const std::size_t start = std::min(text.find_first_not_of(" \t>"), text.size());
  const std::string_view content = std::string_view(text).substr(start);
  if (content.starts_with("[!") && !content.starts_with("[![") && text.find('>') < start)
    warnings_.add("callouts are not supported, and became quotes", line);
  if (const std::size_t open = text.find("[[");
      open != kNowhere && text.find("]]", open) != kNowhere)
    warnings_.add("wiki links are not supported, and became text", line);
  if (has_formula(text))
    warnings_.add("formulas are not supported, and were read as Markdown", line);
}

void ForeignSyntax::check_definitions() const {
  for (const auto& [address, line] : definitions_)
    if (!used_.contains(address))
      warnings_.add("a link definition that nothing uses was left out", line);
}

std::size_t cells_in_row(std::string_view row) {
  row = row.substr(0, row.find_last_not_of(" \t|") + 1);
  std::size_t cells = 1;
  for (std::size_t i = row.find_first_not_of(" \t>"); i != kNowhere && ++i < row.size();)
    if (row[i] == '|' && row[i - 1] != '\\') ++cells;
  return cells;
}

}  // namespace syncline::adapters

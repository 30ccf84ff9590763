#include "editors/front_matter.hpp"

#include <algorithm>
#include <array>

namespace syncline::editors {
namespace {

struct FrontMatterSyntax {
  std::string_view language;
  std::string_view fence;
  /// The first line has one of these.
  std::string_view signs;
};
constexpr std::array<FrontMatterSyntax, 2> kFrontMatterSyntaxes{
    {{"front-matter", "---", ":#"}, {"toml-front-matter", "+++", "=#["}}};

/// Removes the first line from `text`, and returns it without white space at its end.
std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

}  // namespace

std::optional<FrontMatter> find_front_matter(std::string_view markdown) {
  std::string_view rest = markdown;
  if (rest.starts_with("\xef\xbb\xbf")) rest.remove_prefix(3);
  const auto syntax =
      std::ranges::find(kFrontMatterSyntaxes, take_line(rest), &FrontMatterSyntax::fence);
  const std::string_view inside = rest;
  if (syntax == kFrontMatterSyntaxes.end()) return std::nullopt;
  const std::string_view first = take_line(rest);
  if (first == syntax->fence)
    return FrontMatter{syntax->language, "", markdown.size() - rest.size()};
  if (first.find_first_of(syntax->signs) == std::string_view::npos) return std::nullopt;
  while (!rest.empty()) {
    const std::string_view content = inside.substr(0, inside.size() - rest.size() - 1);
    if (take_line(rest) == syntax->fence)
      return FrontMatter{syntax->language, content, markdown.size() - rest.size()};
  }
  return std::nullopt;
}

std::optional<std::string> write_front_matter(std::string_view language, std::string_view content) {
  const auto syntax =
      std::ranges::find(kFrontMatterSyntaxes, language, &FrontMatterSyntax::language);
  if (syntax == kFrontMatterSyntaxes.end()) return std::nullopt;
  const std::string fence(syntax->fence);
  std::string text = fence + '\n' + std::string(content) + (content.empty() ? "" : "\n") + fence;
  const std::optional<FrontMatter> found = find_front_matter(text);
  if (!found || found->content != content) return std::nullopt;
  return text;
}

}  // namespace syncline::editors

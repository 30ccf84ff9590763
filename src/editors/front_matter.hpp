// Front matter: the YAML or TOML at the start of a Markdown file. A document stores it as a code
// block with a language of its own.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace syncline::editors {

struct FrontMatter {
  /// "front-matter" for YAML, "toml-front-matter" for TOML.
  std::string_view language;
  /// The lines between the two fences.
  std::string_view content;
  /// Of all its lines, with the fences.
  std::size_t bytes = 0;
};

/// Returns nullopt unless the second line of `markdown` has a key, a comment or the closing fence,
/// since "---" may also be a rule.
std::optional<FrontMatter> find_front_matter(std::string_view markdown);

/// Returns nullopt unless find_front_matter() would give back this language and content.
std::optional<std::string> write_front_matter(std::string_view language, std::string_view content);

}  // namespace syncline::editors

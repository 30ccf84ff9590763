// The formats of an editor's document.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace syncline::editors {

enum class Format { kProseMirror, kDelta, kXml, kSlate, kMarkdown, kHtml };

inline constexpr std::array<std::string_view, 6> kFormatNames = {"prosemirror", "delta",    "xml",
                                                                 "slate",       "markdown", "html"};
/// For messages.
inline constexpr const char* kFormatList = "prosemirror, delta, xml, slate, markdown or html";

/// Whether a document in this format is a string, as opposed to JSON.
inline bool is_textual(std::optional<Format> format) {
  return format == Format::kXml || format == Format::kMarkdown || format == Format::kHtml;
}

inline std::string_view name_of(Format format) {
  return kFormatNames[static_cast<std::size_t>(format)];
}

inline std::optional<Format> format_named(std::string_view name) {
  for (std::size_t i = 0; i < kFormatNames.size(); ++i)
    if (kFormatNames[i] == name) return static_cast<Format>(i);
  return std::nullopt;
}

/// The `kind` with which a read or edit message asks for a format, as in "as:delta" or, with the
/// editor's schema, "as:markdown;milkdown".
inline std::string kind_of(Format format, std::string_view editor = {}) {
  return "as:" + std::string(name_of(format)) + (editor.empty() ? "" : ";") + std::string(editor);
}

inline std::optional<Format> format_of_kind(std::string_view kind) {
  if (!kind.starts_with("as:")) return std::nullopt;
  return format_named(kind.substr(0, kind.find(';')).substr(3));
}

inline std::string_view editor_of_kind(std::string_view kind) {
  const std::size_t separator = kind.find(';');
  return separator == std::string_view::npos ? "" : kind.substr(separator + 1);
}

}  // namespace syncline::editors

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

/// The `kind` with which a read or edit message asks for a format, as in "as:delta".
inline std::string kind_of(Format format) { return "as:" + std::string(name_of(format)); }

inline std::optional<Format> format_of_kind(std::string_view kind) {
  return kind.starts_with("as:") ? format_named(kind.substr(3)) : std::nullopt;
}

}  // namespace syncline::editors

#include "adapters/cmark/footnote_syntax.hpp"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "editors/standard_nodes.hpp"

// BoundedParse may leave these callbacks with longjmp(), so they hold nothing with a destructor.

namespace syncline::adapters {
namespace {

constexpr int kFootnoteIndent = 4;

cmark_mem* allocator_of(cmark_syntax_extension* extension) {
  return static_cast<cmark_mem*>(cmark_syntax_extension_get_private(extension));
}

/// Stores the `bytes` that `byte_at` returns in `node`, with `set`.
template <typename ByteAt>
void set_text(cmark_node* node, int (*set)(cmark_node*, const char*), int bytes,
              cmark_mem* allocator, ByteAt byte_at) {
  auto* const label = static_cast<char*>(allocator->calloc(static_cast<std::size_t>(bytes) + 1, 1));
  for (int i = 0; i < bytes; ++i) label[i] = static_cast<char>(byte_at(i));
  set(node, label);
  allocator->free(label);
}

cmark_node* open_definition(cmark_syntax_extension* extension, int indented, cmark_parser* parser,
                            cmark_node* parent, unsigned char* input, int length) {
  const char* const line = reinterpret_cast<const char*>(input);
  const int start = cmark_parser_get_first_nonspace(parser);
  const std::string_view text(line + start, line + length);
  if (indented != 0 || !text.starts_with("[^")) return nullptr;
  const char* const label = text.data() + 2;
  const char* const end = std::find_if_not(label, line + length, editors::fits_footnote_label);
  const std::string_view rest(end, line + length);
  if (end == label || !rest.starts_with("]:")) return nullptr;

  cmark_node* const node =
      cmark_parser_add_child(parser, parent, CMARK_NODE_CUSTOM_BLOCK, start + 1);
  cmark_node_set_syntax_extension(node, extension);
  set_text(node, cmark_node_set_on_enter, static_cast<int>(end - label), allocator_of(extension),
           [label](int i) { return label[i]; });
  const char* const content = end + std::min(rest.find_first_not_of(" \t", 2), rest.size());
  cmark_parser_advance_offset(
      parser, line, static_cast<int>(content - line) - cmark_parser_get_offset(parser), 0);
  return node;
}

int continues_definition(cmark_syntax_extension* /*extension*/, cmark_parser* parser,
                         unsigned char* input, int /*length*/, cmark_node* /*definition*/) {
  const int indent = cmark_parser_get_indent(parser);
  if (indent < kFootnoteIndent && cmark_parser_is_blank(parser) == 0) return 0;
  cmark_parser_advance_offset(parser, reinterpret_cast<const char*>(input),
                              std::min(indent, kFootnoteIndent), 1);
  return 1;
}

cmark_node* match_reference(cmark_syntax_extension* extension, cmark_parser* /*parser*/,
                            cmark_node* /*parent*/, unsigned char character,
                            cmark_inline_parser* text) {
  const auto byte_at = [text](int at) { return cmark_inline_parser_peek_at(text, at); };
  const int caret = cmark_inline_parser_get_offset(text);
  if (character != '^' || caret == 0 || byte_at(caret - 1) != '[') return nullptr;
  bool is_escaped = false;
  for (int at = caret - 2; at >= 0 && byte_at(at) == '\\'; --at) is_escaped = !is_escaped;
  // The library ends the text with a zero byte.
  int end = caret + 1;
  bool has_markup = false;
  for (char c = 0; editors::fits_footnote_label(c = static_cast<char>(byte_at(end))); ++end)
    has_markup = has_markup || std::string_view("&*_`~<").find(c) != std::string_view::npos;
  if (is_escaped || end == caret + 1 || byte_at(end) != ']') return nullptr;
  // It may be the text of a link, whose markup has to be parsed.
  if (has_markup && byte_at(end + 1) == '(') return nullptr;

  cmark_mem* const allocator = allocator_of(extension);
  // A table's cell rejects custom nodes. Real HTML never starts with a caret.
  cmark_node* const node = cmark_node_new_with_mem(CMARK_NODE_HTML_INLINE, allocator);
  set_text(node, cmark_node_set_literal, end - caret, allocator,
           [&](int i) { return byte_at(caret + i); });
  cmark_inline_parser_set_offset(text, end);
  return node;
}

cmark_syntax_extension* make_footnote_syntax(cmark_mem& allocator) {
  cmark_syntax_extension* const extension = cmark_syntax_extension_new("footnotes");
  cmark_syntax_extension_set_private(extension, &allocator, nullptr);
  cmark_syntax_extension_set_open_block_func(extension, open_definition);
  cmark_syntax_extension_set_match_block_func(extension, continues_definition);
  cmark_syntax_extension_set_match_inline_func(extension, match_reference);
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the library's list holds characters as pointers.
  static cmark_llist caret{nullptr, reinterpret_cast<void*>(std::size_t{'^'})};
  cmark_syntax_extension_set_special_inline_chars(extension, &caret);
  return extension;
}

}  // namespace

cmark_syntax_extension* footnote_syntax(cmark_mem& allocator) {
  static cmark_syntax_extension* const extension = make_footnote_syntax(allocator);
  return extension;
}

const char* footnote_label(cmark_node* node) {
  if (cmark_node_get_type(node) != CMARK_NODE_HTML_INLINE) return cmark_node_get_on_enter(node);
  const char* const literal = cmark_node_get_literal(node);
  return literal[0] == '^' ? literal + 1 : nullptr;
}

}  // namespace syncline::adapters

// GitHub's footnotes, as a syntax extension of cmark-gfm.
//
// The library's own option suits only rendering: it drops unused and repeated definitions, moves
// the others to the end, and replaces the labels of references with numbers.
#pragma once

struct cmark_mem;
struct cmark_node;
struct cmark_syntax_extension;

namespace syncline::adapters {

/// Returns the extension, which all parsers share. A definition becomes a custom block. The
/// "^label" of a reference becomes an inline node, and its brackets are parsed as usual.
/// REQUIRES: each call passes the same allocator, which is that of the parsers.
cmark_syntax_extension* footnote_syntax(cmark_mem& allocator);

/// The label of such a block or inline node; null for any other node.
const char* footnote_label(cmark_node* node);

}  // namespace syncline::adapters

#include "editors/html.hpp"

#include <algorithm>
#include <array>

#include "editors/quill.hpp"
#include "editors/standard_nodes.hpp"

namespace syncline::editors {
namespace {

/// By NodeKind, up to the cells.
constexpr std::array<std::string_view, 14> kBlockTags = {
    "p", "h", "pre", "blockquote", "ul", "ol", "ul", "li", "li", "hr", "table", "tr", "td", "th"};
/// By MarkKind.
constexpr std::array<std::string_view, 9> kMarkTags = {"a", "strong", "em",  "s",   "code",
                                                       "u", "sub",    "sup", "mark"};

class HtmlWriter {
 public:
  std::string run(const EditorNode& tree) && {
    write_children(tree, false);
    return std::move(out_);
  }

 private:
  /// A mark as it is written.
  struct Tag {
    MarkKind kind;
    std::string href = {};
    std::string_view title = {};

    friend auto operator<=>(const Tag&, const Tag&) = default;
  };

  static std::vector<Tag> tags_of(const EditorNode& node) {
    std::vector<Tag> tags;
    for (const Mark& mark : node.marks) {
      const MarkKind kind = kind_of(mark);
      if (kind == MarkKind::kUnknown || std::ranges::count(tags, kind, &Tag::kind) > 0) continue;
      if (kind != MarkKind::kLink)
        tags.push_back({kind});
      else if (std::optional<std::string> href = safe_url(target_of(mark), UrlUse::kLink))
        tags.push_back({kind, *std::move(href), string_in(mark.second, "title")});
    }
    std::ranges::sort(tags);
    return tags;
  }

  void write_children(const EditorNode& parent, bool is_inline) {
    std::vector<Tag> open;
    for (const EditorNode& child : parent.children) {
      change_tags(open, tags_of(child));
      // Quill's list items and cells hold their text directly.
      const bool is_bare = (is_item(kind_of(parent)) || is_cell(kind_of(parent))) &&
                           kind_of(child) == NodeKind::kParagraph &&
                           child.value.find(kLineFormats) != nullptr;
      is_bare ? write_children(child, true) : write_node(child, is_inline);
    }
    change_tags(open, {});
  }

  void change_tags(std::vector<Tag>& open, const std::vector<Tag>& wanted) {
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(open, wanted).in1 - open.begin());
    for (; open.size() > same; open.pop_back())
      close(kMarkTags[static_cast<std::size_t>(open.back().kind)]);
    while (open.size() < wanted.size()) {
      const Tag& tag = open.emplace_back(wanted[open.size()]);
      out_.append("<").append(kMarkTags[static_cast<std::size_t>(tag.kind)]);
      attribute("href", tag.href);
      attribute("title", tag.title);
      out_ += '>';
    }
  }

  void write_node(const EditorNode& node, bool is_inline) {
    const NodeKind kind = kind_of(node);
    if (kind == NodeKind::kHardBreak) {
      out_ += "<br>";
    } else if (kind == NodeKind::kImage) {
      write_image(node);
    } else if (kind == NodeKind::kFootnoteReference) {
      write_footnote_label("sup", node);
    } else if (kind == NodeKind::kText || is_inline) {
      escape(text_in_line(node), false);
    } else if (kind == NodeKind::kFootnoteDefinition) {
      out_ += "<dl>";
      write_footnote_label("dt", node);
      out_ += "<dd>";
      write_children(node, false);
      out_ += "</dd></dl>";
    } else if (kind == NodeKind::kUnknown) {
      out_ += "<div>";
      node.children.empty() ? escape(text_in(node), false)
                            : write_children(node, has_inline_content(node));
      close("div");
    } else if (kind == NodeKind::kCodeBlock) {
      out_ += "<pre><code";
      if (const std::string language = language_of(node); !language.empty())
        attribute("class", "language-" + language);
      out_ += '>';
      escape(text_in(node), false);
      out_ += "</code></pre>";
    } else {
      write_block(node, kind);
    }
  }

  void write_block(const EditorNode& node, NodeKind kind) {
    std::string tag(kBlockTags[static_cast<std::size_t>(kind)]);
    if (kind == NodeKind::kHeading) tag += std::to_string(level_of(node));
    out_ += '<' + tag;
    if (kind == NodeKind::kOrderedList && start_of(node) != 1)
      attribute("start", std::to_string(start_of(node)));
    if (is_cell(kind))
      for (const char* name : {"colspan", "rowspan"})
        if (const int span = number_in(node.value, name, 2, 1000, 1); span > 1)
          attribute(name, std::to_string(span));
    const Value* const line = node.value.find(kLineFormats);
    const std::string_view align =
        line != nullptr ? string_in(*line, "align") : string_in(node.value, "textAlign");
    if (align == "center" || align == "right" || align == "justify")
      attribute("style", "text-align: " + std::string(align));
    out_ += '>';
    if (kind == NodeKind::kRule) return;
    if (is_task(node))
      out_ += is_checked(node) ? R"(<input type="checkbox" disabled checked>)"
                               : R"(<input type="checkbox" disabled>)";
    write_children(node, has_inline_content(node));
    close(tag);
  }

  /// The brackets set the label apart even where the tags are stripped.
  void write_footnote_label(std::string_view tag, const EditorNode& footnote) {
    out_.append("<").append(tag).append(">[");
    escape(string_in(footnote.value, "label"), false);
    out_ += ']';
    close(tag);
  }

  void write_image(const EditorNode& image) {
    const std::optional<std::string> source =
        safe_url(string_in(image.value, "src"), UrlUse::kImage);
    if (!source) return escape(string_in(image.value, "alt"), false);
    out_ += "<img";
    attribute("src", *source);
    for (const char* name : {"alt", "title"}) attribute(name, string_in(image.value, name));
    out_ += '>';
  }

  void close(std::string_view tag) { out_.append("</").append(tag).append(">"); }

  /// Leaves out an empty value.
  void attribute(std::string_view name, std::string_view value) {
    if (value.empty()) return;
    out_.append(" ").append(name).append("=\"");
    escape(value, true);
    out_ += '"';
  }

  void escape(std::string_view text, bool in_attribute) {
    for (const char c : text) {
      if (c == '&' || c == '<' || c == '>') {
        out_ += c == '&' ? "&amp;" : c == '<' ? "&lt;" : "&gt;";
      } else if (c == '"' && in_attribute) {
        out_ += "&quot;";
      } else if (c != '\0') {
        out_ += c;
      }
    }
  }

  std::string out_;
};

}  // namespace

std::string write_html(const EditorNode& tree) { return HtmlWriter().run(tree); }

}  // namespace syncline::editors

#include <span>

#include "content/errors.hpp"
#include "editors/xml.hpp"
#include "editors/xml_syntax.hpp"

namespace syncline::editors {
namespace {

class XmlWriter {
 public:
  Result<std::string> run(const EditorNode& tree) && {
    SYNCLINE_TRY(write_children(tree));
    return std::move(out_);
  }

 private:
  enum class Context {
    kText,
    /// A reader would change or drop literal line breaks and tabs here.
    kAttribute,
    /// A reader would take the white space for indentation.
    kBlankText,
  };

  Result<void> write_children(const EditorNode& parent) {
    std::span<const Mark> open;
    for (std::size_t i = 0; i < parent.children.size(); ++i) {
      const EditorNode& child = parent.children[i];
      const content::PathScope scope(path_, {i});
      const auto [closed, opened] = std::ranges::mismatch(open, child.marks);
      close_marks({closed, open.end()});
      for (const Mark& mark : std::span(opened, child.marks.end())) SYNCLINE_TRY(open_mark(mark));
      open = child.marks;
      SYNCLINE_TRY(write_node(child));
    }
    close_marks(open);
    return {};
  }

  Result<void> write_node(const EditorNode& node) {
    if (node.kind == EditorNode::Kind::kText) return write_text(node);
    if (node.kind == EditorNode::Kind::kEmbed) {
      SYNCLINE_TRY(start_tag(kEmbedElement));
      SYNCLINE_TRY(write_attribute(kValueAttribute, node.value.to_json()));
      out_ += "/>";
      return {};
    }
    SYNCLINE_TRY(start_tag(node.text));
    SYNCLINE_TRY(write_attributes(node.value));
    if (is_usual_mark(node.text) || node.text == kEmbedElement)
      SYNCLINE_TRY(write_attribute(kKindAttribute, "element"));
    out_ += '>';
    SYNCLINE_TRY(write_children(node));
    out_ += "</" + node.text + '>';
    return {};
  }

  Result<void> write_text(const EditorNode& node) {
    const bool top = path_.size() == 1;
    const bool blank = node.text.find_first_not_of(kXmlSpace) == std::string::npos;
    if (blank && (top || node.text.find('\n') != std::string::npos))
      return escape(node.text, Context::kBlankText);
    return escape(node.text, top ? Context::kAttribute : Context::kText);
  }

  Result<void> open_mark(const Mark& mark) {
    const auto& [type, value] = mark;
    SYNCLINE_TRY(start_tag(type));
    SYNCLINE_TRY(value.is_object() ? write_attributes(value)
                                   : write_attribute(kValueAttribute, value.to_json()));
    if (!is_usual_mark(type)) SYNCLINE_TRY(write_attribute(kKindAttribute, "mark"));
    out_ += '>';
    return {};
  }

  void close_marks(std::span<const Mark> marks) {
    for (auto mark = marks.rbegin(); mark != marks.rend(); ++mark) out_ += "</" + mark->first + '>';
  }

  Result<void> start_tag(std::string_view name) {
    if (name.empty() || xml_name_bytes(name) != name.size()) return unusable_name(name);
    out_.append("<").append(name);
    return {};
  }

  Result<void> write_attributes(const Value& attributes) {
    std::vector<const Value::Member*> sorted;
    for (const Value::Member& attribute : attributes.members()) sorted.push_back(&attribute);
    std::ranges::sort(sorted, {}, &Value::Member::first);
    std::string strings;
    for (const Value::Member* attribute : sorted) {
      const auto& [name, value] = *attribute;
      if (name.empty() || xml_name_bytes(name) != name.size() || name == kKindAttribute ||
          name == kStringsAttribute || name == kValueAttribute)
        return unusable_name(name);
      if (value.is_string() && json_in_attribute(value.string()))
        strings += (strings.empty() ? "" : " ") + name;
      SYNCLINE_TRY(write_attribute(name, value.is_string() ? value.string() : value.to_json()));
    }
    if (strings.empty()) return {};
    return write_attribute(kStringsAttribute, strings);
  }

  Result<void> write_attribute(std::string_view name, std::string_view text) {
    out_.append(" ").append(name).append("=\"");
    SYNCLINE_TRY(escape(text, Context::kAttribute));
    out_ += '"';
    return {};
  }

  Result<void> escape(std::string_view text, Context context) {
    while (!text.empty()) {
      const encoding::CodePoint next = encoding::decode_at(text, 0);
      const char32_t c = next.value;
      const std::string_view bytes = text.substr(0, next.bytes);
      if (!is_xml_character(c))
        return content::invalid_at(path_, "XML does not allow the character " +
                                              Value(bytes).to_json() +
                                              ": read the document as prosemirror");
      if (c == '&' || c == '<' || c == '>') {
        out_ += c == '&' ? "&amp;" : c == '<' ? "&lt;" : "&gt;";
      } else if (c == '"' && context != Context::kText) {
        out_ += "&quot;";
      } else if (c == '\r' || context == Context::kBlankText ||
                 (context == Context::kAttribute && (c < ' ' || c == kByteOrderMark))) {
        out_ += "&#" + std::to_string(c) + ';';
      } else {
        out_ += bytes;
      }
      text.remove_prefix(next.bytes);
    }
    return {};
  }

  Error unusable_name(std::string_view name) const {
    return content::invalid_at(path_,
                               encoding::write_json_short(name) +
                                   " cannot be a name in XML: read the document as prosemirror");
  }

  static constexpr char32_t kByteOrderMark = 0xfeff;

  std::string out_;
  Path path_;
};

}  // namespace

Result<std::string> write_xml(const EditorNode& tree) { return XmlWriter().run(tree); }

}  // namespace syncline::editors

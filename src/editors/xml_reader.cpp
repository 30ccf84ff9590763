#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "content/errors.hpp"
#include "content/tuning.hpp"
#include "editors/xml.hpp"
#include "editors/xml_syntax.hpp"
#include "encoding/text_input.hpp"

namespace syncline::editors {
namespace {

struct StartTag {
  std::string_view name;
  std::vector<std::pair<std::string_view, std::string>> attributes = {};
  /// The three attributes of xml_syntax.hpp, by name.
  std::map<std::string_view, std::string> reserved = {};
  bool self_closing = false;
};

/// The marks around the current position, inside the innermost element.
struct OpenMarks {
  std::vector<Mark> marks;
  /// Of all of them; each run of text inside gets a copy.
  content::Size size;
};

/// At least the number of values that an attribute has if it is read as JSON.
std::uint64_t values_in_attribute(std::string_view text) {
  if (text.find_first_of("[{") != text.find_first_not_of(kXmlSpace)) return 1;
  const auto starts_value = [](char c) { return c == ',' || c == '[' || c == '{'; };
  return 1 + static_cast<std::uint64_t>(std::ranges::count_if(text, starts_value));
}

Value typed_attributes(StartTag& tag) {
  std::set<std::string_view> strings;
  if (const auto found = tag.reserved.find(kStringsAttribute); found != tag.reserved.end())
    for (std::string_view rest = found->second; !rest.empty();) {
      const std::string_view name = rest.substr(0, rest.find(' '));
      strings.insert(name);
      rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    }
  Value::Object members;
  for (auto& [name, text] : tag.attributes) {
    std::optional<Value> json = strings.contains(name) ? std::nullopt : json_in_attribute(text);
    members.emplace_back(name, json ? *std::move(json) : Value(std::move(text)));
  }
  return members;
}

class XmlReader {
 public:
  // A file's last line break is not content.
  XmlReader(std::string_view xml, content::Budget budget)
      : xml_(xml.substr(0, xml.find_last_not_of("\r\n") + 1)), budget_(budget) {}

  Result<EditorNode> run() && {
    while (at_ < xml_.size()) {
      const encoding::CodePoint next = encoding::decode_at(xml_, at_);
      if (!next.well_formed) return error("the text is not valid UTF-8");
      if (!is_xml_character(next.value)) return error("XML does not allow this character");
      at_ += next.bytes;
    }
    at_ = 0;
    EditorNode tree;
    OpenMarks marks;
    SYNCLINE_TRY(read_content(tree, marks));
    if (at_ < xml_.size()) return error("this end tag has no start tag");
    return tree;
  }

 private:
  std::string_view rest() const { return xml_.substr(at_); }

  bool skip(std::string_view expected) {
    if (!rest().starts_with(expected)) return false;
    at_ += expected.size();
    return true;
  }

  bool skip_space() {
    const std::size_t start = at_;
    at_ = std::min(xml_.find_first_not_of(kXmlSpace, at_), xml_.size());
    return at_ > start;
  }

  /// Returns the text before `end`, and moves past both.
  Result<std::string_view> read_until(std::string_view end) {
    const std::string_view text = rest().substr(0, rest().find(end));
    if (text.size() == rest().size()) return error("missing " + std::string(end));
    at_ += text.size() + end.size();
    return text;
  }

  Result<std::string_view> read_name() {
    const std::string_view name = rest().substr(0, xml_name_bytes(rest()));
    if (name.empty()) return error("expected a name; write a literal < as &lt;");
    at_ += name.size();
    return name;
  }

  /// Reads up to an end tag or the end of the input.
  Result<void> read_content(EditorNode& parent, OpenMarks& marks) {
    while (at_ < xml_.size() && !rest().starts_with("</")) {
      if (skip("<!--")) {
        SYNCLINE_TRY(read_until("-->"));
      } else if (skip("<?")) {
        SYNCLINE_TRY(read_until("?>"));
      } else if (skip("<![CDATA[")) {
        SYNCLINE_TRY_ASSIGN(text, read_until("]]>"));
        SYNCLINE_TRY(add_text(parent, with_line_feeds(text), marks));
      } else if (rest().starts_with("<!")) {
        return error("document type declarations are not supported");
      } else if (rest().starts_with('<')) {
        SYNCLINE_TRY(read_tag(parent, marks));
      } else {
        SYNCLINE_TRY(read_text(parent, marks));
      }
    }
    return {};
  }

  Result<void> read_text(EditorNode& parent, const OpenMarks& marks) {
    const std::string_view raw = rest().substr(0, rest().find('<'));
    const bool blank = raw.find_first_not_of(kXmlSpace) == std::string_view::npos;
    if (blank && (open_.empty() || raw.find('\n') != std::string_view::npos)) {
      at_ += raw.size();
      return {};
    }
    SYNCLINE_TRY_ASSIGN(text, read_characters('<'));
    return add_text(parent, std::move(text), marks);
  }

  static std::string with_line_feeds(std::string_view text) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i)
      if (text.substr(i, 2) != "\r\n") out += text[i] == '\r' ? '\n' : text[i];
    return out;
  }

  /// Reads text up to "<", or an attribute's value up to its quote.
  Result<std::string> read_characters(char end) {
    const std::array<char, 3> stops = {end, '<', '&'};
    std::string text;
    do {
      const std::string_view raw = rest().substr(0, rest().find_first_of(stops.data(), 0, 3));
      std::string literal = with_line_feeds(raw);
      if (end != '<')
        std::ranges::replace_if(literal, [](char c) { return c == '\n' || c == '\t'; }, ' ');
      text += literal;
      at_ += raw.size();
      if (rest().starts_with('&')) SYNCLINE_TRY(read_reference(text));
    } while (at_ < xml_.size() && xml_[at_] != end && xml_[at_] != '<');
    return text;
  }

  Result<void> read_reference(std::string& text) {
    constexpr std::array<std::pair<std::string_view, char>, 5> kEntities{
        {{"&lt;", '<'}, {"&gt;", '>'}, {"&amp;", '&'}, {"&quot;", '"'}, {"&apos;", '\''}}};
    for (const auto& [entity, character] : kEntities) {
      if (!skip(entity)) continue;
      text += character;
      return {};
    }
    const bool hexadecimal = skip("&#x");
    if (!hexadecimal && !skip("&#"))
      return error("unknown entity: write a literal & as &amp;, and others as in &#160;");
    std::uint32_t code_point = 0;
    const auto [end, failure] = std::from_chars(xml_.data() + at_, xml_.data() + xml_.size(),
                                                code_point, hexadecimal ? 16 : 10);
    at_ = static_cast<std::size_t>(end - xml_.data());
    if (failure != std::errc() || !is_xml_character(code_point) || !skip(";"))
      return error("invalid character reference");
    encoding::append_utf8(text, code_point);
    return {};
  }

  Result<StartTag> read_start_tag() {
    skip("<");
    SYNCLINE_TRY_ASSIGN(tag_name, read_name());
    StartTag tag{.name = tag_name};
    std::set<std::string_view> seen;
    for (;;) {
      const bool separated = skip_space();
      tag.self_closing = skip("/>");
      if (tag.self_closing || skip(">")) return tag;
      if (!separated || xml_name_bytes(rest()) == 0) return error("expected an attribute or >");
      SYNCLINE_TRY_ASSIGN(name, read_name());
      if (!seen.insert(name).second) return error("the attribute is repeated");
      SYNCLINE_TRY_ASSIGN(value, read_attribute_value());
      budget_.spend({.values = values_in_attribute(value)});
      SYNCLINE_TRY(budget_.status());
      if (name == kKindAttribute || name == kStringsAttribute || name == kValueAttribute) {
        tag.reserved.emplace(name, std::move(value));
      } else {
        tag.attributes.emplace_back(name, std::move(value));
      }
    }
  }

  Result<std::string> read_attribute_value() {
    skip_space();
    const bool assigned = skip("=");
    skip_space();
    const std::string_view quote = rest().substr(0, 1);
    if (!assigned || !(skip("\"") || skip("'"))) return error("expected =\"value\"");
    SYNCLINE_TRY_ASSIGN(value, read_characters(quote.front()));
    if (!skip(quote)) return error("expected a closing quote; write a literal < as &lt;");
    return std::move(value);
  }

  /// Reads what follows a start tag, including its end tag.
  Result<void> read_inside(const StartTag& tag, EditorNode& parent, OpenMarks& marks) {
    if (tag.self_closing) return {};
    open_.emplace_back(std::string(tag.name));
    SYNCLINE_TRY(read_content(parent, marks));
    const std::size_t start = at_;
    const bool named = skip("</") && skip(tag.name);
    skip_space();
    if (!named || !skip(">")) {
      at_ = start;
      return error("expected the end tag of this element");
    }
    open_.pop_back();
    return {};
  }

  Result<void> read_tag(EditorNode& parent, OpenMarks& marks) {
    // The text in the deepest element takes one more level.
    if (open_.size() + 1 >= content::tuning::kNodeDepthMax)
      return content::nested_too_deep(to_pointer(open_));
    SYNCLINE_TRY_ASSIGN(tag, read_start_tag());
    const auto given = tag.reserved.find(kKindAttribute);
    const bool stated = given != tag.reserved.end();
    if (stated && given->second != "mark" && given->second != "element")
      return error("y-kind must be \"mark\" or \"element\"");
    if (stated ? given->second == "mark" : is_usual_mark(tag.name))
      return read_mark(tag, parent, marks);
    SYNCLINE_TRY(count_node(marks));
    const bool embed = !stated && tag.name == kEmbedElement;
    if (embed != tag.reserved.contains(kValueAttribute))
      return error("y-embed needs a y-value, and other elements cannot have one");
    SYNCLINE_TRY_ASSIGN(value, value_of(tag));
    EditorNode node{.kind = embed ? EditorNode::Kind::kEmbed : EditorNode::Kind::kElement,
                    .text = std::string(embed ? "" : tag.name),
                    .value = std::move(value),
                    .marks = marks.marks};
    OpenMarks inner;
    SYNCLINE_TRY(read_inside(tag, node, inner));
    if (embed && (!node.children.empty() || node.value.is_string()))
      return error("y-embed cannot have content, or a string as its y-value");
    parent.append(std::move(node));
    return {};
  }

  Result<void> read_mark(StartTag& tag, EditorNode& parent, OpenMarks& marks) {
    SYNCLINE_TRY_ASSIGN(value, value_of(tag));
    const std::size_t nodes_before = nodes_;
    const content::Size size = content::size_of_string(tag.name) + content::size_of(value);
    marks.marks.emplace_back(tag.name, std::move(value));
    marks.size += size;
    SYNCLINE_TRY(read_inside(tag, parent, marks));
    marks.marks.pop_back();
    marks.size -= size;
    if (nodes_ > nodes_before) return {};
    return error("the mark <" + std::string(tag.name.substr(0, 40)) +
                 "> is empty: remove it, or add y-kind=\"element\"");
  }

  /// A tag's y-value, or else its attributes.
  Result<Value> value_of(StartTag& tag) const {
    const auto given = tag.reserved.find(kValueAttribute);
    if (given == tag.reserved.end()) return typed_attributes(tag);
    Result<Value> value = encoding::parse_json(given->second);
    if (value.ok() && !value->is_null() && tag.attributes.empty()) return value;
    return error("y-value must be JSON other than null, and the tag's only attribute");
  }

  Result<void> add_text(EditorNode& parent, std::string text, const OpenMarks& marks) {
    SYNCLINE_TRY(count_node(marks));
    parent.append({.kind = EditorNode::Kind::kText, .text = std::move(text), .marks = marks.marks});
    return {};
  }

  Result<void> count_node(const OpenMarks& marks) {
    ++nodes_;
    budget_.spend(marks.size + content::Size{.nodes = 1});
    return budget_.status();
  }

  Error error(const std::string& why) const {
    const std::string_view before = xml_.substr(0, at_);
    const std::size_t column = encoding::utf16_length(before.substr(before.rfind('\n') + 1)) + 1;
    return {Code::kMalformed, content::invalid_at(open_, why).message() + " (line " +
                                  std::to_string(std::ranges::count(before, '\n') + 1) +
                                  ", column " + std::to_string(column) + ")"};
  }

  std::string_view xml_;
  content::Budget budget_;
  std::size_t at_ = 0;
  /// The names of the open tags.
  Path open_;
  std::size_t nodes_ = 0;
};

}  // namespace

Result<EditorNode> read_xml(std::string_view xml, content::Budget budget) {
  return XmlReader(xml, budget).run();
}

Result<std::string> xml_of_input(std::string_view bytes) {
  SYNCLINE_TRY_ASSIGN(text, encoding::decode_text(bytes));
  if (text.starts_with('"'))
    if (Result<Value> json = encoding::parse_json(text); json.ok()) text = json->string();
  if (!encoding::is_utf8(text)) return Error(Code::kMalformed, "the XML is not valid UTF-8");
  return std::move(text);
}

}  // namespace syncline::editors

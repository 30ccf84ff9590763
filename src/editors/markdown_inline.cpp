#include "editors/markdown_inline.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/bytes.hpp"
#include "editors/standard_nodes.hpp"
#include "encoding/utf16.hpp"

namespace syncline::editors {
namespace {

/// What CommonMark's rules for delimiters ask about a neighbouring character. kOther may be any.
enum class Neighbour { kSpace, kPunctuation, kLetter, kOther };

Neighbour classify(char32_t c) {
  const auto in = [c](char32_t first, char32_t last) { return c >= first && c <= last; };
  if (c == ' ' || c == '\t' || c == '\n' || c == 0xa0 || c == 0x1680 || in(0x2000, 0x200a) ||
      c == 0x202f || c == 0x205f || c == 0x3000)
    return Neighbour::kSpace;
  if (in('a', 'z') || in('A', 'Z') || in('0', '9') || (in(0xc0, 0x2af) && c != 0xd7 && c != 0xf7) ||
      in(0x400, 0x481) || in(0x391, 0x3c9) || in(0x3041, 0x3096) || in(0x30a1, 0x30fa) ||
      in(0x4e00, 0x9fff) || in(0xac00, 0xd7a3))
    return Neighbour::kLetter;
  return in('!', '~') || in(0x2010, 0x2027) ? Neighbour::kPunctuation : Neighbour::kOther;
}

char32_t last_code_point(std::string_view text) {
  std::size_t at = text.size() - 1;
  while (at > 0 && continues_character(text[at])) --at;
  return encoding::decode_at(text, at).value;
}

bool is_alphanumeric(std::string_view text, std::size_t at) {
  return at < text.size() && static_cast<unsigned char>(text[at]) < 0x80 &&
         classify(static_cast<char32_t>(text[at])) == Neighbour::kLetter;
}

/// Whether the "&" that starts `text` could begin a character reference.
bool begins_reference(std::string_view text) {
  std::size_t end = text.starts_with("&#") ? 2 : 1;
  while (is_alphanumeric(text, end)) ++end;
  return end > 1 && end < text.size() && text[end] == ';';
}

/// Escapes the characters in `special`, and those that would be read as HTML. GitHub links a bare
/// address letter for letter, so what cannot end an emphasis stays as it is there.
std::string escape_markdown(std::string_view text, std::string_view special) {
  std::string out;
  bool in_address = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const std::string_view rest = text.substr(i);
    in_address = c != ' ' && (in_address || rest.starts_with("://") || rest.starts_with("www."));
    if (c == '<' || (c == '&' && begins_reference(rest))) {
      out += c == '<' ? "&lt;" : "&amp;";
      continue;
    }
    const bool is_inert = is_alphanumeric(text, i + 1) &&
                          ((c == '_' && (in_address || is_alphanumeric(text, i - 1))) ||
                           (c == '~' && in_address && text[i - 1] == '/'));
    if (special.find(c) != std::string_view::npos && !is_inert) out += '\\';
    out += c;
  }
  return out;
}

/// Escapes what would begin a block.
void escape_line_start(std::string& text) {
  const std::size_t digits = text.find_first_not_of("0123456789");
  // "#tag" is no heading.
  const bool is_tag = text.starts_with('#') && is_alphanumeric(text, 1);
  if (digits == std::string::npos || is_tag) return;
  if (std::string_view(digits > 0 ? ".)" : "#-+=>:").find(text[digits]) != std::string_view::npos)
    text.insert(digits, "\\");
}

class InlineWriter {
 public:
  explicit InlineWriter(InlinePlace place) : place_(place) {}

  std::string run(const std::vector<EditorNode>& nodes) && {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      change_marks(nodes, i);
      add_node(nodes[i]);
    }
    while (!open_.empty()) close_mark();
    for (std::size_t i = 0; i < tokens_.size(); ++i)
      if (tokens_[i].closer != 0) choose_delimiters(i);
    std::string out;
    for (const Token& token : tokens_) out += token.text;
    return out;
  }

 private:
  struct Token {
    std::string text = {};
    /// Of both ends of an emphasis; kUnknown for anything else.
    MarkKind emphasis = MarkKind::kUnknown;
    /// Of its start: the index of its end, and whether it is inside another emphasis.
    std::size_t closer = 0;
    bool is_nested = false;
  };
  struct OpenMark {
    const Mark* mark;
    std::size_t token;
  };

  static bool has_mark(const EditorNode& node, const Mark& mark) {
    return std::ranges::count(node.marks, mark) > 0;
  }

  void change_marks(const std::vector<EditorNode>& nodes, std::size_t at) {
    const auto ends = [&](const OpenMark& one) { return !has_mark(nodes[at], *one.mark); };
    while (std::ranges::any_of(open_, ends)) close_mark();
    // The mark that goes on for longer encloses the others. Looking ahead is bounded.
    constexpr std::size_t kLookAhead = 64;
    std::vector<std::pair<std::size_t, const Mark*>> starting;
    for (const Mark& mark : nodes[at].marks) {
      const auto is_same = [&mark](const OpenMark& one) { return *one.mark == mark; };
      if (kind_of(mark) == MarkKind::kCode || std::ranges::any_of(open_, is_same)) continue;
      std::size_t end = at;
      while (end < std::min(nodes.size(), at + kLookAhead) && has_mark(nodes[end], mark)) ++end;
      starting.emplace_back(end, &mark);
    }
    std::ranges::stable_sort(starting, std::greater(), &std::pair<std::size_t, const Mark*>::first);
    for (const auto& [end, mark] : starting) open_mark(*mark);
  }

  void open_mark(const Mark& mark) {
    const bool is_nested = std::ranges::any_of(
        open_, [](const OpenMark& one) { return kind_of(*one.mark) != MarkKind::kLink; });
    open_.push_back({&mark, tokens_.size()});
    if (kind_of(mark) != MarkKind::kLink)
      return tokens_.push_back({.emphasis = kind_of(mark), .is_nested = is_nested});
    // "![" would begin an image.
    if (!tokens_.empty() && tokens_.back().text.ends_with('!'))
      tokens_.back().text.insert(tokens_.back().text.size() - 1, "\\");
    tokens_.push_back({"["});
  }

  void close_mark() {
    const auto [mark, token] = open_.back();
    open_.pop_back();
    if (kind_of(*mark) == MarkKind::kLink)
      return tokens_.push_back({"]" + destination(target_of(*mark), mark->second)});
    tokens_[token].closer = tokens_.size();
    tokens_.push_back({.emphasis = kind_of(*mark)});
  }

  static std::string destination(std::string_view url, const Value& attributes) {
    std::string text = escape_markdown(url, "\\|>");
    if (text.find_first_of(" ()") != std::string::npos) text = '<' + text + '>';
    const std::string_view title = string_in(attributes, "title");
    if (!title.empty()) text += " \"" + escape_markdown(title, "\\|\"") + '"';
    return '(' + text + ')';
  }

  void add_node(const EditorNode& node) {
    constexpr std::string_view kSpecial = "\\*_`[]~|";
    const bool starts_line = std::exchange(starts_line_, false);
    std::string text;
    if (kind_of(node) == NodeKind::kFootnoteReference) {
      text = footnote_marker(node);
      after_reference_ = tokens_.size() + 1;
    } else if (kind_of(node) == NodeKind::kHardBreak) {
      starts_line_ = place_ == InlinePlace::kParagraph;
      text = starts_line_ ? "\\\n" : "<br>";
    } else if (kind_of(node) == NodeKind::kImage) {
      text = "![" + escape_markdown(string_in(node.value, "alt"), kSpecial) + "]" +
             destination(string_in(node.value, "src"), node.value);
      // "![^" would begin a footnote's reference.
      if (text.starts_with("![^")) text.insert(2, "\\");
    } else if (!node.marks.empty() && kind_of(node.marks.back()) == MarkKind::kCode) {
      text = code_span(node.text);
    } else {
      text = escape_markdown(node.text, place_ == InlinePlace::kHeading ? "\\*_`[]~|#" : kSpecial);
      if (starts_line && place_ == InlinePlace::kParagraph) escape_line_start(text);
      // These would make a link or a definition of the reference.
      if (tokens_.size() == after_reference_ && (text.starts_with('(') || text.starts_with(':')))
        text.insert(0, "\\");
    }
    tokens_.push_back({std::move(text)});
  }

  std::string code_span(std::string_view code) const {
    std::string inside;
    for (const char c : code)
      inside.append(c == '|' && place_ == InlinePlace::kTableCell ? "\\" : "") += c;
    // A reader removes one space from each end, unless there is nothing else.
    const bool has_spaces = code.starts_with(' ') && code.ends_with(' ') &&
                            code.find_first_not_of(' ') != std::string_view::npos;
    if (has_spaces || code.starts_with('`') || code.ends_with('`')) inside = ' ' + inside + ' ';
    const std::string fence = backticks_for(code, 1);
    return fence + inside + fence;
  }

  bool is_emphasis(std::size_t at) const {
    return at < tokens_.size() && tokens_[at].emphasis != MarkKind::kUnknown;
  }

  /// The nearest character before or after a token that is no part of an emphasis.
  Neighbour neighbour(std::size_t at, bool after) const {
    do at = after ? at + 1 : at - 1;
    while (is_emphasis(at));
    if (at >= tokens_.size()) return Neighbour::kSpace;
    const std::string& text = tokens_[at].text;
    return classify(after ? encoding::decode_at(text, 0).value : last_code_point(text));
  }

  /// Whether a delimiter here certainly opens, or closes, its emphasis. It may be next to others,
  /// which may become tags.
  bool can_delimit(std::size_t at, bool opens) const {
    const Neighbour inner = neighbour(at, opens);
    const Neighbour outer = neighbour(at, !opens);
    if (inner == Neighbour::kSpace) return false;
    const bool is_word = inner == Neighbour::kLetter && !is_emphasis(opens ? at + 1 : at - 1);
    // A delimiter that could also close would end the emphasis around it, or join the one before.
    const bool follows_end = opens && is_emphasis(at - 1) && tokens_[at - 1].closer == 0;
    if (follows_end) return false;
    if (outer == Neighbour::kSpace) return true;
    const bool is_nested = opens && tokens_[at].is_nested;
    if (outer == Neighbour::kPunctuation) return is_word || !is_nested;
    return is_word && !is_nested && !is_emphasis(opens ? at - 1 : at + 1);
  }

  void choose_delimiters(std::size_t at) {
    Token& opener = tokens_[at];
    Token& closer = tokens_[opener.closer];
    const MarkKind kind = opener.emphasis;
    if (can_delimit(at, true) && can_delimit(opener.closer, false)) {
      opener.text = closer.text = kind == MarkKind::kBold     ? "**"
                                  : kind == MarkKind::kItalic ? "*"
                                                              : "~~";
      return;
    }
    const std::string tag = kind == MarkKind::kBold     ? "strong"
                            : kind == MarkKind::kItalic ? "em"
                                                        : "del";
    opener.text = '<' + tag + '>';
    closer.text = "</" + tag + '>';
  }

  const InlinePlace place_;
  std::vector<Token> tokens_;
  std::vector<OpenMark> open_;
  bool starts_line_ = true;
  /// The index of the token that follows the last footnote's reference.
  std::optional<std::size_t> after_reference_;
};

}  // namespace

std::string write_markdown_inline(const EditorNode& block, InlinePlace place) {
  return InlineWriter(place).run(block.children);
}

std::string backticks_for(std::string_view code, std::size_t least) {
  std::size_t run = 0;
  for (const char c : code) {
    run = c == '`' ? run + 1 : 0;
    least = std::max(least, run + 1);
  }
  std::string fence(least, '`');
  return fence;
}

}  // namespace syncline::editors

// Reading a pattern: ECMAScript's grammar with the flag u, by recursive descent, straight into
// instructions. What a counted repetition repeats is read once, and its instructions are copied.
#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "base/hex.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "schema/pattern.hpp"
#include "schema/tuning.hpp"
#include "schema/unicode.hpp"

namespace syncline::schema {
namespace {

using Instruction = Pattern::Instruction;
using Kind = Instruction::Kind;

constexpr const char* kInvalidRepetition =
    "invalid repetition; write {2}, {2,} or {2,5}, or \\{ for a literal brace";
constexpr std::uint32_t kForEver = std::numeric_limits<std::uint32_t>::max();

CodePoints made_of(std::initializer_list<CodePoints::Range> ranges) {
  CodePoints out;
  for (const auto& [first, last] : ranges) out.add(first, last);
  out.finish();
  return out;
}

CodePoints digits() { return made_of({{'0', '9'}}); }
CodePoints word() { return made_of({{'a', 'z'}, {'A', 'Z'}, {'0', '9'}, {'_', '_'}}); }
/// ECMAScript's WhiteSpace and LineTerminator.
CodePoints space() {
  return made_of({{'\t', '\r'},
                  {' ', ' '},
                  {0xa0, 0xa0},
                  {0x1680, 0x1680},
                  {0x2000, 0x200a},
                  {0x2028, 0x2029},
                  {0x202f, 0x202f},
                  {0x205f, 0x205f},
                  {0x3000, 0x3000},
                  {0xfeff, 0xfeff}});
}
CodePoints all_but_line_ends() {
  return made_of({{'\n', '\n'}, {'\r', '\r'}, {0x2028, 0x2029}}).complement();
}

bool is_letter(char32_t c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_digit(char32_t c) { return c >= '0' && c <= '9'; }

}  // namespace

/// Errors are thrown to compile(), which is the only one to catch them.
class PatternCompiler {
 public:
  PatternCompiler(std::string_view text, Work& work) : work_(work) {
    for (std::size_t at = 0; at < text.size();) {
      const encoding::CodePoint decoded = encoding::decode_at(text, at);
      text_.push_back(decoded.value);
      at += decoded.bytes;
    }
  }

  Pattern compile() {
    if (text_.size() > kPatternCharacters)
      throw Error(Code::kTooLarge, "the pattern has more than " +
                                       std::to_string(kPatternCharacters) + " characters");
    take_steps(text_.size());
    disjunction();
    if (more()) fail("unmatched ); write \\) for a literal one");
    emit({Kind::kMatch});
    out_.main_ = std::move(program_);
    out_.any_line_ = text_ == U"^.*$" || text_ == U"^(.*)$";
    return std::move(out_);
  }

 private:
  struct Bounds {
    std::uint32_t least = 1;
    std::uint32_t most = 1;
  };

  // ---- text ----

  bool more() const { return at_ < text_.size(); }
  char32_t peek() const { return text_[at_]; }
  bool next_is(char32_t c) const { return more() && peek() == c; }
  bool take(char32_t c) {
    if (!next_is(c)) return false;
    ++at_;
    return true;
  }
  bool take(std::u32string_view word) {
    if (!std::u32string_view(text_).substr(at_).starts_with(word)) return false;
    at_ += word.size();
    return true;
  }
  char32_t take_any(const char* wanted) {
    if (!more()) fail(std::string("unexpected end of the pattern, expected ") + wanted);
    return text_[at_++];
  }
  [[noreturn]] void fail(const std::string& why) const {
    throw Error(Code::kMalformed, why + " (at character " + std::to_string(at_) + ")");
  }

  // ---- code ----

  std::uint32_t here() const { return static_cast<std::uint32_t>(program_.instructions.size()); }
  std::uint32_t emit(Instruction instruction) {
    // Those of a part that may not be there at all ({0}) count too: they take the time.
    if (++emitted_ > kPatternInstructions)
      throw Error(Code::kTooLarge, "the pattern compiles to more than " +
                                       std::to_string(kPatternInstructions) +
                                       " instructions; use maxLength instead of large counts");
    take_steps(1);
    program_.instructions.push_back(instruction);
    return here() - 1;
  }
  void take_steps(std::size_t steps) {
    if (!work_.step(steps))
      throw Error(Code::kTooLarge,
                  "the schema's patterns are too large in total; share them with $ref");
  }
  void emit_set(CodePoints set) {
    out_.sets_.push_back(std::move(set));
    emit({Kind::kSet, static_cast<std::uint32_t>(out_.sets_.size() - 1)});
  }
  /// Puts an instruction before what begins at `from`, whose targets move with it.
  void insert(std::size_t from, Instruction instruction) {
    emit(Instruction());
    auto& code = program_.instructions;
    const auto place = code.begin() + static_cast<std::ptrdiff_t>(from);
    std::move_backward(place, code.end() - 1, code.end());
    *place = instruction;
    for (std::size_t i = from + 1; i < code.size(); ++i) code[i] = moved(code[i], 1);
    take_steps((code.size() - from) * sizeof(Instruction) / kStepBytes);
  }
  /// The same, so many instructions further on.
  static Instruction moved(Instruction instruction, std::uint32_t by) {
    if (instruction.kind == Kind::kSplit || instruction.kind == Kind::kJump) {
      instruction.a += by;
      instruction.b += by;
    }
    return instruction;
  }

  // ---- grammar ----

  void disjunction() {
    if (++nesting_ > kPatternNesting)
      throw Error(Code::kTooLarge,
                  "groups nest deeper than " + std::to_string(kPatternNesting) + " levels");
    std::uint32_t begin = here();
    std::vector<std::uint32_t> ends;
    alternative();
    while (take('|')) {
      // Both ways from where the last one starts: into it, and past it.
      insert(begin, {Kind::kSplit, begin + 1, 0});
      ends.push_back(emit({Kind::kJump}));
      program_.instructions[begin].b = here();
      begin = here();
      alternative();
    }
    for (const std::uint32_t end : ends) program_.instructions[end].a = here();
    --nesting_;
  }

  void alternative() {
    const std::uint32_t begin = here();
    while (more() && peek() != '|' && peek() != ')') {
      const std::uint32_t last = here();
      term();
      if (program_.backward) move_to_front(begin, last);
    }
  }

  /// Moves the instructions from `last` on before those from `begin` on.
  void move_to_front(std::uint32_t begin, std::uint32_t last) {
    auto& code = program_.instructions;
    // The unsigned difference wraps, which moves targets backward.
    for (std::uint32_t i = begin; i < here(); ++i)
      code[i] = moved(code[i], i < last ? here() - last : begin - last);
    std::rotate(code.begin() + begin, code.begin() + last, code.end());
    take_steps((here() - begin) * sizeof(Instruction) / kStepBytes);
  }

  void term() {
    const std::uint32_t begin = here();
    if (assertion()) {
      if (more() && (peek() == '*' || peek() == '+' || peek() == '?' || at_repetition()))
        fail("an assertion cannot be repeated");
      return;
    }
    atom();
    const Bounds bounds = quantifier();
    // What takes no instruction matches nothing however often.
    if (here() > begin) repeat(begin, bounds);
  }

  bool assertion() {
    if (take('^') || take(U"\\A")) {
      emit({Kind::kStart});
    } else if (take('$') || take(U"\\z") || take(U"\\Z")) {
      emit({Kind::kEnd});
    } else if (take(U"(?=") || take(U"(?!") || take(U"(?<=") || take(U"(?<!")) {
      lookaround();
    } else if (next_is('\\') && at_ + 1 < text_.size() &&
               (text_[at_ + 1] == 'b' || text_[at_ + 1] == 'B')) {
      emit({text_[at_ + 1] == 'b' ? Kind::kBoundary : Kind::kNotBoundary});
      at_ += 2;
    } else {
      return false;
    }
    return true;
  }

  /// After its opening, such as "(?<!".
  void lookaround() {
    const std::uint32_t negated = text_[at_ - 1] == '!' ? 1 : 0;
    const bool ahead = text_[at_ - 2] != '<';
    Pattern::Program outer = std::exchange(program_, Pattern::Program{{}, ahead});
    group_body();
    emit({Kind::kMatch});
    out_.lookarounds_.push_back(std::exchange(program_, std::move(outer)));
    emit({Kind::kLook, static_cast<std::uint32_t>(out_.lookarounds_.size() - 1), negated});
  }

  void atom() {
    const char32_t c = take_any("an atom");
    switch (c) {
      case '.':
        return emit_set(all_but_line_ends());
      case '(':
        return group();
      case '[':
        return emit_set(character_class());
      case '\\':
        return emit_set(escape(false));
      case '*':
      case '+':
      case '?':
        --at_;
        fail("nothing to repeat; escape a literal *, + or ? with a backslash");
      case '{':
        --at_;
        if (at_repetition()) fail(kInvalidRepetition);
        ++at_;
        return emit_set(made_of({{c, c}}));
      case ']':
        if (ambiguous_class_)
          fail("POSIX and nested classes are not supported; write \\] for a literal bracket");
        [[fallthrough]];
      default:
        return emit_set(made_of({{c, c}}));
    }
  }

  void group() {
    if (take('?') && !take(':')) {
      if (!take('<') && !take(U"P<"))
        fail("inline flags such as (?i) are not supported; list both cases, as in [Aa]");
      // What it is called makes no difference.
      for (char32_t c = 0; c != '>';) c = take_any("the > after a group's name");
    }
    group_body();
  }

  void group_body() {
    disjunction();
    if (!take(')')) fail("missing ) at the end of a group");
  }

  /// Whether a { starts a repetition here. Any other { is a literal, as without the flag u.
  bool at_repetition() const {
    return next_is('{') && at_ + 1 < text_.size() &&
           (is_digit(text_[at_ + 1]) || text_[at_ + 1] == ',');
  }

  Bounds quantifier() {
    Bounds out;
    if (take('*')) {
      out = {0, kForEver};
    } else if (take('+')) {
      out = {1, kForEver};
    } else if (take('?')) {
      out = {0, 1};
    } else if (at_repetition()) {
      ++at_;
      out.least = out.most = number();
      if (take(',')) out.most = next_is('}') ? kForEver : number();
      if (!take('}')) fail(kInvalidRepetition);
      if (out.most < out.least) fail("the minimum of a repetition exceeds its maximum");
    } else {
      return out;
    }
    take('?');  // Lazy or not: the same texts match.
    return out;
  }

  std::uint32_t number() {
    if (!more() || !is_digit(peek())) fail(kInvalidRepetition);
    std::uint64_t out = 0;
    while (more() && is_digit(peek()))
      out = std::min<std::uint64_t>(out * 10 + (text_[at_++] - '0'), kForEver - 1);
    return static_cast<std::uint32_t>(out);
  }

  /// What begins at `begin` is there once already.
  void repeat(std::uint32_t begin, Bounds bounds) {
    if (bounds.most == 0) {
      program_.instructions.resize(begin);
      return;
    }
    const std::uint32_t size = here() - begin;
    std::uint32_t body = begin;
    if (bounds.least == 0) insert(body++, {Kind::kSplit, begin + 1, 0});
    const auto again = [&] {
      const std::uint32_t by = here() - body;
      for (std::uint32_t i = 0; i < size; ++i) emit(moved(program_.instructions[body + i], by));
    };
    if (bounds.most == kForEver) {
      for (std::uint32_t i = 1; i < bounds.least; ++i) again();
      if (bounds.least == 0) {
        emit({Kind::kJump, begin});
        program_.instructions[begin].b = here();
      } else {
        emit({Kind::kSplit, here() - size, here() + 1});
      }
      return;
    }
    std::vector<std::uint32_t> splits;
    if (bounds.least == 0) splits.push_back(begin);
    for (std::uint32_t i = 1; i < bounds.most; ++i) {
      if (i >= bounds.least) splits.push_back(emit({Kind::kSplit, here() + 1, 0}));
      again();
    }
    for (const std::uint32_t split : splits) program_.instructions[split].b = here();
  }

  // ---- sets and escapes ----

  CodePoints character_class() {
    const bool negated = take('^');
    CodePoints out;
    if (next_is(']')) ambiguous_class_ = true;
    while (!take(']')) {
      std::optional<char32_t> first;
      const CodePoints one = class_atom(first);
      const bool range = next_is('-') && at_ + 1 < text_.size() && text_[at_ + 1] != ']';
      if (!range) {
        out.add(one);
        continue;
      }
      ++at_;
      std::optional<char32_t> last;
      const CodePoints other = class_atom(last);
      if (!first || !last) {
        // As without the flag u, the - of [\w-.] is a literal.
        out.add(one);
        out.add('-', '-');
        out.add(other);
        continue;
      }
      if (*first > *last) fail("character range is out of order; write \\- for a literal hyphen");
      out.add(*first, *last);
    }
    out.finish();
    return negated ? out.complement() : out;
  }

  /// `single` where it is one character.
  CodePoints class_atom(std::optional<char32_t>& single) {
    const char32_t c = take_any("the ] of a class");
    if (c == '\\') return escape(true, &single);
    if (c == '[') ambiguous_class_ = true;
    single = c;
    return made_of({{c, c}});
  }

  /// After the backslash.
  CodePoints escape(bool in_class, std::optional<char32_t>* single = nullptr) {
    const char32_t c = take_any("an escaped character");
    switch (c) {
      case 'd':
        return digits();
      case 'D':
        return digits().complement();
      case 'w':
        return word();
      case 'W':
        return word().complement();
      case 's':
        return space();
      case 'S':
        return space().complement();
      case 'p':
        return property();
      case 'P':
        return property().complement();
      default:
        break;
    }
    const char32_t one = character_escape(c, in_class);
    if (single != nullptr) *single = one;
    return made_of({{one, one}});
  }

  /// After \p or \P.
  CodePoints property() {
    if (!take('{')) fail("expected a Unicode property in braces, as in \\p{L}");
    std::string name;
    while (!take('}')) encoding::append_utf8(name, take_any("the } of a Unicode property"));
    std::optional<CodePoints> set = unicode_property(name);
    if (!set)
      fail("unsupported Unicode property " + encoding::write_json_short(name) +
           "; use a general category such as L, or list the ranges");
    take_steps(set->range_count());
    return *std::move(set);
  }

  char32_t character_escape(char32_t c, bool in_class) {
    switch (c) {
      case 't':
        return '\t';
      case 'n':
        return '\n';
      case 'v':
        return '\v';
      case 'f':
        return '\f';
      case 'r':
        return '\r';
      case 'x':
        return hex_digits(2);
      case 'u':
        return unicode_escape();
      case 'c': {
        const char32_t letter = take_any("a letter after \\c");
        if (!is_letter(letter)) fail("expected a letter after \\c");
        return letter % 32;
      }
      case '0':
        if (more() && is_digit(peek())) fail("octal escapes are not supported; use \\x");
        return 0;
      case 'b':
        if (in_class) return '\b';
        break;
      default:
        break;
    }
    if (!is_letter(c) && !is_digit(c)) return c;
    if (is_digit(c) || c == 'k') fail("backreferences are not supported");
    fail(std::string("unknown escape \\") + static_cast<char>(c));
  }

  char32_t hex_digits(int count) {
    char32_t out = 0;
    for (int i = 0; i < count; ++i) {
      const auto digit = hex_digit_value(take_any("a hexadecimal digit"));
      if (!digit) fail("expected a hexadecimal digit");
      out = out * 16 + *digit;
    }
    return out;
  }

  char32_t unicode_escape() {
    if (!take('{')) {
      const char32_t unit = hex_digits(4);
      const bool pair = encoding::is_high_surrogate(unit) && at_ + 1 < text_.size() &&
                        text_[at_] == '\\' && text_[at_ + 1] == 'u';
      if (!pair) return unit;
      const std::size_t back = at_;
      at_ += 2;
      if (!next_is('{')) {
        const char32_t low = hex_digits(4);
        if (encoding::is_low_surrogate(low)) return encoding::join_surrogates(unit, low);
      }
      at_ = back;
      return unit;
    }
    char32_t out = 0;
    do {
      const auto digit = hex_digit_value(take_any("a hexadecimal digit"));
      if (!digit) fail("expected a hexadecimal digit");
      out = out * 16 + *digit;
      if (out > 0x10ffff) fail("code point is greater than 10FFFF");
    } while (!next_is('}') && more());
    if (!take('}')) fail("missing } after \\u{");
    return out;
  }

  Work& work_;
  std::u32string text_;
  std::size_t at_ = 0;
  std::size_t nesting_ = 0;
  std::size_t emitted_ = 0;
  /// Whether a class was read that Python or Rust would end at a later ], as in [[:alpha:]] or
  /// []a].
  bool ambiguous_class_ = false;
  /// The main program, or that of the innermost open lookaround.
  Pattern::Program program_;
  Pattern out_;
};

Result<Pattern> Pattern::compile(std::string_view text, Work& work) {
  try {
    return PatternCompiler(text, work).compile();
  } catch (const Error& error) {
    return error;
  }
}

}  // namespace syncline::schema

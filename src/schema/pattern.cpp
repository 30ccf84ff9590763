// Matching: all states of the automaton at once.
#include "schema/pattern.hpp"

#include <algorithm>

#include "encoding/utf16.hpp"

namespace syncline::schema {
namespace {

constexpr char32_t kLastCodePoint = 0x10ffff;
/// Beyond the text: in no set, and no part of a word.
constexpr char32_t kNone = kLastCodePoint + 1;

bool in_word(char32_t c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

/// The states that are reached at one place of the text, in order, each once.
class States {
 public:
  explicit States(std::size_t all) : seen_(all, 0) {}

  bool add(std::uint32_t state) {
    if (seen_[state] == turn_) return false;
    seen_[state] = turn_;
    list_.push_back(state);
    return true;
  }
  void clear() {
    list_.clear();
    ++turn_;
  }
  const std::vector<std::uint32_t>& list() const { return list_; }

 private:
  std::vector<std::uint32_t> list_;
  std::vector<std::size_t> seen_;
  std::size_t turn_ = 1;
};

}  // namespace

// ---- sets --------------------------------------------------------------------------------------

void CodePoints::add(const CodePoints& others) {
  ranges_.insert(ranges_.end(), others.ranges_.begin(), others.ranges_.end());
}

void CodePoints::finish() {
  std::ranges::sort(ranges_);
  std::vector<Range> joined;
  for (const Range& range : ranges_) {
    if (!joined.empty() && range.first <= joined.back().second + 1) {
      joined.back().second = std::max(joined.back().second, range.second);
    } else {
      joined.push_back(range);
    }
  }
  ranges_ = std::move(joined);
  ascii_ = {};
  for (const auto& [first, last] : ranges_)
    for (char32_t c = first; c <= last && c < 128; ++c)
      ascii_[c / 64] |= std::uint64_t{1} << (c % 64);
}

CodePoints CodePoints::complement() const {
  CodePoints out;
  char32_t next = 0;
  for (const auto& [first, last] : ranges_) {
    if (first > next) out.add(next, first - 1);
    next = last + 1;
  }
  if (next <= kLastCodePoint) out.add(next, kLastCodePoint);
  out.finish();
  return out;
}

bool CodePoints::contains_beyond_ascii(char32_t code_point) const {
  const auto after = std::ranges::upper_bound(ranges_, code_point, {}, &Range::first);
  return after != ranges_.begin() && std::prev(after)->second >= code_point;
}

// ---- matching ----------------------------------------------------------------------------------

/// Runs the programs of one pattern over one text.
class PatternMatcher {
 public:
  PatternMatcher(const Pattern& pattern, std::string_view text, Work& work)
      : pattern_(pattern), text_(text), work_(work) {}

  bool matches() {
    for (const Pattern::Program& program : pattern_.lookarounds_) {
      if (!work_.read(text_.size())) return false;
      std::vector<bool> ends(text_.size() + 1);
      scan(program, &ends);
      lookarounds_.push_back(std::move(ends));
    }
    return scan(pattern_.main_, nullptr);
  }

 private:
  using Kind = Pattern::Instruction::Kind;

  /// A byte offset in the text, and the code points on its two sides.
  struct Position {
    std::size_t offset = 0;
    char32_t before = kNone;
    char32_t after = kNone;
    std::size_t after_bytes = 0;
  };

  /// Without `ends`, returns whether some part of the text matches. With it, marks every offset at
  /// which a match ends.
  bool scan(const Pattern::Program& program, std::vector<bool>* ends) {
    const auto& code = program.instructions;
    // What is remembered of each state is cleared.
    if (!work_.read(2 * sizeof(std::size_t) * code.size())) return false;
    States here(code.size());
    States next(code.size());
    const bool anchored = code.front().kind == (program.backward ? Kind::kEnd : Kind::kStart);
    Position at = program.backward ? ending_at(text_.size(), kNone) : starting_at(0, kNone);
    matched_ = false;
    for (bool first = true;; first = false) {
      if (first || !anchored) reach(program, here, 0, at);
      if (std::exchange(matched_, false)) {
        if (ends == nullptr) return true;
        (*ends)[at.offset] = true;
      }
      const char32_t current = program.backward ? at.before : at.after;
      if (current == kNone || here.list().empty() || work_.too_much()) return false;
      at = program.backward ? ending_at(start_before(at.offset), current)
                            : starting_at(at.offset + at.after_bytes, current);
      for (const std::uint32_t state : here.list()) {
        work_.step();
        if (code[state].kind == Kind::kSet && pattern_.sets_[code[state].a].contains(current))
          reach(program, next, state + 1, at);
      }
      std::swap(here, next);
      next.clear();
    }
  }

  /// Adds the state `from` and all that follow it without taking a code point.
  void reach(const Pattern::Program& program, States& states, std::uint32_t from,
             const Position& at) {
    todo_.push_back(from);
    while (!todo_.empty()) {
      const std::uint32_t state = todo_.back();
      todo_.pop_back();
      if (!states.add(state)) continue;
      work_.step();
      const Pattern::Instruction& instruction = program.instructions[state];
      bool holds = true;
      switch (instruction.kind) {
        case Kind::kSet:
          continue;
        case Kind::kMatch:
          matched_ = true;
          continue;
        case Kind::kSplit:
          todo_.push_back(instruction.b);
          todo_.push_back(instruction.a);
          continue;
        case Kind::kJump:
          todo_.push_back(instruction.a);
          continue;
        case Kind::kStart:
          holds = at.before == kNone;
          break;
        case Kind::kEnd:
          holds = at.after == kNone;
          break;
        case Kind::kBoundary:
          holds = in_word(at.before) != in_word(at.after);
          break;
        case Kind::kNotBoundary:
          holds = in_word(at.before) == in_word(at.after);
          break;
        case Kind::kLook:
          holds = lookarounds_[instruction.a][at.offset] != (instruction.b == 1);
          break;
      }
      if (holds) todo_.push_back(state + 1);
    }
  }

  Position starting_at(std::size_t offset, char32_t before) const {
    if (offset >= text_.size()) return {offset, before, kNone, 0};
    const encoding::CodePoint decoded = encoding::decode_at(text_, offset);
    return {offset, before, decoded.value, decoded.bytes};
  }

  Position ending_at(std::size_t offset, char32_t after) const {
    if (offset == 0) return {offset, kNone, after, 0};
    return {offset, encoding::decode_at(text_, start_before(offset)).value, after, 0};
  }

  /// Returns where the code point that ends at `offset` starts. REQUIRES: offset > 0.
  std::size_t start_before(std::size_t offset) const {
    for (std::size_t bytes = 2; bytes <= std::min<std::size_t>(4, offset); ++bytes)
      if (encoding::decode_at(text_, offset - bytes).bytes == bytes) return offset - bytes;
    return offset - 1;
  }

  const Pattern& pattern_;
  std::string_view text_;
  Work& work_;
  /// For each lookaround scanned so far, the offsets at which it matches.
  std::vector<std::vector<bool>> lookarounds_;
  std::vector<std::uint32_t> todo_;
  bool matched_ = false;
};

bool Pattern::matches(std::string_view text, Work& work) const {
  if (!any_line_) return PatternMatcher(*this, text, work).matches();
  constexpr std::array<std::string_view, 4> kLineEnds{"\n", "\r", "\xe2\x80\xa8", "\xe2\x80\xa9"};
  return work.step(1 + kLineEnds.size() * text.size() / kStepBytes) &&
         std::ranges::none_of(kLineEnds, [&](std::string_view end) {
           return text.find(end) != std::string_view::npos;
         });
}

}  // namespace syncline::schema

// `syncline engine`: documents over JSON Lines, a line in, a line out (docs/reference/engine.md).
#include <iostream>
#include <string>
#include <utility>

#include "commands.hpp"
#include "encoding/text_input.hpp"
#include "json_lines/session.hpp"

namespace syncline::command {
namespace {

/// Reads lines of UTF-8 or UTF-16 as UTF-8. Never reads past the line's end, so it works in a
/// dialogue over a pipe.
class LineReader {
 public:
  explicit LineReader(std::istream& in) : in_(in) {}

  /// Returns false at the end of the input. A line that does not decode is returned as it is.
  bool next(std::string& line) {
    if (!std::getline(in_, line)) return false;
    if (!std::exchange(detected_, true)) encoding_ = encoding::detect_encoding(line + '\n');
    for (std::string more; !in_.eof() && !ends_line(line); line += more) {
      more.clear();
      std::getline(in_, more);
    }
    Result<std::string> text = encoding::decode_text(line, encoding_);
    if (text.ok()) line = *std::move(text);
    return true;
  }

 private:
  /// Whether the byte 0x0A just read after `line` is a line feed. In UTF-16 it may be half of
  /// another character, and is then appended.
  bool ends_line(std::string& line) {
    const bool first_half = line.size() % 2 == 0;
    if (encoding_ == encoding::TextEncoding::kUtf16Le) {
      if (first_half && in_.peek() == 0) {
        in_.get();
        return true;
      }
    } else if (encoding_ == encoding::TextEncoding::kUtf16Be) {
      if (!first_half && line.back() == '\0') {
        line.pop_back();
        return true;
      }
    } else {
      return true;
    }
    line += '\n';
    return false;
  }

  std::istream& in_;
  encoding::TextEncoding encoding_ = encoding::TextEncoding::kUtf8;
  bool detected_ = false;
};

}  // namespace

int run(const Engine&) {
  std::ios::sync_with_stdio(false);
  json_lines::Session session;
  std::string line;
  for (LineReader lines(std::cin); lines.next(line);) {
    std::cout << session.answer(line) << '\n';
    std::cout.flush();
    if (!std::cout) return kFailed;  // nobody reads any more
  }
  return kDone;
}

}  // namespace syncline::command

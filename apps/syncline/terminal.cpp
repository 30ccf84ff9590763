#include "terminal.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "adapters/os/terminal.hpp"
#include "base/iso_time.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "syncline/error.hpp"

namespace syncline::command {
namespace {

constexpr int kErrorStream = 2;

bool coloured(int stream) {
  const char* no_color = std::getenv("NO_COLOR");
  if (no_color != nullptr && *no_color != '\0') return false;
  return adapters::os::takes_escapes(stream);
}

const char* code_of(Style style) {
  switch (style) {
    case Style::kBold:
      return "1";
    case Style::kDim:
      return "2";
    case Style::kGreen:
      return "32";
    case Style::kYellow:
      return "33";
    case Style::kRed:
      return "31";
    case Style::kBlue:
      return "34";
  }
  return "0";
}

/// On one line, without what would command a terminal: it may be somebody else's text.
std::string plain(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const auto next = i + 1 < text.size() ? static_cast<unsigned char>(text[i + 1]) : 0;
    const bool second_set = byte == 0xc2 && next >= 0x80 && next < 0xa0;  // U+0080 to U+009F
    if (second_set) ++i;
    out += second_set || byte < ' ' || byte == 0x7f ? ' ' : text[i];
  }
  return out;
}

void write_line(const std::string& line) { adapters::os::write_error(line + '\n'); }

/// 2026-01-31T12:00:00.123Z
std::string time_stamp() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return format_iso_time(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

std::string label(log::Level level) {
  switch (level) {
    case log::Level::kDebug:
      return "debug";
    case log::Level::kInfo:
      return "info";
    case log::Level::kWarning:
      return styled(Style::kYellow, "warning", kErrorStream);
    case log::Level::kError:
      return styled(Style::kRed, "error", kErrorStream);
  }
  return "";
}

std::string json_log_line(log::Level level, std::string_view part, std::string_view message) {
  constexpr std::array kLevels{"debug", "info", "warning", "error"};
  // Leaves room for the notice of dropped lines.
  const std::size_t line_bytes_max = adapters::os::log_bytes_max() - 256;
  // The message is shortened instead of the line, which has to stay valid JSON.
  for (std::size_t bytes = line_bytes_max;; bytes = bytes * 3 / 4) {
    std::string line = encoding::write_json(
        Value::object({{"time", time_stamp()},
                       {"level", kLevels.at(static_cast<std::size_t>(level))},
                       {"component", part},
                       {"message", encoding::to_wire_utf8(plain(message.substr(0, bytes)))}}));
    if (line.size() <= line_bytes_max) return line;
  }
}

std::string log_line(LogFormat format, log::Level level, std::string_view part,
                     std::string_view line) {
  if (format == LogFormat::kJson) return json_log_line(level, part, line);
  return time_stamp() + " " + label(level) + " " + std::string(part) + ": " + plain(line);
}

}  // namespace

bool output_is_terminal() { return adapters::os::is_terminal(1); }

std::string json_text(const Value& value, bool one_line) {
  // JSON has no word for it.
  if (value.is_undefined()) return "null\n";
  const bool pretty = output_is_terminal() && !one_line;
  return (pretty ? encoding::write_json_pretty(value) : encoding::write_json(value)) + "\n";
}

std::string styled(Style style, std::string_view text, int stream) {
  if (!coloured(stream)) return std::string(text);
  return std::string("\x1b[") + code_of(style) + "m" + std::string(text) + "\x1b[0m";
}

void print(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0)
    throw Error(Code::kUnavailable, "cannot write to standard output");
}

void tell(std::string_view line) { write_line(std::string(line)); }

void note(std::string_view what) { write_line("syncline: " + plain(what)); }

void complain(std::string_view why) {
  write_line(styled(Style::kRed, "syncline:", kErrorStream) + " " + plain(why));
}

void log_to_stderr(log::Level least, LogFormat format) {
  // Nobody waits for whoever reads the log.
  log::install([least, format, write = adapters::os::open_log(), lost = 0](
                   log::Level level, std::string_view part, std::string_view line) mutable {
    if (level < least) return;
    std::string text;
    if (lost > 0)
      text =
          log_line(format, log::Level::kWarning, "log",
                   std::to_string(lost) + " log lines were dropped: standard error was blocked") +
          "\n";
    text += log_line(format, level, part, line);
    text.resize(std::min(text.size(), adapters::os::log_bytes_max() - 1));  // a line end follows
    lost = write(text + '\n') ? 0 : lost + 1;
  });
}

}  // namespace syncline::command

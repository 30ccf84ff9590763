// The few lines of base that are not headers: the error table, the failed check, the log sink.
#include <array>
#include <cstdio>
#include <cstdlib>
#include <mutex>

#include "base/check.hpp"
#include "base/log.hpp"
#include "syncline/error.hpp"
#include "syncline/log.hpp"

namespace syncline {
namespace {

struct CodeName {
  Code code;
  std::string_view name;
};

constexpr std::array<CodeName, 12> kCodes{{
    {Code::kMalformed, "malformed"},
    {Code::kUnauthenticated, "unauthenticated"},
    {Code::kDenied, "denied"},
    {Code::kNotFound, "not_found"},
    {Code::kTimeout, "timeout"},
    {Code::kConflict, "conflict"},
    {Code::kGone, "gone"},
    {Code::kTooLarge, "too_large"},
    {Code::kSchema, "schema"},
    {Code::kTooFast, "too_fast"},
    {Code::kInternal, "internal"},
    {Code::kUnavailable, "unavailable"},
}};

}  // namespace

std::string_view name(Code code) {
  for (const CodeName& row : kCodes)
    if (row.code == code) return row.name;
  return "internal";
}

Code code_from(int number) {
  for (const CodeName& row : kCodes)
    if (static_cast<int>(row.code) == number) return row.code;
  return Code::kInternal;
}

Error::Error(Code code, std::string message) : code_(code), message_(std::move(message)) {}
Error::Error(Code code, std::string reason, std::string message)
    : code_(code), reason_(std::move(reason)), message_(std::move(message)) {}
Error::Error(const Error& other) = default;
Error::Error(Error&& other) noexcept = default;
Error& Error::operator=(const Error& other) = default;
Error& Error::operator=(Error&& other) noexcept = default;
Error::~Error() = default;

void check_failed(const char* file, int line, const char* condition, const char* message) {
  std::fprintf(stderr, "syncline: %s:%d: broken invariant: %s (%s)\n", file, line, message,
               condition);
  std::abort();
}

namespace log {
namespace {

struct Installed {
  std::mutex mutex;
  Sink sink;
  bool is_chosen = false;
};

/// Never destroyed, because a syncer's last thread may log while the process exits.
Installed& installed() {
  static auto* const instance = new Installed;
  return *instance;
}

}  // namespace

void install(Sink sink) {
  std::lock_guard lock(installed().mutex);
  installed().sink = std::move(sink);
  installed().is_chosen = true;
}

void write(Level level, std::string_view part, std::string_view line) {
  std::lock_guard lock(installed().mutex);
  if (installed().sink) {
    installed().sink(level, part, line);
  } else if (!installed().is_chosen && level >= Level::kWarning) {
    std::fprintf(stderr, "syncline: %.*s\n", static_cast<int>(line.size()), line.data());
  }
}

}  // namespace log

void set_log_sink(std::function<void(const LogRecord&)> sink) {
  static_assert(static_cast<int>(LogRecord::Level::kError) == static_cast<int>(log::Level::kError));
  if (!sink) return log::install({});
  log::install(
      [sink = std::move(sink)](log::Level level, std::string_view part, std::string_view line) {
        try {
          sink({static_cast<LogRecord::Level>(level), part, line});
        } catch (...) {
          // There is nowhere left to report it.
        }
      });
}

}  // namespace syncline

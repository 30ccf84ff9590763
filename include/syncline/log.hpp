// The library's log. Until a sink is set, its warnings and errors go to standard error.
//
//     syncline::set_log_sink([](const syncline::LogRecord& record) {
//       std::clog << record.component << ": " << record.message << '\n';
//     });
#pragma once

#include <functional>
#include <string_view>

namespace syncline {

/// One line of the log. The views are valid only during the call of the sink.
struct LogRecord {
  enum class Level { kDebug, kInfo, kWarning, kError };

  Level level = Level::kInfo;
  /// The part of the library that wrote it, such as "sync" or "storage".
  std::string_view component;
  std::string_view message;
};

/// Installs the sink for the whole process. An empty function silences the log. After this call
/// returns, the previous sink is no longer running.
///
/// Thread: any. The sink is called on any thread, one call at a time, and must not call Syncline.
/// Its exceptions are ignored.
void set_log_sink(std::function<void(const LogRecord&)> sink);

}  // namespace syncline

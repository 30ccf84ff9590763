#include <fcntl.h>
#include <io.h>

#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <thread>

#include "adapters/os/terminal.hpp"
#include "adapters/os/windows.hpp"

namespace syncline::adapters::os {
namespace {

HANDLE standard_handle(int stream) {
  return ::GetStdHandle(stream == 1 ? STD_OUTPUT_HANDLE : STD_ERROR_HANDLE);
}

/// Consoles and anonymous pipes have no non-blocking write, and a console blocks while text is
/// selected in it. So a thread of its own writes, and the caller waits for it only briefly.
class LogThread {
 public:
  bool write(std::string_view text) {
    constexpr std::chrono::milliseconds kPatience(100);
    std::unique_lock lock(mutex_);
    if (!pending_.empty()) return false;
    pending_ = text;
    changed_.notify_all();
    changed_.wait_for(lock, kPatience, [this] { return pending_.empty(); });
    return true;
  }

  [[noreturn]] void run() {
    std::unique_lock lock(mutex_);
    for (;;) {
      changed_.wait(lock, [this] { return !pending_.empty(); });
      const std::string text = pending_;
      lock.unlock();
      write_error(text);
      lock.lock();
      pending_.clear();
      changed_.notify_all();
    }
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string pending_;
};

}  // namespace

void prepare_standard_streams() {
  for (const int stream : {0, 1, 2}) ::_setmode(stream, _O_BINARY);
  for (const int stream : {1, 2}) {
    DWORD mode = 0;
    if (::GetConsoleMode(standard_handle(stream), &mode) != 0)
      ::SetConsoleMode(standard_handle(stream), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
  }
  // The console outlives the program, so it gets its code page back.
  static const UINT code_page = ::GetConsoleOutputCP();
  if (code_page != 0 && ::SetConsoleOutputCP(CP_UTF8) != 0)
    std::atexit([] { ::SetConsoleOutputCP(code_page); });
}

bool is_terminal(int stream) {
  // _isatty() is also true for NUL.
  DWORD mode = 0;
  return ::GetConsoleMode(standard_handle(stream), &mode) != 0;
}

bool takes_escapes(int stream) {
  DWORD mode = 0;
  return ::GetConsoleMode(standard_handle(stream), &mode) != 0 &&
         (mode & ENABLE_VIRTUAL_TERMINAL_PROCESSING) != 0;
}

std::size_t terminal_columns(int stream) {
  CONSOLE_SCREEN_BUFFER_INFO screen{};
  if (::GetConsoleScreenBufferInfo(standard_handle(stream), &screen) == 0) return 0;
  return static_cast<std::size_t>(screen.srWindow.Right - screen.srWindow.Left) + 1;
}

void write_error(std::string_view text) {
  // The C runtime would write an unbuffered stream byte by byte.
  DWORD written = 0;
  ::WriteFile(standard_handle(2), text.data(), static_cast<DWORD>(text.size()), &written, nullptr);
}

LogWriter open_log() {
  const auto log = std::make_shared<LogThread>();
  std::thread([log] { log->run(); }).detach();
  return [log](std::string_view text) { return log->write(text); };
}

std::size_t log_bytes_max() { return 4096; }

}  // namespace syncline::adapters::os

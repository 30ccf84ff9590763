#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <climits>
#include <cstdio>
#include <cstdlib>

#include "adapters/os/posix.hpp"
#include "adapters/os/terminal.hpp"

namespace syncline::adapters::os {

void prepare_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    // open() takes the lowest free number.
    if (::fcntl(stream, F_GETFD) < 0) ::open("/dev/null", O_RDONLY);
}

bool is_terminal(int stream) { return ::isatty(stream) == 1; }

bool takes_escapes(int stream) {
  const char* const term = std::getenv("TERM");
  return is_terminal(stream) && term != nullptr && std::string_view(term) != "dumb";
}

std::size_t terminal_columns(int stream) {
  winsize size{};
  return ::ioctl(stream, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

void write_error(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stderr); }

LogWriter open_log() {
  // Other programs share standard error, and would not expect it to become non-blocking.
  const int terminal = is_terminal(STDERR_FILENO) ? reopen_error_terminal() : -1;
  if (terminal >= 0) {
    return [terminal](std::string_view text) {
      return ::write(terminal, text.data(), text.size()) == std::ssize(text);
    };
  }
  return [](std::string_view text) {
    // A writable pipe takes PIPE_BUF bytes without blocking.
    pollfd stream{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    if (::poll(&stream, 1, 0) == 0) return false;
    write_error(text);
    return true;
  };
}

std::size_t log_bytes_max() { return PIPE_BUF; }

}  // namespace syncline::adapters::os

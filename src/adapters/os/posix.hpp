// What file_posix.cpp and its neighbours need from linux.cpp or macos.cpp. Private to the folder.
#pragma once

#include <cerrno>
#include <system_error>

namespace syncline::adapters::os {

inline std::error_code last_error() { return {errno, std::generic_category()}; }

/// fsync(), including the drive's cache. Returns 0, or -1 with errno.
int flush_to_drive(int descriptor);

/// Opens the two non-blocking ends of an Event, which may be one descriptor. Returns false with
/// errno.
bool open_event(int& readable, int& writable);

/// Opens the terminal of standard error again, non-blocking. Returns -1 if that fails.
int reopen_error_terminal();

}  // namespace syncline::adapters::os

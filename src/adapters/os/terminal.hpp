// The standard streams of a command. A stream is 1 for standard output and 2 for standard error.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

namespace syncline::adapters::os {

/// Call it first. Afterwards the three streams carry bytes unchanged, and a terminal shows them as
/// UTF-8. Writing to an output that the caller closed fails, and reaches no other file.
void prepare_standard_streams();

bool is_terminal(int stream);
/// Whether the stream is a terminal that understands ANSI escape sequences.
bool takes_escapes(int stream);
/// The width of the stream's terminal; 0 if it is unknown.
std::size_t terminal_columns(int stream);

/// Writes to standard error in one piece, so that lines of several threads and processes stay
/// whole.
void write_error(std::string_view text);

/// Writes to standard error like write_error(). Returns false, and drops the text, while the reader
/// is stuck: a paused terminal, or a stopped log collector. Thread: any, one at a time.
using LogWriter = std::function<bool(std::string_view text)>;
LogWriter open_log();
/// The longest text for a LogWriter.
std::size_t log_bytes_max();

}  // namespace syncline::adapters::os

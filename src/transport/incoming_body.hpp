// IncomingBody: the streamed body of a request, between the connection and its reader.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "base/executor.hpp"
#include "transport/http.hpp"
#include "transport/tuning.hpp"

namespace syncline::transport {

/// Identity. Thread: its executor, which must outlive it.
class IncomingBody final : public BodyStream {
 public:
  /// `on_empty` is called when a read has emptied the buffer, but never after end().
  IncomingBody(Executor& executor, std::function<void()> on_empty)
      : executor_(executor), on_empty_(std::move(on_empty)) {}

  void read(Done done) override;

  void add(Bytes bytes);
  /// After an error, the reader does not get what is still buffered.
  void end(Result<void> outcome);

  /// Whether the connection should pause until `on_empty`.
  bool is_full() const { return buffer_.size() >= tuning::kStreamedBytesMax; }
  /// Whether a read waits for bytes.
  bool is_awaited() const { return static_cast<bool>(reader_); }

 private:
  void deliver();

  Executor& executor_;
  const std::function<void()> on_empty_;
  Bytes buffer_;
  Done reader_;
  std::optional<Result<void>> outcome_;
};

}  // namespace syncline::transport

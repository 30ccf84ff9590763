// Outputs: output commit. What a room would say waits here, in order, until the decision it depends
// on is durable.
#pragma once

#include <cstdint>
#include <functional>
#include <variant>

#include "base/boxed.hpp"
#include "base/fifo.hpp"
#include "bus/message.hpp"
#include "stored/tail.hpp"

namespace syncline::room {

/// An update was integrated: acknowledge it to its author, and fan it out if it has a number.
struct ChangeOutput {
  std::uint64_t seq = 0;  ///< 0: it brought nothing new
  stored::MemberId author = 0;
  std::uint64_t sequence = 0;  ///< the author's number of it; 0: it is not to be acknowledged
};

/// Something to do that is not a message. Never done if the log fails.
struct ActionOutput {
  std::function<void()> run;
};

using Output = std::variant<ChangeOutput, Boxed<bus::Message>, ActionOutput>;

/// Decisions are counted in the order of their appends; an output depends on all that were made
/// before it. Value type.
class Outputs {
 public:
  /// A decision goes to the log.
  void decided() { ++decided_; }
  /// The oldest `count` decisions that were not durable now are.
  void durable(std::uint64_t count) { durable_ += count; }
  std::uint64_t undurable() const { return decided_ - durable_; }

  void push(Output output) { queue_.push_back({decided_, std::move(output)}); }

  void push(bus::Message message) { push(Output(Boxed(std::move(message)))); }

  /// Whether the first output may leave.
  bool ready() const { return !queue_.empty() && queue_.front().after <= durable_; }
  /// Whether everything decided is durable.
  bool stored() const { return decided_ == durable_; }
  /// Whether everything decided is durable and everything said.
  bool settled() const { return queue_.empty() && stored(); }
  /// REQUIRES: not empty.
  const Output& front() const { return queue_.front().output; }
  Output pop() { return queue_.pop_front().output; }
  bool empty() const { return queue_.empty(); }

 private:
  struct Waiting {
    std::uint64_t after;
    Output output;
  };
  Fifo<Waiting> queue_;
  std::uint64_t decided_ = 0;
  std::uint64_t durable_ = 0;
};

}  // namespace syncline::room

// Requests: a syncer's open questions. Each gets exactly one answer: the host's, or an error, at
// the latest when its time is over.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/executor.hpp"
#include "bus/requests.hpp"
#include "sync/withdrawal.hpp"

namespace syncline::sync {

/// What happens to a request whose connection breaks before the answer came.
enum class Repeat {
  kYes,  ///< it goes out again on the next connection: the host answers a repetition the same
  kNo,   ///< it fails with kUnavailable: whether it was done is not known
  /// As kNo. Once it was sent, every error that may hide its success is bus::unknown_outcome().
  kNever,
};

/// The host's answer to a request. `repeated`: the request went out more than once, so the host may
/// have carried it out some time ago.
struct Answer {
  bus::Body body;
  bool repeated = false;
};

/// The answer as the message it must be.
template <typename M>
Result<M> expect(Result<Answer> answer) {
  if (!answer.ok()) return answer.error();
  if (M* message = std::get_if<M>(&answer->body)) return std::move(*message);
  return bus::unexpected(answer->body);
}

/// Thread: its executor.
class Requests {
 public:
  using Done = std::function<void(Result<Answer>)>;
  using Send = std::function<void(const bus::Body&)>;

  /// `send` puts a request on the connection that is there. `busy`: whether answers may be late
  /// because the line is slow. A dead one is to be noticed by others.
  Requests(Executor& executor, const Clock& clock, Send send, std::function<bool()> busy)
      : executor_(executor), clock_(clock), send_(std::move(send)), busy_(std::move(busy)) {}

  /// Asks the host, in order, and as many at a time as that takes; without a connection once there
  /// is one. `done` is called once, never from inside this call. `withdrawal`, if any, is armed
  /// until the request is first sent. With `held_by`, it waits for release() of that URL, within
  /// its timeout.
  void add(bus::Body body, Repeat repeat, Done done, std::shared_ptr<Withdrawal> withdrawal = {},
           const std::string& held_by = {});
  /// Queues the requests that `url` holds, behind all others. With `failure`, those that cannot
  /// be repeated fail with it instead, in a later turn.
  void release(const std::string& url, const std::optional<Error>& failure);
  /// Whether the end of this connection would fail a call of the program that may have had an
  /// effect.
  bool has_unrepeatable() const;
  /// There is a connection.
  void on_up();
  /// Takes an answer. False when nobody waits for it (any more).
  bool answer(bus::Body body);
  /// The request is being worked on: somebody else has to answer, who has time for that.
  void prolong(bus::RequestId id);

  /// What was asked; nullptr when nobody waits for it (any more).
  const bus::Body* find(bus::RequestId id) const;

  /// The connection broke: what may be repeated waits for the next one, the rest fails.
  void on_down(const Error& why);
  /// There will be no connection: everything fails.
  void fail_all(const Error& why);

 private:
  struct Open {
    bus::Body body;
    Repeat repeat;
    Done done;
    bool sent = false;   // on this connection
    bool bound = false;  // asked on this connection, whose channels it may name
    /// The URL whose release() it waits for, or empty.
    std::string held_by;
    int times_sent = 0;
    Duration first_sent{};
    Duration time{};
    Handle timeout;
    std::shared_ptr<Withdrawal> withdrawal;
    /// Disarms it.
    Handle withdrawable;
  };

  void enqueue(Open request);
  void send_next();
  void arm(bus::RequestId id, Open& open, Duration time);
  void time_out(bus::RequestId id);
  /// Ends a request without the host's answer.
  void give_up(bus::RequestId id, const Error& why);
  void finish(bus::RequestId id, Result<Answer> result);

  Executor& executor_;
  const Clock& clock_;
  const Send send_;
  const std::function<bool()> busy_;
  std::map<bus::RequestId, Open> open_;
  std::multimap<std::string, bus::RequestId> held_;
  bool up_ = false;
  /// How many of them were sent on this connection, and the first that was not.
  std::size_t on_their_way_ = 0;
  bus::RequestId unsent_ = 0;
  bus::RequestId last_id_ = 1;  // 1 is every connection's hello
  std::optional<Error> down_;
};

}  // namespace syncline::sync

// Dials one address again and again, with back-off.
#pragma once

#include <functional>
#include <memory>

#include "base/backoff.hpp"
#include "ssb/node.hpp"
#include "ssb/pending_connection.hpp"

namespace syncline::ssb {

/// Makes its first attempt in a later turn, and rests after each success. Thread: its executor.
class Dialer {
 public:
  /// on_secured and on_failure may destroy the dialer.
  struct Events {
    /// Whether the address's key is connected, so that no attempt is needed.
    std::function<bool()> connected;
    std::function<void(SecuredStream)> on_secured;
    std::function<void(const Error&)> on_failure;
  };

  /// REQUIRES: `options` outlives it.
  Dialer(const Environment& environment, const NodeOptions& options, Address address,
         Events events);

  /// Schedules an attempt, because a connection of this age has closed.
  void redial(Duration age);

 private:
  void schedule();
  void attempt();
  void secure(std::unique_ptr<transport::Stream> stream);
  void fail(const Error& error);

  const Environment environment_;
  const NodeOptions& options_;
  const Address address_;
  const Events events_;
  Backoff backoff_{tuning::kRedialMin, tuning::kRedialMax};
  /// The wait before an attempt, or the timeout of `connecting_`.
  Handle timer_;
  Handle connecting_;
  std::unique_ptr<PendingConnection> pending_;
  /// Repeats of this error are not logged.
  std::string last_error_;
};

}  // namespace syncline::ssb

// Sends an object's state to a Yjs client so that the client applies it in one transaction.
//
// An editor binding that sees half of a transaction deletes the "invalid" nodes for all users. One
// message is always safe, so that is what a client gets. On a slow link it travels in fragments,
// each sent once the one before has arrived, so that pings and pongs still pass.
//
// The JavaScript providers are the exception: they drop a connection after 30 s without a whole
// message. On a slow link they get updates that cannot be applied until the last one arrives. Yjs
// re-encodes everything pending for each of them, so there are as few as the link allows.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/callback_scope.hpp"
#include "host/session.hpp"

namespace syncline::host {

/// Identity. Thread: the session's executor.
class YTransfer {
 public:
  /// `on_sent` is called when a large state and the frames held behind it were sent. All references
  /// must outlive the transfer.
  YTransfer(const SessionPorts& ports, transport::Connection& connection, Outlet& outlet,
            std::function<void()> on_sent)
      : ports_(ports), connection_(connection), outlet_(outlet), on_sent_(std::move(on_sent)) {}

  /// Whether a state of this size is preceded by a probe that measures the link.
  static bool is_large(const Bytes& state);

  /// Sends `state` as sync step 2.
  void send_state(SharedBytes state);
  /// Sends a frame that must not overtake the state.
  void send_after_state(SharedBytes frame);
  /// Sends a frame as soon as the connection is between two messages.
  void send(SharedBytes frame);

  /// Reports that the client is a JavaScript provider, which gives up on a slow message.
  void expect_timeout() { times_out_ = true; }
  /// Reports that the client also gets content from another source, such as y-indexeddb. That
  /// content could release pending pieces early, so no more states are sent in pieces.
  void forbid_pieces() { pieces_allowed_ = false; }

  /// Whether a large state is under way.
  bool sending() const { return large_ != nullptr; }
  /// Whether too many bytes wait behind it.
  bool congested() const;

 private:
  struct Large {
    SharedBytes state;
    Duration began{0};
    bool answers_pings = false;
    /// Whether `parts` are fragments of one message, as opposed to messages.
    bool in_fragments = false;
    std::deque<transport::Slice> parts;
    /// Ends the wait for the client to confirm what was sent.
    Handle timeout;
    CallbackScope receipt;
    std::vector<SharedBytes> held;
    std::size_t held_bytes = 0;
  };

  /// Calls `next` with whether the client has confirmed all that was sent within `patience`.
  void await_receipt(Duration patience, std::function<void(bool confirmed)> next);
  /// `taken`: how long the probe took; nullopt if the client did not confirm it in time.
  void end_probe(std::optional<Duration> taken);
  void cut_into_pieces(std::size_t count);
  void cut_into_fragments(std::size_t count);
  /// Sends the next part if `paced`, or else all of them.
  void send_parts(bool paced);
  void send_whole(SharedBytes state);
  void finish();

  const SessionPorts& ports_;
  transport::Connection& connection_;
  Outlet& outlet_;
  const std::function<void()> on_sent_;
  std::shared_ptr<Large> large_;
  bool times_out_ = false;
  bool pieces_allowed_ = true;
};

}  // namespace syncline::host

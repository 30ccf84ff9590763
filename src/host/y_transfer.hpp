// Sends an object's state to a Yjs client so that the client applies it in one transaction.
//
// An editor binding that sees half of a transaction deletes the "invalid" nodes for all users. One
// message is always safe, but Yjs providers drop a connection after 30 s without a whole message.
// So a large state is preceded by a probe that measures the link. A fast link gets one message. A
// slow link gets pieces that stay pending until the last one arrives; Yjs re-encodes everything
// pending for each piece, so there are as few as the link allows.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "host/session.hpp"

namespace syncline::host {

/// Identity. Thread: the session's executor.
class YTransfer {
 public:
  /// `on_probed` is called when a probe has ended and the held frames were sent. All references
  /// must outlive the transfer.
  YTransfer(const SessionPorts& ports, transport::Connection& connection, Outlet& outlet,
            std::function<void()> on_probed)
      : executor_(ports.executor),
        clock_(ports.clock),
        connection_(connection),
        outlet_(outlet),
        on_probed_(std::move(on_probed)) {}

  /// Whether a state of this size is preceded by a probe.
  static bool is_large(const Bytes& state);

  /// Sends `state` as sync step 2.
  void send_state(SharedBytes state);
  /// Sends a frame that must not overtake the state.
  void send_after_state(SharedBytes frame);

  /// Reports that the client also gets content from another source, such as y-indexeddb. That
  /// content could fill the gaps that keep pieces pending, so no more states are sent in pieces.
  void forbid_pieces() { pieces_allowed_ = false; }

  bool probing() const { return probe_ != nullptr; }
  /// Whether too many bytes wait for the end of the probe.
  bool congested() const;

 private:
  struct Probe {
    SharedBytes state;
    Duration began{0};
    Handle timeout;
    std::vector<SharedBytes> held;
    std::size_t held_bytes = 0;
  };

  /// `taken`: how long the probe took; nullopt if the client did not confirm it in time.
  void end_probe(std::optional<Duration> taken);
  void send_whole(SharedBytes state);
  void send_in_pieces(const SharedBytes& state, std::size_t count);

  Executor& executor_;
  Clock& clock_;
  transport::Connection& connection_;
  Outlet& outlet_;
  const std::function<void()> on_probed_;
  std::shared_ptr<Probe> probe_;
  bool pieces_allowed_ = true;
};

}  // namespace syncline::host

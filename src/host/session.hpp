// What the host's side of every connection has in common, whatever it speaks: an address on the
// bus, and an outlet that notices when the other side does not read.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "access/verifier.hpp"
#include "base/executor.hpp"
#include "base/log_throttle.hpp"
#include "bus/bus.hpp"
#include "host/frame_cache.hpp"
#include "host/upload.hpp"
#include "room/state/backlog.hpp"
#include "transport/connection.hpp"

namespace syncline::host {

class FileLinks;
class Logins;
class Quotas;

/// Lets through to a session what rooms say, and nothing that asks it for something.
class SessionGate final : public bus::Gate {
 public:
  Result<void> pass(const bus::Message& message) const override;
};

/// What sessions share with their host. All outlive the sessions.
struct SessionPorts {
  Executor& executor;
  Clock& clock;
  bus::Bus& bus;
  const SessionGate& gate;
  const access::Verifier& verifier;
  /// For the credentials that a client presents.
  Logins& logins;
  const FileLinks& links;
  FrameCache& frames;
  room::Backlog& backlog;
  UploadBudget& uploads;
  /// Logs the messages and connections that sessions reject.
  log::Throttle& rejections;
  /// HostOptions::handshake and HostOptions::stalled.
  Duration handshake;
  Duration stalled;
  /// Null: no quotas.
  Quotas* quotas = nullptr;
};

/// One connection's end in the host. Identity. Thread: its executor.
class Session {
 public:
  virtual ~Session() = default;
  /// Ends it: what is queued is sent, then a close.
  virtual void close(std::uint16_t code, const std::string& reason) = 0;
  /// Nobody, before that is known.
  virtual const access::Verified& who() const = 0;
};

/// Watches the end of a session's token. Thread: the session's executor.
class Expiry {
 public:
  Expiry(const SessionPorts& ports, std::function<void()> on_expired)
      : executor_(ports.executor), clock_(ports.clock), on_expired_(std::move(on_expired)) {}

  /// From here on the token ends then (milliseconds since 1970).
  void watch(std::int64_t until_ms);
  void stop() { timer_.reset(); }

 private:
  Executor& executor_;
  Clock& clock_;
  const std::function<void()> on_expired_;
  Handle timer_;
};

/// The way out of a session: bounded, and honest about whether the other side keeps up. Thread: the
/// session's executor.
class Outlet {
 public:
  struct Events {
    /// The other side does not keep up (true), or does again.
    std::function<void(bool congested)> on_congested;
    /// It does not even take the little that it gets: close with 1013. Nothing is queued any more
    /// where it asked for too much.
    std::function<void()> on_stalled;
  };

  /// `stalled_after`: how long the other side may take too little.
  Outlet(Executor& executor, FrameCache& frames, Duration stalled_after,
         transport::Connection& connection, Events events)
      : executor_(executor),
        frames_(frames),
        stalled_after_(stalled_after),
        connection_(connection),
        events_(std::move(events)) {}

  /// `message`: bytes of what the frame is a piece of; 0: it is all of it.
  void send(SharedBytes frame, std::size_t message = 0);
  /// Sends `prefix` and `body` as one frame, without copying `body`.
  void send_joined(ByteView prefix, const transport::Slice& body, std::size_t message = 0);
  /// See Connection::send_fragment().
  void send_fragment(const transport::Slice& part, bool last);
  /// Returns `state`, or an equal buffer that another connection is sending already.
  SharedBytes share_state(const SharedBytes& state);
  /// The connection drained.
  void drained();
  bool congested() const { return congested_; }
  /// More is queued than may be: what the other side asks for now would be lost work.
  bool stalled() const { return stalled_; }

 private:
  void count_sent(std::size_t bytes, std::size_t message);
  void watch();
  std::int64_t taken() const {
    return sent_ - static_cast<std::int64_t>(connection_.queued_bytes());
  }

  Executor& executor_;
  FrameCache& frames_;
  const Duration stalled_after_;
  transport::Connection& connection_;
  const Events events_;
  bool congested_ = false;
  bool stalled_ = false;
  std::int64_t sent_ = 0;  ///< bytes, of all frames
  /// Bytes of the largest message since the connection drained.
  std::size_t largest_ = 0;
  Handle stall_timer_;
};

}  // namespace syncline::host

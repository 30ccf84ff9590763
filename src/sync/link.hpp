// Link: a syncer's line to its host: connects, says hello, notices when the line is dead, and
// connects again, for as long as the syncer lives.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "access/identity.hpp"
#include "base/backoff.hpp"
#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "bus/message.hpp"
#include "sync/host_clock.hpp"
#include "sync/reconnects.hpp"
#include "sync/tuning.hpp"
#include "transport/connection.hpp"

namespace syncline::sync {

/// Takes a token, on the executor. Only its first call counts, and only while its connection lasts.
using TokenAnswer = std::function<void(const Result<std::string>&)>;
using TokenSource = std::function<void(TokenAnswer)>;

struct LinkOptions {
  /// What the connector is given: `ws://host:port/sync`.
  std::string url;
  std::string identity;
  std::string token;
  /// Gives the token of each connection instead, and another before one ends; null: `token` is all
  /// there is. Called on the executor.
  TokenSource new_token = {};
  std::uint64_t app_version = 0;
};

/// Hears of a link. A handler may send, but not destroy the link.
class LinkEvents {
 public:
  virtual ~LinkEvents() = default;
  /// The host said welcome: from here on messages are taken.
  virtual void on_up(const bus::Welcome& welcome) = 0;
  virtual void on_body(bus::Body body) = 0;
  /// What was queued has left.
  virtual void on_sent() = 0;
  /// Whether a request waits that the next connection cannot repeat.
  virtual bool has_unrepeatable_request() const { return false; }
  /// The line is down, or the attempt failed; the next one is on its way, unless `final`: the host
  /// itself said that it does not want this identity, and asking again would not change that. Not
  /// once it was up.
  virtual void on_down(const Error& why, bool final) = 0;
};

/// Identity. Thread: its executor.
class Link final : public transport::ConnectionEvents {
 public:
  /// All must outlive the link.
  Link(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
       LinkOptions options, LinkEvents& events);
  ~Link() override;

  /// Connects, and stays connected until stop().
  void start();
  /// Says goodbye. Nothing is reported afterwards.
  void stop();
  /// Gives the connection up and begins anew, as if it had broken.
  void restart(const std::string& why);
  /// Ends the pause before the next attempt to connect, if it is in one.
  void connect_now();
  /// Connects now, or shows the host a new token. `done` runs once the link is up with a token that
  /// was requested after this call, or with the error of that attempt. A rejected token leaves a
  /// live connection as it is, but one that stays silent for tuning::kProbeSeconds is replaced.
  /// REQUIRES: it is started, and has not ended for good.
  void reconnect(Reconnects::Done done);
  /// Pings the host, and replaces a connection that stays silent in that way. REQUIRES: up().
  void probe();

  bool up() const { return state_ == State::kUp; }
  bool connecting() const {
    return !up() && state_ != State::kStopped && state_ != State::kWaiting;
  }
  /// Whether the last host gives the entries of lists their stamps.
  bool has_stamps() const { return has_stamps_; }
  const HostClock& host_clock() const { return host_clock_; }
  /// Whether the first attempt to connect has come to an end, good or bad.
  bool tried() const { return tried_; }
  /// False: it is larger than what the host said it takes, and was not sent. REQUIRES: up().
  [[nodiscard]] bool send(const bus::Body& body);
  /// Whether answers may be late because the line is slow: a large message is on its way, here or
  /// there, or what came since a ping was not its answer.
  bool busy() const {
    return !arriving_.empty() || clock_.now() < left_by_ || (asked_ && heard_ >= *asked_);
  }
  /// The grants that the host reported, or else those that the token lists.
  const std::vector<access::Grant>& grants() const { return grants_; }
  /// The subject_of() the token with which the last connection began.
  const std::string& subject() const { return subject_; }
  std::size_t queued_bytes() const { return connection_ ? connection_->queued_bytes() : 0; }

 private:
  enum class State { kStopped, kWaiting, kConnecting, kAwaitingToken, kGreeting, kUp };

  void on_message(ByteView message) override;
  void on_part() override { probe_timer_.reset(); }
  void on_drained() override;
  void on_closed(const transport::Close& close) override;

  void connect();
  void connected(Result<std::unique_ptr<transport::Connection>> connection);
  void ask_token(TokenAnswer then);
  void greet_first(const Result<std::string>& token);
  void greet(const std::string& token);
  void greeted(bus::Body body);
  void watch_token(const bus::Welcome& welcome);
  void renew_token();
  void token_answered(const Result<void>& result);
  void ping();
  void count(std::size_t bytes);
  void watch();
  void await_sign_of_life(Duration left_by, int seconds_left);
  void down(const Error& why, bool final = false);
  Duration next_delay();

  Executor& executor_;
  Clock& clock_;
  Random& random_;
  transport::Connector& connector_;
  const LinkOptions options_;
  LinkEvents& events_;
  std::vector<access::Grant> grants_;
  std::string subject_;

  State state_ = State::kStopped;
  std::unique_ptr<transport::Connection> connection_;
  std::string session_;
  /// Of one message to the host.
  std::size_t bytes_max_ = 0;
  /// Of an update or create that is uploaded in pieces.
  std::size_t upload_bytes_max_ = 0;
  HostClock host_clock_;
  /// When the first hello of this connection, or its last ping, was sent.
  Duration clock_asked_{0};
  Backoff backoff_{tuning::kReconnectFirst, tuning::kReconnectMost};
  Duration heard_{0};
  int pings_ = 0;                ///< since something was heard
  std::uint64_t last_ping_ = 0;  ///< its nonce
  /// When the first was sent of those up to it, until it is answered.
  std::optional<Duration> asked_;
  /// Bytes of messages since then, there and back.
  std::size_t carried_ = 0;
  /// When all that was sent has arrived, on the slowest line that is waited for.
  Duration left_by_{0};
  /// Of a frame that is not whole yet.
  Bytes arriving_;
  bool has_stamps_ = true;
  bool was_up_ = false;
  bool tried_ = false;
  Handle attempt_;
  Handle timer_;
  Handle token_timer_;
  /// Runs from a probe() until any bytes arrive.
  Handle probe_timer_;
  CallbackScope token_request_;
  /// Whether a live connection waits for a new token, or for the host's answer to it.
  bool is_renewing_ = false;
  Handle renewal_timer_;
  Reconnects reconnects_;
};

}  // namespace syncline::sync

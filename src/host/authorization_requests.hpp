// AuthorizationRequests: sends a hub's questions to `auth.authorize_url` as fast as it can answer.
//
// The requests in flight are limited by a window. It is halved when the backend shows overload, and
// grows with its answers. Identities take turns, so that one with many objects delays no other.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "access/identity.hpp"
#include "base/log_throttle.hpp"
#include "host/tuning.hpp"
#include "webhook/request.hpp"

namespace syncline::host {

/// Value type. `url` and `secrets` must not reach a log.
struct AuthorizationSettings {
  std::string url;
  std::vector<Bytes> secrets = {};
  /// How long a permission holds.
  Duration cache = tuning::kPermissionCache;
  /// The most requests in flight.
  std::size_t concurrency = tuning::kAuthorizationConcurrency;
  /// The domain of the identity provider's users.
  std::string domain = {};
};

struct AuthorizationQuestion {
  std::string identity;
  std::string url;

  friend auto operator<=>(const AuthorizationQuestion&, const AuthorizationQuestion&) = default;
};

/// Identity; destroying it cancels its requests. Thread: its executor.
class AuthorizationRequests {
 public:
  /// At most kWriter. Error: {kUnavailable, "authorization_unavailable"}.
  using Done = std::function<void(Result<access::Role>)>;

  /// The references must outlive it.
  AuthorizationRequests(Executor& executor, const Clock& clock, Random& random)
      : executor_(executor), clock_(clock), random_(random), log_(executor, "auth") {}

  /// Ends a pause. Without settings, every answer is kNone. `http` must outlive this object; it may
  /// be null without settings.
  void configure(std::optional<AuthorizationSettings> settings, transport::HttpClient* http,
                 webhook::HmacSha256 hmac);
  const std::optional<AuthorizationSettings>& settings() const { return settings_; }

  /// Calls `done` in a later turn.
  void ask(AuthorizationQuestion question, Done done);

 private:
  struct Waiting {
    AuthorizationQuestion question;
    Done done;
    Duration since;
  };
  struct Running {
    Waiting waiting;
    Duration started;
    Handle request;
  };

  void wake_at(Duration time);
  /// Answers the questions that cannot be sent in time.
  void expire_waiting();
  void start_waiting();
  void send(Waiting waiting);
  void on_response(std::uint64_t id, const Result<transport::Response>& response);
  void speed_up(Duration started);
  void slow_down(Duration started, const Result<transport::Response>& response);

  Executor& executor_;
  const Clock& clock_;
  Random& random_;
  log::Throttle log_;
  std::optional<AuthorizationSettings> settings_;
  transport::HttpClient* http_ = nullptr;
  webhook::HmacSha256 hmac_ = nullptr;

  /// By identity; no queue is empty.
  std::map<std::string, std::deque<Waiting>> waiting_;
  std::string last_identity_;
  std::map<std::uint64_t, Running> running_;
  std::uint64_t last_id_ = 0;

  double window_ = 1;
  /// Requests that began before this belong to the last cut of the window.
  Duration cut_at_ = Duration::min();
  Duration answered_at_ = Duration::min();
  /// Since the last answer.
  unsigned failures_ = 0;
  unsigned pauses_ = 0;
  Duration paused_until_ = Duration::min();
  Duration timer_at_{0};
  Handle timer_;
};

}  // namespace syncline::host

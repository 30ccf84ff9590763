// AuthorizationBackend: asks `auth.authorize_url` which role an identity has on an object, and
// caches the answers (docs/guides/login.md).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "access/identity.hpp"
#include "base/callback_scope.hpp"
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
  /// The domain of the identity provider's users.
  std::string domain = {};
};

/// Identity; destroying it cancels its requests. Thread: its executor.
class AuthorizationBackend {
 public:
  struct Question {
    std::string identity;
    std::string url;

    friend auto operator<=>(const Question&, const Question&) = default;
  };
  struct Answer {
    /// At most kWriter. Error: {kUnavailable, "authorization_unavailable"}.
    Result<access::Role> role;
    Duration expires;
  };
  using Done = std::function<void(const Answer&)>;

  /// The references must outlive it.
  AuthorizationBackend(Executor& executor, const Clock& clock, Random& random)
      : executor_(executor), clock_(clock), random_(random), log_(executor, "auth") {}

  /// Forgets the cached answers. Without settings, every answer is kNone. `http` must outlive the
  /// backend; it may be null without settings.
  void configure(std::optional<AuthorizationSettings> settings, transport::HttpClient* http,
                 webhook::HmacSha256 hmac);
  bool enabled() const { return settings_.has_value(); }

  /// Returns null unless a current answer is cached.
  const Answer* find(const Question& question) const;
  /// Calls `done` in a later turn. Equal questions share one request.
  void ask(const Question& question, Done done);

 private:
  struct Request {
    std::vector<Done> callers;
    Handle running;
  };

  Handle send(const Question& question);
  Result<access::Role> read(const Result<transport::Response>& response);
  void finish(const Question& question, Result<access::Role> role);
  void sweep();

  Executor& executor_;
  const Clock& clock_;
  Random& random_;
  log::Throttle log_;
  std::optional<AuthorizationSettings> settings_;
  transport::HttpClient* http_ = nullptr;
  webhook::HmacSha256 hmac_ = nullptr;
  std::map<Question, Answer> answers_;
  std::map<Question, Request> requests_;
  /// The number of `requests_` of each identity that has some.
  std::map<std::string, std::size_t> open_;
  Handle sweep_timer_;
  CallbackScope scope_;
};

}  // namespace syncline::host

// AuthorizationBackend: one thread's cache of the roles that `auth.authorize_url` gives identities
// on objects (docs/guides/login.md).
//
// Only the first thread of a hub sends requests. The others ask that one, so that equal questions
// of all threads share a request, and one limit holds for the hub.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "host/authorization_requests.hpp"

namespace syncline::host {

/// Identity; destroying it cancels its requests. Thread: its executor.
class AuthorizationBackend {
 public:
  using Question = AuthorizationQuestion;
  struct Answer {
    /// At most kWriter. Error: {kUnavailable, "authorization_unavailable"}.
    Result<access::Role> role;
    Duration expires;
  };
  using Done = std::function<void(const Answer&)>;
  /// Calls ask() of the first thread's backend, and the callback on this thread.
  using AskFirstThread = std::function<void(const Question&, Done)>;

  /// The references must outlive it. `ask_first` is null on the first thread.
  AuthorizationBackend(Executor& executor, const Clock& clock, Random& random,
                       AskFirstThread ask_first)
      : executor_(executor),
        clock_(clock),
        ask_first_(std::move(ask_first)),
        requests_(executor, clock, random) {}

  /// Forgets the cached answers. See AuthorizationRequests::configure().
  void configure(std::optional<AuthorizationSettings> settings, transport::HttpClient* http,
                 webhook::HmacSha256 hmac);
  bool enabled() const { return requests_.settings().has_value(); }

  /// Returns null unless a current answer is cached.
  const Answer* find(const Question& question) const;
  /// Calls `done` in a later turn. Equal questions share one request.
  void ask(const Question& question, Done done);

 private:
  Duration lifetime_of(const Result<access::Role>& role) const;
  void finish(const Question& question, const Answer& answer);
  void sweep();

  Executor& executor_;
  const Clock& clock_;
  const AskFirstThread ask_first_;
  AuthorizationRequests requests_;
  std::map<Question, Answer> answers_;
  std::map<Question, std::vector<Done>> callers_;
  Handle sweep_timer_;
  CallbackScope scope_;
};

}  // namespace syncline::host

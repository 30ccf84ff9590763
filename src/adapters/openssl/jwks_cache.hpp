// JwksCache: fetches an identity provider's keys and keeps them current.
//
// It fetches when its keys are due for a refresh, after a failure, and when a token names an
// unknown key. Anyone can send such tokens, so fetches that find nothing draw on a small budget.
// Only a successful fetch replaces keys (docs/internals/decisions/0063-provider-tokens.md).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "adapters/openssl/key_set.hpp"
#include "adapters/openssl/tuning.hpp"
#include "base/backoff.hpp"
#include "transport/http_client.hpp"

namespace syncline::adapters {

struct FetchedKeys {
  KeySet keys;
  /// Whether the last fetch succeeded, so that an unknown key is the token's fault.
  bool current = false;
};

/// Thread: its executor.
class JwksCache {
 public:
  /// `on_fetched` is called after every fetch, before the callers of find() are answered. The
  /// references must outlive the cache.
  JwksCache(Executor& executor, const Clock& clock, transport::HttpClient& http,
            std::function<void(const FetchedKeys&)> on_fetched)
      : executor_(executor), clock_(clock), http_(http), on_fetched_(std::move(on_fetched)) {}

  /// Fetches from `url` now and from now on. The present keys stay until it answers. An empty URL
  /// drops them and ends fetching.
  void set_url(std::string url);

  /// Looks for the key `id` at the provider, and calls `done` when there is no reason to wait any
  /// longer, whether or not the key was found. May call it before returning.
  void find(const std::string& id, std::function<void()> done);

 private:
  struct Waiter {
    std::string id;
    /// Null if it was answered already, because the next fetch was too far off.
    std::function<void()> done;
  };

  void wait(Waiter waiter);
  /// Makes sure that a fetch starts at `time` or earlier.
  void fetch_by(Duration time);
  void fetch();
  void finish(const Result<transport::Response>& response);
  /// Returns the time until the next fetch.
  Duration accept(KeySet keys, const transport::Headers& headers);
  Duration fail(const std::string& why);
  void answer_waiters();

  Executor& executor_;
  const Clock& clock_;
  transport::HttpClient& http_;
  const std::function<void(const FetchedKeys&)> on_fetched_;
  std::string url_;
  FetchedKeys fetched_;
  /// The cause of the last failure that was logged.
  std::string failure_;
  Backoff backoff_{tuning::kFetchSpacing, tuning::kFetchRetryMax};

  Handle request_;
  Handle timer_;
  /// When the timer fires.
  std::optional<Duration> planned_;
  Duration last_start_{0};
  /// When the budget for fetches that find nothing is full again.
  Duration budget_full_{0};
  /// Callers that came before the running fetch started, and those that need a later one.
  std::vector<Waiter> served_;
  std::vector<Waiter> waiting_;
  /// Key IDs that the provider did not have, and until when that answer holds.
  std::map<std::string, Duration> missing_;
};

}  // namespace syncline::adapters

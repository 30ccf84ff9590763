// HubKeys: the token verifiers of a hub's threads, and the one JwksCache that supplies them.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "adapters/asio/executor.hpp"
#include "server/settings.hpp"

namespace syncline::server {

/// The cache runs on the first thread that is added, and exchanges tasks with the others. Thread:
/// any; one call at a time. REQUIRES: destroyed after stop(), and after all executors have closed.
class HubKeys {
 public:
  using MakeHttpClient = std::function<std::unique_ptr<transport::HttpClient>(Executor&)>;

  /// `make_http_client` is called when a provider first has a `jwks_url`.
  explicit HubKeys(MakeHttpClient make_http_client)
      : make_http_client_(std::move(make_http_client)) {}

  /// Returns the verifier for one more thread. `verify_again` is called there when its sessions'
  /// tokens may have lost rights. The references must outlive this. REQUIRES: before set().
  const access::Verifier& add_thread(adapters::AsioExecutor& executor, const access::Policy& policy,
                                     std::function<void()> verify_again);

  /// Replaces the hub's own keys and the provider, also for connected clients. REQUIRES:
  /// `settings` has keys.
  void set(const Settings& settings);
  /// Ends fetching.
  void stop();

 private:
  struct Thread {
    adapters::AsioExecutor& executor;
    const access::Policy& policy;
    std::function<void()> verify_again;
    adapters::TokenVerifier verifier;
  };

  adapters::AsioExecutor& first() { return threads_.front().executor; }
  void find_key(Executor& asker, std::string id, std::function<void()> done);
  void publish(const adapters::FetchedKeys& fetched);

  const MakeHttpClient make_http_client_;
  std::deque<Thread> threads_;
  /// Both are confined to the first thread.
  std::unique_ptr<transport::HttpClient> http_;
  std::optional<adapters::JwksCache> cache_;
};

}  // namespace syncline::server

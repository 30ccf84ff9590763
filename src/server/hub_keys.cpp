#include "server/hub_keys.hpp"

#include <utility>

namespace syncline::server {

const access::Verifier& HubKeys::add_thread(adapters::AsioExecutor& executor,
                                            const access::Policy& policy,
                                            std::function<void()> verify_again) {
  const auto find = [this, &executor](std::string id, std::function<void()> done) {
    find_key(executor, std::move(id), std::move(done));
  };
  threads_.push_back(
      {executor, policy, std::move(verify_again), adapters::TokenVerifier({}, executor, find)});
  return threads_.back().verifier;
}

void HubKeys::set(const Settings& settings) {
  const std::optional<adapters::IdentityProvider>& provider = settings.provider;
  const std::string url = provider ? provider->jwks_url : "";
  {
    const Executor::Guard guard = first().enter();
    if (!url.empty() && !cache_) {
      SYNCLINE_CHECK(make_http_client_ != nullptr, "a jwks_url needs an HTTP client");
      http_ = make_http_client_(first());
      cache_.emplace(first(), first(), *http_, [this](const auto& fetched) { publish(fetched); });
    }
    if (cache_) cache_->set_url(url);
  }
  // A client that is cut off may come back on any thread, so all get the keys first.
  for (Thread& thread : threads_) {
    const Executor::Guard guard = thread.executor.enter();
    thread.verifier.set_keys(*settings.keys);
    thread.verifier.set_max_token_age(settings.max_token_age_ms);
    thread.verifier.set_provider(provider, thread.policy);
  }
  for (Thread& thread : threads_) {
    const Executor::Guard guard = thread.executor.enter();
    thread.verify_again();
  }
}

void HubKeys::stop() {
  if (threads_.empty()) return;
  const Executor::Guard guard = first().enter();
  cache_.reset();
  http_.reset();
}

void HubKeys::find_key(Executor& asker, std::string id, std::function<void()> done) {
  first().post([this, &asker, id = std::move(id), done = std::move(done)] {
    // publish() has posted the keys by then, so they arrive first.
    const auto answer = [&asker, done] { asker.post(done); };
    cache_ ? cache_->find(id, answer) : answer();
  });
}

void HubKeys::publish(const adapters::FetchedKeys& fetched) {
  for (Thread& thread : threads_)
    thread.executor.post([&thread, fetched] {
      if (thread.verifier.set_fetched(fetched)) thread.verify_again();
    });
}

}  // namespace syncline::server

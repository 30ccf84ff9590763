#include "ssb/dialer.hpp"

#include <algorithm>

#include "base/log.hpp"

namespace syncline::ssb {

Dialer::Dialer(const Environment& environment, const NodeOptions& options, Address address,
               Events events)
    : environment_(environment),
      options_(options),
      address_(std::move(address)),
      events_(std::move(events)),
      timer_(environment.executor.after(Duration(0), [this] { attempt(); })) {}

void Dialer::redial(Duration age) {
  if (age >= tuning::kRedialMax) backoff_.reset();
  if (!connecting_ && !pending_) schedule();
}

void Dialer::schedule() {
  // Half of the delay is random, so that peers do not all return at the same moment.
  const int jitter = environment_.crypto.random<std::array<std::uint8_t, 1>>()[0];
  const Duration delay = backoff_.next();
  timer_ = environment_.executor.after(delay / 2 + delay * jitter / 512, [this] { attempt(); });
}

void Dialer::attempt() {
  if (events_.connected()) return;
  timer_ = environment_.executor.after(tuning::kHandshakeTimeout, [this] {
    fail(Error(Code::kTimeout, "the connection attempt timed out"));
  });
  connecting_ = environment_.network.connect(
      address_.endpoint(), [this](Result<std::unique_ptr<transport::Stream>> stream) {
        stream.ok() ? secure(std::move(*stream)) : fail(stream.error());
      });
}

void Dialer::secure(std::unique_ptr<transport::Stream> stream) {
  timer_.reset();
  connecting_.reset();
  pending_ = std::make_unique<PendingConnection>(
      environment_.executor, environment_.crypto,
      HandshakeOptions{.network_key = options_.network_key,
                       .keys = options_.keys,
                       .one_time_secret = environment_.crypto.random<Key>(),
                       .server = address_.key},
      std::move(stream), [this](Result<SecuredStream> secured) {
        if (!secured.ok()) return fail(secured.error());
        pending_.reset();
        last_error_.clear();
        const auto on_secured = events_.on_secured;
        on_secured(std::move(*secured));
      });
}

void Dialer::fail(const Error& error) {
  connecting_.reset();
  pending_.reset();
  schedule();
  if (std::exchange(last_error_, error.message()) != error.message())
    log::warning("gossip", "cannot connect to " + address_.endpoint() + ": " + error.message());
  if (const auto on_failure = events_.on_failure) on_failure(error);
}

}  // namespace syncline::ssb

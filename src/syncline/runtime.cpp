#include "syncline/runtime.hpp"

#include "bus/address.hpp"
#include "transport/connector.hpp"

namespace syncline {

Runtime::Runtime(bool poll) {
  if (poll) {
    auto polled = std::make_unique<adapters::PollExecutor>();
    polled_ = polled.get();
    executor_ = std::move(polled);
  } else {
    loop_ = std::make_unique<adapters::AsioLoop>();
    executor_ = loop_->make_executor();
  }
  network_ = std::make_unique<adapters::AsioNetwork>(*executor_);
  tls_ = std::make_unique<adapters::OpenSslTls>(*executor_);
}

Runtime::~Runtime() { stop(); }

void Runtime::poll() {
  if (polled_) polled_->poll();
}

bool Runtime::wait(const std::function<bool()>& done, std::chrono::nanoseconds timeout) {
  if (executor_->inside())
    throw Error(Code::kConflict, "inside",
                "waiting inside a callback, observer or transaction of the same syncer would "
                "deadlock: wait outside of it");
  if (executor_->run_until(done, timeout)) return true;
  if (executor_->closed()) throw Error(Code::kUnavailable, "the syncer was destroyed");
  return false;
}

void Runtime::stop() {
  network_.reset();
  executor_->close();
  loop_.reset();
}

std::string sync_url(const std::string& hub) {
  const transport::WebSocketUrl url = transport::parse_websocket_url(hub).take_or_throw();
  return (url.secure ? "wss://" : "ws://") + url.authority +
         (url.target == "/" ? "/sync" : url.target);
}

std::string checked_identity(const std::string& identity) {
  return bus::identity_url(identity).take_or_throw();
}

}  // namespace syncline

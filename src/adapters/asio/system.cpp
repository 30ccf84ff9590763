// Randomness and signals.
#include "adapters/asio/system.hpp"

#include <boost/asio/signal_set.hpp>

#include "adapters/asio/executor_core.hpp"
#include "adapters/os/system.hpp"

namespace syncline::adapters {

std::uint64_t SystemRandom::next() {
  if (left_ == 0) {
    static_assert(sizeof(block_) <= 256);
    SYNCLINE_CHECK(os::fill_random(std::as_writable_bytes(std::span(block_))),
                   "the system gives no random numbers");
    left_ = block_.size();
  }
  return block_[--left_];
}

/// The registration. It lives while its handler is under way.
class SignalWatch::Core final : public std::enable_shared_from_this<Core> {
 public:
  Core(std::shared_ptr<ExecutorCore> executor, std::function<void(int)> on_signal)
      : executor_(std::move(executor)),
        on_signal_(std::move(on_signal)),
        signals_(executor_->context) {
    for (const int signal : os::stop_signals()) signals_.add(signal);
  }

  void await() {
    signals_.async_wait(executor_->relayed(
        [self = shared_from_this()](const boost::system::error_code& error, int signal) {
          const ExecutorCore::Turn turn(*self->executor_);
          if (error || self->ended_ || self->executor_->closed) return;
          self->await();
          self->on_signal_(signal);
        }));
  }

  void end() {
    const ExecutorCore::Turn turn(*executor_);
    ended_ = true;
    boost::system::error_code ignored;
    signals_.clear(ignored);
    signals_.cancel(ignored);
  }

 private:
  const std::shared_ptr<ExecutorCore> executor_;
  const std::function<void(int)> on_signal_;
  boost::asio::signal_set signals_;
  bool ended_ = false;
};

SignalWatch::SignalWatch(AsioExecutor& executor, std::function<void(int)> on_signal)
    : core_(std::make_shared<Core>(executor.core(), std::move(on_signal))) {
  core_->await();
}

SignalWatch::~SignalWatch() { core_->end(); }

}  // namespace syncline::adapters

#include <pthread.h>

#include <algorithm>
#include <system_error>

#include "adapters/os/thread.hpp"
#include "base/check.hpp"

namespace syncline::adapters::os {

struct Thread::State {
  std::function<void()> body;
  pthread_t thread{};
};

Thread::Thread(std::function<void()> body) : state_(new State{std::move(body)}) {
  const auto run = [](void* state) -> void* {
    static_cast<State*>(state)->body();
    return nullptr;
  };
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  std::size_t usual = 0;
  ::pthread_attr_getstacksize(&attributes, &usual);
  ::pthread_attr_setstacksize(&attributes, std::max(usual, kStackBytes));
  const int error = ::pthread_create(&state_->thread, &attributes, run, state_.get());
  ::pthread_attr_destroy(&attributes);
  if (error != 0) throw std::system_error(error, std::generic_category(), "cannot start a thread");
}

Thread::~Thread() {
  SYNCLINE_CHECK(::pthread_join(state_->thread, nullptr) == 0, "a thread cannot wait for itself");
}

}  // namespace syncline::adapters::os

#include <process.h>

#include <cerrno>

#include "adapters/os/thread.hpp"
#include "adapters/os/windows.hpp"
#include "base/check.hpp"

namespace syncline::adapters::os {

struct Thread::State {
  std::function<void()> body;
  HANDLE handle = nullptr;
  unsigned id = 0;
};

Thread::Thread(std::function<void()> body) : state_(new State{std::move(body)}) {
  const auto run = [](void* state) noexcept -> unsigned {
    static_cast<State*>(state)->body();
    return 0;
  };
  state_->handle = reinterpret_cast<HANDLE>(::_beginthreadex(
      nullptr, kStackBytes, run, state_.get(), STACK_SIZE_PARAM_IS_A_RESERVATION, &state_->id));
  if (state_->handle == nullptr)
    throw std::system_error(errno, std::generic_category(), "cannot start a thread");
}

Thread::~Thread() {
  SYNCLINE_CHECK(state_->id != ::GetCurrentThreadId(), "a thread cannot wait for itself");
  ::WaitForSingleObject(state_->handle, INFINITE);
  ::CloseHandle(state_->handle);
}

}  // namespace syncline::adapters::os

#include "adapters/os/event.hpp"
#include "adapters/os/windows.hpp"

namespace syncline::adapters::os {

Result<std::unique_ptr<Event>> Event::create() {
  HANDLE event = ::CreateEventW(nullptr, /*bManualReset=*/TRUE, /*bInitialState=*/FALSE, nullptr);
  if (event == nullptr)
    return Error(Code::kInternal, "cannot create an event to wait on: " + last_error().message());
  return std::unique_ptr<Event>(new Event(event, event));
}

Event::~Event() { ::CloseHandle(waitable_); }

void Event::set() { ::SetEvent(settable_); }

void Event::reset() { ::ResetEvent(settable_); }

void Event::wait(std::chrono::milliseconds timeout) const {
  ::WaitForSingleObject(waitable_, static_cast<DWORD>(timeout.count()));
}

}  // namespace syncline::adapters::os

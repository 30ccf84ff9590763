#include <poll.h>
#include <unistd.h>

#include <cstdint>

#include "adapters/os/event.hpp"
#include "adapters/os/posix.hpp"

namespace syncline::adapters::os {

Result<std::unique_ptr<Event>> Event::create() {
  int readable = -1;
  int writable = -1;
  if (!open_event(readable, writable))
    return Error(Code::kInternal,
                 "cannot create a descriptor to wait on: " + last_error().message());
  return std::unique_ptr<Event>(new Event(readable, writable));
}

Event::~Event() {
  ::close(waitable_);
  if (settable_ != waitable_) ::close(settable_);
}

// An eventfd takes and gives eight bytes at a time, and a pipe does not mind.

void Event::set() {
  const std::uint64_t one = 1;
  [[maybe_unused]] const ssize_t size = ::write(settable_, &one, sizeof(one));
}

void Event::reset() {
  std::uint64_t count = 0;
  [[maybe_unused]] const ssize_t size = ::read(waitable_, &count, sizeof(count));
}

void Event::wait(std::chrono::milliseconds timeout) const {
  pollfd readable{.fd = waitable_, .events = POLLIN, .revents = 0};
  ::poll(&readable, 1, static_cast<int>(timeout.count()));
}

}  // namespace syncline::adapters::os

#include "handles.hpp"

#ifndef _WIN32
#include <pthread.h>
#endif

namespace syncline::c {

int fork_count() {
  // Only a new child writes it, while that has one thread.
  static int count = 0;
#ifndef _WIN32
  [[maybe_unused]] static const int registered = pthread_atfork(nullptr, nullptr, [] { ++count; });
#endif
  return count;
}

}  // namespace syncline::c

void syncline_release(void* handle) {
  auto* const held = static_cast<syncline::c::Held*>(handle);
  if (held != nullptr && !held->is_inherited()) delete held;
}

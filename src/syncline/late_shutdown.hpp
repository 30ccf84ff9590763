// Shuts down syncers that were destroyed inside one of their own callbacks. Such a destructor can
// neither wait for acknowledgements nor join the thread that it runs on.
#pragma once

#include <functional>
#include <memory>

#include "syncline/runtime.hpp"

namespace syncline {

/// Runs `shut_down` on a new thread, once no caller is left in `runtime`. The process waits for it
/// at exit.
void shut_down_later(std::shared_ptr<Runtime> runtime, std::function<void()> shut_down);

/// Waits a few seconds at most for these shutdowns, except those that wait for the calling thread.
void wait_for_late_shutdowns();

}  // namespace syncline

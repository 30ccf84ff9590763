// UDP broadcast, implemented with Boost.Asio.
#pragma once

#include <memory>

#include "adapters/asio/executor.hpp"
#include "transport/broadcast.hpp"

namespace syncline::adapters {

/// The result belongs to `executor`. It opens no socket before open().
std::unique_ptr<transport::Broadcast> make_udp_broadcast(AsioExecutor& executor);

}  // namespace syncline::adapters

// The network of a web page: it dials through WebSockets, and cannot listen.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "event_loop.hpp"
#include "transport/stream.hpp"

namespace syncline::browser {

/// The other end is a transport::TunnelNetwork.
class PageNetwork final : public transport::Network {
 public:
  /// `platform` is a `Platform` (src/platform.ts). `loop` must outlive the streams.
  PageNetwork(EventLoop& loop, emscripten::val platform)
      : loop_(loop), platform_(std::move(platform)) {}

  /// Fails with kDenied.
  Result<std::unique_ptr<transport::Listener>> listen(
      const std::string& address,
      std::function<void(std::unique_ptr<transport::Stream>)> on_accept) override;
  Handle connect(const std::string& address,
                 std::function<void(Result<std::unique_ptr<transport::Stream>>)> done) override;

 private:
  EventLoop& loop_;
  const emscripten::val platform_;
};

}  // namespace syncline::browser

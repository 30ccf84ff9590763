#include "syncline/ask_identity.hpp"

#include <optional>

#include "sync/link.hpp"
#include "syncline/runtime.hpp"
#include "transport/connector.hpp"

namespace syncline {
namespace {

/// Keeps the outcome of a link's first attempt.
struct FirstGreeting final : sync::LinkEvents {
  void on_up(const bus::Welcome& welcome) override {
    if (!identity) identity.emplace(welcome.identity);
  }
  void on_down(const Error& why, bool) override {
    if (!identity) identity.emplace(why);
  }
  void on_body(bus::Body) override {}
  void on_sent() override {}

  std::optional<Result<std::string>> identity;
};

}  // namespace

std::string ask_identity(const std::string& hub, const HubRoute& route, const std::string& token,
                         std::chrono::nanoseconds timeout) {
  const sync::LinkOptions options{.url = sync_url(hub), .identity = {}, .token = token};
  transport::ConnectorOptions connecting = connector_options(hub, route);
  Runtime runtime(false);
  connecting.tls = &runtime.tls();
  adapters::AsioExecutor& executor = runtime.executor();
  FirstGreeting greeting;
  std::optional<transport::WebSocketConnector> connector;
  std::optional<sync::Link> link;
  {
    const Executor::Guard guard = executor.enter();
    connector.emplace(executor, runtime.network(), runtime.random(), std::move(connecting));
    link.emplace(executor, executor, runtime.random(), *connector, options, greeting);
    link->start();
  }
  // The link has timeouts of its own.
  runtime.wait([&] { return greeting.identity.has_value(); }, timeout);
  {
    const Executor::Guard guard = executor.enter();
    link->stop();
    link.reset();
    connector.reset();
  }
  runtime.stop();
  if (!greeting.identity) throw Error(Code::kTimeout, "the hub did not name the identity in time");
  return std::move(*greeting.identity).take_or_throw();
}

}  // namespace syncline

// Hub: a host behind a port. `/sync`, `/y/ROOM` and `/hocuspocus` become its connections;
// everything else is plain requests.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/executor.hpp"
#include "host/host.hpp"
#include "hub/http_errors.hpp"
#include "hub/limits.hpp"
#include "hub/rest.hpp"
#include "transport/server.hpp"

namespace syncline::hub {

/// A file of the embedded pages.
struct Page {
  std::string content_type;
  SharedBytes body;
  /// Of the content, with its quotes; empty: browsers ask for the whole each time.
  std::string etag = {};
};

struct HubOptions {
  /// HOST:PORT; port 0 picks a free one. Only loopback addresses where the host believes everybody.
  std::string listen = "127.0.0.1:4455";
  /// By path, "/assets/page.js"; "/" is the page itself.
  std::map<std::string, Page> pages = {};
  /// Origins whose pages may connect besides those of this machine, or, with tokens, of this hub.
  std::vector<std::string> origins = {};
  /// Whether a host that believes everybody accepts requests that have come through a proxy.
  bool allows_proxy = false;
  Limits limits = {};
  /// Returns when the port's TLS certificate expires, in milliseconds since 1970. Null without TLS.
  /// Only the hub that listens calls it.
  std::function<std::int64_t()> certificate_end_ms = {};
  /// Whether WebSockets may use permessage-deflate.
  bool compression = true;
  /// Writes a debug line for each request.
  bool logs_requests = false;
  /// Shared by the hubs of all threads, so that the limits hold for them together.
  std::shared_ptr<transport::WebSocketTotals> totals =
      std::make_shared<transport::WebSocketTotals>();
  std::shared_ptr<HttpErrors> http_errors = std::make_shared<HttpErrors>();
};

/// Checks HubOptions::listen as far as possible without listening. Errors: as for Hub::start().
Result<void> check_listen(const std::string& listen, bool authenticates);

/// A process with several threads has one for each. The first listens and answers plain requests,
/// and hands WebSockets to the others. Identity. Thread: its executor.
class Hub final : private transport::RequestHandler {
 public:
  /// All must outlive the hub.
  Hub(Executor& executor, Clock& clock, Random& random, transport::Network& network,
      host::Host& host, HubOptions options);
  ~Hub() override;

  /// Begins to listen, and says so in the log. Errors: kMalformed (bad address), kDenied (an
  /// address that others can reach, and no tokens), kConflict (port in use).
  /// `others`: the hubs of shards 1 and up, which are not started and must outlive this one.
  Result<void> start(std::vector<Hub*> others = {});
  /// ADDRESS:PORT, with the port that was picked. REQUIRES: started.
  std::string address() const;

  /// Stops accepting, shuts the host down, and calls `done` in a later turn when all is stored and
  /// every connection has ended.
  void shutdown(std::function<void()> done);

 private:
  Handle prepare(const transport::Request& head, std::function<void()> ready) override;
  void handle(transport::Request request, Respond respond) override;
  bool streams_body(const transport::Request& head) const override;
  std::optional<transport::Response> refuse_body(const transport::Request& head, std::size_t bytes,
                                                 Handle& coming) override;
  void add_headers(const transport::Headers& request, bool complete,
                   transport::Response& response) override;
  transport::Server* server_for(const transport::Request& request) override;
  transport::Upgrade upgrade(const transport::Request& request) override;
  std::optional<std::string> turned_away(const transport::Headers& headers) const;
  /// The 403 for a request whose Origin or Host is not allowed, which is also logged.
  std::optional<transport::Response> reject_origin(const transport::Request& request);
  transport::Response answer(const transport::Request& request) const;
  Result<void> readiness() const;
  void send_metrics(Respond respond);
  /// Accepts a connection of Yjs clients.
  transport::Upgrade accept_yjs(
      const transport::Request& request,
      std::function<void(std::unique_ptr<transport::Connection>)> on_open) const;
  transport::Upgrade open_sync(const transport::Request& request);
  transport::Upgrade open_room(const transport::Request& request, std::string_view room);

  const Clock& clock_;
  host::Host& host_;
  transport::Network& network_;
  const HubOptions options_;
  std::vector<Hub*> others_;
  /// Counts the WebSockets that name no object.
  std::size_t dealt_ = 0;
  bool ready_ = true;
  transport::Server server_;
  log::Throttle rejections_;
  Rest rest_;
};

}  // namespace syncline::hub

// The hub's table of endpoints.
#include "hub/hub.hpp"

#include <utility>

#include "base/log.hpp"
#include "bus/codec.hpp"
#include "hub/cors.hpp"
#include "hub/credentials.hpp"
#include "hub/front_door.hpp"
#include "hub/metrics.hpp"
#include "hub/responses.hpp"
#include "hub/rest_request.hpp"
#include "hub/rest_upload.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {
namespace {

using transport::Request;
using transport::Response;
using transport::Upgrade;

constexpr std::string_view kRooms = "/y/";
constexpr std::string_view kHocuspocus = "/hocuspocus";

bool is_websocket_path(std::string_view path) {
  return path == "/sync" || path == kHocuspocus || path.starts_with(kRooms);
}

/// Scripts and sockets of this hub only ('self' is also ws: and wss: of the same host); styles
/// inline, since the page's editor writes them.
constexpr const char* kContentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' "
    "data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// A page, or 304 where the browser has it.
Response page_response(const Request& request, const Page& page) {
  const bool known = !page.etag.empty() && request.headers.has_token("If-None-Match", page.etag);
  Response response = known ? Response::of(304, page.content_type, nullptr)
                            : Response::of(200, page.content_type, page.body);
  if (!page.etag.empty()) response.headers.add("ETag", page.etag);
  // The build names assets by their content; the rest is asked for again each time.
  const bool immutable = request.path.starts_with("/assets/");
  response.headers.add("Cache-Control",
                       immutable ? "public, max-age=31536000, immutable" : "no-cache");
  response.headers.add("Content-Security-Policy", kContentSecurityPolicy);
  response.headers.add("X-Content-Type-Options", "nosniff");
  response.headers.add("Referrer-Policy", "no-referrer");
  return response;
}

/// Describes a request for the log, without its query, which may hold a token.
std::string request_line(const Request& request) {
  return printable(request.method + " " + request.path, 200) + " from " + request.peer;
}

Error exposed_error(const std::string& listen) {
  return {Code::kDenied, "cannot listen on " + listen +
                             ": a hub without authentication listens on loopback only; use "
                             "127.0.0.1:PORT, or add --auth or the section \"auth\" to --config"};
}

}  // namespace

Result<void> check_listen(const std::string& listen, bool authenticates) {
  if (listen.find(':') == std::string::npos)
    return Error(Code::kMalformed,
                 "invalid listen address " + quote(listen) + ": expected HOST:PORT");
  if (!authenticates && !is_loopback_host(listen)) return exposed_error(listen);
  return {};
}

Hub::Hub(Executor& executor, Clock& clock, Random& random, transport::Network& network,
         host::Host& host, HubOptions options)
    : clock_(clock),
      host_(host),
      network_(network),
      options_(std::move(options)),
      server_(executor, *this,
              {.handshake_timeout = options_.limits.handshake,
               .clock = &clock,
               .totals = options_.totals,
               .compression = options_.compression}),
      rejections_(executor, "hub"),
      rest_(executor, clock, random, host, rejections_) {}

Hub::~Hub() = default;

Result<void> Hub::start(std::vector<Hub*> others) {
  others_ = std::move(others);
  const bool open = host_.believes_everybody();
  SYNCLINE_TRY(check_listen(options_.listen, !open));
  SYNCLINE_TRY(server_.listen(network_, options_.listen));
  // The resolver may map a loopback name to another address.
  if (open && !server_.loopback_only()) {
    server_.shutdown([] {});
    return exposed_error(options_.listen);
  }
  warn_of_misplaced_wildcards(options_.origins);
  if (host_.rooms().ports().replicator != nullptr) {
    log::info("hub", "every program on this machine that connects acts as this peer");
  } else if (open) {
    log::warning(
        "hub",
        "no authentication: clients can claim any identity; a hub with --auth requires tokens");
  } else if (!server_.loopback_only() && !options_.certificate_end_ms) {
    log::warning("hub",
                 "nothing is encrypted on this port, including tokens: use --tls-cert and "
                 "--tls-key, or a TLS proxy");
  }
  log::info("hub", "listening on " + address());
  return {};
}

std::string Hub::address() const { return server_.addresses().front(); }

void Hub::shutdown(std::function<void()> done) {
  ready_ = false;
  host_.shutdown([this, done = std::move(done)]() mutable { server_.shutdown(std::move(done)); });
}

std::optional<std::string> Hub::turned_away(const transport::Headers& headers) const {
  return host_.believes_everybody() ? hub::turned_away(headers, options_.origins)
                                    : foreign_page(headers, options_.origins);
}

std::optional<Response> Hub::reject_origin(const Request& request) {
  std::optional<std::string> why = turned_away(request.headers);
  if (!why && host_.believes_everybody() && !options_.allows_proxy) why = proxied(request);
  if (!why) return std::nullopt;
  const Error error(Code::kDenied, *why);
  log_rejection(rejections_, request, error);
  return error_response(error);
}

// ---- plain requests ----

Handle Hub::prepare(const Request& head, std::function<void()> ready) {
  return host_.fetch_key(claim_of(head), std::move(ready));
}

void Hub::handle(Request request, Respond respond) {
  if (options_.logs_requests)
    respond = [line = request_line(request), next = std::move(respond)](Response response) {
      log::write(log::Level::kDebug, "hub", line + ": " + std::to_string(response.status));
      next(std::move(response));
    };
  if (auto rejection = reject_origin(request)) return respond(std::move(*rejection));
  if (request.path == "/metrics" && (request.method == "GET" || request.method == "HEAD"))
    return send_metrics(std::move(respond));
  if (!request.path.starts_with(kRestPath)) return respond(answer(request));
  access::Claim claim = claim_of(request);
  rest_.handle(std::move(request), std::move(claim), std::move(respond));
}

bool Hub::streams_body(const Request& head) const { return is_upload(head); }

std::optional<Response> Hub::refuse_body(const Request& head, std::size_t bytes, Handle& coming) {
  if (auto rejection = reject_origin(head)) return rejection;
  if (!head.path.starts_with(kRestPath)) return answer(head);
  return rest_.refuse_body(head, claim_of(head), bytes, coming);
}

void Hub::add_headers(const transport::Headers& request, bool complete, Response& response) {
  options_.http_errors->count(response.status);
  response.headers.add("Date", http_date(clock_.wall_ms()));
  response.headers.add("Vary", "Origin");
  const auto origin = request.find("Origin");
  // Without the complete head the origin may be unknown. Such a response has no private content.
  if (!origin && !complete) allow_origin("*", response);
  if (origin && !turned_away(request)) allow_origin(*origin, response);
}

Response Hub::answer(const Request& request) const {
  if (request.method == "OPTIONS") return preflight_response(request.headers);
  const bool known = request.path == "/healthz" || request.path == "/readyz" ||
                     request.path == "/metrics" || is_websocket_path(request.path) ||
                     options_.pages.contains(request.path);
  if (!known) {
    return error_response(
        404, {Code::kNotFound,
              "no route for " + request.path +
                  ": expected /sync, /y/ROOM, /hocuspocus, /api/v1/objects, /api/v1/query, "
                  "/api/v1/tenants, /metrics, /healthz, /readyz or /"});
  }
  if (request.method != "GET" && request.method != "HEAD")
    return wrong_method(request, "GET, HEAD");
  if (is_websocket_path(request.path)) {
    Response response = error_response(
        426, {Code::kMalformed,
              request.path + " is a WebSocket endpoint, but the request has no Upgrade header: a "
                             "proxy must forward Upgrade and Connection"});
    response.headers.add("Upgrade", "websocket");
    return response;
  }
  if (request.path == "/healthz") return Response::json(200, R"({"status":"ok"})");
  if (request.path == "/readyz") {
    const Result<void> ready = readiness();
    return ready.ok() ? Response::json(200, R"({"status":"ready"})")
                      : error_response(503, ready.error());
  }
  // handle() answers it, unless refuse_body() finds a large body.
  if (request.path == "/metrics")
    return error_response({Code::kTooLarge, "a request to /metrics must not have a body"});
  return page_response(request, options_.pages.at(request.path));
}

Result<void> Hub::readiness() const {
  SYNCLINE_TRY(host_.ready());
  if (options_.certificate_end_ms && options_.certificate_end_ms() <= clock_.wall_ms())
    return Error(Code::kUnavailable, "certificate_expired",
                 "the TLS certificate has expired: replace it, and send SIGHUP");
  if (!ready_) return Error(Code::kUnavailable, "shutting down");
  return {};
}

void Hub::send_metrics(Respond respond) {
  PortStatistics port{.connections = options_.totals->connections,
                      .connections_limit = options_.limits.connections,
                      .http_errors = options_.http_errors->totals()};
  if (options_.certificate_end_ms) port.certificate_end_ms = options_.certificate_end_ms();
  host_.collect_statistics([port = std::move(port), respond = std::move(respond)](
                               const std::vector<host::HostStatistics>& shards) {
    const std::string text = metrics_text(shards, port);
    respond(Response::of(200, kMetricsType, share(Bytes(text.begin(), text.end()))));
  });
}

// ---- WebSockets ----

transport::Server* Hub::server_for(const Request& request) {
  if (others_.empty()) return nullptr;
  const std::size_t shards = others_.size() + 1;
  std::size_t shard = 0;
  if (!request.path.starts_with(kRooms)) {
    // Each round starts one further, so that a pattern among the clients is spread too.
    shard = (dealt_ + dealt_ / shards) % shards;
    ++dealt_;
  } else if (const auto name = parse_room(std::string_view(request.path).substr(kRooms.size()));
             name.ok()) {
    // On the thread of its object, none of its messages has to cross.
    shard = host_.bus().shard_of(name->url);
  }
  return shard == 0 ? nullptr : &others_[shard - 1]->server_;
}

Upgrade Hub::upgrade(const Request& request) {
  if (options_.logs_requests)
    log::write(log::Level::kDebug, "hub", request_line(request) + ": WebSocket request");
  if (auto rejection = reject_origin(request)) return Upgrade::refuse(std::move(*rejection));
  if (!ready_) return Upgrade::refuse(error_response(503, {Code::kUnavailable, "shutting down"}));
  if (server_.websocket_count() >= options_.limits.connections) {
    return Upgrade::refuse(error_response(
        503, {Code::kUnavailable,
              "the limit of " + std::to_string(options_.limits.connections) +
                  " connections is reached: retry later, or raise limits.connections"}));
  }
  // Clients use a URL that has a path as it is, so behind a path prefix they arrive at "/".
  if (request.path == "/sync" || request.path == "/") return open_sync(request);
  if (request.path == kHocuspocus)
    return accept_yjs(request, [this, claim = claim_of(request)](auto connection) {
      host_.accept_hocuspocus(std::move(connection), claim);
    });
  if (request.path.starts_with(kRooms))
    return open_room(request, std::string_view(request.path).substr(kRooms.size()));
  return Upgrade::refuse(
      error_response(404, {Code::kNotFound, "no WebSocket endpoint at " + request.path +
                                                ": expected /sync, /y/ROOM or /hocuspocus"}));
}

Upgrade Hub::accept_yjs(const Request& request,
                        std::function<void(std::unique_ptr<transport::Connection>)> on_open) const {
  Upgrade upgrade = Upgrade::accept(choose_subprotocol(request.headers), std::move(on_open));
  upgrade.message_bytes_max = options_.limits.yjs_message_bytes;
  return upgrade;
}

Upgrade Hub::open_sync(const Request& request) {
  if (!request.headers.has_token("Sec-WebSocket-Protocol", bus::kSubprotocol)) {
    return Upgrade::refuse(error_response(
        400,
        {Code::kMalformed, request.path + " requires the subprotocol " + quote(bus::kSubprotocol) +
                               "; Yjs providers connect to /y/ROOM or /hocuspocus"}));
  }
  return Upgrade::accept(bus::kSubprotocol, [this, claim = claim_of(request)](auto connection) {
    host_.accept(std::move(connection), claim);
  });
}

Upgrade Hub::open_room(const Request& request, std::string_view room) {
  Result<RoomName> name = parse_room(room);
  if (!name.ok()) return Upgrade::refuse(error_response(400, name.error()));
  return accept_yjs(request, [this, name = *name, claim = claim_of(request)](auto connection) {
    host_.accept_y(std::move(connection), {.url = name.url, .create = name.plain, .claim = claim});
  });
}

}  // namespace syncline::hub

// Addresses, listening and connecting.
#include "adapters/asio/network.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <list>
#include <optional>

#include "adapters/asio/executor_core.hpp"
#include "adapters/asio/sockets.hpp"
#include "adapters/asio/stream.hpp"
#include "adapters/asio/tuning.hpp"
#include "base/log.hpp"
#include "base/url_text.hpp"

namespace syncline::adapters {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Turn = ExecutorCore::Turn;
using OnStream = std::function<void(std::unique_ptr<transport::Stream>)>;
using OnConnect = std::function<void(Result<std::unique_ptr<transport::Stream>>)>;

struct ParsedAddress {
  std::string host;
  std::uint16_t port = 0;
};

Result<ParsedAddress> parse_address(const std::string& address) {
  const HostPort parts(address);
  const std::optional<std::uint16_t> port = parts.port_number();
  const bool is_plain = !parts.host.starts_with('[') && parts.host.find(':') == std::string::npos;
  if (port && !parts.bare_host().empty() && (parts.has_brackets() || is_plain))
    return ParsedAddress{std::string(parts.bare_host()), *port};
  return Error(Code::kMalformed,
               "invalid address \"" + address +
                   "\": expected HOST:PORT, such as 127.0.0.1:4455 or [::1]:4455");
}

/// The endpoints of a host that needs no resolver.
std::vector<tcp::endpoint> known_endpoints(const ParsedAddress& address) {
  if (address.host == "localhost") {
    return {{asio::ip::address_v4::loopback(), address.port},
            {asio::ip::address_v6::loopback(), address.port}};
  }
  error_code error;
  const auto numeric = asio::ip::make_address(address.host, error);
  if (error) return {};
  return {{numeric, address.port}};
}

Error listen_error(const ParsedAddress& address, const error_code& error) {
  const std::string port = "port " + std::to_string(address.port) + " of " + address.host;
  if (error == asio::error::address_in_use) {
    return {Code::kConflict,
            port + " is in use: stop the program that listens there, or choose another port"};
  }
  if (error == asio::error::access_denied)
    return {Code::kDenied, port + " is not allowed: ports below 1024 need privileges"};
  if (error == boost::system::errc::address_not_available)
    return {Code::kMalformed, address.host + " is not an address of this machine"};
  return {Code::kUnavailable, "cannot listen on " + port + ": " + error.message()};
}

/// Accepts until closed. It lives while a handler of it is under way.
class Acceptor final : public std::enable_shared_from_this<Acceptor> {
 public:
  Acceptor(std::shared_ptr<ExecutorCore> core, OnStream on_accept)
      : core_(std::move(core)),
        on_accept_(std::move(on_accept)),
        acceptor_(core_->context),
        next_(core_->context),
        spare_(core_->context),
        rest_(core_->context) {}

  error_code open(const tcp::endpoint& endpoint) {
    error_code error = open_socket(acceptor_, endpoint.protocol());
    // A restarted hub takes its port back at once, without waiting for the old connections' time to
    // pass.
    if (!error) error = allow_restart(acceptor_);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (!error) acceptor_.non_blocking(true, error);
    if (!error) endpoint_ = acceptor_.local_endpoint(error);
    if (!error) error = open_socket(spare_, endpoint.protocol());
    return error;
  }

  const tcp::endpoint& endpoint() const { return endpoint_; }

  void accept() {
    await_connection(acceptor_, next_,
                     core_->relayed([self = shared_from_this()](const error_code&) {
                       const Turn turn(*self->core_);
                       if (!self->core_->closed && !self->closed_) self->accept_one();
                     }));
  }

  void close() {
    const Turn turn(*core_);
    closed_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    spare_.close(ignored);
    rest_.cancel();
  }

 private:
  void accept_one() {
    const error_code error = accept_socket(acceptor_, endpoint_.protocol(), next_);
    if (error == asio::error::no_descriptors || error == asio::error::no_memory ||
        error == asio::error::no_buffer_space ||
        error == boost::system::errc::too_many_files_open_in_system)
      return rest(error);
    if (!error) on_accept_(make_stream(core_, std::exchange(next_, tcp::socket(core_->context))));
    if (!closed_) accept();
  }

  /// Closes the connections in the backlog, which would otherwise wait for a descriptor forever.
  void refuse_backlog() {
    error_code ignored;
    spare_.close(ignored);
    error_code error;
    for (int count = 0; count < tuning::kRefusalsPerTurn && !error; ++count) {
      tcp::socket socket(core_->context);
      error = accept_socket(acceptor_, endpoint_.protocol(), socket);
      // Sends a reset.
      if (!error) socket.set_option(asio::socket_base::linger(true, 0), ignored);
      socket.close(ignored);
    }
    open_socket(spare_, endpoint_.protocol());
  }

  void rest(const error_code& why) {
    refuse_backlog();
    if (const auto now = std::chrono::steady_clock::now(); now >= warn_again_) {
      warn_again_ = now + tuning::kAcceptWarningRest;
      log::warning("network", "refusing new connections to " + text_of(endpoint_) + ": " +
                                  why.message() + "; raise the file descriptor limit (ulimit -n)");
    }
    rest_.expires_after(tuning::kAcceptRest);
    rest_.async_wait(core_->relayed([self = shared_from_this()](const error_code&) {
      const Turn turn(*self->core_);
      if (!self->core_->closed && !self->closed_) self->accept();
    }));
  }

  const std::shared_ptr<ExecutorCore> core_;
  const OnStream on_accept_;
  tcp::acceptor acceptor_;
  tcp::socket next_;
  /// Reserves a descriptor for refuse_backlog().
  tcp::socket spare_;
  asio::steady_timer rest_;
  tcp::endpoint endpoint_;
  std::chrono::steady_clock::time_point warn_again_;
  bool closed_ = false;
};

class TcpListener final : public transport::Listener {
 public:
  explicit TcpListener(std::shared_ptr<Acceptor> acceptor) : acceptor_(std::move(acceptor)) {}
  ~TcpListener() override { acceptor_->close(); }
  std::string address() const override { return text_of(acceptor_->endpoint()); }
  bool loopback_only() const override { return is_loopback(acceptor_->endpoint().address()); }

 private:
  const std::shared_ptr<Acceptor> acceptor_;
};

/// One stream being connected. Of a host's addresses each has a head start over the next, and the
/// first to answer wins (RFC 8305, without its sorting): one that is silent holds up nobody.
class Connecting final : public std::enable_shared_from_this<Connecting> {
 public:
  Connecting(std::shared_ptr<ExecutorCore> core, OnConnect done)
      : core_(std::move(core)),
        done_(std::move(done)),
        resolver_(core_->context),
        head_start_(core_->context) {}

  void start(const ParsedAddress& address) {
    host_ = address.host;
    if (auto known = known_endpoints(address); !known.empty()) {
      endpoints_ = std::move(known);
      connect_next();
      return;
    }
    resolver_.async_resolve(
        address.host, std::to_string(address.port),
        core_->relayed([self = shared_from_this()](const error_code& error,
                                                   const tcp::resolver::results_type& found) {
          const Turn turn(*self->core_);
          if (!self->done_ || self->core_->closed) return;
          if (found.empty()) {
            self->finish(Error(Code::kUnavailable,
                               "cannot resolve host \"" + self->host_ + "\": " + error.message()));
            return;
          }
          self->endpoints_.assign(found.begin(), found.end());
          self->connect_next();
        }));
  }

  void finish(Result<std::unique_ptr<transport::Stream>> result) {
    const auto done = std::exchange(done_, nullptr);
    cancel();
    if (done) done(std::move(result));
  }

  void cancel() {
    const Turn turn(*core_);
    done_ = nullptr;
    resolver_.cancel();
    head_start_.cancel();
    sockets_.clear();
  }

 private:
  void connect_next() {
    const auto socket = sockets_.emplace(sockets_.end(), core_->context);
    const tcp::endpoint& endpoint = endpoints_[started_++];
    auto connected = core_->relayed([self = shared_from_this(), socket](const error_code& error) {
      const Turn turn(*self->core_);
      if (!self->done_ || self->core_->closed) return;
      if (!error) return self->finish(make_stream(self->core_, std::move(*socket)));
      self->sockets_.erase(socket);
      if (self->started_ < self->endpoints_.size()) {
        self->connect_next();
      } else if (self->sockets_.empty()) {
        self->finish(Error(Code::kUnavailable, error.message()));
      }
    });
    if (const error_code error = open_socket(*socket, endpoint.protocol())) {
      asio::post(core_->context, [connected, error]() mutable { connected(error); });
    } else {
      socket->async_connect(endpoint, std::move(connected));
    }
    if (started_ == endpoints_.size()) return;
    head_start_.expires_after(tuning::kHeadStart);
    head_start_.async_wait(core_->relayed([self = shared_from_this()](const error_code& error) {
      const Turn turn(*self->core_);
      if (error || !self->done_ || self->core_->closed) return;
      if (self->started_ < self->endpoints_.size()) self->connect_next();
    }));
  }

  const std::shared_ptr<ExecutorCore> core_;
  OnConnect done_;
  tcp::resolver resolver_;
  asio::steady_timer head_start_;
  std::vector<tcp::endpoint> endpoints_;
  std::size_t started_ = 0;
  // Those that have not answered yet.
  std::list<tcp::socket> sockets_;
  std::string host_;
};

}  // namespace

Result<std::unique_ptr<transport::Listener>> AsioNetwork::listen(const std::string& address,
                                                                 OnStream on_accept) {
  SYNCLINE_TRY_ASSIGN(parsed, parse_address(address));
  std::vector<tcp::endpoint> endpoints = known_endpoints(parsed);
  if (endpoints.empty()) {
    error_code error;
    const auto found =
        tcp::resolver(core_->context)
            .resolve(parsed.host, std::to_string(parsed.port), tcp::resolver::passive, error);
    if (error || found.empty())
      return Error(Code::kMalformed, "cannot resolve host \"" + parsed.host + "\"");
    endpoints.assign(found.begin(), found.end());
  }
  const Turn turn(*core_);
  const auto acceptor = std::make_shared<Acceptor>(core_, std::move(on_accept));
  if (const error_code error = acceptor->open(endpoints.front()))
    return listen_error(parsed, error);
  acceptor->accept();
  return std::unique_ptr<transport::Listener>(std::make_unique<TcpListener>(acceptor));
}

Handle AsioNetwork::connect(const std::string& address, OnConnect done) {
  const Turn turn(*core_);
  const auto connecting = std::make_shared<Connecting>(core_, std::move(done));
  if (auto parsed = parse_address(address); parsed.ok()) {
    connecting->start(*parsed);
  } else {
    core_->post([connecting, error = parsed.error()] { connecting->finish(error); });
  }
  return Handle([weak = std::weak_ptr(connecting)] {
    if (const auto ended = weak.lock()) ended->cancel();
  });
}

}  // namespace syncline::adapters

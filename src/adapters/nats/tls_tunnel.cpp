#include "adapters/nats/tls_tunnel.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <thread>
#include <utility>

#include "base/check.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::adapters {
namespace {

using Bio = std::unique_ptr<BIO, decltype(&BIO_free_all)>;
using SteadyClock = std::chrono::steady_clock;

/// The longest wait before the relay looks whether it should stop.
constexpr int kPollMs = 100;
/// Bytes that wait in one direction. Past it: the relay stops reading.
constexpr std::size_t kBufferBytes = std::size_t{64} << 10;

Error tls_error(const SSL* ssl) {
  const long verified = ssl != nullptr ? SSL_get_verify_result(ssl) : X509_V_OK;
  if (verified != X509_V_OK)
    return {Code::kDenied, kInvalidCertificate,
            std::string("invalid certificate: ") + X509_verify_cert_error_string(verified)};
  const unsigned long cause = ERR_peek_last_error();
  if (ERR_GET_LIB(cause) == ERR_LIB_SSL || ssl == nullptr) {
    const char* const reason = ERR_reason_error_string(cause);
    return {Code::kDenied,
            std::string("TLS failed: ") + (reason != nullptr ? reason : "no reason")};
  }
  return {Code::kUnavailable, "no answer"};
}

/// One end of the relay, which does not block.
struct End {
  Bio bio{nullptr, BIO_free_all};
  /// What was read from it, and not yet written to the other end.
  std::string received = {};

  /// These return false if the connection has ended.
  bool read() {
    std::array<char, 16384> buffer{};
    while (received.size() < kBufferBytes) {
      const int count = BIO_read(bio.get(), buffer.data(), buffer.size());
      if (count <= 0) return BIO_should_retry(bio.get()) != 0;
      received.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return true;
  }
  bool write(std::string& bytes) const {
    while (!bytes.empty()) {
      const int count = BIO_write(bio.get(), bytes.data(), static_cast<int>(bytes.size()));
      if (count <= 0) return BIO_should_retry(bio.get()) != 0;
      bytes.erase(0, static_cast<std::size_t>(count));
    }
    return true;
  }

  int descriptor() const { return static_cast<int>(BIO_get_fd(bio.get(), nullptr)); }
  pollfd interest(const std::string& unsent) const {
    const int events =
        (received.size() < kBufferBytes ? POLLIN : 0) | (unsent.empty() ? 0 : POLLOUT);
    return {descriptor(), static_cast<short>(events), 0};
  }
  void wait_for_input() const {
    pollfd wanted{descriptor(), POLLIN, 0};
    ::poll(&wanted, 1, kPollMs);
  }
};

Result<Bio> make_tls_client(const NatsOptions& options, const NatsServer& server) {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> owner(SSL_CTX_new(TLS_client_method()),
                                                                SSL_CTX_free);
  SSL_CTX* const context = owner.get();
  SYNCLINE_CHECK(context != nullptr, "OpenSSL does not start");
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  if ((options.ca_file.empty() ? SSL_CTX_set_default_verify_paths(context)
                               : SSL_CTX_load_verify_file(context, options.ca_file.c_str())) != 1)
    return tls_error(nullptr);
  if (!options.certificate_file.empty() &&
      (SSL_CTX_use_certificate_chain_file(context, options.certificate_file.c_str()) != 1 ||
       SSL_CTX_use_PrivateKey_file(context, options.key_file.c_str(), SSL_FILETYPE_PEM) != 1))
    return tls_error(nullptr);
  Bio bio(BIO_new_ssl_connect(context), BIO_free_all);
  SYNCLINE_CHECK(bio != nullptr, "OpenSSL does not start");
  BIO_set_conn_hostname(bio.get(), server.address.c_str());
  BIO_set_conn_mode(bio.get(), BIO_SOCK_NONBLOCK | BIO_SOCK_NODELAY);
  return bio;
}

class Relay final : public TlsTunnel {
 public:
  Relay() = default;
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;
  ~Relay() override {
    stopping_ = true;
    if (thread_.joinable()) thread_.join();
  }

  const std::string& address() const override { return address_; }
  const std::string& password() const override { return password_; }

  Result<void> connect(Bio client, std::chrono::milliseconds timeout) {
    server_.bio = std::move(client);
    BIO* const bio = server_.bio.get();
    SSL* ssl = nullptr;
    BIO_get_ssl(bio, &ssl);
    std::string host = BIO_get_conn_hostname(bio);
    // It takes a name or an IP address.
    SSL_set1_host(ssl, host.c_str());
    if (X509_VERIFY_PARAM_get0_host(SSL_get0_param(ssl), 0) != nullptr)
      SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data());
    const SteadyClock::time_point deadline = SteadyClock::now() + timeout;
    while (server_.received.find('\n') == std::string::npos) {
      if (SteadyClock::now() > deadline) return Error(Code::kUnavailable, "no answer");
      // The first read connects, and makes the handshake.
      if (!server_.read()) return tls_error(ssl);
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return hide_tls();
  }

  Result<void> listen() {
    Bytes random(16);
    RAND_bytes(random.data(), static_cast<int>(random.size()));
    password_ = encoding::to_base64url(random);
    listener_.bio.reset(BIO_new_accept("127.0.0.1:0"));
    BIO_set_nbio_accept(listener_.bio.get(), 1);
    if (BIO_do_accept(listener_.bio.get()) != 1)
      return Error(Code::kDenied, "cannot listen on loopback");
    address_ = std::string("127.0.0.1:") + BIO_get_accept_port(listener_.bio.get());
    thread_ = std::thread([this] {
      if (admit()) relay();
      client_.bio.reset();
      server_.bio.reset();
    });
    return {};
  }

 private:
  /// Otherwise nats.c would start TLS with the tunnel.
  Result<void> hide_tls() {
    constexpr std::string_view kInfo = "INFO ";
    const std::string_view line(server_.received.data(), server_.received.find('\n'));
    Result<Value> info =
        encoding::parse_json(line.starts_with(kInfo) ? line.substr(kInfo.size()) : "");
    if (!info.ok() || !info->is_object()) return Error(Code::kDenied, "it is not a NATS server");
    info->set("tls_required", false);
    server_.received.replace(0, line.size(),
                             std::string(kInfo) + encoding::write_json(*info) + '\r');
    return {};
  }

  bool admit() {
    int accepted = -1;
    while (accepted < 0 && !stopping_) {
      listener_.wait_for_input();
      accepted = ::accept4(listener_.descriptor(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    }
    listener_.bio.reset();
    if (accepted < 0) return false;
    BIO_set_tcp_ndelay(accepted, 1);
    client_.bio.reset(BIO_new_socket(accepted, BIO_CLOSE));
    while (client_.received.find('\n') == std::string::npos) {
      if (stopping_ || !client_.write(server_.received)) return false;
      client_.wait_for_input();
      if (!client_.read()) return false;
    }
    return client_.received.find(password_) < client_.received.find('\n');
  }

  void relay() {
    while (!stopping_) {
      // The server's last words, such as the reason for a rejection, still reach the client.
      const bool open = client_.read() && server_.write(client_.received) && server_.read();
      const bool has_more = server_.received.size() >= kBufferBytes;
      if (!client_.write(server_.received) || !open) return;
      // OpenSSL may hold decrypted bytes, of which poll() knows nothing.
      if (has_more && server_.received.size() < kBufferBytes) continue;
      std::array wanted{client_.interest(server_.received), server_.interest(client_.received)};
      ::poll(wanted.data(), wanted.size(), kPollMs);
    }
  }

  End server_;
  End listener_;
  End client_;
  std::string address_;
  std::string password_;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<TlsTunnel>> TlsTunnel::open(const NatsOptions& options,
                                                   const NatsServer& server,
                                                   std::chrono::milliseconds timeout) {
  ERR_clear_error();
  SYNCLINE_TRY_ASSIGN(client, make_tls_client(options, server));
  auto relay = std::make_unique<Relay>();
  SYNCLINE_TRY(relay->connect(std::move(client), timeout));
  SYNCLINE_TRY(relay->listen());
  return std::unique_ptr<TlsTunnel>(std::move(relay));
}

}  // namespace syncline::adapters

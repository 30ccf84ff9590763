// A client's side of the TLS handshake: which servers it trusts, and why not.
#include "adapters/openssl/tls.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <fstream>
#include <mutex>
#include <sstream>

#include "adapters/openssl/tls_stream.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "base/check.hpp"
#include "encoding/text_input.hpp"

namespace syncline::adapters {
namespace {

using transport::Stream;
using OnStream = std::function<void(Result<std::unique_ptr<Stream>>)>;

/// Adds the certificates of SSL_CERT_FILE if it is UTF-16, which OpenSSL does not read.
void trust_utf16_certificates(SSL_CTX* context) {
  const std::optional<std::string> path = os::trusted_environment(X509_get_default_cert_file_env());
  if (!path) return;
  std::ostringstream content;
  content << std::ifstream(os::to_path(*path), std::ios::binary).rdbuf();
  if (encoding::detect_encoding(content.view()) == encoding::TextEncoding::kUtf8) return;
  const Result<std::string> pem = encoding::decode_text(content.view());
  if (!pem.ok()) return;
  const std::unique_ptr<BIO, decltype(&BIO_free)> in(BIO_new_mem_buf(pem->c_str(), -1), BIO_free);
  while (X509* const certificate = PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, nullptr)) {
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), certificate);
    X509_free(certificate);
  }
  ERR_clear_error();
}

void trust_stored_authorities(SSL_CTX* context) {
  for (const Bytes& der : os::stored_authorities()) {
    const std::uint8_t* next = der.data();
    X509* const certificate = d2i_X509(nullptr, &next, static_cast<long>(der.size()));
    if (certificate != nullptr) X509_STORE_add_cert(SSL_CTX_get_cert_store(context), certificate);
    X509_free(certificate);
  }
  ERR_clear_error();
}

std::shared_ptr<SSL_CTX> make_context() {
  std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SYNCLINE_CHECK(context != nullptr, "OpenSSL does not start");
  SSL_CTX_set_default_verify_paths(context.get());
  trust_utf16_certificates(context.get());
  trust_stored_authorities(context.get());
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  return context;
}

/// Why there is no trust, or no TLS, and what to do.
std::string refusal(const SSL* ssl, const std::string& host) {
  const long verdict = SSL_get_verify_result(ssl);
  switch (verdict) {
    case X509_V_OK:
      break;
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return "its certificate has expired: renew it, or check this machine's clock";
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "its certificate is not valid yet: check this machine's clock";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "its certificate is not for " + host +
             ": connect with a host name that the certificate lists";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:  // another authority of that name
      return "its certificate is not signed by a trusted authority: install ca-certificates, or "
             "set SSL_CERT_FILE to your authority's certificate";
    default:
      return std::string("its certificate is not valid: ") + X509_verify_cert_error_string(verdict);
  }
  switch (ERR_GET_REASON(ERR_peek_error())) {
    case SSL_R_WRONG_VERSION_NUMBER:
      return "the server does not speak TLS: use ws://, or start the hub with --tls-cert";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
      return "the server's TLS version is too old: enable TLS 1.2 or newer";
    default:
      return "TLS failed: " + last_ssl_error();
  }
}

/// Owns the stream until the handshake has succeeded.
class ClientHandshake final : public transport::StreamEvents,
                              public std::enable_shared_from_this<ClientHandshake> {
 public:
  ClientHandshake(Executor& executor, SSL_CTX* context, std::unique_ptr<Stream> stream,
                  std::string host, OnStream done)
      : executor_(executor),
        stream_(std::move(stream)),
        host_(std::move(host)),
        done_(std::move(done)),
        ssl_(make_ssl(context)) {
    SSL_set_connect_state(ssl_.get());
    X509_VERIFY_PARAM* const wanted = SSL_get0_param(ssl_.get());
    if (X509_VERIFY_PARAM_set1_ip_asc(wanted, host_.c_str()) == 1) return;
    X509_VERIFY_PARAM_set_hostflags(
        wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
    const bool taken = X509_VERIFY_PARAM_set1_host(wanted, host_.data(), host_.size()) == 1 &&
                       SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                                host_.data()) == 1;
    SYNCLINE_CHECK(taken, "OpenSSL does not take the name of a host");
  }

  void start() {
    stream_->set_events(this);
    executor_.post([weak = weak_from_this()] {
      if (const auto self = weak.lock(); self && self->done_) self->shake_hands();
    });
  }

  void cancel() {
    done_ = nullptr;
    stream_.reset();
  }

  void on_bytes(ByteView bytes) override {
    const auto self = shared_from_this();
    feed_ssl(ssl_.get(), bytes);
    shake_hands();
  }

  void on_drained() override {}

  void on_closed(const std::string& why) override {
    const auto self = shared_from_this();
    refuse("the server closed the connection before the TLS handshake (" + why + ")");
  }

 private:
  void shake_hands() {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl_.get());
    if (result != 1 && SSL_get_error(ssl_.get(), result) != SSL_ERROR_WANT_READ)
      return refuse(refusal(ssl_.get(), host_));
    drain_ssl(ssl_.get(), *stream_);
    if (result == 1)
      std::exchange(done_,
                    nullptr)(make_tls_stream(executor_, std::move(ssl_), std::move(stream_)));
  }

  void refuse(std::string why) {
    stream_.reset();
    std::exchange(done_, nullptr)(Error(Code::kUnavailable, std::move(why)));
  }

  Executor& executor_;
  std::unique_ptr<Stream> stream_;
  std::string host_;
  OnStream done_;
  std::shared_ptr<SSL> ssl_;
};

struct CertificatePaths {
  std::mutex mutex;
  std::string file;
  std::string directory;
};

/// Never destroyed, because a syncer may connect while the process exits.
CertificatePaths& certificate_paths() {
  static auto* const paths = new CertificatePaths;
  return *paths;
}

void trust_certificate_paths(SSL_CTX* context) {
  CertificatePaths& paths = certificate_paths();
  const std::lock_guard lock(paths.mutex);
  if (!paths.file.empty()) SSL_CTX_load_verify_locations(context, paths.file.c_str(), nullptr);
  if (!paths.directory.empty())
    SSL_CTX_load_verify_locations(context, nullptr, paths.directory.c_str());
  ERR_clear_error();
}

}  // namespace

void set_system_certificates(const std::string& file, const std::string& directory) {
  CertificatePaths& paths = certificate_paths();
  const std::lock_guard lock(paths.mutex);
  paths.file = file;
  paths.directory = directory;
}

Handle OpenSslTls::secure(std::unique_ptr<Stream> stream, const std::string& host, OnStream done) {
  if (!context_) {
    context_ = make_context();
    trust_certificate_paths(context_.get());
  }
  const auto handshake = std::make_shared<ClientHandshake>(
      executor_, context_.get(), std::move(stream), host, std::move(done));
  handshake->start();
  return Handle([handshake] { handshake->cancel(); });
}

}  // namespace syncline::adapters

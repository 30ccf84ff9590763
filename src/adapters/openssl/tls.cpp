// TLS over any stream: OpenSSL turns bytes into other bytes, in memory, and sees no socket.
#include "adapters/openssl/tls.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>

#include "adapters/openssl/tuning.hpp"
#include "base/check.hpp"
#include "encoding/text_input.hpp"

namespace syncline::adapters {
namespace {

using transport::Stream;
using OnStream = std::function<void(Result<std::unique_ptr<Stream>>)>;

/// Adds the certificates of SSL_CERT_FILE if it is UTF-16, which OpenSSL does not read.
void trust_utf16_certificates(SSL_CTX* context) {
  const char* const path = ::secure_getenv(X509_get_default_cert_file_env());
  if (path == nullptr) return;
  std::ostringstream content;
  content << std::ifstream(path, std::ios::binary).rdbuf();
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

std::shared_ptr<SSL_CTX> make_context() {
  std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SYNCLINE_CHECK(context != nullptr, "OpenSSL does not start");
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_options(context.get(), SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_mode(context.get(), SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_default_verify_paths(context.get());
  trust_utf16_certificates(context.get());
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  return context;
}

/// What OpenSSL says about the call that just failed.
std::string last_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  return reason ? reason : "the connection broke";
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
      return "the server does not speak TLS: use ws://, or the port of your TLS proxy";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
      return "the server's TLS version is too old: enable TLS 1.2 or newer";
    default:
      return "TLS failed: " + last_reason();
  }
}

/// The connection: first it shakes hands, until done_ was called, then it carries bytes. TlsStream,
/// below, is what the owner holds.
class TlsCore final : public transport::StreamEvents, public std::enable_shared_from_this<TlsCore> {
 public:
  TlsCore(Executor& executor, SSL_CTX* context, std::unique_ptr<Stream> stream, std::string host,
          OnStream done)
      : executor_(executor),
        stream_(std::move(stream)),
        peer_(stream_->peer()),
        peer_is_loopback_(stream_->peer_is_loopback()),
        host_(std::move(host)),
        done_(std::move(done)),
        ssl_(SSL_new(context), SSL_free),
        in_(BIO_new(BIO_s_mem())),
        out_(BIO_new(BIO_s_mem())) {
    SYNCLINE_CHECK(ssl_ && in_ && out_, "OpenSSL has no memory");
    SSL_set_bio(ssl_.get(), in_, out_);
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

  /// The owner gives the handshake up.
  void cancel() {
    if (std::exchange(done_, nullptr)) stream_.reset();
  }

  // What the owner of the stream asks for.

  void set_events(transport::StreamEvents* events) {
    events_ = events;
    decrypt_later();
  }

  void write(ByteView bytes) {
    if (finishing_ || !stream_ || bytes.empty()) return;
    undrained_ = true;
    if (held_.empty()) bytes = encrypt(bytes);
    held_.insert(held_.end(), bytes.begin(), bytes.end());
  }

  std::size_t queued_bytes() const {
    return undrained_ && stream_ ? held_.size() + stream_->queued_bytes() : 0;
  }

  void pause(bool paused) {
    paused_ = paused;
    if (stream_) stream_->pause(paused);
    if (!paused) decrypt_later();
  }

  void finish() {
    finishing_ = true;
    write_held();
  }

  void close() {
    events_ = nullptr;
    stream_.reset();
  }

  const std::string& peer() const { return peer_; }
  bool peer_is_loopback() const { return peer_is_loopback_; }

  // What the stream below reports.

  void on_bytes(ByteView bytes) override {
    const auto self = shared_from_this();
    BIO_write(in_, bytes.data(), static_cast<int>(bytes.size()));
    done_ ? shake_hands() : decrypt();
  }

  void on_drained() override {
    if (held_.empty() && std::exchange(undrained_, false) && events_) events_->on_drained();
  }

  void on_closed(const std::string& why) override {
    const auto self = shared_from_this();
    if (done_)
      return refuse("the server closed the connection before the TLS handshake (" + why + ")");
    // A paused stream hears only that it broke.
    if (paused_) return report(why);
    ended_ = why;
    decrypt();
  }

 private:
  void shake_hands() {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl_.get());
    if (result == 1) {
      send_encrypted();
      open();
    } else if (SSL_get_error(ssl_.get(), result) == SSL_ERROR_WANT_READ) {
      send_encrypted();
    } else {
      refuse(refusal(ssl_.get(), host_));
    }
  }

  void open();

  void refuse(std::string why) {
    stream_.reset();
    std::exchange(done_, nullptr)(Error(Code::kUnavailable, std::move(why)));
  }

  void decrypt_later() {
    executor_.post([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->decrypt();
    });
  }

  void decrypt() {
    std::array<std::uint8_t, SSL3_RT_MAX_PLAIN_LENGTH> plain;
    while (events_ && !paused_) {
      std::size_t size = 0;
      ERR_clear_error();
      const int result = SSL_read_ex(ssl_.get(), plain.data(), plain.size(), &size);
      if (result == 1) {
        events_->on_bytes(ByteView(plain).first(size));
        continue;
      }
      const int error = SSL_get_error(ssl_.get(), result);
      if (error == SSL_ERROR_WANT_READ) {
        write_held();
        if (ended_) report(*ended_);
      } else {
        report(error == SSL_ERROR_ZERO_RETURN ? "connection closed by the remote end"
                                              : "TLS failed: " + last_reason());
      }
      return;
    }
  }

  void report(const std::string& why) {
    stream_.reset();
    if (auto* events = std::exchange(events_, nullptr)) events->on_closed(why);
  }

  /// Returns what has to wait: OpenSSL encrypts nothing while a message of TLS itself, such as a
  /// new key, has arrived in part.
  ByteView encrypt(ByteView bytes) {
    while (!bytes.empty()) {
      std::size_t taken = 0;
      const std::size_t size = std::min(bytes.size(), tuning::kEncryptedBytesMax);
      ERR_clear_error();
      if (SSL_write_ex(ssl_.get(), bytes.data(), size, &taken) != 1) break;
      send_encrypted();
      bytes = bytes.subspan(taken);
    }
    return bytes;
  }

  /// What had to wait, answers of TLS itself, and the end.
  void write_held() {
    if (!stream_) return;
    const std::size_t left = encrypt(held_).size();
    held_.erase(held_.begin(), held_.end() - static_cast<std::ptrdiff_t>(left));
    const bool ends = finishing_ && held_.empty() &&
                      (SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) == 0 &&
                      SSL_shutdown(ssl_.get()) >= 0;
    send_encrypted();
    if (ends) stream_->finish();
  }

  void send_encrypted() {
    const std::size_t size = BIO_ctrl_pending(out_);
    if (size == 0) return;
    Bytes bytes(size);
    BIO_read(out_, bytes.data(), static_cast<int>(size));
    stream_->write(share(std::move(bytes)));
  }

  Executor& executor_;
  std::unique_ptr<Stream> stream_;
  const std::string peer_;
  const bool peer_is_loopback_;
  std::string host_;
  OnStream done_;
  const std::shared_ptr<SSL> ssl_;
  // Encrypted bytes on their way in and out. They belong to ssl_.
  BIO* const in_;
  BIO* const out_;
  transport::StreamEvents* events_ = nullptr;
  bool paused_ = false;
  bool finishing_ = false;
  bool undrained_ = false;
  // Written, and not encrypted yet.
  Bytes held_;
  // Why the stream below ended, while there is something left to read.
  std::optional<std::string> ended_;
};

class TlsStream final : public Stream {
 public:
  explicit TlsStream(std::shared_ptr<TlsCore> core) : core_(std::move(core)) {}
  ~TlsStream() override { core_->close(); }

  void set_events(transport::StreamEvents* events) override { core_->set_events(events); }
  void write(ByteView bytes) override { core_->write(bytes); }
  void write(SharedBytes bytes) override { core_->write(*bytes); }
  std::size_t queued_bytes() const override { return core_->queued_bytes(); }
  void pause(bool paused) override { core_->pause(paused); }
  void finish() override { core_->finish(); }
  std::string peer() const override { return core_->peer(); }
  bool peer_is_loopback() const override { return core_->peer_is_loopback(); }

 private:
  const std::shared_ptr<TlsCore> core_;
};

void TlsCore::open() {
  std::exchange(done_,
                nullptr)(std::unique_ptr<Stream>(std::make_unique<TlsStream>(shared_from_this())));
}

}  // namespace

Handle OpenSslTls::secure(std::unique_ptr<Stream> stream, const std::string& host, OnStream done) {
  if (!context_) context_ = make_context();
  const auto core = std::make_shared<TlsCore>(executor_, context_.get(), std::move(stream), host,
                                              std::move(done));
  core->start();
  return Handle([core] { core->cancel(); });
}

}  // namespace syncline::adapters

#include "adapters/openssl/tls_stream.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "adapters/openssl/tuning.hpp"
#include "base/check.hpp"
#include "base/fifo.hpp"
#include "base/log.hpp"
#include "transport/http.hpp"

namespace syncline::adapters {
namespace {

BIO* make_memory_bio() {
  BIO* const bio = BIO_new(BIO_s_mem());
  SYNCLINE_CHECK(bio != nullptr, "OpenSSL has no memory");
  return bio;
}

/// A memory BIO never shrinks. Replacing one that has grown keeps idle connections small.
bool has_grown(BIO* bio) {
  BUF_MEM* buffer = nullptr;
  BIO_ctrl(bio, BIO_C_GET_BUF_MEM_PTR, 0, &buffer);
  return buffer->max > tuning::kIdleBufferBytesMax;
}

/// Bytes that wait for encryption. Large buffers stay shared with other connections, and small
/// writes are joined, so that they share a TLS record.
class PlainQueue {
 public:
  std::size_t size() const { return size_; }

  void add(ByteView bytes) {
    joined_.insert(joined_.end(), bytes.begin(), bytes.end());
    size_ += bytes.size();
  }

  void add(const transport::Slice& slice) {
    if (slice.bytes.size() < SSL3_RT_MAX_PLAIN_LENGTH) return add(slice.bytes);
    end_joined();
    slices_.push_back(slice);
    size_ += slice.bytes.size();
  }

  /// The oldest bytes. REQUIRES: size() > 0.
  ByteView front() {
    if (slices_.empty()) end_joined();
    return slices_.front().bytes.subspan(consumed_);
  }

  /// Removes the first `count` bytes of front().
  void consume(std::size_t count) {
    size_ -= count;
    consumed_ += count;
    if (consumed_ < slices_.front().bytes.size()) return;
    slices_.pop_front();
    consumed_ = 0;
  }

 private:
  void end_joined() {
    if (!joined_.empty()) slices_.push_back(transport::Slice(share(std::exchange(joined_, {}))));
  }

  Fifo<transport::Slice> slices_;
  /// Of the first slice.
  std::size_t consumed_ = 0;
  /// Follows the slices.
  Bytes joined_;
  std::size_t size_ = 0;
};

/// The connection. It outlives its TlsStream while one of its calls is running.
class TlsCore final : public transport::StreamEvents, public std::enable_shared_from_this<TlsCore> {
 public:
  TlsCore(Executor& executor, std::shared_ptr<SSL> ssl, std::unique_ptr<transport::Stream> stream)
      : executor_(executor),
        ssl_(std::move(ssl)),
        stream_(std::move(stream)),
        is_server_(SSL_is_server(ssl_.get()) == 1),
        started_(SSL_in_before(ssl_.get()) != 1 || BIO_ctrl_pending(SSL_get_rbio(ssl_.get())) > 0) {
  }

  void set_events(transport::StreamEvents* events) {
    events_ = events;
    if (stream_) stream_->set_events(this);
    decrypt_later();
  }

  template <typename Content>
  void write(const Content& content) {
    if (finishing_ || !stream_) return;
    plain_.add(content);
    if (plain_.size() == 0) return;
    undrained_ = true;
    // A server writes a frame in several parts. A client may be outside its executor's thread,
    // where waiting for the next turn would add latency.
    is_server_ ? encrypt_later() : encrypt();
  }

  std::size_t queued_bytes() const {
    return undrained_ && stream_ ? plain_.size() + stream_->queued_bytes() : 0;
  }

  void pause(bool paused) {
    if (std::exchange(paused_, paused) && !paused) decrypt_later();
    if (stream_) stream_->pause(paused);
  }

  void finish() {
    finishing_ = true;
    encrypt();
  }

  void close() {
    events_ = nullptr;
    stream_.reset();
  }

  /// Returns the connection as a new core, because this one may be in the middle of decrypt() while
  /// the other thread starts. Null if it cannot be moved.
  std::shared_ptr<TlsCore> move_to(Executor& executor) {
    if (!stream_ || plain_.size() > 0 || finishing_ || input_ended_ || ended_ ||
        !stream_->move_to(executor))
      return nullptr;
    events_ = nullptr;
    return std::make_shared<TlsCore>(executor, std::move(ssl_), std::move(stream_));
  }

  void on_bytes(ByteView bytes) override {
    const auto self = shared_from_this();
    if (rejected_ || input_ended_) return;
    // A handshake starts with the byte 22, an HTTP request with its method.
    if (!std::exchange(started_, true) && bytes[0] >= 'A' && bytes[0] <= 'Z')
      return reject_plain_http();
    feed_ssl(ssl_.get(), bytes);
    decrypt();
  }

  void on_drained() override {
    if (plain_.size() > 0) return encrypt_later();
    if (std::exchange(undrained_, false) && events_) events_->on_drained();
  }

  bool on_input_ended() override { return input_ended_; }

  void on_closed(const std::string& why) override {
    const auto self = shared_from_this();
    if (paused_ || rejected_ || input_ended_) return report(why);
    ended_ = why;
    decrypt();
  }

 private:
  void decrypt_later() {
    executor_.post([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->decrypt();
    });
  }

  void decrypt() {
    std::array<std::uint8_t, SSL3_RT_MAX_PLAIN_LENGTH> record;
    while (events_ && !paused_ && !rejected_ && !input_ended_) {
      std::size_t size = 0;
      const bool established = SSL_is_init_finished(ssl_.get()) == 1;
      ERR_clear_error();
      const int result = SSL_read_ex(ssl_.get(), record.data(), record.size(), &size);
      if (result != 1) return stop_reading(SSL_get_error(ssl_.get(), result), established);
      events_->on_bytes(ByteView(record).first(size));
    }
  }

  void stop_reading(int error, bool established) {
    if (error == SSL_ERROR_WANT_READ) {
      if (has_grown(SSL_get_rbio(ssl_.get()))) SSL_set0_rbio(ssl_.get(), make_memory_bio());
      encrypt();
      if (ended_) report(*ended_);
    } else if (error == SSL_ERROR_ZERO_RETURN) {
      input_ended_ = !ended_ && events_->on_input_ended();
      if (!input_ended_) report("connection closed by the remote end");
    } else if (is_server_ && !established && !ended_) {
      reject(last_ssl_error());
    } else {
      report("TLS failed: " + last_ssl_error());
    }
  }

  void reject_plain_http() {
    const auto response =
        transport::Response::text(400, "this port uses TLS: use https:// or wss://");
    stream_->write(view_of(transport::response_head(response, response.body->size(), false)));
    stream_->write(response.body);
    reject("the client sent plain HTTP");
  }

  /// Ends a failed handshake. The stream stays open, so that the client receives the cause, until
  /// the client or the owner's timeout closes it.
  void reject(const std::string& why) {
    log::write(log::Level::kDebug, "tls", "handshake with " + stream_->peer() + " failed: " + why);
    rejected_ = true;
    drain_ssl(ssl_.get(), *stream_);
    stream_->finish();
  }

  void report(const std::string& why) {
    stream_.reset();
    if (auto* events = std::exchange(events_, nullptr)) events->on_closed(why);
  }

  void encrypt_later() {
    if (std::exchange(encrypt_posted_, true)) return;
    executor_.post([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->encrypt_posted_ = false;
      self->encrypt();
    });
  }

  /// Encrypts as much as the stream below should hold; on_drained() continues. OpenSSL accepts
  /// nothing during a handshake or a key update; stop_reading() continues then.
  void encrypt() {
    if (!stream_ || rejected_) return;
    BIO* const out = SSL_get_wbio(ssl_.get());
    while (plain_.size() > 0 && SSL_is_init_finished(ssl_.get()) == 1 &&
           stream_->queued_bytes() + BIO_ctrl_pending(out) < tuning::kEncryptedBytesMax) {
      const ByteView bytes = plain_.front();
      const std::size_t size = std::min(bytes.size(), tuning::kEncryptedBytesMax);
      std::size_t taken = 0;
      ERR_clear_error();
      if (SSL_write_ex(ssl_.get(), bytes.data(), size, &taken) != 1) break;
      plain_.consume(taken);
    }
    const bool ends = finishing_ && plain_.size() == 0 &&
                      (SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) == 0 &&
                      SSL_shutdown(ssl_.get()) >= 0;
    drain_ssl(ssl_.get(), *stream_);
    if (plain_.size() == 0 && has_grown(out)) SSL_set0_wbio(ssl_.get(), make_memory_bio());
    if (ends) stream_->finish();
  }

  Executor& executor_;
  std::shared_ptr<SSL> ssl_;
  std::unique_ptr<transport::Stream> stream_;
  const bool is_server_;
  /// Whether a byte has arrived.
  bool started_;
  transport::StreamEvents* events_ = nullptr;
  PlainQueue plain_;
  bool rejected_ = false;
  bool paused_ = false;
  bool finishing_ = false;
  bool undrained_ = false;
  bool encrypt_posted_ = false;
  /// The other side has finished sending, and the owner still writes.
  bool input_ended_ = false;
  /// Why the stream below ended, while there is something left to read.
  std::optional<std::string> ended_;
};

class TlsStream final : public transport::Stream {
 public:
  TlsStream(Executor& executor, std::shared_ptr<SSL> ssl, std::unique_ptr<Stream> stream)
      : peer_(stream->peer()), peer_is_loopback_(stream->peer_is_loopback()) {
    Stream& below = *stream;
    core_ = std::make_shared<TlsCore>(executor, std::move(ssl), std::move(stream));
    below.set_events(core_.get());
  }
  ~TlsStream() override { core_->close(); }

  void set_events(transport::StreamEvents* events) override { core_->set_events(events); }
  void write(ByteView bytes) override { core_->write(bytes); }
  void write(SharedBytes bytes) override { core_->write(transport::Slice(std::move(bytes))); }
  void write_slice(const transport::Slice& slice) override { core_->write(slice); }
  std::size_t queued_bytes() const override { return core_->queued_bytes(); }
  void pause(bool paused) override { core_->pause(paused); }
  void finish() override { core_->finish(); }
  bool move_to(Executor& executor) override {
    std::shared_ptr<TlsCore> moved = core_->move_to(executor);
    if (!moved) return false;
    core_ = std::move(moved);
    return true;
  }
  std::string peer() const override { return peer_; }
  bool peer_is_loopback() const override { return peer_is_loopback_; }

 private:
  const std::string peer_;
  const bool peer_is_loopback_;
  std::shared_ptr<TlsCore> core_;
};

}  // namespace

std::shared_ptr<SSL> make_ssl(SSL_CTX* context) {
  std::shared_ptr<SSL> ssl(SSL_new(context), SSL_free);
  SYNCLINE_CHECK(ssl != nullptr, "OpenSSL has no memory");
  SSL_set_min_proto_version(ssl.get(), TLS1_2_VERSION);
  SSL_set_options(ssl.get(), SSL_OP_NO_RENEGOTIATION);
  SSL_set_mode(ssl.get(), SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_RELEASE_BUFFERS);
  SSL_set_bio(ssl.get(), make_memory_bio(), make_memory_bio());
  return ssl;
}

void feed_ssl(SSL* ssl, ByteView bytes) {
  BIO_write(SSL_get_rbio(ssl), bytes.data(), static_cast<int>(bytes.size()));
}

void drain_ssl(SSL* ssl, transport::Stream& stream) {
  Bytes bytes(BIO_ctrl_pending(SSL_get_wbio(ssl)));
  if (bytes.empty()) return;
  BIO_read(SSL_get_wbio(ssl), bytes.data(), static_cast<int>(bytes.size()));
  stream.write(share(std::move(bytes)));
}

std::string last_ssl_error() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  return reason ? reason : "the connection broke";
}

std::unique_ptr<transport::Stream> make_tls_stream(Executor& executor, std::shared_ptr<SSL> ssl,
                                                   std::unique_ptr<transport::Stream> stream) {
  return std::make_unique<TlsStream>(executor, std::move(ssl), std::move(stream));
}

}  // namespace syncline::adapters

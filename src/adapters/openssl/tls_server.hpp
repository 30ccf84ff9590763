// TLS for the port of a hub or a relay.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/executor.hpp"
#include "transport/stream.hpp"

struct ssl_ctx_st;

namespace syncline::adapters {

/// A certificate chain with its private key. Value type. Thread: any.
class TlsCertificate {
 public:
  struct File {
    /// Starts the error messages about the file.
    std::string name;
    std::string_view content;
  };
  struct Files {
    /// The server's certificate, followed by any intermediate certificates.
    File certificates;
    File key;
  };

  /// Reads PEM files. kMalformed names the file and the cause.
  static Result<TlsCertificate> parse(const Files& files);

  /// The last day of validity, as YYYY-MM-DD.
  std::string expiry_date() const;
  /// The end of validity, in milliseconds since 1970.
  std::int64_t end_ms() const;
  bool expired() const;

  /// Speaks TLS as the server of `stream`, from which `early` has already been read.
  std::unique_ptr<transport::Stream> accept(Executor& executor,
                                            std::unique_ptr<transport::Stream> stream,
                                            ByteView early = {}) const;

 private:
  TlsCertificate() = default;

  std::shared_ptr<ssl_ctx_st> context_;
};

/// A network whose listeners speak TLS 1.2 and 1.3. It passes each stream on at once, so the
/// owner's timeout for the first request covers the handshake too. Thread: its executor.
class TlsNetwork final : public transport::Network {
 public:
  /// The references must outlive it, and it must outlive its listeners.
  TlsNetwork(Executor& executor, transport::Network& network, TlsCertificate certificate)
      : executor_(executor), network_(network), certificate_(std::move(certificate)) {}

  const TlsCertificate& certificate() const { return certificate_; }
  /// Applies to the streams that are accepted from now on.
  void set_certificate(TlsCertificate certificate) { certificate_ = std::move(certificate); }

  Result<std::unique_ptr<transport::Listener>> listen(
      const std::string& address,
      std::function<void(std::unique_ptr<transport::Stream>)> on_accept) override;
  /// Does not encrypt.
  Handle connect(const std::string& address,
                 std::function<void(Result<std::unique_ptr<transport::Stream>>)> done) override {
    return network_.connect(address, std::move(done));
  }

 private:
  Executor& executor_;
  transport::Network& network_;
  TlsCertificate certificate_;
};

}  // namespace syncline::adapters

#include "adapters/openssl/tls_server.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <ctime>

#include "adapters/openssl/pem.hpp"
#include "adapters/openssl/tls_stream.hpp"
#include "base/check.hpp"

namespace syncline::adapters {
namespace {

Result<void> use_certificates(SSL_CTX* context, std::string_view content) {
  SYNCLINE_TRY_ASSIGN(blocks, read_pem(content));
  bool first = true;
  for (const PemBlock& block : blocks) {
    if (!block.is_certificate()) continue;
    SYNCLINE_TRY_ASSIGN(certificate, block.certificate());
    ERR_clear_error();
    const long used = std::exchange(first, false)
                          ? SSL_CTX_use_certificate(context, certificate.get())
                          : SSL_CTX_ctrl(context, SSL_CTRL_CHAIN_CERT, 1, certificate.get());
    if (used != 1)
      return Error(Code::kMalformed, "cannot use the certificate: " + last_ssl_error());
  }
  if (!first) return {};
  return Error(Code::kMalformed, "expected a CERTIFICATE, but found: " + blocks.front().label);
}

/// REQUIRES: `context` has its certificate.
Result<void> use_private_key(SSL_CTX* context, const TlsCertificate::Files& files) {
  SYNCLINE_TRY_ASSIGN(blocks, read_pem(files.key.content));
  const auto block = std::ranges::find_if(blocks, &PemBlock::is_private_key);
  if (block == blocks.end())
    return Error(Code::kMalformed, "expected a PRIVATE KEY, but found: " + blocks.front().label);
  SYNCLINE_TRY_ASSIGN(key, block->key());
  if (X509_check_private_key(SSL_CTX_get0_certificate(context), key.get()) != 1)
    return Error(Code::kMalformed,
                 "the key does not match the first certificate in " + files.certificates.name);
  ERR_clear_error();
  if (SSL_CTX_use_PrivateKey(context, key.get()) == 1) return {};
  return Error(Code::kMalformed, "cannot use the key: " + last_ssl_error());
}

const ASN1_TIME* not_after(const SSL_CTX* context) {
  return X509_get0_notAfter(SSL_CTX_get0_certificate(context));
}

}  // namespace

Result<TlsCertificate> TlsCertificate::parse(const Files& files) {
  TlsCertificate out;
  out.context_.reset(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX* const context = out.context_.get();
  SYNCLINE_CHECK(context != nullptr, "OpenSSL does not start");
  // Clients resume with tickets, which need no memory here.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // For TLS 1.2: only ciphers with forward secrecy and authenticated encryption.
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  if (const Result<void> used = use_certificates(context, files.certificates.content); !used.ok())
    return Error(Code::kMalformed, files.certificates.name + ": " + used.error().message());
  if (const Result<void> used = use_private_key(context, files); !used.ok())
    return Error(Code::kMalformed, files.key.name + ": " + used.error().message());
  return out;
}

std::string TlsCertificate::expiry_date() const {
  std::tm time{};
  ASN1_TIME_to_tm(not_after(context_.get()), &time);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d", &time)};
}

std::int64_t TlsCertificate::end_ms() const {
  std::tm time{};
  ASN1_TIME_to_tm(not_after(context_.get()), &time);
  using namespace std::chrono;
  const sys_days date = year(time.tm_year + 1900) / (time.tm_mon + 1) / time.tm_mday;
  const auto end = date + hours(time.tm_hour) + minutes(time.tm_min) + seconds(time.tm_sec);
  return milliseconds(end.time_since_epoch()).count();
}

bool TlsCertificate::expired() const {
  return X509_cmp_current_time(not_after(context_.get())) < 0;
}

std::unique_ptr<transport::Stream> TlsCertificate::accept(Executor& executor,
                                                          std::unique_ptr<transport::Stream> stream,
                                                          ByteView early) const {
  std::shared_ptr<SSL> ssl = make_ssl(context_.get());
  SSL_set_accept_state(ssl.get());
  if (!early.empty()) feed_ssl(ssl.get(), early);
  return make_tls_stream(executor, std::move(ssl), std::move(stream));
}

Result<std::unique_ptr<transport::Listener>> TlsNetwork::listen(
    const std::string& address, std::function<void(std::unique_ptr<transport::Stream>)> on_accept) {
  return network_.listen(address, [this, on_accept = std::move(on_accept)](auto stream) {
    on_accept(certificate_.accept(executor_, std::move(stream)));
  });
}

}  // namespace syncline::adapters

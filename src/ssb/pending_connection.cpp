#include "ssb/pending_connection.hpp"

#include <algorithm>

#include "ssb/tuning.hpp"

namespace syncline::ssb {

PendingConnection::PendingConnection(Executor& executor, const Crypto& crypto,
                                     HandshakeOptions options,
                                     std::unique_ptr<transport::Stream> stream, Done done)
    : secured_{.stream = std::move(stream), .dialed = options.server.has_value()},
      handshake_(crypto, std::move(options)),
      done_(std::move(done)),
      timeout_(executor.after(tuning::kHandshakeTimeout,
                              [this] { fail(Error(Code::kTimeout, "the handshake timed out")); })) {
  secured_.stream->set_events(this);
  send(handshake_.opening());
}

void PendingConnection::on_bytes(ByteView bytes) {
  while (handshake_.expected_bytes() > 0) {
    const std::size_t missing = handshake_.expected_bytes() - message_.size();
    const ByteView part = bytes.first(std::min(missing, bytes.size()));
    message_.insert(message_.end(), part.begin(), part.end());
    secured_.traffic.bytes_received += part.size();
    bytes = bytes.subspan(part.size());
    if (part.size() < missing) return;
    const Result<Bytes> answer = handshake_.receive(std::exchange(message_, {}));
    if (!answer.ok()) return fail(answer.error());
    send(*answer);
  }
  timeout_.reset();
  secured_.outcome = handshake_.outcome();
  secured_.early_bytes.assign(bytes.begin(), bytes.end());
  secured_.stream->set_events(nullptr);
  std::exchange(done_, nullptr)(std::move(secured_));
}

void PendingConnection::on_closed(const std::string& why) {
  if (!secured_.dialed) return fail(Error(Code::kUnavailable, why + " during the handshake"));
  // A server never explains a rejection, but the step at which it hangs up tells the cause.
  if (!handshake_.hello_received())
    return fail(Error(Code::kUnavailable,
                      "the peer hung up on the handshake; check that both use one network key"));
  fail(Error(Code::kDenied,
             "the peer does not accept this identity, or has another key than its address says"));
}

void PendingConnection::send(ByteView bytes) {
  secured_.traffic.bytes_sent += bytes.size();
  if (!bytes.empty()) secured_.stream->write(bytes);
}

void PendingConnection::fail(Error error) {
  timeout_.reset();
  secured_.stream.reset();
  std::exchange(done_, nullptr)(std::move(error));
}

}  // namespace syncline::ssb

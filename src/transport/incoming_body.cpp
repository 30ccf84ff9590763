#include "transport/incoming_body.hpp"

namespace syncline::transport {

void IncomingBody::read(Done done) {
  reader_ = std::move(done);
  deliver();
  if (!outcome_) on_empty_();
}

void IncomingBody::add(Bytes bytes) {
  if (buffer_.empty())
    buffer_ = std::move(bytes);
  else
    buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
  deliver();
}

void IncomingBody::end(Result<void> outcome) {
  outcome_ = std::move(outcome);
  deliver();
}

void IncomingBody::deliver() {
  if (!reader_ || (buffer_.empty() && !outcome_)) return;
  Result<Slice> piece = Slice(share(std::exchange(buffer_, {})));
  if (outcome_ && !outcome_->ok()) piece = outcome_->error();
  executor_.post(
      [reader = std::exchange(reader_, nullptr), piece = std::move(piece)] { reader(piece); });
}

}  // namespace syncline::transport

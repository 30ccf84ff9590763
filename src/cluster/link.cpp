#include "cluster/link.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "cluster/tuning.hpp"
#include "encoding/lib0.hpp"

namespace syncline::cluster {

Link::~Link() {
  std::size_t bytes = 0;
  for (const Outgoing& frame : outgoing_) bytes += frame.backlog_bytes;
  backlog_.remove_exported(bytes);
}

// ---- sending ----

void Link::push(ByteView message, bool slows_writers) {
  std::array<std::uint8_t, encoding::kVarUintMax> length{};
  write({length.data(), encoding::put_var_uint(length.data(), message.size())});
  write(message);
  if (!slows_writers) return;
  outgoing_.back().backlog_bytes += message.size();
  backlog_.add_exported(message.size());
}

void Link::write(ByteView bytes) {
  while (!bytes.empty()) {
    if (last_number_ == sealed_ || outgoing_.back().content.size() == kChunkBytes)
      outgoing_.push_back({++last_number_, clock_.now()});
    Bytes& content = outgoing_.back().content;
    const ByteView part = bytes.first(std::min(bytes.size(), kChunkBytes - content.size()));
    content.insert(content.end(), part.begin(), part.end());
    bytes = bytes.subspan(part.size());
  }
}

void Link::flush() {
  if (in_flight_ == 0) progress_at_ = clock_.now();
  while (in_flight_ < outgoing_.size() && in_flight_bytes_ < kLinkWindowBytes) {
    const Outgoing& frame = outgoing_[in_flight_++];
    in_flight_bytes_ += frame.content.size();
    sealed_ = std::max(sealed_, frame.number);
    transmit(frame.number, frame.content);
  }
}

void Link::transmit(std::uint64_t number, ByteView content) {
  if (!backlog_.local_output_full()) {
    confirmed_ = received_;
    unconfirmed_bytes_ = 0;
    owes_confirmation_ = false;
  }
  transmit_({.number = number, .confirmed = confirmed_, .content = content});
}

void Link::remove_confirmed(std::uint64_t upto) {
  std::size_t backlog_bytes = 0;
  while (!outgoing_.empty() && outgoing_.front().number <= std::min(upto, sealed_)) {
    if (in_flight_ > 0) {
      --in_flight_;
      in_flight_bytes_ -= outgoing_.front().content.size();
    }
    backlog_bytes += outgoing_.front().backlog_bytes;
    outgoing_.pop_front();
    progress_at_ = clock_.now();
  }
  flush();
  backlog_.remove_exported(backlog_bytes);
}

void Link::tick() {
  if (in_flight_ > 0 && clock_.now() >= progress_at_ + kLinkResend) {
    in_flight_ = in_flight_bytes_ = 0;
    flush();
  }
  if (owes_confirmation_ && !backlog_.local_output_full()) transmit(0, {});
}

bool Link::stalled() const {
  return !outgoing_.empty() && clock_.now() >= outgoing_.front().queued_at + kLinkStalled;
}

// ---- receiving ----

std::vector<Bytes> Link::receive(const LinkFrame& frame) {
  remove_confirmed(frame.confirmed);
  if (frame.number == 0) return {};
  // A duplicate is confirmed too, because the first confirmation may be lost.
  owes_confirmation_ = true;
  if (frame.number > received_ + 1)
    early_.try_emplace(frame.number, frame.content.begin(), frame.content.end());
  if (frame.number != received_ + 1) return {};
  accept(frame.content);
  while (early_.contains(received_ + 1)) accept(early_.extract(received_ + 1).mapped());
  if (unconfirmed_bytes_ >= kLinkWindowBytes / 8 && !backlog_.local_output_full()) transmit(0, {});
  return take_messages();
}

void Link::accept(ByteView content) {
  ++received_;
  unconfirmed_bytes_ += content.size();
  incomplete_.insert(incomplete_.end(), content.begin(), content.end());
}

std::vector<Bytes> Link::take_messages() {
  std::vector<Bytes> messages;
  std::size_t taken = 0;
  for (encoding::Reader reader(incomplete_); !reader.at_end(); taken = reader.position()) {
    const ByteView message = reader.var_bytes();
    if (reader.failed()) break;
    messages.emplace_back(message.begin(), message.end());
  }
  // A new buffer, so that a large message does not leave its capacity behind.
  if (taken > 0)
    incomplete_ =
        Bytes(incomplete_.begin() + static_cast<std::ptrdiff_t>(taken), incomplete_.end());
  return messages;
}

}  // namespace syncline::cluster

#include "ssb/frame_stream.hpp"

#include <algorithm>

#include "ssb/tuning.hpp"

namespace syncline::ssb {

FrameStream::FrameStream(const Crypto& crypto, SecuredStream secured, std::size_t frame_bytes_max,
                         Events& events)
    : stream_(std::move(secured.stream)),
      events_(events),
      writer_(crypto, secured.outcome.send),
      reader_(crypto, secured.outcome.receive),
      decoder_(frame_bytes_max),
      early_bytes_(std::move(secured.early_bytes)),
      traffic_(secured.traffic) {
  crypto.wipe(secured.outcome.send.key);
  crypto.wipe(secured.outcome.receive.key);
}

void FrameStream::start() {
  stream_->set_events(this);
  on_bytes(std::exchange(early_bytes_, {}));
}

void FrameStream::send(const RpcFrame& frame) {
  if (closed_) return;
  // The header shares a box with the start of the body, since each box costs 34 bytes.
  const ByteView body = frame.body.bytes;
  const ByteView front = body.first(std::min(body.size(), kBoxBytesMax - kRpcHeaderBytes));
  Bytes first(kRpcHeaderBytes + front.size());
  std::ranges::copy(front, std::ranges::copy(encode_rpc_header(frame), first.begin()).out);
  Bytes boxes;
  boxes.reserve(body.size() + body.size() / 100 + 100);
  writer_.write(first, boxes);
  writer_.write(body.subspan(front.size()), boxes);
  write(std::move(boxes));
}

bool FrameStream::congested() const { return queued_bytes() >= tuning::kCongestedBytes; }

void FrameStream::pause(bool paused) {
  if (!closed_) stream_->pause(paused);
}

void FrameStream::close() {
  if (closed_) return;
  send(RpcFrame{});
  Bytes goodbye;
  writer_.finish(goodbye);
  write(std::move(goodbye));
  closed_ = true;
  stream_->finish();
  // Unread input would turn the close into a reset, which can discard the queue.
  stream_->pause(false);
}

void FrameStream::on_bytes(ByteView bytes) {
  if (closed_) return;
  traffic_.bytes_received += bytes.size();
  const Result<void> delivered = deliver(bytes);
  if (!delivered.ok() && !closed_) events_.on_broken(delivered.error().message());
}

Result<void> FrameStream::deliver(ByteView bytes) {
  const auto goodbye = [] { return Error(Code::kUnavailable, "the peer closed the connection"); };
  Bytes plain;
  SYNCLINE_TRY(reader_.read(bytes, plain));
  decoder_.feed(plain);
  while (!closed_) {
    SYNCLINE_TRY_ASSIGN(frame, decoder_.next());
    if (!frame) break;
    if (frame->request != 0) {
      events_.on_frame(*frame);
    } else if (frame->body.bytes.empty()) {
      return goodbye();
    }
  }
  if (reader_.finished()) return goodbye();
  return {};
}

void FrameStream::on_drained() {
  if (!closed_ && std::exchange(was_congested_, false)) events_.on_drained();
}

void FrameStream::on_closed(const std::string& why) {
  if (!closed_) events_.on_broken(why);
}

void FrameStream::write(Bytes boxes) {
  traffic_.bytes_sent += boxes.size();
  stream_->write(share(std::move(boxes)));
  was_congested_ = was_congested_ || congested();
}

}  // namespace syncline::ssb

#include "host/upload.hpp"

#include <string>
#include <utility>

#include "host/tuning.hpp"

namespace syncline::host {

Result<std::optional<Bytes>> Upload::add(const bus::Piece& piece) {
  if (frame_.size() + piece.bytes.size() > budget_.frame_bytes_max) {
    take();
    return Error(Code::kTooLarge, "the upload exceeds the limit of " +
                                      std::to_string(budget_.frame_bytes_max) + " bytes");
  }
  if (budget_.used + piece.bytes.size() > tuning::kUploadsBytesMax) {
    take();
    return Error(Code::kUnavailable, "too many large uploads are in progress: try again later");
  }
  if (!transport::grow_buffer(frame_, frame_.size() + piece.bytes.size(),
                              piece.last ? 0 : budget_.frame_bytes_max, budget_.gate)) {
    take();
    return Error(Code::kUnavailable, transport::kNoBufferReason);
  }
  budget_.used += piece.bytes.size();
  frame_.insert(frame_.end(), piece.bytes.begin(), piece.bytes.end());
  return piece.last ? std::optional(take()) : std::nullopt;
}

Bytes Upload::take() {
  budget_.used -= frame_.size();
  return std::exchange(frame_, {});
}

}  // namespace syncline::host

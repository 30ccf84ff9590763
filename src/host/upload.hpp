// Reassembles a sync-api frame that a client uploads as `piece` messages. The room sees the frame
// only when it is whole, so a large transaction is accepted or rejected as one.
#pragma once

#include <atomic>
#include <cstddef>
#include <optional>

#include "bus/message.hpp"
#include "transport/buffer_gate.hpp"

namespace syncline::host {

/// The memory that the unfinished uploads of one hub may take. Thread: any.
struct UploadBudget {
  /// Of one frame; announced in `welcome` as `upload_bytes`.
  std::size_t frame_bytes_max = 0;
  /// Of all unfinished frames.
  std::atomic<std::size_t> used = 0;
  transport::BufferGate gate = {};
};

/// The upload of one session. Thread: the session's executor.
class Upload {
 public:
  /// `budget` must outlive the upload.
  explicit Upload(UploadBudget& budget) : budget_(budget) {}
  ~Upload() { take(); }
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  /// Appends a piece, and returns the frame after the last one. Errors, which discard the upload:
  /// kTooLarge (the frame passes its limit), kUnavailable (other uploads use up the budget, or its
  /// gate refuses).
  Result<std::optional<Bytes>> add(const bus::Piece& piece);

 private:
  Bytes take();

  UploadBudget& budget_;
  Bytes frame_;
};

}  // namespace syncline::host

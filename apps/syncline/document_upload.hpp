// Brings one Yjs document to a hub: creates its object, or merges what the object lacks.
#pragma once

#include <functional>
#include <string>

#include "sync/syncer.hpp"

namespace syncline::command {

enum class UploadOutcome { kCreated, kMerged, kUnchanged };

struct DocumentUpload {
  std::string url;
  /// In format 1.
  Bytes update;
  /// Of a new object.
  Value access;
  /// Called once, when the hub has stored or rejected the document and the syncer has dropped its
  /// copy. A rejected merge is reported through the syncer's on_rejected hook instead.
  sync::Done<UploadOutcome> done;
};

/// Thread: the syncer's executor. REQUIRES: no other upload to that URL is running.
void start_upload(sync::Syncer& syncer, DocumentUpload request);

}  // namespace syncline::command

// The options of DataObject::upload(), attach(), download() and file_url() (docs/guides/files.md).
#pragma once

#include <cstdint>
#include <string>

#include "syncline/callback.hpp"

namespace syncline {

struct TransferProgress {
  /// The bytes that the hub has stored, or that have arrived from it.
  std::uint64_t bytes = 0;
  std::uint64_t total = 0;
};

struct UploadOptions {
  /// The media type, such as "image/jpeg". Empty means "application/octet-stream".
  std::string type{};
  /// Runs as a callback of the syncer, after each part.
  Callback<void(const TransferProgress&)> on_progress{};
};

struct AttachOptions {
  /// As in UploadOptions.
  std::string type{};
  /// Whether the bytes stay in the data file after the upload.
  bool keep = false;
};

struct DownloadOptions {
  /// Runs as a callback of the syncer, after each part.
  Callback<void(const TransferProgress&)> on_progress{};
  /// Whether the bytes stay in the data file, for use offline.
  bool keep = false;
};

struct FileUrlOptions {
  /// The name under which a browser saves the file.
  std::string name{};
};

}  // namespace syncline

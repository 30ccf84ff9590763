// Uploads: encrypts and stores the files that local clients upload to peer:// objects.
//
// A file exists for others once its entry is durable, which is the last step. An upload does not
// depend on the object's room, so it survives a rebuild.
#pragma once

#include <map>

#include "bus/message.hpp"
#include "peer/files/file_catalog.hpp"

namespace syncline::peer {

/// What the secret of a file entry holds.
struct FileSecret {
  ssb::Key key{};
  std::string type;
};
/// Returns nothing if this peer lacks the object's key.
std::optional<FileSecret> open_secret(const Object& object, const FileEntry& entry);

/// Each call answers its message, unless it returns an error. Thread: the context's executor.
class Uploads {
 public:
  Uploads(Context& context, FileCatalog& catalog) : context_(context), catalog_(catalog) {}

  /// These two REQUIRE that this peer may write the object.
  Result<void> begin(const bus::Message& message, const Object& object);
  /// Takes a `write` or a `finish`.
  Result<void> advance(const bus::Message& message, Object& object);
  void abort(const bus::Message& message);

 private:
  struct Upload {
    std::string url;
    bus::Address session;
    FileSecret secret;
    std::uint64_t announced_bytes = 0;
    std::uint64_t bytes = 0;
    Handle timeout = {};
  };

  Result<void> write(const bus::Message& message, const FileName& name, Upload& upload);
  void finish(const bus::Message& message, Object& object, const FileName& name);
  /// Signs and stores the entry of a complete upload.
  void publish(Object& object, const FileName& name, const Upload& upload, Done<> done);
  /// Whether the upload may grow to `bytes`.
  Result<void> check_size(const FileName& name, const std::string& url, std::uint64_t bytes) const;
  /// Returns a callback of the store that answers `message`, and ends the upload after an error.
  Done<> answering(const bus::Message& message, const FileName& name, bus::Body reply);
  void end(const FileName& name);

  Context& context_;
  FileCatalog& catalog_;
  std::map<FileName, Upload> uploads_;
  CallbackScope scope_;
};

}  // namespace syncline::peer

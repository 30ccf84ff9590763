// FileGateway: answers the file requests of local clients for peer:// objects, as a hub's room
// does.
#pragma once

#include "peer/files/file_fetcher.hpp"
#include "peer/files/uploads.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class FileGateway {
 public:
  FileGateway(Context& context, FileCatalog& catalog, FileFetcher& fetcher)
      : context_(context), catalog_(catalog), fetcher_(fetcher), uploads_(context, catalog) {}

  /// Answers a bus::File, unless it returns an error. `object` is null if it is not here.
  Result<void> receive(const bus::Message& message, Object* object);

 private:
  /// Answers a `describe` or a `read`, and waits for other peers if it has to.
  Result<void> look_up(const bus::Message& message, Object& object);
  /// REQUIRES: the file is here as far as the request needs it.
  Result<void> read(const bus::Message& message, const Object& object, const FileEntry& entry);
  Result<void> remove(const bus::Message& message, const Object& object);
  Value list(const Object& object, const std::string& after) const;

  Context& context_;
  FileCatalog& catalog_;
  FileFetcher& fetcher_;
  Uploads uploads_;
  CallbackScope scope_;
};

}  // namespace syncline::peer

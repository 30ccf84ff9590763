// FileGossip: replicates the file entries, and tells the neighbours which files this peer has.
//
// When a link opens or the members change, both sides compare an object's files. After that, each
// sends what changes.
#pragma once

#include <map>
#include <set>

#include "peer/files/file_fetcher.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class FileGossip {
 public:
  FileGossip(Context& context, Objects& objects, Links& links, FileCatalog& catalog,
             FileFetcher& fetcher);

 private:
  /// The files to tell one neighbour about, and whether it needs the entry of each.
  using Due = std::map<FileName, bool>;

  bool shares(const PublicKey& neighbour, const Object& object) const;
  /// Whether a neighbour fetches all of the object's files by itself.
  bool has_keeper(const Object& object) const;
  /// `urges`: whether the neighbours are to fetch this peer's unsent files.
  FileState state_of(const File& file, bool urges) const;
  FileNews list_of(const Object& object) const;
  Digest digest_of(const Object& object) const;

  void on_open(const PublicKey& neighbour);
  void on_closed(const PublicKey& neighbour);
  void on_changed(const Object& object, const Change& change);
  void compare_later(const ObjectId& object);
  /// Makes both sides send what the other lacks.
  void compare(const Object& object);

  void receive(const PublicKey& neighbour, const FileDigest& digest);
  void receive(const PublicKey& neighbour, const FileNews& news);
  void answer_list(const PublicKey& neighbour, const FileNews& list);
  Result<void> receive_entry(const PublicKey& neighbour, const Object& object,
                             const FileNews::Item& item);
  bool accepts(const PublicKey& neighbour, const Object& object, const FileEntry& entry) const;

  void announce(const FileName& name, bool with_entry);
  void queue(const PublicKey& neighbour, const FileName& name, bool with_entry);
  void send_due(const PublicKey& neighbour);

  Context& context_;
  Objects& objects_;
  Links& links_;
  FileCatalog& catalog_;
  FileFetcher& fetcher_;
  std::map<PublicKey, Due> due_;
  Handle sending_;
  std::map<ObjectId, Handle> retries_;
};

}  // namespace syncline::peer

// FileCatalog: the file entries of all objects, and how much of each file is stored here.
//
// It shows only what is durable. An entry is stored under a key of its own, and the sealed parts in
// a stored::FileStore. The peer's storage fails an append together with all later ones, so a file's
// parts never have a gap.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "peer/files/file_entry.hpp"
#include "peer/objects.hpp"
#include "stored/files/file_store.hpp"

namespace syncline::peer {

struct File {
  FileEntry entry;
  /// Whether space is taken for the content, and whether all of it is durable.
  bool has_begun = false;
  bool is_held = false;
  /// The durable parts, and those that were passed to the storage.
  std::uint64_t stored_parts = 0;
  std::uint64_t written_parts = 0;
};

struct ObjectFiles {
  /// With the dropped ones.
  std::map<FileId, File> all;
  /// The own entries that no other peer has confirmed. An add needs its content confirmed.
  std::set<FileId> unsent;
  /// The number and size of the files that are not dropped.
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  /// What the entries and the begun files take on this peer.
  std::uint64_t stored_bytes = 0;
};

enum class FileEvent {
  kEntry,      ///< a new entry is durable
  kPart,       ///< a further part is durable
  kHeld,       ///< the last one is
  kFailed,     ///< a part could not be stored
  kConfirmed,  ///< it has left `unsent`
  kGone,       ///< the entry is forgotten, or the former content has been erased
};

/// Callbacks run in a later turn. Thread: the context's executor.
class FileCatalog {
 public:
  using Observer = std::function<void(const FileName&, FileEvent)>;

  FileCatalog(Context& context, Objects& objects);

  /// Also erases what interrupted uploads have left. Errors: those of the storage.
  void load(Done<> done);
  /// `observer` must stay valid while tasks run, and must not change the catalog.
  void observe(Observer observer) { observers_.push_back(std::move(observer)); }

  const ObjectFiles& of(const ObjectId& object) const;
  /// Null without an entry.
  const File* find(const FileName& name) const;
  /// Whether `entry` would change something. A drop wins over an add.
  bool is_news(const FileEntry& entry) const;
  /// REQUIRES: the object is here.
  stored::FileStore store_of(const ObjectId& object) const;

  /// Stores a verified entry of another peer.
  void add_received(FileEntry entry, Done<> done) { put(std::move(entry), false, std::move(done)); }
  /// Signs and stores an entry. REQUIRES: for an add, the file is complete in store_of().
  void add_own(FileEntry entry, Done<> done);
  /// Records that another peer has stored an own entry, with its content.
  void confirm(const FileName& name);

  /// Whether an earlier content of the file is still being erased.
  bool is_erasing(const FileName& name) const { return erasing_.contains(name); }
  /// Takes the space for a file's content. REQUIRES: an add that is neither held nor being erased.
  void begin(const FileName& name);
  /// Stores the verified part after those that are written. REQUIRES: begin().
  void append_part(const FileName& name, Bytes sealed);

  /// Erases the entry and the content on this peer only.
  void forget(const FileName& name);
  void forget_all(const ObjectId& object);

 private:
  void load_entries(const std::vector<storage::ListEntry>& keys);
  void load_contents(const std::vector<storage::ListEntry>& keys, Done<> done);
  void put(FileEntry entry, bool is_own, Done<> done);
  void write_entry(const FileEntry& entry, bool is_unsent, Done<> done);
  void erase_entry(const FileEntry& entry);
  void erase_content(const FileName& name);
  void complete_if_written(const FileName& name);
  /// Returns a callback of the store, which runs `next` if the content has not been erased.
  Done<> when_written(const FileName& name, std::function<void(File&)> next);
  /// Replaces the file, or removes it for null, and keeps the totals.
  void set(const FileName& name, const File* file);
  /// Handles a deletion, and the drops of writers that have lost their role.
  void review(const Object& object);
  void notify(const FileName& name, FileEvent event) const;

  Context& context_;
  Objects& objects_;
  std::map<ObjectId, ObjectFiles> files_;
  std::set<FileName> erasing_;
  std::vector<Observer> observers_;
  CallbackScope scope_;
};

}  // namespace syncline::peer

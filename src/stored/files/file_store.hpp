// FileStore: the stored files of one object.
//
// A file is a record and its parts, each under a key of its own in the storage that holds the
// objects. So every storage, backup and repair handles files without knowing about them. The record
// is stored before the first part and erased after the last, and says whether the file is complete.
// The keys contain the object's incarnation, so an object that is created again has no files.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/storage.hpp"
#include "stored/head.hpp"

namespace syncline::stored {

/// Value type.
struct FileRecord {
  /// Of its object.
  std::string url;
  /// False while the file is uploaded or erased.
  bool complete = false;
  std::uint64_t size = 0;
  std::string type = {};
  std::string by = {};
  std::int64_t created_ms = 0;

  std::uint64_t parts() const;
  Bytes encode() const;
  /// Returns nullopt for an erased record. Errors: kMalformed, or kUnavailable for a newer format.
  static Result<std::optional<FileRecord>> decode(ByteView bytes);
};

/// What the key of a record or a part names.
struct FileKey {
  std::string incarnation;
  std::string file;

  /// REQUIRES: storage::is_file_key(key).
  static FileKey parse(std::string_view key);
  std::string record() const;
  std::string part(std::uint64_t number) const;
};

/// Returns the head of a part that a restore stores at `now_ms`. Its file's record comes last.
Bytes restored_part_head(std::int64_t now_ms);
/// Whether a part with this head may still get its record from a restore.
bool awaits_restored_record(ByteView part_head, std::int64_t now_ms);

/// The starts of all keys that the files of an object have.
std::vector<std::string> file_prefixes(const std::string& incarnation);

/// Value type; an operation goes on when the value is gone. Callbacks come in a later turn, and
/// their errors may be shown to clients. Thread: the storage's executor.
class FileStore {
 public:
  template <typename T>
  using Done = std::function<void(Result<T>)>;
  /// By the files' IDs.
  using Records = std::map<std::string, FileRecord>;

  FileStore(storage::Storage& storage, Origin object)
      : storage_(&storage), object_(std::move(object)) {}

  /// Fails if `bytes` more would use the storage's reserve for edits.
  Result<void> check_space(std::uint64_t bytes) const;

  void list(Done<Records> done) const;
  /// In a cluster, an earlier owner of the object can no longer change the record afterwards.
  void load(const std::string& file, Done<std::optional<FileRecord>> done) const;
  void store(const std::string& file, const FileRecord& record, Done<void> done) const;
  /// REQUIRES: the record and all earlier parts are stored.
  void store_part(const std::string& file, std::uint64_t number, Bytes bytes,
                  Done<void> done) const;
  /// Returns no bytes for a part that does not exist.
  void load_part(const std::string& file, std::uint64_t number, Done<SharedBytes> done) const;

  /// Marks the file as incomplete and calls `marked`, which may be null. Then it frees the space,
  /// and calls `ended` in any case.
  void erase(
      const std::string& file, Done<void> marked = nullptr,
      std::function<void()> ended = [] {}) const;
  /// REQUIRES: this hub owns the object, and the file is not being uploaded. Calls `ended` in any
  /// case.
  void erase_if_incomplete(const std::string& file, std::function<void()> ended = [] {}) const;
  /// Erases all files of a deleted object, one after another. Stops if the object is restored.
  void erase_all() const;
  /// Erases the keys of a file whose record is missing or empty. Calls `ended` in any case.
  void erase_if_orphaned(const std::string& file, std::function<void()> ended) const;

 private:
  struct Erasure {
    /// The last one is being erased.
    std::vector<std::string> files;
    std::function<void()> ended = [] {};
    bool is_of_deleted_object = false;
  };

  FileKey key_of(const std::string& file) const { return {object_.incarnation, file}; }
  void append(std::vector<storage::Record> records, Done<void> done) const;
  /// In a peer's storage, an append also fails with another object's rejected edit.
  void append_with_retries(const std::vector<storage::Record>& records, int retries,
                           Done<void> done) const;
  /// Erases the parts of the last file, its record, and then the other files.
  void erase_content(Erasure erasure) const;
  /// Continues that with the parts below `end`.
  void erase_parts(Erasure erasure, std::uint64_t end) const;
  void erase_batch(Erasure erasure, std::uint64_t end) const;
  /// Logs `cause`, and returns the error for a client.
  Error failure(const Error& cause) const;

  storage::Storage* storage_;
  Origin object_;
};

}  // namespace syncline::stored

// FileCheck: finds the files that lack parts, for `syncline check`.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stored/files/file_store.hpp"

namespace syncline::stored {

/// Takes the stored keys in any order. Value type.
class FileCheck {
 public:
  void add_object(const Head& head);
  /// REQUIRES: storage::is_file_key(key). Errors: as FileRecord::decode().
  Result<void> add_key(const std::string& key, const storage::Stored& stored);

  /// Returns the first missing part of each complete file of an object that exists.
  std::vector<std::string> missing_parts() const;
  /// Returns the URL of the object that a key belongs to, if that exists.
  std::optional<std::string> object_of(const std::string& key) const;

 private:
  /// URLs by incarnation.
  std::map<std::string, std::string> objects_;
  /// By key.
  std::map<std::string, FileRecord> records_;
  std::map<std::string, std::size_t> part_bytes_;
};

}  // namespace syncline::stored

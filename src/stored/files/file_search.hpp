// FileSearch: finds out which file IDs occur in a document or its versions.
//
// An ID counts wherever its digits stand in a row: in a value, a key, an attribute, a link or a
// text.
#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::stored {

/// Value type. Thread: any.
class FileSearch {
 public:
  using Ids = std::set<std::string, std::less<>>;

  explicit FileSearch(const std::vector<std::string>& files)
      : missing_(files.begin(), files.end()) {}

  /// Searches all roots, without their deleted content.
  Result<void> search(const crdt::Doc& doc);
  /// Searches what `update` (v1) has changed. REQUIRES: it was the last one applied to `doc`.
  Result<void> search_change(const crdt::Doc& doc, ByteView update);

  /// The IDs that were not found so far.
  const Ids& missing() const { return missing_; }

 private:
  void search_bytes(std::string_view bytes);

  Ids missing_;
};

}  // namespace syncline::stored

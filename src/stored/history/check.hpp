// HistoryCheck: verifies the histories in a database, for `syncline check`.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stored/history/archive.hpp"

namespace syncline::stored {

/// Takes all objects and history parts of one database, in any order.
class HistoryCheck {
 public:
  void add_object(const Head& head);
  /// Decodes the part. Errors: kMalformed, or kUnavailable for a newer format.
  Result<void> add_part(const std::string& key, const storage::Stored& stored);

  /// The keys of the parts that objects need, and that were not added or hold another part.
  std::vector<std::string> missing_parts() const;
  /// The URL of the object whose history has the part `key`; nullopt if it was not added.
  std::optional<std::string> object_of(const std::string& key) const;

 private:
  struct Object {
    std::string url;
    std::uint64_t archived = 0;
  };

  /// By incarnation.
  std::map<std::string, Object> objects_;
  /// By key, without their content.
  std::map<std::string, HistoryPart> parts_;
};

}  // namespace syncline::stored

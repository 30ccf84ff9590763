// The option --only of `backup` and `restore`: selects objects, and sends them to a running hub.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "adapters/sqlite/findings.hpp"
#include "commands.hpp"

namespace syncline::command {

/// Selects the objects that match `pattern`, with their subdocuments, histories and files, and the
/// tombstones of deleted ones. Throws Usage; the selection throws if it has no object.
adapters::KeySelection select_objects(const std::string& pattern);

/// The keys to send, without their content.
struct RestorePlan {
  struct Object {
    /// The head, and the last sequence number as `upto`.
    storage::Stored outline;
    std::string incarnation;
    bool has_parent = false;
    std::size_t bytes = 0;
    /// Empty if it is intact.
    std::string damage;
  };
  struct Attachments {
    std::vector<std::string> history;
    /// The number of parts of each complete file, by its ID.
    std::map<std::string, std::uint64_t> files;
    std::size_t largest_bytes = 0;
  };

  /// REQUIRES: the key has been verified.
  void add(const std::string& key, const storage::Stored& stored);

  /// By URL.
  std::map<std::string, Object> objects;
  /// The heads of deleted objects, by URL.
  std::map<std::string, Bytes> tombstones;
  /// By incarnation.
  std::map<std::string, Attachments> attachments;
};

/// Prints a summary, and returns the exit status.
int send_objects(const Restore& arguments, const std::string& backup, const RestorePlan& plan);

/// Tells the operator that restored objects have their former rights.
void note_restored_rights();

}  // namespace syncline::command

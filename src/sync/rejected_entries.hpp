// RejectedEntries: the rejected edits in a syncer's data file, until the program resumes or
// discards them. They outlive the replicas of their objects.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sync/queue/kept.hpp"
#include "syncline/conflict.hpp"

namespace syncline::sync {

/// Mirrors the journals, which its callers write. URLs are canonical.
/// Thread: its syncer's executor.
class RejectedEntries {
 public:
  /// Adds the edits that the data file has for `url`.
  void restore(const std::string& url, const Kept& kept);
  void add(const std::string& url, RejectedEntry edit);
  /// Returns null if there is no such edit. The result is valid until that edit is removed.
  const RejectedEntry* find(const std::string& url, std::uint64_t id) const;
  /// Returns false if there is no such edit.
  bool remove(const std::string& url, std::uint64_t id);
  /// Removes all edits of `url`, and returns the journal entries that release them.
  std::vector<JournalEntry> remove_all(const std::string& url);
  std::size_t size() const;
  /// Returns all edits, ordered by URL and ID. `author` is the syncer's identity.
  std::vector<RejectedEdit> list(const std::string& author) const;

 private:
  std::map<std::string, std::map<std::uint64_t, RejectedEntry>> by_url_;
};

}  // namespace syncline::sync

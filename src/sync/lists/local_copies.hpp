// LocalCopies: tells local-first lists which copies on this device are ahead of the hub's entries.
// It stores one small note for each copy, so that a list need not read them all.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sync/offline/stored_requests.hpp"

namespace syncline::sync {

/// Value type.
struct CopyNote {
  /// When the copy last changed, by this device's clock.
  std::int64_t time_ms = 0;
  /// Whether that change was the object's deletion.
  bool is_gone = false;
  /// Whether a kept list has stored the copy, and the program has never opened it.
  bool is_cache = false;
  /// These three are those of its entry in a list. `version` is one that the copy is known to have.
  std::int64_t created_ms = 0;
  std::int64_t changed_ms = 0;
  Value version = {};
};

/// Identity. Thread: its syncer's executor.
class LocalCopies {
 public:
  enum class Change { kNone, kLocal, kRemote, kGone };
  using Listener = std::function<void(const std::vector<std::string>& urls)>;

  LocalCopies(const LocalPorts& ports, const StoredRequests& requests);

  /// Errors: as RecordTable::read().
  void read(Finished done);
  /// Begins to note changes.
  void start();
  void close() { scope_.close(); }
  /// Calls `listener` with the URLs that were touched in a turn, until the handle ends.
  Handle observe(Listener listener);

  /// Notes that the copy, or its unsent work, may have changed.
  void touch(const std::string& url, Change change = Change::kNone);
  /// Notes that the device no longer has the copy.
  void forget(const std::string& url);

  const std::map<std::string, CopyNote>& notes() const { return notes_; }
  const CopyNote& note(const std::string& url) const;
  void set_note(const std::string& url, CopyNote note);
  /// Notes that the program uses the copy. Returns whether it was a cache.
  bool claim(const std::string& url);

  /// Whether the copy is ahead of an entry that was current at `since_ms`.
  bool is_ahead(const std::string& url, std::int64_t since_ms) const {
    return own_.contains(url) || note(url).time_ms > since_ms;
  }
  /// The URLs for which that holds.
  std::set<std::string> ahead_of(std::int64_t since_ms) const;
  bool is_gone(const std::string& url) const {
    return requests_.is_leaving(url) || note(url).is_gone;
  }

 private:
  bool is_unsent(const std::string& url) const;
  void report();
  void update(const std::string& url, Change change);

  const LocalPorts& ports_;
  const StoredRequests& requests_;
  RecordTable table_;
  std::map<std::string, CopyNote> notes_;
  /// The objects with work that the hub's lists may lack. One that the hub has acknowledged has a
  /// timer.
  std::map<std::string, Handle> own_;
  std::map<std::string, Change> touched_;
  std::map<std::uint64_t, Listener> listeners_;
  std::uint64_t last_listener_ = 0;
  bool is_started_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync

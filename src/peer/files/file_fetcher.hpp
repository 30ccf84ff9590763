// FileFetcher: downloads files from the neighbours that have them, and verifies each part.
//
// Relays and owners fetch every file. Other members fetch one when a local client or a neighbour
// asks for it. A download resumes behind its last durable part, with any neighbour.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "peer/files/file_catalog.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class FileFetcher {
 public:
  FileFetcher(Context& context, Objects& objects, Links& links, FileCatalog& catalog);

  /// Reports the files for which is_coming() or lacks_source() may have changed.
  void observe(std::function<void(const FileName&)> observer) {
    observers_.push_back(std::move(observer));
  }
  /// Whether the file is being downloaded from a neighbour that has all of it.
  bool is_coming(const FileName& name) const;
  /// Whether the file was asked for, and no neighbour offers it.
  bool lacks_source(const FileName& name) const;
  /// The files that are being downloaded.
  std::vector<FileName> downloads() const;

  /// Takes what a neighbour has stated about a file.
  void note(const PublicKey& neighbour, const FileName& name, FileState state);
  /// Whether the first `parts` parts of the file are here, or all if it has fewer. For 0, it is
  /// enough that a neighbour offers it.
  bool has(const FileName& name, std::uint64_t parts) const;
  /// Calls `done` in a later turn once has() holds. Errors: kNotFound "no_file"; kUnavailable
  /// "file_unavailable"; that of a full disk.
  void await(const FileName& name, std::uint64_t parts, Done<> done);

 private:
  struct Waiter {
    std::uint64_t parts = 0;
    Done<> done;
  };
  struct Missing {
    /// The neighbours that offer the file, and whether each has all of it.
    std::map<PublicKey, bool> sources;
    /// The source that has last stalled.
    std::optional<PublicKey> stalled;
    bool is_asked_for = false;
    /// Whether the neighbours were told that it lacks a source, since it last had one.
    bool has_urged = false;
    std::list<Waiter> waiters;
    Handle patience;
    /// Why the last source was given up.
    std::string fault;
  };
  struct Download {
    PublicKey source{};
    bool is_source_whole = false;
    std::uint64_t requested_parts = 0;
    /// The parts here, and the source's traffic, when the timer started.
    std::uint64_t parts_before = 0;
    std::uint64_t bytes_before = 0;
    Handle timer = {};
    Duration logged_at{};
  };

  void on_event(const FileName& name, FileEvent event);
  void on_closed(const PublicKey& neighbour);
  void receive(const PublicKey& neighbour, const FilePart& part);

  bool may_fetch(const ObjectId& id) const;
  /// REQUIRES: may_fetch().
  bool is_wanted(const File& file, const Missing& missing) const;
  /// Looks at the file again in a later turn.
  void review_soon(const FileName& name);
  void review_all(const ObjectId& object);
  void review(const FileName& name);
  void start_due();
  void start(const FileName& name, Missing& missing);
  Result<void> check_room(const Object& object, const File& file, const PublicKey& source) const;
  void request_parts(const FileName& name, Download& download);
  void watch_progress(const FileName& name, Download& download);
  void on_quiet(const FileName& name);
  void stop(const FileName& name);
  /// Tries the file again after a pause, or when a relay has room.
  void postpone(const FileName& name);

  void await_source(const FileName& name, Missing& missing);
  void fail_waiters(const FileName& name, const Error& error);
  Error unavailable(const FileName& name) const;

  Context& context_;
  Objects& objects_;
  Links& links_;
  FileCatalog& catalog_;
  std::map<FileName, Missing> missing_;
  std::set<FileName> unreviewed_;
  /// The wanted files that have a source and wait for their turn; those with waiters come first.
  std::set<FileName> urgent_;
  std::set<FileName> due_;
  std::set<FileName> postponed_;
  std::map<FileName, Download> downloads_;
  Handle review_;
  Handle retry_;
  std::vector<std::function<void(const FileName&)>> observers_;
};

}  // namespace syncline::peer

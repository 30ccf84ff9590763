// LocalWork: all that a syncer has on the device besides its copies: unsent files and deletions,
// stored lists, and notes about the copies.
#pragma once

#include <functional>
#include <string>

#include "sync/lists/local_copies.hpp"
#include "sync/lists/stored_lists.hpp"
#include "sync/offline/attachments.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class LocalWork {
 public:
  /// `transfers` must outlive it.
  LocalWork(LocalPorts ports, Transfers& transfers);

  /// Reads the data file. Errors: as RecordTable::read().
  void read(Finished done);
  /// Fails all calls in progress at once.
  void close(const Error& why);

  const LocalPorts& ports() const { return ports_; }
  StoredRequests& requests() { return requests_; }
  const StoredRequests& requests() const { return requests_; }
  Attachments& attachments() { return attachments_; }
  LocalCopies& copies() { return copies_; }
  StoredLists& lists() { return lists_; }

  /// Calls back when the stored requests are durable as they are now.
  void save(Finished done) { store_.save(std::move(done)); }
  /// Deletes an object by calling `at_hub`. A local-first syncer stores the deletion instead while
  /// the hub is out of reach, if it has the object from there.
  void remove(const std::string& url, std::function<void(Finished)> at_hub, Finished done);
  /// Drops all requests and files of an object.
  void forget(const std::string& url);
  /// Deletes a stored list that is not open, and then sweeps.
  void forget_list(const std::string& key, Finished done);
  /// Deletes the caches that no kept list has.
  void sweep(Finished done);
  void on_ended(const Replica& replica);

 private:
  /// Calls back with false if the device does not have the object from the hub.
  void store_deletion(const std::string& url, std::function<void(Result<bool>)> done);
  void find_target(const std::string& url, std::function<void(StoredRequest::Target)> done);
  /// Returns `done`, but close() calls it if nothing else has.
  Finished until_closed(Finished done);

  const LocalPorts ports_;
  RequestStore store_;
  StoredRequests requests_;
  Attachments attachments_;
  LocalCopies copies_;
  StoredLists lists_;
  std::map<std::uint64_t, Finished> open_calls_;
  std::uint64_t last_call_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync

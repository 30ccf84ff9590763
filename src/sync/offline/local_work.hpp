// LocalWork: all that a syncer has on the device besides its copies: unsent files and deletions,
// and the rows of its lists.
#pragma once

#include <functional>
#include <string>

#include "sync/lists/copy_rows.hpp"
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
  Rows& rows() { return rows_; }
  CopyRows& copy_rows() { return copy_rows_; }

  /// Calls back when the stored requests are durable as they are now, and the rows were written.
  void save(Finished done);
  /// Deletes an object by calling `at_hub`. A local-first syncer stores the deletion instead while
  /// the hub is out of reach, if it has the object from there.
  void remove(const std::string& url, std::function<void(Finished)> at_hub, Finished done);
  /// Drops all requests and files of an object.
  void forget(const std::string& url);
  void on_ended(const Replica& replica);
  /// Returns `done`, but close() calls it if nothing else has. Only its first call counts.
  Finished until_closed(Finished done);

 private:
  /// Calls back with false if the device does not have the object from the hub.
  void store_deletion(const std::string& url, std::function<void(Result<bool>)> done);
  void find_target(const std::string& url, std::function<void(StoredRequest::Target)> done);

  const LocalPorts ports_;
  RequestStore store_;
  StoredRequests requests_;
  Attachments attachments_;
  Rows rows_;
  CopyRows copy_rows_;
  std::map<std::uint64_t, Finished> open_calls_;
  std::uint64_t last_call_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync

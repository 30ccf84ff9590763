// Attachments: stores files on the device, and serves downloads from there.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sync/files/transfers.hpp"
#include "sync/offline/stored_requests.hpp"

namespace syncline::sync {

/// No call calls back from inside. Identity. Thread: its syncer's executor.
class Attachments {
 public:
  using Id = std::uint64_t;

  /// All must outlive it.
  Attachments(const LocalPorts& ports, RequestStore& store, StoredRequests& requests,
              Transfers& transfers)
      : ports_(ports), store_(store), requests_(requests), transfers_(transfers) {}

  /// Stores what `upload` reads, and queues it. Errors: kMalformed; those of a write to the object,
  /// of `read`, and of the storage.
  Id attach(Transfer upload, bool keep);
  /// As Transfers::start(), but it prefers the device's bytes. With `keep`, it stores them.
  Id download(Transfer transfer, bool keep);
  /// Downloads only from the device. Errors: kNotFound unless there is such a rejected file.
  Id read_rejected(Transfer transfer, std::uint64_t id);
  /// As Transfers::cancel().
  bool cancel(Id id);

  /// Deletes the bytes of a kept file, or lets an unsent one go after its upload.
  void forget(const std::string& url, const std::string& file, Finished done);
  /// Deletes a file at the hub and here. An unsent one is cancelled, also offline.
  void remove(const std::string& url, const std::string& file, Finished done);
  /// Fails all calls in progress at once.
  void close(const Error& why);

 private:
  struct Job {
    Transfer transfer;
    /// The request whose parts it writes or reads.
    std::uint64_t request = 0;
    /// Whether it has added that request, which a failure then removes.
    bool is_storing = false;
    /// Whether it is too late to cancel.
    bool is_finishing = false;
    std::uint64_t bytes = 0;
    std::optional<bus::FileDigest> digest = {};
    /// The download from the hub, if any, and its parts that are being stored.
    Transfers::Id download = 0;
    std::size_t open_parts = 0;
    Value about = {};
  };

  Id add(Transfer transfer);
  Job* find(Id id);
  /// Returns a callback that calls `next(job)` after a success, and ends the job after an error.
  template <typename Next>
  Finished then(Id id, Next next);
  void end(Id id, Result<Value> result);
  void fail_later(Id id, const Error& why);
  Result<void> check_attach(const Transfer& upload, bool keep) const;
  void store_next(Id id);
  void queue(Id id);
  void read_next(Id id);
  void fetch(Id id);
  void finish_keeping(Id id);

  const LocalPorts& ports_;
  RequestStore& store_;
  StoredRequests& requests_;
  Transfers& transfers_;
  std::map<Id, std::shared_ptr<Job>> jobs_;
  Id last_id_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync

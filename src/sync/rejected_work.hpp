// RejectedWork: the edits, files and deletions that wait for the program to resume or discard them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sync/copies/copies.hpp"
#include "sync/offline/stored_requests.hpp"

namespace syncline::sync {

/// The ID 0 stands for a copy that has stopped syncing. Identity. Thread: its syncer's executor.
class RejectedWork {
 public:
  /// All must outlive it.
  RejectedWork(ReplicaContext& context, Session& session, Copies& copies, StoredRequests& requests,
               StatusWatch& status)
      : context_(context),
        session_(session),
        copies_(copies),
        requests_(requests),
        status_(status) {}

  std::vector<RejectedEdit> list() const;
  /// Repeats an edit on the object as it is now, or lets a copy ask again. Errors: kNotFound, and
  /// what keeps the edit from being made.
  void resume(const std::string& typed, std::uint64_t id, Done<void> done);
  /// Drops an edit, or the local edits of a copy. Errors: kNotFound.
  void discard(const std::string& typed, std::uint64_t id, Done<void> done);

 private:
  void resume_now(const std::string& url, std::uint64_t id, const Done<void>& done);
  /// Subscribes first. It waits for a first attempt to connect until `deadline`.
  void resume_absent(const std::string& url, std::uint64_t id, Duration deadline, Done<void> done);

  ReplicaContext& context_;
  Session& session_;
  Copies& copies_;
  StoredRequests& requests_;
  StatusWatch& status_;
};

}  // namespace syncline::sync

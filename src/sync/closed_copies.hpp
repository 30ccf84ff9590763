// ClosedCopies: the objects that are in a syncer's data file, but not in its memory.
//
// A stored copy without a replica is closed. One that the program has closed keeps its replica
// until that has nothing left to send or decide.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "sync/replica.hpp"
#include "sync/replica_store.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class ClosedCopies {
 public:
  using Replicas = std::map<std::string, std::shared_ptr<Replica>>;
  using Callback = std::function<void(Result<void>)>;

  /// All must outlive it.
  ClosedCopies(ReplicaContext& context, ReplicaStore& store, Replicas& replicas)
      : context_(context), store_(store), replicas_(replicas) {}

  bool contains(const std::string& url) const {
    return !replicas_.contains(url) && store_.has_copy(url);
  }
  std::vector<std::string> urls() const;
  /// The number of copies that are being read.
  std::size_t loading() const { return loading_.size(); }
  /// That, and those that are in memory without the program.
  std::size_t in_transit() const { return loading() + unwanted_.size(); }

  /// Adds the replica of a stored copy.
  Replica& restore(const std::string& url, const Kept& kept);
  /// Gives a closed copy its replica, in a later turn. That is unloaded again unless `done` calls
  /// keep_open(). Errors: those of the storage. REQUIRES: contains(url).
  void load(const std::string& url, Callback done);
  /// Reads a closed copy, in a later turn, and leaves it closed. REQUIRES: contains(url).
  void peek(const std::string& url, std::function<void(const Result<Kept>&)> done);
  /// Deletes a closed copy with its edits, in a later turn, unless it was opened meanwhile or
  /// `is_meant` then returns false. REQUIRES: contains(url).
  void erase(const std::string& url, Callback done, std::function<bool()> is_meant = nullptr);
  void keep_open(const std::string& url) { unwanted_.erase(url); }
  /// Unloads a replica that the program does not have, once it has nothing left to do.
  void release(Replica& replica);
  /// As close(), but it unloads the replica with its unsent edits.
  void shelve(Replica& replica, const Error& why);
  /// Ends the program's object with `why`. REQUIRES: no callback of that object is running.
  void close(Replica& replica, const Error& why);
  /// Unloads, in a later turn, the unwanted replicas that have nothing left to do.
  void unload_later();
  /// Fails all loads at once, and posts nothing from then on.
  void fail_all(const Error& why);

 private:
  struct Waiting {
    std::vector<std::function<void(const Result<Kept>&)>> peeks;
    std::vector<Callback> loads;
  };

  /// Begins to read the copy, unless that is under way.
  Waiting& read(const std::string& url);
  bool is_idle(const Replica& replica) const;
  void unload(Replica& replica);
  void loaded(const std::string& url, const Result<Kept>& kept);

  ReplicaContext& context_;
  ReplicaStore& store_;
  Replicas& replicas_;
  std::map<std::string, Waiting> loading_;
  /// The replicas whose objects the program does not have.
  std::map<std::string, std::weak_ptr<Replica>> unwanted_;
  bool is_unload_posted_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync

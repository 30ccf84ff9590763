// Receipts: learns which of this peer's entries another peer has stored, and tells its neighbours
// the same about theirs.
#pragma once

#include <map>
#include <set>

#include "peer/files/file_catalog.hpp"
#include "peer/gossip/receipt_log.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Receipts {
 public:
  Receipts(Context& context, Objects& objects, const Settings& settings, Links& links,
           FileCatalog& files);

  void load(std::function<void()> done) { log_.load(std::move(done)); }

  /// The own entries that may be only on this machine. REQUIRES: a ready object.
  Holding unconfirmed(const Object& object) const;
  /// It also counts the own files.
  std::uint64_t count_unsent(const Object& object) const;
  /// See Context::sent_if_unsent.
  std::optional<std::map<LogId, Sequence>> sent_if_unsent(const Object& object) const;
  /// Stops counting the object's changes as unsent, because their author gives them up.
  void waive(const Object& object);
  /// Records that another peer or a pub has stored the entries.
  void confirm(const Holding& holding);
  /// Calls `done` once all edits so far are confirmed. Errors: kTimeout after `timeout`; kDenied
  /// "rejected" if some were undone; kGone; those of the storage.
  void when_sent(Object& object, Duration timeout, Done<> done);

 private:
  struct Waiter {
    Holding entries;
    std::vector<FileId> files;
    Done<> done;
    Handle timeout = {};
  };
  /// The open claims of one neighbour.
  struct Claims {
    std::map<ObjectId, Holding> open;
    std::size_t items = 0;
  };

  /// Whether the founder's entries count as this peer's.
  bool acts_as_founder(const Object& object) const;
  void on_changed(Object& object);
  void claim_soon(const ObjectId& id);
  void claim(const Object& object, const std::vector<PublicKey>& neighbours);
  void receive(const PublicKey& neighbour, const Claim& claim);
  void answer(const PublicKey& neighbour, Object& object);
  /// Returns nothing while the waiter has to go on.
  std::optional<Result<void>> outcome(const Object& object, Waiter& waiter) const;
  void wake(const Object& object);

  Context& context_;
  Objects& objects_;
  const Settings& settings_;
  Links& links_;
  FileCatalog& files_;
  ReceiptLog log_;
  std::set<ObjectId> unclaimed_;
  Handle timer_;
  std::multimap<ObjectId, Waiter> waiters_;
  std::map<PublicKey, Claims> claims_;
};

}  // namespace syncline::peer

// Writes: the only code that changes a room's document.
//
// An update, an import, an edit, a revert and a first state each become a Write, to which the
// access rules are applied (write.hpp). check() then applies the size limit, the change, the schema
// and the authorship, on a worker if that is costly. commit() logs the change and releases it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "room/members/presence_relay.hpp"
#include "room/replication.hpp"
#include "room/services.hpp"
#include "room/subdocuments.hpp"
#include "room/write/capacity.hpp"
#include "room/write/pending_updates.hpp"
#include "room/write/tenant_space.hpp"
#include "room/write/write.hpp"

namespace syncline::stored {
struct PastVersion;
}

namespace syncline::room {

/// Identity. Thread: the room's executor, except where noted.
class Writes {
 public:
  /// Receives the rooms of the subdocuments that a write adds, before the write is logged.
  using OnSubdocuments = std::function<void(const std::vector<std::string>& urls, const Namer& by)>;
  /// The second argument is the sender's standing under the access rules.
  using Judge = std::function<Result<Write>(const bus::Message&, const Writer&)>;
  using Reply = std::function<void(const bus::Message&, const Result<Write>&)>;

  /// `room` and `presence` must outlive it.
  Writes(const RoomServices& room, const PresenceRelay& presence, OnSubdocuments on_subdocuments);
  ~Writes();
  Writes(const Writes&) = delete;
  Writes& operator=(const Writes&) = delete;

  // Each of these may start a job. REQUIRES: as for JobQueue::run().
  void update(const bus::Message& message, const bus::Update& update);
  void edit(const bus::Message& message, const bus::Edit& edit);
  /// `damaged` makes the reply from the reason why `target` cannot be read.
  void revert(const bus::Message& message, const stored::PastVersion& target,
              const access::Selection& only, std::function<Error(const Error&)> damaged);
  /// Logs the head and the first state of a new object, then calls `done` with `message`.
  void create(const bus::Message& message, std::optional<crdt::Update> initial,
              std::function<void(const bus::Message&)> done);
  /// Applies durable updates of other hosts without validation, then calls `done`, unless the room
  /// has ended.
  void apply_remote(std::vector<bus::Part> updates, std::function<void(Unmerged)> done);
  /// Runs the write of a caller that need not be subscribed. If it is accepted, `before_log` may
  /// change the head, which then goes to the log in the same append.
  void run_request(bool large, const bus::Message& message, Judge judge, Reply reply,
                   std::function<void()> before_log = {});

  const TenantSpace& tenant_space() const { return tenant_; }
  /// Rejects an update or a request without reading it.
  void reject(const bus::Message& message, const Error& error);
  /// Answers a request whose write failed wholly or in part. Returns false if it did not.
  bool reply_failure(const bus::Message& request, const Result<Write>& write) const;
  /// Drops the pending updates of `member` without an answer.
  void drop_pending(Member& member) { pending_.drop(member); }

  /// Measures the document, which reads all its structs. Safe on a worker.
  bool measure() { return capacity_.has_room(*room_.state.doc, 0); }
  /// Forgets what was measured, because the document was replaced. Safe on a worker.
  void reset_capacity() { capacity_ = new_capacity(); }
  /// Drops the old updates that every member has been sent. REQUIRES: no job is running.
  void trim_tail();
  /// Makes the next is_compaction_due() count the tombstones, even without a write.
  void recheck_growth();
  /// After writes: whether an automatic compaction pays. If not, logs a nearly full object.
  bool is_compaction_due();

 private:
  struct Author {
    const std::string& identity;
    const std::shared_ptr<const access::Token>& token;
    /// The member that already has the change, or 0.
    stored::MemberId member = 0;
    /// Null if it reads the whole object.
    const access::Sight* sight = nullptr;
  };

  Capacity new_capacity() const {
    return Capacity(room_.ports.object_bytes, room_.ports.memory, room_.state.memory.get(),
                    &tenant_);
  }
  /// Applies `write`, or rejects it. An error means that an edit is invalid. Safe on a worker.
  Result<void> check(Write& write, const Author& author, Random& random);
  /// The part of check() that makes `write.edit` in the document.
  Result<void> make_edit(Write& write, const std::string& author);
  /// Logs a write that check() has applied. If `sequence` is not 0, acknowledges it to its author.
  void commit(Write& write, const Author& author, std::uint64_t sequence = 0);
  void log_update(Bytes update, const std::string& author, stored::MemberId from,
                  std::unique_ptr<const stored::MaskedUpdates> masked = nullptr);

  void import(const bus::Message& message, const bus::Edit& edit);

  // A member's updates. The first three are safe on a worker.
  Write judge_update(const Member& member, bool relayed, crdt::Update update,
                     const SharedBytes& tentative = nullptr, bool whole = false);
  void check_update(Write& write, const Member& member, bool relayed, Random& random);
  Result<Write> integrate(const Member& member, const bus::Update& update, Random& random);
  void finish_update(Member& member, const bus::Update& update, bool is_conditional,
                     Result<Write>& write);
  void note_template(const Member& member, const crdt::StateVector& clocks);
  /// Notes a live update that begins another client's clock: a template applied after the sync.
  void note_late_template(const Member& member, ByteView update);
  void answer(Member& member, std::uint64_t sequence, bool relayed, Write& write);
  void send_refusal(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal) const;
  void reject(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal) const;

  // Updates that wait for missing changes.
  /// Leaves out one that may depend on an update that waits for space.
  void leave_out_dependent(Member& member, const bus::Update& update);
  void park(Member& member, Parked parked);
  bool take_ahead(const Member& member, crdt::Update ready);
  /// Returns whether the document has changed. Advances `index` if the update stays pending.
  bool retry(Member& member, std::size_t& index);
  void retry_parked();

  const RoomServices& room_;
  const PresenceRelay& presence_;
  const OnSubdocuments on_subdocuments_;
  TenantSpace tenant_{room_};
  Capacity capacity_ = new_capacity();
  PendingUpdates pending_;
  /// The document has changed since is_compaction_due() ran.
  bool written_ = false;
  /// The schema has rejected a write. More may follow, so updates are then also checked in advance.
  bool has_seen_violation_ = false;
  bool nearly_full_ = false;
  bool has_warned_of_doubling_ = false;
};

}  // namespace syncline::room

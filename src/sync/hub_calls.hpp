// HubCalls: the calls of a syncer that only send a request, and need no copy.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bus/edit_operations.hpp"
#include "sync/copies/copies.hpp"

namespace syncline::sync {

struct TransferRequest {
  /// Skips the offer to the new owner. Needs the right to administer.
  bool at_once = false;
  /// The old owner does not stay among the invited.
  bool leave = false;
  /// Only while the object has this epoch; 0: whatever it has.
  std::uint64_t if_epoch = 0;
};

/// Identity. Thread: its syncer's executor.
class HubCalls {
 public:
  /// All must outlive it.
  HubCalls(ReplicaContext& context, Session& session, Copies& copies)
      : context_(context), session_(session), copies_(copies) {}

  void invite(const std::string& url, const std::string& identity, Done<void> done);
  void set_member(bus::SetMember request, Done<void> done);
  /// Ends an identity's subscriptions and keeps it out until it is invited again.
  void kick(const std::string& url, const std::string& identity, const std::string& reason,
            Done<void> done);
  /// Offers the object to another owner. An empty `to` withdraws the offer. Errors: kDenied,
  /// kConflict ("epoch", "pending": another identity has an offer).
  void transfer(const std::string& url, const std::string& to, TransferRequest request,
                Done<void> done);
  /// Accepts what was offered. kDenied where nothing is (any more).
  void take_over(const std::string& url, Done<void> done);
  /// `what`: bus::kOwnership or bus::kInvitation.
  void decline(const std::string& url, std::string_view what, const std::string& reason,
               Done<void> done);
  /// Takes note of a no, so that it is not told again.
  void heard(const bus::Declined& declined);
  /// Gives an object another rule set: a preset's name or rules. `if_epoch`: only if the object
  /// has that epoch still (409 "epoch"); 0: whatever it has.
  void set_access(const std::string& url, Value access, std::uint64_t if_epoch, Done<void> done);

  /// Calls the handler of one of the object's methods. Errors: kUnavailable (there is
  /// none), kTimeout, and what the method failed with.
  void execute(const std::string& url, const std::string& method, Value parameters,
               Done<Value> done);
  /// The same, or kTimeout "deadline" if the method has not started within `time`.
  void execute_within(Duration time, const std::string& url, const std::string& method,
                      Value parameters, Done<Value> done);
  /// Sends an event to the other subscribers. Errors: kUnavailable without a subscription.
  void send_event(const std::string& url, const std::string& name, Value value, Done<void> done);

  /// Sends `describe` or `inspect`, once the object is at the host.
  void query(bus::Body request, Done<Value> done);
  /// Rewrites an object to the size of its content. The value has `bytes_before` and `bytes_after`.
  void compact(const std::string& url, Done<Value> done);
  void set_auto_compact(const std::string& url, bool enabled, Done<void> done);
  /// Sends a `history` request (docs/reference/protocol.md#history).
  void history(const std::string& url, std::string op, Value arguments, Done<Value> done);
  void read(const std::string& url, bus::Place place, Done<Value> done);
  void describe(const std::string& url, Done<Value> done);
  void list(const std::string& glob, const std::string& after, std::uint64_t limit,
            Done<std::vector<bus::Entry>> done);
  /// Is answered once the local copy, if any, has the state that the edit has met or left.
  /// Errors: the hub's; bus::unknown_outcome().
  void edit(const std::string& url, bus::Place place, std::vector<bus::EditOp> ops,
            Done<bus::Edited> done);
  /// Is answered once the local copy, if any, has the change. Errors: as edit().
  void set_schema(bus::SetSchema request, Done<SetSchemaResult> done);
  /// The whole object as update v1.
  void fetch(const std::string& url, Done<Bytes> done);

 private:
  /// Sends the request once its object is shared, since somebody else's may have that URL.
  template <typename T>
  void request_of_shared(bus::Body body, Repeat repeat, Done<T> done);
  /// For a request that changes rules or owner: `done`, but not before the copy here knows of it.
  Done<void> once_in_force(const std::string& url, Done<void> done);
  bool is_copied(const std::string& typed) const;
  /// Applies the options `strict_lists` and `typed_forms` to JSON operations.
  Result<void> prepare(std::vector<bus::EditOp>& ops) const;

  ReplicaContext& context_;
  Session& session_;
  Copies& copies_;
};

}  // namespace syncline::sync

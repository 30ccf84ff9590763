// Head: what a room knows of its object beside the document: owner, rules, incarnation, who holds
// which client id. Stored as a log record of its own, in one batch with the decision that changed
// it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/identity.hpp"
#include "access/rules.hpp"
#include "bus/incarnation.hpp"
#include "bus/message.hpp"
#include "crdt/id.hpp"
#include "stored/event_outbox.hpp"
#include "stored/history/mark.hpp"
#include "stored/holders.hpp"
#include "stored/invited.hpp"
#include "stored/templates.hpp"
#include "syncline/value.hpp"

namespace syncline::stored {

/// Ownership that waits for an answer.
struct Offered {
  std::string to;
  std::string from;
  /// It ends then; nobody is told.
  std::int64_t until_ms = 0;
  /// The old owner does not stay among the invited.
  bool leave = false;

  friend bool operator==(const Offered&, const Offered&) = default;
};

/// A no that whoever asked has not heard of. One for each `what` and `by`: asking again ends it.
struct Declined {
  std::string to;    ///< who asked
  std::string what;  ///< bus::kOwnership or bus::kInvitation
  std::string by;
  std::string reason;

  friend bool operator==(const Declined&, const Declined&) = default;
};

/// An object, and not one that takes its place after it was deleted.
struct Origin {
  std::string url;
  std::string incarnation;

  friend auto operator<=>(const Origin&, const Origin&) = default;
};

/// What the subdocuments of an object have from it, until they have their own. All of them share
/// it.
struct Heritage {
  std::string owner;
  access::Rules rules;
  InvitedList invited;
  std::map<std::string, std::string> kicked;

  friend bool operator==(const Heritage&, const Heritage&) = default;
};

/// Names a backup's state and what a restore has made of it, each as INCARNATION@SEQ.
struct Restored {
  std::string backup;
  std::string result;

  friend bool operator==(const Restored&, const Restored&) = default;
};

/// This entry of `Head::buried` encodes `is_childless`. Every new object has that flag, so a format
/// of its own would close them all to older versions.
inline constexpr crdt::ClientId kChildlessMark = encoding::kMaxSafeInteger;

/// The name by which rules know a schema: itself, or its $id. Empty if it has none.
std::string_view schema_name(const Value& schema);

/// Value type.
struct Head {
  std::string url;
  /// Empty for objects that plain Yjs clients opened first.
  std::string owner;
  access::Rules rules;
  /// Counts changes of rules, roles, owner and schema.
  std::uint64_t epoch = 1;
  /// Drawn at creation, and changed by each compaction (bus/incarnation.hpp). Positions of another
  /// incarnation mean nothing here.
  std::string incarnation;
  std::int64_t created_ms = 0;
  Value schema;
  /// Programs of a lower version cannot subscribe.
  std::uint64_t min_app_version = 0;
  /// Of the request that created it.
  std::string nonce;
  InvitedList invited;  ///< see find_invited
  std::optional<Offered> offered;
  std::vector<Declined> declined;
  /// Who was kicked out, and the reason given: no rule lets them do anything here until they are
  /// invited again. See find_kicked.
  std::map<std::string, std::string> kicked;
  bool durable = true;
  bool auto_compact = false;
  /// Its log may have Credits, which older versions cannot read.
  bool has_credits = false;
  /// Set by its first upload. A tombstone keeps it.
  bool has_files = false;
  /// Log records up to this one belong to earlier incarnations.
  std::uint64_t base_seq = 0;
  /// Units that were refused while the rest of their update was taken (verdicts by path): refused
  /// again whenever they come again. At most kRefusedRanges ranges.
  crdt::IdSet refused;
  /// By identity, values of keys that are here still, though they replaced them by what was
  /// refused: a plain Yjs client of theirs says so in every full delete set. At most kRefusedRanges
  /// ranges, kRefusedRangesOfOne of one; more are not remembered.
  std::map<std::string, crdt::IdSet> kept;
  /// Encoded are those alone that the stored snapshot lacks.
  Holders holders;
  /// How far clients had written in objects that were deleted at this URL before. What plain Yjs
  /// clients still hold of those is never merged into this one. At most kBuriedClients.
  crdt::StateVector buried;
  /// Of the requests that created those objects, the oldest first. At most kBuriedNonces.
  std::vector<std::string> buried_nonces;
  Templates templates;
  /// Set once history was on for the object. A tombstone keeps it.
  std::optional<HistoryMark> history;
  /// When it was deleted. Such a head is kept, so that the URL stays gone.
  std::optional<std::int64_t> deleted_ms;
  /// The object whose subdocument this is, as long as it has its rights from there: owner, rules,
  /// and who is invited or kicked.
  std::optional<Origin> parent;
  /// These rights. Not stored: they are looked up at every load. Null where the parent is gone:
  /// nobody but the owner has any then.
  std::shared_ptr<const Heritage> heritage;
  /// Undelivered webhook events, including those of deleted objects at this URL.
  EventOutbox outbox;
  /// It never gave its rights to a subdocument. Unknown, and so false, for objects of earlier
  /// releases.
  bool is_childless = false;
  /// Of a tombstone: the incarnation whose files and history a restore is storing.
  std::string restoring;
  std::optional<Restored> restored;

  /// Whether a restore has rewritten the object since it had the incarnation `earlier`.
  bool was_restored_after(std::string_view earlier) const;

  /// Whoever asks, as this object sees them. `token`: theirs, or null where there are no tokens.
  /// `policy`: the hub's, or null.
  access::Subject subject(std::string_view identity, const access::Token* token,
                          const access::Policy* policy) const;
  /// What decisions about it depend on beside. `policy`: the hub's, or null.
  access::Circumstances circumstances(std::int64_t now_ms, const access::Policy* policy) const;
  /// Fails with kConflict "epoch" unless `expected` is its epoch, or 0.
  Result<void> check_epoch(std::uint64_t expected) const;
  /// Whether it is as plain Yjs clients open rooms: everybody's, and nobody gave it other rights.
  bool is_public() const;
  /// Takes the place of a deleted object, and keeps what that one knew of the dead.
  void succeed(const Head& tombstone);
  /// Whether the create with this nonce made an object here that was deleted.
  bool buries(const std::string& create_nonce) const;
  /// Adds a webhook event to `outbox`, unless `recorder` is null. Returns whether that has to be
  /// stored.
  bool record_event(EventRecorder* recorder, EventKind kind, const std::string& author);
  /// Starts the incarnation that follows a compaction.
  void reincarnate(Random& random);
  bool is_compacted() const { return bus::compactions_of(incarnation) > 0; }
  Origin origin() const { return {url, std::string(bus::base_of(incarnation))}; }
  std::shared_ptr<const Heritage> for_subdocuments() const;
  /// Has these from its parent. REQUIRES: parent.
  void inherit(std::shared_ptr<const Heritage> rights);
  /// Keeps the rights that it has as its own.
  void leave_parent();
  const InvitedList& all_invited() const { return heritage ? heritage->invited : invited; }
  const std::map<std::string, std::string>& all_kicked() const {
    return heritage ? heritage->kicked : kicked;
  }
  /// Null: they are not on the list.
  const Invited* find_invited(std::string_view identity) const {
    return all_invited().find(identity);
  }
  /// The reason given; null: they were not kicked out.
  const std::string* find_kicked(const std::string& identity) const;
  /// Whether somebody was offered the object, and the offer still stands.
  bool is_on_offer(std::int64_t now_ms) const { return offered && now_ms < offered->until_ms; }
  /// The offer, as it is told. REQUIRES: offered.
  bus::Offer offer() const;
  /// A no, as it is told.
  bus::Declined told(const Declined& no) const;

  Bytes encode() const;
  /// For bytes from a storage, use read_head(). kMalformed for damaged bytes, kUnavailable for a
  /// format that a newer version wrote.
  static Result<Head> decode(ByteView bytes);
  /// False if an encoded head certainly has an empty outbox. Much faster than decode().
  static bool may_have_events(ByteView bytes);

  friend bool operator==(const Head&, const Head&) = default;
};

}  // namespace syncline::stored

// Kept: what a syncer's data file holds of one object, as a value, and its bytes.
//
// An object is kept as a journal in the storage port: entries in the order in which things happened
// (a local update was made, others' came, the room acknowledged), and a head with the facts that
// rarely change. A change of one field appends one short entry, however large the object is and
// however many there are. Folding replaces the journal by one snapshot. What the room has (`base`)
// and what was written here on top of it (`queue`) are never mixed, so that the state before the
// local edits can always be told: conflicts are judged against it.
#pragma once

#include <charconv>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "crdt/doc.hpp"
#include "crdt/tentative.hpp"
#include "storage/storage.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// The prefix of a nonce from Copies::open(), and that of an object which the hub has listed. A
/// nonce ends with the time of its creation, behind the last of these. None is part of base64.
inline constexpr const char* kMergingNonce = "open:";
inline constexpr const char* kListedNonce = "open:listed:";
inline constexpr char kNonceTime = '@';

/// A create that no room has confirmed: sent again, as it is, until one answers. Its first state is
/// Kept::first.
struct Creation {
  std::string nonce;
  Value access = {};
  std::vector<std::string> invite;
  bool durable = true;
  /// Whether the request has certainly not been sent.
  bool is_unsent = false;

  /// Whether it came from open().
  bool merges() const { return nonce.starts_with(kMergingNonce); }
  /// Whether it only stands in for an object that the hub had, and so is never sent.
  bool must_exist() const { return nonce.starts_with(kListedNonce); }
  /// By the device's clock; 0 if 0.7 has made it.
  std::int64_t time_ms() const {
    std::int64_t time = 0;
    if (const std::size_t at = nonce.rfind(kNonceTime); at != std::string::npos)
      std::from_chars(nonce.data() + at + 1, nonce.data() + nonce.size(), time);
    return time;
  }

  friend bool operator==(const Creation&, const Creation&) = default;
};

/// What is known of an object beside its content: the head in the storage.
struct Facts {
  std::string owner;
  std::uint64_t epoch = 0;
  /// Of the room that is followed; empty before any was.
  std::string incarnation;
  std::optional<Creation> creation;
  /// What the object has to keep to, shared with whoever wrote it down; null: nothing.
  std::shared_ptr<const Value> schema;
  /// The host did not know it when it was last asked.
  bool missing = false;
  /// False: the copy was given up; only rejected edits are left.
  bool followed = true;
  /// The selected paths of a partial subscription; null: all.
  Value only = {};
  /// The paths of the rules that hide parts of the copy.
  std::vector<std::string> read_paths = {};
  /// Whether the hub last allowed no write. A `missing` object stores neither this nor the next.
  bool read_only = false;
  /// The version of the program that received `schema`.
  std::uint64_t schema_app_version = 0;

  /// Whether a copy at `position` needs nothing from the hub, apart from its queue.
  bool is_settled_at(std::uint64_t position) const;

  Bytes encode() const;
  /// kMalformed for damaged bytes, kUnavailable for a format that a newer version wrote.
  static Result<Facts> decode(ByteView bytes);

  friend bool operator==(const Facts&, const Facts&) = default;
};

/// A local update that the room has not acknowledged.
struct Made {
  /// Of the newest local change in it; counts the changes of this object, from 1, for as long as
  /// the data file lives.
  std::uint64_t number = 0;
  /// Others' structs may be in it (an imported document).
  bool relayed = false;
  SharedBytes update;
  crdt::Tentative tentative = {};
};

/// Changes that are neither in the object nor forgotten: the room refused them, took the object
/// away, or has lost them.
struct RejectedEntry {
  /// 0: the object itself waits for a decision; no changes.
  std::uint64_t id = 0;
  Error why{Code::kInternal, ""};
  std::int64_t time_ms = 0;
  /// What they do to the tree they were made on.
  Changes changes;
  /// Where the room has lost them, with an old backup: the same under the ids they had. Anybody may
  /// have made them, and bring them back. Null: they were made here.
  SharedBytes lost = nullptr;
};

// ---- the entries of the journal ----

/// The first state of an object created here.
struct Began {
  SharedBytes state;
};
/// A room confirmed the creation: the first state is the room's too.
struct Confirmed {
  std::uint64_t position = 0;
};
/// Others' change, with what the replica's position is once it is applied.
struct Came {
  std::uint64_t position = 0;
  std::string by;
  SharedBytes update;
};
/// Local updates up to `upto` are acknowledged, and so part of the base.
struct Settled {
  std::uint64_t upto = 0;
  std::uint64_t position = 0;
};
/// The room's state replaces everything, the queue too.
struct Reset {
  std::uint64_t position = 0;
  SharedBytes state;
};
/// The program has discarded or resumed the rejected edit.
struct Released {
  std::uint64_t id = 0;
};
using JournalEntry =
    std::variant<Began, Confirmed, Made, Came, Settled, Reset, RejectedEntry, Released>;

Bytes encode_entry(const JournalEntry& entry);

/// Movable value.
struct Kept {
  Facts facts;
  /// What the room has: a stored document (null: an empty one), and updates in order of arrival.
  SharedBytes folded;
  std::vector<SharedBytes> base;
  /// The size of `folded` without compression; 0 if read_kept() has not unpacked it.
  std::size_t document_bytes = 0;
  /// Of an object that no room has confirmed; else null.
  SharedBytes first;
  std::uint64_t position = 0;
  /// Number of the newest local update.
  std::uint64_t made = 0;
  std::deque<Made> queue;
  std::map<std::uint64_t, RejectedEntry> rejected;
  std::uint64_t last_rejected = 0;
  /// Of the newest journal entry.
  std::uint64_t seq = 0;

  /// Whether the hub had all of this copy when they last met, and no decision about it is open.
  bool is_settled() const;

  /// Entries with a seq that was replayed already change nothing. Error: kMalformed, kUnavailable.
  Result<void> replay(const storage::Record& record);
  void replay(JournalEntry entry);
  /// Merges `base` into `folded`.
  void fold();
  /// REQUIRES: fold() has run.
  Bytes encode_snapshot() const;
};

/// Errors as Facts::decode, for all that is stored. With `skips_settled`, the document of a settled
/// copy without rejected edits is not checked, and must not be used.
Result<Kept> read_kept(const storage::Stored& stored, bool skips_settled = false);

/// The same updates, decoded; the stored document is the first of them.
std::vector<crdt::Update> base_updates(const Kept& kept);
/// A document of what the room has: without first state and queue.
std::unique_ptr<crdt::Doc> base_document(const Kept& kept, crdt::ClientId client);
/// The document as it is seen here.
std::unique_ptr<crdt::Doc> local_document(const Kept& kept, crdt::ClientId client);

}  // namespace syncline::sync

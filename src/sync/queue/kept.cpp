// The bytes of a kept object: lib0's primitives, as everywhere. A number says what an entry is;
// numbers are never reused.
#include "sync/queue/kept.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "base/check.hpp"
#include "bus/app_version.hpp"
#include "crdt/inspect.hpp"
#include "crdt/stored_state.hpp"
#include "crdt/wire.hpp"
#include "encoding/lib0.hpp"
#include "sync/queue/outbox.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

using encoding::Reader;
using encoding::Writer;

/// Up to the fourth, queued updates had no tentative marks. Up to the third, all that is listed as
/// rejected was written here; up to the second, a snapshot had the base as an update; the first had
/// no schemas.
constexpr std::uint64_t kFormat = 5;
/// Adds `only` to the facts. Only partial subscriptions have it.
constexpr std::uint64_t kSelectionFormat = 6;
/// Adds `read_paths` to the facts. Only copies with hidden parts have it.
constexpr std::uint64_t kReadPathsFormat = 7;
/// Adds the totals of counters to the queue of a snapshot. Only a queue with such totals has it.
constexpr std::uint64_t kTotalsFormat = 7;
/// Adds the declared moves as well. Only a queue that declares moves has it.
constexpr std::uint64_t kMovesFormat = 8;
/// Adds the restorations as well. Only a queue with an undo has it.
constexpr std::uint64_t kUndoFormat = 9;

constexpr std::string_view kMissing = "missing";
constexpr std::string_view kReadOnly = "read_only";
constexpr std::string_view kUnsent = "unsent";

enum EntryKind : std::uint64_t {
  kBegan = 1,
  kConfirmed = 2,
  kMade = 3,
  kCame = 4,
  kSettled = 5,
  kReset = 6,
  kRejected = 7,
  kReleased = 8,
  kLost = 9,
  kMadeTentative = 10,
  kMadeTotals = 11,
  kMadeMoves = 12,
  kMadeUndo = 13,
};

SharedBytes read_bytes(Reader& reader) {
  const ByteView bytes = reader.var_bytes();
  return share(Bytes(bytes.begin(), bytes.end()));
}

bool read_flag(Reader& reader) {
  const std::uint8_t byte = reader.u8();
  if (byte > 1) reader.fail("a flag is neither 0 nor 1");
  return byte == 1;
}

Result<void> finished(Reader& reader, const char* what) {
  if (!reader.failed() && !reader.at_end()) reader.fail("bytes after the last field");
  if (!reader.failed()) return {};
  return Error(Code::kMalformed,
               std::string("a stored ") + what + " is damaged: " + reader.error().message());
}

Result<void> known_format(Reader& reader, std::uint64_t format, std::uint64_t newest) {
  if (!reader.failed() && format > newest)
    return Error(Code::kUnavailable,
                 "the data was written by a newer version of Syncline (format " +
                     std::to_string(format) + ", this one reads up to " + std::to_string(newest) +
                     "): run that version");
  if (format == 0) reader.fail("invalid format 0");
  return {};
}

/// Earlier releases compare the whole string with kMissing, and ignore any other.
std::string encode_status(const Facts& facts) {
  if (facts.missing) return std::string(kMissing);
  std::string words;
  const auto add = [&](std::string_view word) { (words += words.empty() ? "" : " ") += word; };
  if (facts.read_only) add(kReadOnly);
  if (facts.schema_app_version != 0) add(bus::app_version_feature(facts.schema_app_version));
  if (facts.creation && facts.creation->is_unsent) add(kUnsent);
  return words;
}

void decode_status(std::string_view status, Facts& facts) {
  std::vector<std::string> words;
  for (std::size_t at = 0; at < status.size(); at += words.back().size() + 1)
    words.emplace_back(status.substr(at, status.find(' ', at) - at));
  facts.missing = status == kMissing;
  facts.read_only = std::ranges::find(words, kReadOnly) != words.end();
  facts.schema_app_version = bus::app_version_in(words);
  if (facts.creation) facts.creation->is_unsent = std::ranges::count(words, kUnsent) > 0;
}

// ---- changes ----

void write_optional(Writer& writer, const std::optional<Value>& value) {
  writer.u8(value ? 1 : 0);
  if (value) writer.any(*value);
}

std::optional<Value> read_optional(Reader& reader) {
  if (!read_flag(reader)) return std::nullopt;
  return reader.any();
}

/// Set in a change's type byte if the fields for other roots and rich content follow.
constexpr std::uint8_t kExtendedChange = 0x80;

void write_changes(Writer& writer, const Changes& changes) {
  writer.var_uint(changes.size());
  for (const Change& change : changes) {
    const bool extended =
        change.root != "data" || change.rich || !change.delta.empty() || !change.context.is_null();
    writer.u8(static_cast<std::uint8_t>(static_cast<unsigned>(change.type) |
                                        (extended ? kExtendedChange : 0U)));
    writer.var_uint(change.path.size());
    for (const Step& step : change.path) {
      const auto* index = std::get_if<std::size_t>(&step);
      writer.u8(index != nullptr ? 1 : 0);
      if (index != nullptr) {
        writer.var_uint(*index);
      } else {
        writer.var_string(std::get<std::string>(step));
      }
    }
    write_optional(writer, change.old_value);
    write_optional(writer, change.new_value);
    writer.var_uint(change.index);
    writer.any(change.removed);
    writer.any(change.inserted);
    if (!extended) continue;
    writer.var_string(change.root);
    writer.u8(change.rich ? 1 : 0);
    writer.any(delta_to_value(change.delta));
    writer.any(change.context);
  }
}

Changes read_changes(Reader& reader) {
  Changes changes;
  const std::uint64_t count = reader.var_uint();
  for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
    Change change;
    const std::uint8_t first = reader.u8();
    const auto type = static_cast<std::uint8_t>(first & ~kExtendedChange);
    if (type > static_cast<std::uint8_t>(Change::Type::kFormat)) reader.fail("unknown change type");
    change.type = static_cast<Change::Type>(type);
    const std::uint64_t steps = reader.var_uint();
    for (std::uint64_t step = 0; step < steps && !reader.failed(); ++step) {
      if (read_flag(reader)) {
        change.path.emplace_back(static_cast<std::size_t>(reader.var_uint()));
      } else {
        change.path.emplace_back(std::string(reader.var_string()));
      }
    }
    change.old_value = read_optional(reader);
    change.new_value = read_optional(reader);
    change.index = static_cast<std::size_t>(reader.var_uint());
    change.removed = reader.any();
    change.inserted = reader.any();
    if ((first & kExtendedChange) != 0) {
      change.root = reader.var_string();
      change.rich = read_flag(reader);
      try {
        change.delta = delta_from_value(reader.any());
      } catch (const Error&) {
        reader.fail("invalid delta");
      }
      change.context = reader.any();
    }
    changes.push_back(std::move(change));
  }
  return changes;
}

void write_rejected(Writer& writer, const RejectedEntry& edit) {
  writer.var_uint(edit.id);
  writer.var_uint(static_cast<std::uint64_t>(edit.why.code()));
  writer.var_string(edit.why.reason());
  writer.var_string(edit.why.message());
  writer.var_uint(edit.time_ms < 0 ? 0 : static_cast<std::uint64_t>(edit.time_ms));
  write_changes(writer, edit.changes);
}

RejectedEntry read_rejected(Reader& reader) {
  RejectedEntry edit;
  edit.id = reader.var_uint();
  const Code code = code_from(static_cast<int>(reader.var_uint()));
  std::string reason(reader.var_string());
  edit.why = Error(code, std::move(reason), std::string(reader.var_string()));
  edit.time_ms = static_cast<std::int64_t>(reader.var_uint());
  edit.changes = read_changes(reader);
  return edit;
}

void write_made(Writer& writer, const Made& made) {
  writer.var_uint(made.number);
  writer.u8(made.relayed ? 1 : 0);
  writer.var_bytes(*made.update);
}

/// Returns the first kind that holds all marks of `made`. Each adds to the one before.
EntryKind kind_of(const Made& made) {
  if (!made.tentative.restored.empty()) return kMadeUndo;
  if (made.tentative.declares_moves()) return kMadeMoves;
  if (!made.tentative.totals.empty()) return kMadeTotals;
  return made.tentative.empty() ? kMade : kMadeTentative;
}

void write_marks(Writer& writer, const crdt::Tentative& marks, std::uint64_t kind) {
  if (kind >= kMadeTentative) marks.write(writer);
  if (kind >= kMadeTotals) marks.totals.write_v1(writer);
  if (kind >= kMadeMoves) marks.write_declaration(writer);
  if (kind >= kMadeUndo) crdt::write_restorations(writer, marks.restored);
}

crdt::Tentative read_marks(Reader& reader, std::uint64_t kind) {
  crdt::Tentative marks =
      kind >= kMadeTentative ? crdt::Tentative::read(reader) : crdt::Tentative();
  if (kind >= kMadeTotals) marks.totals = crdt::IdSet::read_v1(reader);
  if (kind >= kMadeMoves) marks.read_declaration(reader);
  if (kind >= kMadeUndo) marks.restored = crdt::read_restorations(reader);
  return marks;
}

/// The kind of the queued edits in a snapshot.
EntryKind kind_in(std::uint64_t format) {
  if (format >= kUndoFormat) return kMadeUndo;
  if (format >= kMovesFormat) return kMadeMoves;
  if (format >= kTotalsFormat) return kMadeTotals;
  return format >= kFormat ? kMadeTentative : kMade;
}

Made read_made(Reader& reader) {
  Made made;
  made.number = reader.var_uint();
  made.relayed = read_flag(reader);
  made.update = read_bytes(reader);
  return made;
}

Result<JournalEntry> decode_entry(const storage::Record& record) {
  Reader reader(record.bytes);
  JournalEntry entry;
  switch (const std::uint64_t kind = reader.var_uint()) {
    case kBegan:
      entry = Began{read_bytes(reader)};
      break;
    case kConfirmed:
      entry = Confirmed{reader.var_uint()};
      break;
    case kMade:
    case kMadeTentative:
    case kMadeTotals:
    case kMadeMoves:
    case kMadeUndo: {
      Made made = read_made(reader);
      made.tentative = read_marks(reader, kind);
      entry = std::move(made);
      break;
    }
    case kCame: {
      Came came{.position = reader.var_uint(), .by = record.author, .update = nullptr};
      came.update = read_bytes(reader);
      entry = std::move(came);
      break;
    }
    case kSettled: {
      Settled settled;
      settled.upto = reader.var_uint();
      settled.position = reader.var_uint();
      entry = settled;
      break;
    }
    case kReset: {
      Reset reset;
      reset.position = reader.var_uint();
      reset.state = read_bytes(reader);
      entry = std::move(reset);
      break;
    }
    case kRejected:
      entry = read_rejected(reader);
      break;
    case kLost: {
      RejectedEntry lost = read_rejected(reader);
      lost.lost = read_bytes(reader);
      entry = std::move(lost);
      break;
    }
    case kReleased:
      entry = Released{reader.var_uint()};
      break;
    default:
      return Error(Code::kUnavailable,
                   "the data was written by a newer version of Syncline (an entry of an unknown "
                   "kind): run that version");
  }
  SYNCLINE_TRY(finished(reader, "journal entry"));
  return entry;
}

/// Decodes without the limits for the network, which a whole stored document may exceed.
/// REQUIRES: `bytes` passed read_kept(), or was encoded by this process.
crdt::Update decode_stored(ByteView bytes, crdt::UpdateFormat format = crdt::UpdateFormat::kV1) {
  return crdt::wire::read_by_client(bytes, format, crdt::wire::Bounds::kOwn).value();
}

void apply(crdt::Doc& doc, const SharedBytes& update) {
  if (!doc.apply_update_v1(*update).ok()) doc.apply(decode_stored(*update));
}

/// Rejects stored updates that cannot be decoded, so that later uses cannot fail.
Result<void> check_updates(const Kept& kept) {
  std::vector<SharedBytes> updates = kept.base;
  updates.push_back(kept.first);
  for (const Made& made : kept.queue) updates.push_back(made.update);
  for (const auto& [id, edit] : kept.rejected) updates.push_back(edit.lost);
  for (const SharedBytes& update : updates) {
    if (!update) continue;
    const auto read =
        crdt::wire::read_update(*update, crdt::UpdateFormat::kV1, crdt::wire::Bounds::kOwn);
    if (!read.ok())
      return Error(Code::kMalformed, "a stored update is damaged: " + read.error().message());
  }
  return {};
}

}  // namespace

// ---- facts ----

Bytes Facts::encode() const {
  Writer writer;
  const std::uint64_t format = !read_paths.empty() ? kReadPathsFormat
                               : only.is_null()    ? kFormat
                                                   : kSelectionFormat;
  writer.var_uint(format);
  writer.var_string(owner);
  writer.var_uint(epoch);
  writer.var_string(encode_status(*this));
  writer.var_string(incarnation);
  writer.u8(followed ? 1 : 0);
  writer.u8(creation ? 1 : 0);
  if (creation) {
    writer.var_string(creation->nonce);
    writer.any(creation->access);
    writer.var_uint(creation->invite.size());
    for (const std::string& invited : creation->invite) writer.var_string(invited);
    writer.u8(creation->durable ? 1 : 0);
  }
  writer.any(schema ? *schema : Value());
  if (format >= kSelectionFormat) writer.any(only);
  if (format >= kReadPathsFormat) {
    writer.var_uint(read_paths.size());
    for (const std::string& path : read_paths) writer.var_string(path);
  }
  return writer.take();
}

Result<Facts> Facts::decode(ByteView bytes) {
  Reader reader(bytes);
  const std::uint64_t format = reader.var_uint();
  SYNCLINE_TRY(known_format(reader, format, kReadPathsFormat));
  Facts facts;
  facts.owner = reader.var_string();
  facts.epoch = reader.var_uint();
  const std::string status(reader.var_string());
  facts.incarnation = reader.var_string();
  facts.followed = read_flag(reader);
  if (read_flag(reader)) {
    Creation creation;
    creation.nonce = reader.var_string();
    creation.access = reader.any();
    const std::uint64_t invited = reader.var_uint();
    for (std::uint64_t i = 0; i < invited && !reader.failed(); ++i)
      creation.invite.emplace_back(reader.var_string());
    creation.durable = read_flag(reader);
    facts.creation = std::move(creation);
  }
  decode_status(status, facts);
  if (format >= 2)
    if (Value schema = reader.any(); !schema.is_null())
      facts.schema = std::make_shared<const Value>(std::move(schema));
  if (format >= kSelectionFormat) facts.only = reader.any();
  if (format >= kReadPathsFormat)
    for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
      facts.read_paths.emplace_back(reader.var_string());
  SYNCLINE_TRY(finished(reader, "head"));
  return facts;
}

// ---- entries ----

Bytes encode_entry(const JournalEntry& entry) {
  Writer writer;
  std::visit(
      [&](const auto& one) {
        using E = std::decay_t<decltype(one)>;
        if constexpr (std::is_same_v<E, Began>) {
          writer.var_uint(kBegan);
          writer.var_bytes(*one.state);
        } else if constexpr (std::is_same_v<E, Confirmed>) {
          writer.var_uint(kConfirmed);
          writer.var_uint(one.position);
        } else if constexpr (std::is_same_v<E, Made>) {
          writer.var_uint(kind_of(one));
          write_made(writer, one);
          write_marks(writer, one.tentative, kind_of(one));
        } else if constexpr (std::is_same_v<E, Came>) {
          writer.var_uint(kCame);
          writer.var_uint(one.position);
          writer.var_bytes(*one.update);
        } else if constexpr (std::is_same_v<E, Settled>) {
          writer.var_uint(kSettled);
          writer.var_uint(one.upto);
          writer.var_uint(one.position);
        } else if constexpr (std::is_same_v<E, Reset>) {
          writer.var_uint(kReset);
          writer.var_uint(one.position);
          writer.var_bytes(*one.state);
        } else if constexpr (std::is_same_v<E, RejectedEntry>) {
          writer.var_uint(one.lost ? kLost : kRejected);
          write_rejected(writer, one);
          if (one.lost) writer.var_bytes(*one.lost);
        } else {
          static_assert(std::is_same_v<E, Released>);
          writer.var_uint(kReleased);
          writer.var_uint(one.id);
        }
      },
      entry);
  return writer.take();
}

bool Facts::is_settled_at(std::uint64_t position) const {
  // That position marks a copy whose deletions a restored hub may lack.
  return !creation && !incarnation.empty() && !missing && position != encoding::kMaxSafeInteger;
}

bool Kept::is_settled() const {
  return queue.empty() && !rejected.contains(0) && facts.is_settled_at(position);
}

Result<void> Kept::replay(const storage::Record& record) {
  if (record.kind == storage::RecordKind::kReset) *this = {};
  if (record.kind != storage::RecordKind::kUpdate) {
    SYNCLINE_TRY_ASSIGN(decoded, Facts::decode(record.bytes));
    facts = std::move(decoded);
    return {};
  }
  if (record.seq <= seq) return {};
  if (record.seq > seq + 1)
    return Error(Code::kMalformed, "the data file is missing " +
                                       std::to_string(record.seq - seq - 1) +
                                       " entries before entry " + std::to_string(record.seq));
  SYNCLINE_TRY_ASSIGN(entry, decode_entry(record));
  seq = record.seq;
  replay(std::move(entry));
  return {};
}

void Kept::replay(JournalEntry entry) {
  if (auto* began = std::get_if<Began>(&entry)) {
    first = std::move(began->state);
  } else if (const auto* confirmed = std::get_if<Confirmed>(&entry)) {
    if (first) base.push_back(std::exchange(first, nullptr));
    position = confirmed->position;
  } else if (auto* one = std::get_if<Made>(&entry)) {
    made = one->number;
    queue.push_back(std::move(*one));
  } else if (auto* came = std::get_if<Came>(&entry)) {
    base.push_back(std::move(came->update));
    position = came->position;
  } else if (const auto* settled = std::get_if<Settled>(&entry)) {
    for (; !queue.empty() && queue.front().number <= settled->upto; queue.pop_front())
      base.push_back(std::move(queue.front().update));
    position = settled->position;
  } else if (auto* reset = std::get_if<Reset>(&entry)) {
    folded = nullptr;
    document_bytes = 0;
    base.clear();
    if (!reset->state->empty()) base.push_back(std::move(reset->state));
    first = nullptr;
    queue.clear();
    position = reset->position;
  } else if (auto* edit = std::get_if<RejectedEntry>(&entry)) {
    last_rejected = std::max(last_rejected, edit->id);
    const std::uint64_t id = edit->id;
    rejected.insert_or_assign(id, std::move(*edit));
  } else if (const auto* released = std::get_if<Released>(&entry)) {
    rejected.erase(released->id);
  }
}

// ---- snapshots ----

namespace {

/// Whether some of an update was written into a type that is gone from a document without a trace.
bool has_lost_its_place(const Made& made, const crdt::Doc& doc) {
  const auto is_gc = [&](const std::optional<crdt::ID>& id) {
    const auto unit = id ? crdt::unit_at(doc, *id) : std::nullopt;
    return unit && unit->is_gc();
  };
  const auto is_placeless = [&](const crdt::Struct& one) {
    const auto holder = one.holder ? crdt::unit_at(doc, *one.holder) : std::nullopt;
    return is_gc(one.origin) || is_gc(one.right_origin) || (holder && holder->deleted);
  };
  const crdt::Update update = decode_stored(*made.update);
  return std::ranges::any_of(
      update.structs, [&](const auto& of) { return std::ranges::any_of(of.second, is_placeless); });
}

/// What the room has, as one stored document. What is deleted is forgotten, but not while something
/// that was written into it is queued: if the room refuses that, it is listed as rejected under the
/// path it had.
Bytes fold_base(const Kept& kept) {
  const std::unique_ptr<crdt::Doc> collected = base_document(kept, 0);
  const auto is_placeless = [&](const Made& made) { return has_lost_its_place(made, *collected); };
  if (std::ranges::none_of(kept.queue, is_placeless)) return collected->encode_stored_state();
  crdt::Doc whole({.client = 0, .gc = false, .cleanup = false});
  for (crdt::Update& update : base_updates(kept)) whole.apply(std::move(update));
  return whole.encode_stored_state();
}

/// Returns a large queue merged as an outbox merges it, without overwritten values.
std::deque<Made> shortened(const std::deque<Made>& queue) {
  std::size_t bytes = 0;
  for (const Made& made : queue) bytes += made.update->size();
  if (bytes < tuning::kSquashFromBytes) return queue;
  Outbox outbox;
  std::uint64_t number = queue.front().number - 1;
  for (const Made& made : queue) {
    const std::uint64_t changes = made.number - std::exchange(number, made.number);
    made.relayed ? outbox.push_relayed(made.update, changes)
                 : outbox.push(made.update, changes, made.tentative);
  }
  outbox.merge();
  std::deque<Made> merged;
  number = queue.front().number - 1;
  for (const Outbox::Entry& entry : outbox.edits())
    merged.push_back({number += entry.changes, entry.relayed, entry.update, entry.tentative});
  return merged;
}

}  // namespace

void Kept::fold() {
  if (base.empty()) return;
  folded = share(fold_base(*this));
  document_bytes =
      static_cast<std::size_t>(crdt::StoredState::read(*folded).value().update_bytes());
  base.clear();
}

Bytes Kept::encode_snapshot() const {
  SYNCLINE_CHECK(base.empty(), "the base is folded before a snapshot is encoded");
  Writer writer;
  EntryKind kind = kMadeTentative;
  for (const Made& one : queue) kind = std::max(kind, kind_of(one));
  writer.var_uint(kind == kMadeUndo     ? kUndoFormat
                  : kind == kMadeMoves  ? kMovesFormat
                  : kind == kMadeTotals ? kTotalsFormat
                                        : kFormat);
  writer.var_bytes(folded ? *folded : Bytes());
  writer.u8(first ? 1 : 0);
  if (first) writer.var_bytes(*first);
  writer.var_uint(position);
  writer.var_uint(made);
  const std::deque<Made> queued = shortened(queue);
  writer.var_uint(queued.size());
  for (const Made& one : queued) {
    write_made(writer, one);
    write_marks(writer, one.tentative, kind);
  }
  writer.var_uint(last_rejected);
  writer.var_uint(rejected.size());
  for (const auto& [id, edit] : rejected) {
    write_rejected(writer, edit);
    writer.u8(edit.lost ? 1 : 0);
    if (edit.lost) writer.var_bytes(*edit.lost);
  }
  return writer.take();
}

Result<Kept> read_kept(const storage::Stored& stored, bool skips_settled) {
  Kept kept;
  SYNCLINE_TRY_ASSIGN(facts, Facts::decode(stored.head));
  kept.facts = std::move(facts);
  kept.seq = stored.upto;
  if (!stored.snapshot.empty()) {
    Reader reader(stored.snapshot);
    const std::uint64_t format = reader.var_uint();
    SYNCLINE_TRY(known_format(reader, format, kUndoFormat));
    if (SharedBytes base = read_bytes(reader); format < 3 && !base->empty()) {
      kept.base.push_back(std::move(base));
    } else if (!base->empty()) {
      kept.folded = std::move(base);
    }
    if (read_flag(reader)) kept.first = read_bytes(reader);
    kept.position = reader.var_uint();
    kept.made = reader.var_uint();
    const std::uint64_t queued = reader.var_uint();
    for (std::uint64_t i = 0; i < queued && !reader.failed(); ++i) {
      kept.queue.push_back(read_made(reader));
      kept.queue.back().tentative = read_marks(reader, kind_in(format));
    }
    kept.last_rejected = reader.var_uint();
    const std::uint64_t entries = reader.var_uint();
    for (std::uint64_t i = 0; i < entries && !reader.failed(); ++i) {
      RejectedEntry edit = read_rejected(reader);
      if (format >= 4 && read_flag(reader)) edit.lost = read_bytes(reader);
      const std::uint64_t id = edit.id;
      kept.rejected.emplace(id, std::move(edit));
    }
    SYNCLINE_TRY(finished(reader, "snapshot"));
  }
  for (const storage::Record& record : stored.tail) SYNCLINE_TRY(kept.replay(record));
  // A discarded copy has only its metadata.
  if ((kept.facts.followed && kept.seq == 0 && stored.snapshot.empty()) ||
      (kept.facts.creation && !kept.first))
    return Error(Code::kMalformed, "the data file is missing the object's initial state");
  if (skips_settled && kept.is_settled() && kept.rejected.empty()) return kept;
  SYNCLINE_TRY(check_updates(kept));
  if (kept.folded) {
    SYNCLINE_TRY_ASSIGN(state, crdt::StoredState::read(*kept.folded));
    kept.document_bytes = static_cast<std::size_t>(state.update_bytes());
  }
  return kept;
}

std::vector<crdt::Update> base_updates(const Kept& kept) {
  std::vector<crdt::Update> updates;
  if (kept.folded) {
    updates.push_back(decode_stored(crdt::StoredState::read(*kept.folded).value().update().value(),
                                    crdt::UpdateFormat::kV2));
  }
  for (const SharedBytes& update : kept.base) updates.push_back(decode_stored(*update));
  return updates;
}

std::unique_ptr<crdt::Doc> base_document(const Kept& kept, crdt::ClientId client) {
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = client, .cleanup = false});
  if (kept.folded) {
    SYNCLINE_CHECK(doc->load_stored_state(*kept.folded).ok(), "a stored document cannot be read");
  }
  std::span<const SharedBytes> rest = kept.base;
  if (!kept.folded && !rest.empty()) {
    apply(*doc, rest.front());
    rest = rest.subspan(1);
  }
  // One transaction collects and merges once. Without updates, a stored document stays asleep.
  if (!rest.empty())
    doc->transact([&](crdt::Transaction&) {
      for (const SharedBytes& update : rest) apply(*doc, update);
    });
  return doc;
}

std::unique_ptr<crdt::Doc> local_document(const Kept& kept, crdt::ClientId client) {
  std::unique_ptr<crdt::Doc> doc = base_document(kept, client);
  if (kept.first) apply(*doc, kept.first);
  for (const Made& one : kept.queue) apply(*doc, one.update);
  return doc;
}

}  // namespace syncline::sync

#include "stored/object_state.hpp"

#include <algorithm>
#include <utility>

#include "base/hex.hpp"
#include "crdt/inspect.hpp"
#include "crdt/rewrite.hpp"
#include "crdt/update_stream.hpp"
#include "object/client_id.hpp"
#include "stored/credits.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

/// 1 had the document's state as an update, 2 no holders of client ids.
constexpr std::uint64_t kPlainSnapshotFormat = 3;
/// Adds the compaction history; written only for objects that have one.
constexpr std::uint64_t kSnapshotFormat = 4;

/// A room writes nothing that no member wrote, so it leaves formats to them.
std::unique_ptr<crdt::Doc> make_doc(Random& random) {
  return std::make_unique<crdt::Doc>(
      crdt::DocOptions{.client = object::draw_client_id(random), .cleanup = false});
}

Error damaged(const Head& head, const std::string& what, const std::string& why) {
  return {Code::kMalformed, "the stored " + what + " of " + head.url + " is damaged: " + why};
}

Result<void> applied(crdt::Doc& doc, ByteView update) {
  SYNCLINE_TRY(doc.apply_update_v1(update));
  return {};
}

Result<void> read_snapshot(ByteView bytes, ObjectState& state) {
  encoding::Reader reader(bytes);
  const std::uint64_t format = reader.var_uint();
  if (!reader.failed() && format > kSnapshotFormat)
    return Error(Code::kUnavailable, state.head.url +
                                         " was stored by a newer version of Syncline (snapshot "
                                         "format " +
                                         std::to_string(format) + "): run that version");
  state.authorship = access::Authorship::read(reader);
  if (format > 2) state.head.holders.add_stored(Holders::read(reader));
  if (format > 3) state.compactions = CompactionHistory::read(reader);
  const ByteView document = reader.var_bytes();
  if (!reader.failed() && !reader.at_end()) reader.fail("bytes after the document");
  if (reader.failed()) return damaged(state.head, "snapshot", reader.error().message());
  const Result<void> loaded =
      format == 1 ? applied(*state.doc, document) : state.doc->load_stored_state(document);
  if (!loaded.ok()) return damaged(state.head, "snapshot", loaded.error().message());
  return {};
}

Result<void> read_record(const storage::Record& record, ObjectState& state) {
  const auto wrong = [&](const std::string& why) {
    return damaged(state.head, "update " + std::to_string(record.seq), why);
  };
  Result<crdt::Update> update = crdt::decode_update_v1(record.bytes);
  if (!update.ok()) return wrong(update.error().message());
  if (!state.doc->unmet(*update).empty()) return wrong("it depends on an update that is missing");
  state.authorship.record(*update, crdt::clocks_of(*state.doc, *update), record.author);
  state.doc->apply(*std::move(update));
  state.unfolded_bytes += record.bytes.size();
  ++state.unfolded_updates;
  return {};
}

/// Until a compacted object is folded, the first record of its incarnation is its snapshot. Reads
/// that record if so. Returns the sequence number after which records are updates.
Result<std::uint64_t> read_compaction(const storage::Stored& stored, ObjectState& state) {
  const std::uint64_t base = state.head.base_seq;
  if (!state.head.is_compacted() || stored.upto > base) return base;
  const auto record = std::ranges::find_if(stored.tail, [base](const storage::Record& one) {
    return one.kind == storage::RecordKind::kUpdate && one.seq > base;
  });
  if (record == stored.tail.end())
    return damaged(state.head, "log", "the state after its compaction is missing");
  SYNCLINE_TRY(read_snapshot(record->bytes, state));
  state.snapshot_bytes = record->bytes.size();
  return state.seq = record->seq;
}

/// The tail and the wire format rely on ascending sequence numbers below 2^53.
Result<void> check_sequence(const storage::Stored& stored, const Head& head) {
  std::uint64_t previous = head.base_seq;
  for (const storage::Record& record : stored.tail) {
    if (record.kind != storage::RecordKind::kUpdate || record.seq <= head.base_seq) continue;
    if (record.seq == previous && Holders::client_in(record.bytes)) continue;
    if (head.history ? note_in(record.bytes).has_value() : Credits::is_record(record.bytes))
      continue;
    if (record.seq <= std::exchange(previous, record.seq))
      return damaged(head, "update " + std::to_string(record.seq), "it is out of order");
  }
  if (std::max(previous, stored.upto) > encoding::kMaxSafeInteger - kSeqLeap)
    return damaged(head, "log", "a sequence number is out of range");
  return {};
}

}  // namespace

std::string draw_incarnation(Random& random) {
  std::string out;
  std::uint64_t bits = random.next();
  for (int i = 0; i < 16; ++i, bits >>= 4) out += kHexLower[bits & 15];
  return out;
}

std::uint64_t ObjectState::next_seq(Random& random) {
  if (std::exchange(just_loaded, false)) seq += random.next() % kSeqLeap;
  return ++seq;
}

void ObjectState::set_tenant(std::shared_ptr<Tenant> its_tenant) {
  if (its_tenant == tenant) return;
  tenant = std::move(its_tenant);
  memory->set_tenant(tenant);
  if (tenant) weigh_head(head.encode().size());
}

std::int64_t ObjectState::weigh_head(std::size_t bytes) {
  memory->set_head_bytes(kHeadCopies * bytes + setting_memory(head.schema));
  return static_cast<std::int64_t>(bytes) -
         static_cast<std::int64_t>(std::exchange(head_bytes, bytes));
}

bool ObjectState::fold_due() const {
  // The fold drops the snapshot and the log from before a compaction.
  if (folded_upto <= head.base_seq && head.is_compacted()) return true;
  if (unfolded_updates > 0 && head.holders.fresh() >= kFoldHolders) return true;
  if (unfolded_updates < kFoldUpdates && unfolded_bytes < kFoldBytes) return false;
  const std::size_t logged = unfolded_bytes + unfolded_updates * kFoldBytesPerUpdate;
  return logged >= snapshot_bytes / kFoldSnapshotShare &&
         logged >= crdt::items_in(*doc) * kFoldBytesPerStruct;
}

Result<void> ObjectState::guard_schema() {
  if (head.schema.is_null()) return {};
  Result<schema::Schema> compiled = schema::Schema::compile(head.schema);
  if (!compiled.ok()) return damaged(head, "schema", compiled.error().message());
  guard = std::make_unique<object::SchemaGuard>(*std::move(compiled));
  guard->watch(*doc);
  return {};
}

void ObjectState::take_back(Random& random) {
  go_back_to(guard->restored(object::draw_client_id(random)));
}

void ObjectState::go_back_to(std::unique_ptr<crdt::Doc> before) {
  if (guard) guard->watch(*before);
  before->continue_hot_keys(*doc, crdt::DroppedWrites::kUnsent);
  doc = std::move(before);
}

void ObjectState::compact(Random& random, std::size_t object_bytes) {
  crdt::StateVector clocks = doc->state_vector();
  compactions.add(head.incarnation, crdt::IdMap(std::move(clocks), rewrite(random, object_bytes)));
}

crdt::IdMap::Runs ObjectState::rewrite(Random& random, std::size_t object_bytes) {
  std::unique_ptr<crdt::Doc> copy = make_doc(random);
  access::Authorship authors;
  crdt::IdMap::Runs runs;
  const crdt::StateVector kept = head.templates.to_keep(
      *doc, std::min(kTemplateTombstones, object_bytes / kLimitPerTemplateTombstone));
  crdt::rewrite(*doc, *copy, kept, [&](const crdt::IdRange& units, crdt::ID to) {
    std::vector<crdt::IdMap::Run>& own = runs[units.client];
    if (own.empty() || own.back().end() != units.clock ||
        to != crdt::ID{own.back().to.client, own.back().to.clock + own.back().length})
      own.push_back({units.clock, 0, to});
    own.back().length += units.length;
    const crdt::Clock end = units.clock + units.length;
    for (crdt::ID unit{units.client, units.clock}; unit.clock < end;) {
      const std::uint64_t length = authorship.same_author_until(unit, end) - unit.clock;
      if (const auto author = authorship.author_of(unit))
        authors.record(to.client, to.clock, to.clock + length, *author);
      unit.clock += length;
      to.clock += length;
    }
  });
  authorship = std::move(authors);
  head.holders = {};
  if (guard) guard->watch(*copy);
  doc = std::move(copy);
  return runs;
}

bool ObjectState::is_retired(crdt::ClientId client, crdt::Clock end) const {
  return compactions.is_retired(client) && crdt::clock_of(*doc, client) < end;
}

ObjectState make_state(Head head, Random& random, MemoryBudget* memory) {
  ObjectState state;
  state.memory = std::make_unique<MemoryShare>(memory);
  state.seq = head.base_seq;
  state.changed_ms = head.created_ms;
  state.folded_upto = head.base_seq;
  state.tail = Tail(head.base_seq);
  state.head = std::move(head);
  state.doc = make_doc(random);
  return state;
}

Result<ObjectState> load_state(const storage::Stored& stored, Random& random, MemoryBudget* memory,
                               std::shared_ptr<Tenant> tenant) {
  SYNCLINE_TRY_ASSIGN(state, load_to_read(stored, random, memory, std::move(tenant)));
  if (state.head.history)
    state.recent = std::make_unique<RecentChanges>(*state.head.history, stored.tail);
  SYNCLINE_TRY(state.guard_schema());
  return std::move(state);
}

Result<ObjectState> load_to_read(const storage::Stored& stored, Random& random,
                                 MemoryBudget* memory, std::shared_ptr<Tenant> tenant) {
  if (memory != nullptr) SYNCLINE_TRY(memory->check_read(stored.snapshot.size()));
  SYNCLINE_TRY_ASSIGN(head, Head::decode(stored.head));
  ObjectState state = make_state(std::move(head), random, memory);
  state.set_tenant(std::move(tenant));
  state.stored = true;
  // What an earlier incarnation left is never merged into this one.
  const std::uint64_t base = state.head.base_seq;
  SYNCLINE_TRY(check_sequence(stored, state.head));
  if (stored.upto > base && !stored.snapshot.empty()) {
    SYNCLINE_TRY(read_snapshot(stored.snapshot, state));
    state.snapshot_bytes = stored.snapshot.size();
  }
  if (!stored.tail.empty()) state.head.outbox.extend_to(stored.tail.back().time_ms);
  if (stored.upto > base) state.changed_ms = 0;
  for (const storage::Record& record : stored.tail)
    if (record.seq > base && !note_in(record.bytes)) state.changed_ms = record.time_ms;
  state.just_loaded = true;
  state.seq = std::max(base, stored.upto);
  state.folded_upto = state.seq;
  SYNCLINE_TRY_ASSIGN(first, read_compaction(stored, state));
  std::uint64_t log_bytes = 0;
  for (const storage::Record& record : stored.tail)
    if (record.seq > state.seq) log_bytes += record.bytes.size();
  SYNCLINE_TRY(state.memory->load(*state.doc, log_bytes));
  state.tail = Tail(state.seq);
  bool kept = false;  // from before the fold
  for (const storage::Record& record : stored.tail) {
    if (record.kind != storage::RecordKind::kUpdate || record.seq <= first) continue;
    if (Credits::is_record(record.bytes)) {
      const Result<Credits> credits = Credits::decode(record.bytes);
      if (!credits.ok()) return damaged(state.head, "log", credits.error().message());
      if (record.seq > stored.upto) credits->apply(state.authorship);
      continue;
    }
    if (state.head.history && note_in(record.bytes)) continue;
    if (const std::optional<crdt::ClientId> client = Holders::client_in(record.bytes)) {
      // A time_record() has no author.
      if (record.seq > stored.upto && (*client != 0 || !record.author.empty()))
        state.head.holders.add_logged(*client, record.author);
      continue;
    }
    if (record.seq > stored.upto) {
      SYNCLINE_TRY(read_record(record, state));
      state.seq = record.seq;
    }
    if (record.seq <= stored.upto && !std::exchange(kept, true)) {
      // Nobody knows the number before the first.
      state.tail = Tail(record.seq);
      continue;
    }
    state.tail.push({record.seq, record.author, share(record.bytes), 0});
  }
  state.tail.trim(state.seq, state.snapshot_bytes);
  return state;
}

Writers writers_of(const ObjectState& state) {
  return {state.doc->state_vector(), state.compactions.retired_runs()};
}

Writers writers_of(const storage::Stored& stored, const Head& head, Random& random,
                   MemoryBudget* memory) {
  if (memory != nullptr && !memory->check_read(stored.snapshot.size()).ok()) return {};
  ObjectState state = make_state(head, random);
  if (stored.upto > head.base_seq && !read_snapshot(stored.snapshot, state).ok()) return {};
  const Result<std::uint64_t> first = read_compaction(stored, state);
  if (!first.ok()) return {};
  crdt::StateVector clocks = state.doc->state_vector();
  for (const storage::Record& record : stored.tail) {
    if (record.seq <= std::max(*first, stored.upto)) continue;
    // The log's other records are no valid updates.
    const Result<crdt::UpdateOutline> outline = crdt::outline_update_v1(record.bytes, {});
    if (!outline.ok()) continue;
    for (const auto& [client, runs] : outline->update.structs)
      for (const crdt::Struct& run : runs)
        clocks.set(client, std::max(clocks.get(client), run.id.clock + run.length));
  }
  return {std::move(clocks), state.compactions.retired_runs()};
}

std::size_t size_of(const storage::Stored& stored) {
  std::size_t bytes = stored.snapshot.size();
  for (const storage::Record& record : stored.tail) bytes += record.bytes.size();
  return bytes;
}

std::uint64_t last_seq(const storage::Stored& stored) {
  std::uint64_t seq = stored.upto;
  for (const storage::Record& record : stored.tail) seq = std::max(seq, record.seq);
  return seq;
}

Bytes encode_snapshot(const ObjectState& state) {
  encoding::Writer writer;
  writer.var_uint(state.compactions.empty() ? kPlainSnapshotFormat : kSnapshotFormat);
  state.authorship.write(writer);
  state.head.holders.write_all(writer);
  if (!state.compactions.empty()) state.compactions.write(writer);
  // The document's buffer usually has room for the rest, which saves a copy of it.
  Bytes snapshot = state.doc->encode_stored_state();
  writer.var_uint(snapshot.size());
  const ByteView prefix = writer.bytes();
  snapshot.reserve(prefix.size() + snapshot.size());
  snapshot.insert(snapshot.begin(), prefix.begin(), prefix.end());
  // Spare capacity counts against a limit on the address space.
  if (snapshot.size() < snapshot.capacity() / 2) snapshot.shrink_to_fit();
  return snapshot;
}

Result<std::optional<Bytes>> rename_in_snapshot(ByteView snapshot, const std::string& from,
                                                const std::string& to) {
  if (snapshot.empty()) return std::optional<Bytes>();
  encoding::Reader reader(snapshot);
  const std::uint64_t format = reader.var_uint();
  if (format > kSnapshotFormat) reader.fail("a snapshot has an unknown format");
  access::Authorship authorship = access::Authorship::read(reader);
  Holders holders = format > 2 ? Holders::read(reader) : Holders();
  if (reader.failed()) return reader.error();
  const bool was_author = authorship.rename(from, to);
  if (!holders.rename(from, to) && !was_author) return std::optional<Bytes>();
  encoding::Writer writer;
  writer.var_uint(format);
  authorship.write(writer);
  if (format > 2) holders.write_all(writer);
  writer.raw(snapshot.subspan(reader.position()));
  return std::optional(writer.take());
}

storage::Record time_record(const ObjectState& state) {
  return {.object = state.head.url,
          .seq = state.seq,
          .time_ms = state.changed_ms,
          .bytes = Holders::record_for(0)};
}

Bytes snapshot_of_past(const PastState& past) {
  encoding::Writer writer;
  writer.var_uint(kPlainSnapshotFormat);
  past.authorship.write(writer);
  Holders().write_all(writer);
  writer.var_bytes(past.doc->encode_stored_state());
  return writer.take();
}

Result<PastState> past_of_snapshot(ByteView snapshot) {
  ObjectState state;
  state.head.url = "a version";
  state.doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.cleanup = false});
  if (!snapshot.empty()) SYNCLINE_TRY(read_snapshot(snapshot, state));
  return PastState{nullptr, std::move(state.doc), std::move(state.authorship)};
}

}  // namespace syncline::stored

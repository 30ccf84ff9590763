// The document as updates.
//
// A whole document, and what one transaction did, are written straight from the structs. What
// waits to be integrated is part of the document for others, so it is merged in, by the rules of
// updates without a document. The functions that walk structs are templates over the encoder, so
// that neither format pays for the other.
#include <algorithm>
#include <array>

#include "base/check.hpp"
#include "crdt/engine.hpp"
#include "crdt/update_codec.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

namespace {

template <typename Entry>
void sort_by_descending_client(std::vector<std::pair<ClientId, Entry>>& entries) {
  const auto before = [](const auto& a, const auto& b) { return a.first > b.first; };
  if (!std::is_sorted(entries.begin(), entries.end(), before))
    std::sort(entries.begin(), entries.end(), before);
}

template <typename Encoder>
void write_values(Encoder& out, const encoding::PackedValues& values, std::size_t first,
                  std::size_t count) {
  out.length(count);
  const ByteView bytes = values.written(first, count);
  if (bytes.empty()) return values.write(out.rest(), first, count);
  if (out.gathered == nullptr || bytes.size() < GatheredUpdate::kBorrowedBytesMin)
    return out.rest().raw(bytes);
  out.gathered->borrowed.push_back({out.rest().size(), bytes});
}

}  // namespace

template <typename Encoder>
void Engine::write_content(Encoder& out, const Item& item, std::uint64_t offset) const {
  switch (item.kind) {
    case StructKind::kString: {
      const std::string_view text = store.text(item);
      if (item.ascii) {
        out.string(text.substr(offset), item.length() - offset);
      } else {
        out.string(encoding::utf16_split(text, offset).second, item.length() - offset);
      }
      return;
    }
    case StructKind::kAny:
      return write_values(out, store.client(item.client()).values, item.content() + offset,
                          item.length() - offset);
    case StructKind::kJson:
      out.length(item.length() - offset);
      store.each_value(item, offset, [&](const Value& json) { out.string(json.string()); });
      return;
    case StructKind::kType: {
      const TypeState& held = type(static_cast<TypeIndex>(item.content()));
      out.type_kind(held.type_kind);
      if (held.type_kind == TypeKind::kXmlElement || held.type_kind == TypeKind::kXmlHook) {
        out.key(held.name);
      }
      return;
    }
    case StructKind::kBinary:
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kDoc:
      wire::write_boxed(out, item.kind, store.box(item));
      return;
    case StructKind::kDeleted:
      return out.length(item.length() - offset);
    case StructKind::kGC:
    case StructKind::kSkip:
      return;
  }
}

/// What nearly all structs are, with all that is needed read before the first byte is written: the
/// compiler must take bytes for anything, an item's fields among them. False: nothing was done.
template <typename Encoder>
inline bool Engine::write_run(Encoder& out, const Item& item, std::string_view arena) const {
  const bool gone = item.kind == StructKind::kDeleted;
  if (!gone && item.kind != StructKind::kString) return false;
  const Unit origin = item.origin();
  const Unit right_origin = item.right_origin();
  const bool has_origin = origin != kNowhere;
  const bool has_right_origin = right_origin != kNowhere;
  if ((!has_origin && !has_right_origin) || item.key() != kNone) return false;
  const std::size_t begin = gone ? 0 : item.content();
  const std::size_t bytes = gone ? 0 : item.bytes();
  out.run({.info = static_cast<std::uint8_t>(static_cast<int>(item.kind) |
                                             (has_origin ? wire::kHasOrigin : 0) |
                                             (has_right_origin ? wire::kHasRightOrigin : 0)),
           .origin = has_origin ? store.id_of(origin) : ID{},
           .right_origin = has_right_origin ? store.id_of(right_origin) : ID{},
           .text = {arena.data() + begin, bytes},
           .units = item.length(),
           .behind = arena.size() - begin - bytes});
  return true;
}

template <typename Encoder>
void Engine::write_item(Encoder& out, const Item& item, std::uint64_t offset) const {
  if (item.is_gc()) {
    out.info(0);
    out.length(item.length() - offset);
    return;
  }
  const Unit origin = offset > 0 ? Unit{item.client(), item.clock() + offset - 1} : item.origin();
  const Unit right_origin = item.right_origin();
  const bool has_origin = origin != kNowhere;
  const bool has_right_origin = right_origin != kNowhere;
  auto info = static_cast<std::uint8_t>(item.kind);
  if (has_origin) info |= wire::kHasOrigin;
  if (has_right_origin) info |= wire::kHasRightOrigin;
  if (item.key() != kNone) info |= wire::kHasKey;
  out.info(info);
  if (has_origin) out.left_id(store.id_of(origin));
  if (has_right_origin) out.right_id(store.id_of(right_origin));
  if (!has_origin && !has_right_origin) {
    const TypeState& parent = type(item.parent);
    out.parent_is_root(parent.is_root());
    if (parent.is_root()) {
      out.string(parent.name);
    } else {
      out.left_id(parent.holder_id);
    }
    if (item.key() != kNone) out.string(key_text(item.key()));
  }
  write_content(out, item, offset);
}

template <typename Encoder>
void Engine::write_client(Encoder& out, ClientIndex index, Clock since, Clock until) const {
  const Client& owner = store.client(index);
  const auto first = owner.structs.find(since);
  std::uint64_t count = owner.structs.count_from(first);
  if (until < owner.end) {
    // Wholly written where it is a GC, which nobody cuts.
    const auto last = owner.structs.find(until - 1);
    count -= owner.structs.count_from(owner.structs.next(last));
  }
  out.rest().var_uint(count);
  out.client(owner.id);
  out.rest().var_uint(since);
  std::uint64_t offset = since - store[owner.structs.at(first)].clock();
  const std::string_view arena = owner.text.view();
  owner.structs.each(first, [&](Ref ref) {
    const Item& item = store[ref];
    if (offset > 0 || !write_run(out, item, arena)) write_item(out, item, offset);
    offset = 0;
    return --count > 0;
  });
}

DeleteSet Engine::delete_set() const {
  DeleteSet::ByClient result;
  // Where what is deleted begins and ends, in turn. Each clock is noted, and kept if it is such a
  // place: a branch could not be foreseen.
  std::vector<Clock> edges;
  for (const auto& [id, index] : store.clients()) {
    const Client& of = store.client(index);
    if (of.structs.empty()) continue;
    edges.resize(
        std::max<std::size_t>(edges.size(), of.structs.count_from(of.structs.first()) + 1));
    std::size_t count = 0;
    bool deleted = false;
    of.structs.each(of.structs.first(), [&](Ref ref) {
      const Item& item = store[ref];
      edges[count] = item.clock();
      count += item.deleted != deleted ? 1 : 0;
      deleted = item.deleted;
      return true;
    });
    if (deleted) edges[count++] = of.end;
    if (count == 0) continue;
    std::vector<DeleteSet::Range> ranges(count / 2);
    for (std::size_t i = 0; i < ranges.size(); ++i) {
      ranges[i] = {edges[2 * i], edges[2 * i + 1] - edges[2 * i]};
    }
    result[id] = std::move(ranges);
  }
  return DeleteSet::of_sorted(std::move(result));
}

template <typename Encoder>
Bytes Engine::encode_state_in(const StateVector& since, GatheredUpdate* gathered) const {
  Encoder out;
  if (!has_pending()) out.gathered = gathered;
  std::vector<std::pair<ClientIndex, Clock>> wanted;
  std::size_t structs = 0;
  std::size_t text_bytes = 0;
  for (const auto& [id, index] : store.clients()) {
    const Clock known = since.get(id);
    const Client& of = store.client(index);
    if (of.end <= known) continue;
    wanted.emplace_back(index, known);
    if (known > 0) continue;
    structs += of.structs.count_from(of.structs.first());
    text_bytes += of.text.size();
    if (Encoder::kFormat == UpdateFormat::kV1 && gathered == nullptr)
      text_bytes += of.values.bytes() - of.values_wasted;
  }
  // The margin is for names: a buffer that is a few bytes short would be copied and doubled.
  out.expect(structs, text_bytes + text_bytes / 16);
  out.rest().var_uint(wanted.size());
  for (const auto& [index, known] : wanted) write_client(out, index, known);
  DeleteSet deletes = delete_set();
  if (!has_pending()) {
    out.deletes(deletes.ranges());
    return out.finish();
  }
  out.deletes({});
  auto own = wire::read_update(out.finish(), Encoder::kFormat, wire::Bounds::kOwn);
  SYNCLINE_CHECK(own.ok(), "what the engine writes can be read");
  std::vector<std::vector<Struct>> parts;
  parts.push_back(std::move(own->structs));
  if (has_pending_structs()) {
    // Only what is not here: a struct that waits under an id that is taken may not displace it.
    StateVector known = store.state_vector();
    known.merge(since);
    parts.push_back(wire::diff_structs(pending_->structs, known));
    wire::forget_implied(parts.back());
  }
  deletes.add(*pending_deletes_);
  return wire::write_update(Encoder::kFormat, wire::merge_structs(std::move(parts)),
                            deletes.ranges());
}

std::vector<Struct> Engine::structs_of(ID from, Clock end) const {
  wire::UpdateEncoderV1 out;
  out.rest().var_uint(1);
  write_client(out, store.index_of(from.client), from.clock, end);
  out.deletes({});
  auto flat = wire::read_update(out.finish(), UpdateFormat::kV1, wire::Bounds::kOwn);
  SYNCLINE_CHECK(flat.ok(), "what the engine writes can be read");
  Struct& last = flat->structs.back();
  if (const Clock behind = last.id.clock + last.length; behind > end)
    wire::drop_back(last, behind - end);
  return std::move(flat->structs);
}

Update Engine::extract(const Snapshot& snapshot) {
  // Format 2, which keeps what embeds and formats say.
  wire::UpdateEncoderV2 out;
  change([&](RunningTransaction& transaction) {
    std::vector<std::pair<ClientIndex, Clock>> wanted;
    for (const auto& [id, clock] : snapshot.state.clocks()) {
      if (clock > 0) wanted.emplace_back(store.index_of(id), clock);
    }
    out.rest().var_uint(wanted.size());
    for (const auto& [index, clock] : wanted) {
      // Joined again at the transaction's end.
      if (clock < store.client(index).end) clean_start(transaction, index, clock);
      write_client(out, index, 0, clock);
    }
  });
  out.deletes(snapshot.deletes.ranges());
  auto update = wire::read_by_client(out.finish(), UpdateFormat::kV2, wire::Bounds::kOwn);
  SYNCLINE_CHECK(update.ok(), "what the engine writes can be read");
  return *std::move(update);
}

GatheredUpdate Engine::gather_state(UpdateFormat format) const {
  GatheredUpdate update;
  update.own = format == UpdateFormat::kV2 ? encode_state_in<wire::UpdateEncoderV2>({}, &update)
                                           : encode_state_in<wire::UpdateEncoderV1>({}, &update);
  return update;
}

Bytes Engine::encode_state(const StateVector& since, UpdateFormat format) const {
  if (format == UpdateFormat::kV2) return encode_state_in<wire::UpdateEncoderV2>(since);
  return encode_state_in<wire::UpdateEncoderV1>(since);
}

template <typename Encoder>
void Engine::write_deleted(Encoder& out, const RunningTransaction& transaction) const {
  using Ranges = std::span<const RunningTransaction::Deleted>;
  std::vector<std::pair<ClientId, Ranges>> clients;
  for (Ranges left = transaction.deleted_ranges(); !left.empty();) {
    std::size_t count = 1;
    while (count < left.size() && left[count].client == left[0].client) ++count;
    clients.emplace_back(store.client_id(left[0].client), left.first(count));
    left = left.subspan(count);
  }
  sort_by_descending_client(clients);
  out.rest().var_uint(clients.size());
  for (const auto& [id, ranges] : clients) {
    out.rest().var_uint(id);
    out.rest().var_uint(ranges.size());
    Clock end = 0;
    for (const auto& range : ranges) out.deleted({range.clock, range.length}, end);
  }
}

template <typename Encoder>
Bytes Engine::encode_transaction_in(const RunningTransaction& transaction) const {
  Encoder out;
  const auto& clients = transaction.touched_clients();
  const auto advanced = [&](const RunningTransaction::Touched& it) {
    return store.client(it.client).end > it.before;
  };
  if (clients.size() <= 1) {
    const bool any = !clients.empty() && advanced(clients[0]);
    out.rest().var_uint(any ? 1 : 0);
    if (any) write_client(out, clients[0].client, clients[0].before);
  } else {
    // By descending client id.
    std::vector<std::pair<ClientId, RunningTransaction::Touched>> touched;
    touched.reserve(clients.size());
    for (const auto& it : clients) {
      if (advanced(it)) touched.emplace_back(store.client_id(it.client), it);
    }
    sort_by_descending_client(touched);
    out.rest().var_uint(touched.size());
    for (const auto& [id, it] : touched) write_client(out, it.client, it.before);
  }
  write_deleted(out, transaction);
  return out.finish();
}

void Engine::encode_in_place(const RunningTransaction& transaction, Bytes& update) const {
  const auto& clients = transaction.touched_clients();
  const auto& deleted = transaction.deleted_ranges();
  const bool one_client = clients.size() <= 1 && deleted.size() <= kSmallRanges &&
                          std::all_of(deleted.begin(), deleted.end(), [&](const auto& range) {
                            return range.client == deleted[0].client;
                          });
  const auto write_all = [&] { update = encode_transaction(transaction, UpdateFormat::kV1); };
  if (!one_client) return write_all();

  Typed typed;
  if (!clients.empty()) {
    const StructList& structs = store.client(clients[0].client).structs;
    const Item& run = store[structs.back()];
    const Clock before = clients[0].before;
    typed.first = {run.client(), before};
    typed.origin = run.clock() < before ? Unit{run.client(), before - 1} : run.origin();
    typed.right_origin = run.right_origin();
    if (run.kind != StructKind::kString || run.clock() > before ||
        (typed.origin == kNowhere && typed.right_origin == kNowhere)) {
      return write_all();
    }
    const std::uint64_t offset = before - run.clock();
    typed.text = store.text(run);
    typed.text.remove_prefix(run.ascii ? offset
                                       : encoding::utf16_offset(typed.text, offset, nullptr));
    if (typed.text.size() > Typing::kSmallText) return write_all();
  }
  write_small(typed, deleted, update);
}

void Engine::write_small(const Typed& typed, std::span<const RunningTransaction::Deleted> deleted,
                         Bytes& update) const {
  using encoding::put_var_uint;
  const bool types = !typed.text.empty();
  // Ten numbers, two of each deleted range, and what is copied beyond the last.
  std::array<std::uint8_t, (11 + 2 * kSmallRanges) * encoding::kVarUintMax + Typing::kSmallText>
      written;
  std::uint8_t* at = written.data();
  const auto put_client = [&](ClientIndex of) { at = store.client(of).written_id.put(at); };
  *at++ = types ? 1 : 0;
  if (types) {
    *at++ = 1;
    put_client(typed.first.client);
    at = put_var_uint(at, typed.first.clock);
    std::uint8_t& info = *at++;
    info = static_cast<std::uint8_t>(StructKind::kString);
    const auto put_id = [&](Unit unit, std::uint8_t flag) {
      if (unit == kNowhere) return;
      info |= flag;
      put_client(unit.client);
      at = put_var_uint(at, unit.clock);
    };
    put_id(typed.origin, wire::kHasOrigin);
    put_id(typed.right_origin, wire::kHasRightOrigin);
    at = put_var_uint(at, typed.text.size());
    if (typed.text.size() == 1) {
      *at++ = static_cast<std::uint8_t>(typed.text[0]);
    } else {
      at = std::copy(typed.text.begin(), typed.text.end(), at);
    }
  }
  *at++ = deleted.empty() ? 0 : 1;
  if (!deleted.empty()) {
    put_client(deleted[0].client);
    at = put_var_uint(at, deleted.size());
    for (const auto& range : deleted) {
      at = put_var_uint(at, range.clock);
      at = put_var_uint(at, range.length);
    }
  }
  update.assign(written.data(), at);
}

Bytes Engine::encode_transaction(const RunningTransaction& transaction, UpdateFormat format) const {
  if (format == UpdateFormat::kV2) return encode_transaction_in<wire::UpdateEncoderV2>(transaction);
  return encode_transaction_in<wire::UpdateEncoderV1>(transaction);
}

}  // namespace syncline::crdt

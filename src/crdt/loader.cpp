// Whole states into empty documents.
#include "crdt/loader.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <span>

#include "crdt/conflict_index.hpp"
#include "crdt/last_that.hpp"
#include "crdt/update_reader.hpp"

namespace syncline::crdt {

Result<bool> Engine::Loader::read(ByteView update, UpdateFormat format, wire::Bounds bounds) {
  const auto read_as = [&]<typename Decoder>() {
    wire::UpdateReader<Decoder, Loader> reader(update, bounds, *this);
    if (shrinking_ != nullptr) shrinking_->attach(reader.rest());
    return reader.read();
  };
  Result<void> done = format == UpdateFormat::kV1
                          ? read_as.template operator()<wire::UpdateDecoderV1>()
                          : read_as.template operator()<wire::UpdateDecoderV2>();
  std::sort(sections_.begin(), sections_.end(),
            [](const Section& a, const Section& b) { return a.id > b.id; });
  if (!done.ok()) return done.error();
  return usual_ && is_whole() && find_order();
}

// ---- reading ------------------------------------------------------------------------------------

void Engine::Loader::section(ClientId of, Clock first, std::uint64_t structs,
                             std::uint64_t /*likely*/) {
  const ClientIndex index = store_.intern(of);
  usual_ = usual_ && first == 0;
  sections_.push_back({.id = of,
                       .client = index,
                       .left = structs,
                       .parents_from = static_cast<std::uint32_t>(parents_.size())});
}

inline Ref Engine::Loader::next_slot(Section& section) {
  const Ref ref = store_.items().take_in_row(section.left--);
  if (section.structs++ == 0) section.first = ref;
  return ref;
}

[[gnu::always_inline]] inline std::uint64_t Engine::Loader::beside(const wire::Beside& it) {
  Section& section = sections_.back();
  const auto unit_of = [&](bool given, ID id) {
    if (!given) return kNowhere;
    return id.client == section.id ? Unit{section.client, id.clock} : refer(id);
  };
  const Unit origin = unit_of(it.has_origin, it.origin);
  Item& item = store_[next_slot(section)];
  item.set_ids({section.client, it.id.clock}, origin,
               unit_of(it.has_right_origin, it.right_origin));
  std::uint64_t length = it.deleted;
  if (it.text.text.empty()) {
    item.set_length(length);
    item.kind = StructKind::kDeleted;
  } else {
    length = StructStore::set_string(store_.client(section.client), item, it.text);
  }
  section.end = it.id.clock + length;
  return length;
}

void Engine::Loader::take(const StructView& from) {
  Section& section = sections_.back();
  const Unit origin = from.origin ? refer(*from.origin) : kNowhere;
  const Unit right_origin = from.right_origin ? refer(*from.right_origin) : kNowhere;
  Item& item = store_[next_slot(section)];
  item.set_ids({section.client, from.id.clock}, origin, right_origin);
  section.end = from.id.clock + from.length;
  store_.set_content(item, from);
  // The names that are used below lie in the columns, which stay.
  if (shrinking_ != nullptr) shrinking_->release();
  if (!from.is_item()) {
    item.deleted = true;
    if (from.kind == StructKind::kSkip) usual_ = false;
    return;
  }
  if (from.kind == StructKind::kType) {
    const std::string_view name = from.bytes.content;
    const std::uint64_t number = name.empty() ? 0 : type_names_.intern(name) + std::uint64_t{1};
    item.set_content(number << 8 | static_cast<std::uint8_t>(from.type));
  }
  if (!from.origin && !from.right_origin) note_parent(item, from);
}

inline void Engine::Loader::note_parent(Item& item, const StructView& from) {
  Section& section = sections_.back();
  const Unit holder =
      from.holder ? refer(*from.holder) : Unit{kNone, roots_.intern(*from.bytes.root)};
  if (parents_.size() == section.parents_from || parents_.back().holder != holder)
    parents_.push_back({.holder = holder});
  section.parents_end = static_cast<std::uint32_t>(parents_.size());
  item.left = section.parents_end - 1;
  if (!from.bytes.key) return;
  item.set_key(engine_.intern_key(*from.bytes.key));
  ++parents_.back().keys;
}

Unit Engine::Loader::refer(ID id) {
  // To its own client: the reader saw that it is to an earlier unit.
  if (id.client == sections_.back().id) return {sections_.back().client, id.clock};
  const ClientIndex of = store_.intern(id.client);
  if (of >= referred_.size()) referred_.resize(of + std::size_t{1});
  referred_[of] = std::max(referred_[of], id.clock + 1);
  return {of, id.clock};
}

/// Whether every client is there once, with all that is referred to.
bool Engine::Loader::is_whole() const {
  std::vector<Clock> ends(referred_.size());
  for (std::size_t i = 0; i < sections_.size(); ++i) {
    const Section& section = sections_[i];
    if (i > 0 && sections_[i - 1].id == section.id) return false;
    if (section.client < ends.size()) ends[section.client] = section.end;
  }
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (referred_[i] > ends[i]) return false;
  }
  return true;
}

// ---- the order ----------------------------------------------------------------------------------

/// False: some wait for each other (only made so by hand).
bool Engine::Loader::find_order() {
  for (std::size_t i = 0; i < sections_.size(); ++i) {
    const ClientIndex of = sections_[i].client;
    if (of >= section_of_.size()) section_of_.resize(of + std::size_t{1}, kNone);
    section_of_[of] = static_cast<std::uint32_t>(i);
  }
  if (sections_.size() == 1) return true;
  order_.reserve(store_.items().taken());
  // As in Schedule: what a struct needs is taken first, and the struct waits on the stack.
  std::vector<std::pair<Section*, Ref>> waiting;
  const auto take = [&](Section& from) { waiting.emplace_back(&from, from.first + from.taken++); };
  for (Section& section : sections_) {
    while (section.taken < section.structs) {
      take(section);
      while (!waiting.empty()) {
        const auto [from, ref] = waiting.back();
        if (from->known < store_[ref].clock()) return false;
        if (Section* const needed = needs(store_[ref])) {
          if (needed->taken == needed->structs) return false;
          take(*needed);
          continue;
        }
        waiting.pop_back();
        from->known = store_[ref].end();
        order_.push_back(ref);
      }
    }
  }
  return true;
}

Engine::Loader::Section* Engine::Loader::needs(const Item& item) {
  const auto unknown = [&](Unit unit) -> Section* {
    if (unit.client == item.client() || unit.client == kNone) return nullptr;
    Section& section = sections_[section_of_[unit.client]];
    return unit.clock >= section.known ? &section : nullptr;
  };
  if (Section* const section = unknown(item.origin())) return section;
  if (Section* const section = unknown(item.right_origin())) return section;
  return item.left == kNone ? nullptr : unknown(parents_[item.left].holder);
}

// ---- linking ------------------------------------------------------------------------------------

void Engine::Loader::make_table(Section& section) {
  // About two structs a stretch.
  const int shift = section.shift =
      std::max(0, static_cast<int>(std::bit_width(section.end)) -
                      static_cast<int>(std::bit_width(section.structs)) + 1);
  // Each struct is noted at the first stretch that does not begin before it; the last one stays.
  std::vector<std::uint32_t>& begins = section.begins;
  begins.resize((section.end >> shift) + 2);
  for (std::uint32_t slot = 1; slot < section.structs; ++slot)
    begins[((store_[section.first + slot].clock() - 1) >> shift) + 1] = slot;
  std::partial_sum(begins.begin(), begins.end(), begins.begin(), std::ranges::max);
}

inline std::uint32_t Engine::Loader::slot_at(const Section& section, Clock clock) const {
  const std::size_t stretch = clock >> section.shift;
  const std::uint32_t low = section.begins[stretch];
  return low + last_that(section.begins[stretch + 1] - low + 1, [&](std::uint32_t at) {
           return store_[section.first + low + at].clock() <= clock;
         });
}

Ref Engine::Loader::find(Unit unit) const {
  const Section& section = sections_[section_of_[unit.client]];
  const Ref ref = section.first + slot_at(section, unit.clock);
  // Unless it was split.
  return unit.clock < store_[ref].end() ? ref : store_.find(unit);
}

/// Whether it came so (as nearly everything that is in a state's delete set).
bool Engine::Loader::is_deleted(const Section& section, const IdSet::Range& range) const {
  if (range.end() > section.end) return false;
  for (std::uint32_t slot = slot_at(section, range.clock); slot < section.structs; ++slot) {
    const Item& item = store_[section.first + slot];
    // Where it was split, what follows lies elsewhere.
    if (!item.deleted || item.end() <= range.clock) return false;
    if (item.end() >= range.end()) return true;
    if (slot + 1 < section.structs && item.end() != store_[section.first + slot + 1].clock())
      return false;
  }
  return false;
}

void Engine::Loader::link(RunningTransaction& transaction) {
  linking_ = true;
  // Naming a root makes it, by descending client.
  for (Section& section : sections_) {
    make_table(section);
    engine_.append_structs(transaction, section.client, section.first, section.structs);
    for (std::uint32_t i = section.parents_from; i < section.parents_end; ++i) {
      const Unit holder = parents_[i].holder;
      if (holder.client != kNone) continue;
      parents_[i].type = engine_.root(roots_[static_cast<std::uint32_t>(holder.clock)]).index;
    }
  }
  link_all(transaction);
  // What came deleted is noted range by range, mostly just as the delete set says it.
  std::span<const RunningTransaction::Deleted> noted = transaction.deleted_ranges();
  for (const Section& section : sections_) {
    const auto found = deletes_.find(section.id);
    if (found == deletes_.end()) continue;
    std::erase_if(found->second, [&](const IdSet::Range& range) {
      if (noted.empty() || noted[0].client != section.client || noted[0].clock != range.clock ||
          noted[0].length != range.length)
        return is_deleted(section, range);
      noted = noted.subspan(1);
      return true;
    });
  }
  engine_.set_pending_deletes(
      engine_.apply_deletes(transaction, DeleteSet::of(std::move(deletes_))));
  // Most documents are read more than they grow.
  store_.items().shrink_to_fit();
  for (const Section& section : sections_) {
    store_.client(section.client).text.shrink_to_fit();
    store_.client(section.client).values.shrink_to_fit();
  }
}

void Engine::Loader::link_all(RunningTransaction& transaction) {
  const Conflicts passed(engine_.conflicts);
  const std::size_t count = sections_.size() == 1 ? sections_.front().structs : order_.size();
  for (std::size_t step = 0; step < count; ++step) {
    if (count >= tuning::kFetchAheadFrom && step % kBatch == 0)
      fetch_origins(step, std::min(count, step + kBatch));
    const Ref ref = linked_at(step);
    if (!link_beside(transaction, ref)) link(transaction, ref);
  }
}

// Inline, or g++ finds that it changes nothing and drops the call.
[[gnu::always_inline]] inline void Engine::Loader::fetch_origins(std::size_t from,
                                                                 std::size_t to) const {
  // First the tables for all, then the items that they lead to.
  std::array<std::pair<const std::uint32_t*, Ref>, kBatch> far;
  std::size_t count = 0;
  Unit last;
  for (std::size_t step = from; step < to; ++step) {
    const Unit origin = store_[linked_at(step)].origin();
    if (std::exchange(last, origin) == origin || origin == kNowhere) continue;
    const Section& section = sections_[section_of_[origin.client]];
    far[count] = {&section.begins[origin.clock >> section.shift], section.first};
    SYNCLINE_PREFETCH(far[count++].first);
  }
  for (const auto& [begins, first] : std::span(far).first(count)) {
    for (const std::uint32_t slot : {begins[0], (begins[0] + begins[1]) / 2, begins[1]})
      SYNCLINE_PREFETCH(&store_[first + slot]);
  }
}

[[gnu::always_inline]] inline bool Engine::Loader::link_beside(RunningTransaction& transaction,
                                                               Ref ref) {
  Item& item = store_[ref];
  const Unit origin = item.origin();
  if (origin == kNowhere || (item.kind != StructKind::kString && item.kind != StructKind::kAny &&
                             item.kind != StructKind::kDeleted)) {
    return false;
  }
  // Mostly it was made behind what its client had made before, or where that was.
  const bool goes_on = origin.client == item.client() && origin.clock + 1 == item.clock();
  const Ref left_ref = goes_on ? ref - 1 : origin == found_.first ? found_.second : find(origin);
  found_ = {origin, left_ref};
  Item& left = store_[left_ref];
  if (left.is_gc() || left.key() != kNone || left.last() != origin) return false;
  Item* const right = left.right == kNone ? nullptr : &store_[left.right];
  if (item.right_origin() != (right == nullptr ? kNowhere : right->first())) return false;
  if (parent_ == nullptr || parent_->index != left.parent) {
    TypeState& parent = engine_.type(left.parent);
    if (parent.positions || engine_.conflicts->has_indexes() || engine_.is_deleted(parent))
      return false;
    engine_.note_changed(transaction, parent, kNone);
    parent_ = &parent;
  }

  item.left = left_ref;
  item.right = left.right;
  item.parent = left.parent;
  left.right = ref;
  (right == nullptr ? parent_->last : right->left) = ref;
  ++parent_->items;
  parent_->length += item.visible_length();
  if (item.kind == StructKind::kDeleted) {
    transaction.add_deleted(item.client(), item.clock(), item.length());
    item.deleted = true;
  }
  return true;
}

TypeIndex Engine::Loader::type_of(Parent& parent) {
  if (parent.type != kNone) return parent.type;
  parent.type = engine_.type_held_by(find(parent.holder));
  if (parent.type == kNone) return kNone;
  KeyMap& map = engine_.type(parent.type).map;
  if (map.entries().empty()) map.reserve(parent.keys);
  return parent.type;
}

inline bool Engine::Loader::link_first_value(RunningTransaction& transaction, Ref ref,
                                             TypeState& parent) {
  Item& item = store_[ref];
  if (item.kind != StructKind::kAny || item.key() == kNone || parent.map.get(item.key()) != kNone ||
      engine_.conflicts->has_indexes() || engine_.is_deleted(parent)) {
    return false;
  }
  item.parent = parent.index;
  parent.map.add(item.key(), ref);
  ++parent.members;
  // A nested type is new in this transaction, so it has no event.
  if (parent.is_root()) engine_.note_changed(transaction, parent, item.key());
  return true;
}

void Engine::Loader::link(RunningTransaction& transaction, Ref ref) {
  Item& item = store_[ref];
  if (item.is_gc()) return;
  // What follows may delete it.
  parent_ = nullptr;
  const Unit origin = item.origin();
  const Unit right_origin = item.right_origin();
  Resolved place;
  if (origin == kNowhere && right_origin == kNowhere) {
    place.parent = type_of(parents_[std::exchange(item.left, kNone)]);
    place.key = item.key();
    if (place.parent != kNone && link_first_value(transaction, ref, engine_.type(place.parent)))
      return;
  } else {
    place = engine_.place_between(
        transaction, origin == kNowhere ? kNone : find(origin), origin.clock,
        right_origin == kNowhere ? kNone : find(right_origin), right_origin.clock);
  }
  if (place.parent == kNone) {
    store_.drop_content(item, StructKind::kGC);
    item.set_key(kNone);
    item.set_origin(kNowhere);
    item.set_right_origin(kNowhere);
    item.countable = false;
    item.deleted = true;
    return;
  }
  item.left = place.left;
  item.right = place.right;
  item.parent = place.parent;
  item.set_key(place.key);
  if (item.kind == StructKind::kType) {
    const auto kind = static_cast<TypeKind>(item.content() & 0xff);
    const auto name = static_cast<std::uint32_t>(item.content() >> 8);
    item.set_content(
        engine_.make_type(kind, std::string(name == 0 ? "" : type_names_[name - 1])).index);
  }
  engine_.place(transaction, ref);
}

}  // namespace syncline::crdt

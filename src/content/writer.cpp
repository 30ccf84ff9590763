#include "content/writer.hpp"

#include "base/check.hpp"
#include "content/move_log.hpp"
#include "content/rich_values.hpp"
#include "content/strict_lists.hpp"
#include "crdt/derived_containers.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/relative_position.hpp"

namespace syncline::content {
namespace {

/// Returns the kind of the type that `input` makes, if concurrent ones of that kind merge.
std::optional<TypeKind> mergeable_kind(const Input& input) {
  const auto* const made = std::get_if<Boxed<NewType>>(&input.content);
  if (made == nullptr) return std::nullopt;
  const TypeKind kind = (**made).kind;
  const bool merges = kind == TypeKind::kMap || kind == TypeKind::kArray ||
                      kind == TypeKind::kText || kind == TypeKind::kXmlFragment;
  return merges ? std::optional(kind) : std::nullopt;
}

bool is_copy_of(SharedType& text, const Value* old) {
  return old != nullptr && old->is_string() && text.kind() == TypeKind::kText &&
         !has_formats(text) && Text(text).slice(0, Text(text).size()) == old->string();
}

crdt::Clock main_clock(const Doc& doc) { return crdt::clock_of(doc, doc.client()); }

}  // namespace

std::string doubling_warning(const std::string& url) {
  return url +
         ": a list element was moved or replaced; if two peers do that at once, the list "
         "keeps both results: use an OrderedList or a map";
}

Handle Writer::first_use() const {
  if (log_ == nullptr) return {};
  log_->is_first_use = true;
  return Handle([log = log_] { log->is_first_use = false; });
}

SharedType* Writer::set(Map map, std::string_view key, Input value) const {
  const std::optional<TypeKind> kind = mergeable_kind(value);
  if (log_ == nullptr || !kind) return map.set(key, std::move(value));
  const std::optional<Element> old = map.get(key);
  const Value* const plain = old ? std::get_if<Value>(&*old) : nullptr;
  SharedType* made = nullptr;
  map.type().doc().transact([&](Transaction& transaction) {
    const crdt::Clock since = main_clock(transaction.doc());
    if (log_->is_first_use && !log_->has_hub) made = crdt::create_derived(map.type(), key, *kind);
    // A map is noted by its collection, and a converted string as a conversion.
    if (made != nullptr && kind != TypeKind::kMap && Array(*made).size() == 0)
      log_->new_collections.push_back({made->id(), old.has_value()});
    if (made == nullptr) made = map.set(key, std::move(value));
    const bool was_missing =
        !old || (plain != nullptr && (plain->is_null() || plain->is_undefined()));
    if (was_missing || is_copy_of(*made, plain)) note_creation(*made, since, plain);
  });
  return made;
}

void Writer::remove(Map map, std::string_view key) const {
  if (log_ != nullptr && log_->removed)
    if (const std::optional<ID> unit = map.entry_id(key))
      log_->removed->add(unit->client, unit->clock, 1);
  map.remove(key);
}

void Writer::replace(Array list, std::size_t index, Input value) const {
  if (moves_ != nullptr && mergeable_kind(value)) moves_->note_removal(list, index, 1);
  if (log_ == nullptr) return list.replace(index, std::move(value));
  note_replacement();
  const bool is_text = mergeable_kind(value) == TypeKind::kText;
  const Element old = is_text ? list.get(index) : Element();
  list.type().doc().transact([&](Transaction& transaction) {
    const crdt::Clock since = main_clock(transaction.doc());
    if (log_->removed) {
      const ID replaced = element_id(list.type(), index);
      log_->removed->add(replaced.client, replaced.clock, 1);
    }
    const SplitMoves::Range range{.list = &list.type(), .index = index, .is_overwritten = true};
    if (split_moves() != nullptr) split_moves()->note_removal(range);
    list.replace(index, std::move(value));
    if (split_moves() != nullptr) split_moves()->note_insertion(range);
    const ID made = element_id(list.type(), index);
    log_->tentative.units.add(made.client, made.clock, 1);
    SharedType* const text = is_text ? type_in(list.get(index)) : nullptr;
    if (text != nullptr && is_copy_of(*text, std::get_if<Value>(&old)))
      note_creation(*text, since, std::get_if<Value>(&old));
  });
}

void Writer::splice(Array list, std::size_t index, std::size_t count,
                    std::vector<Input> values) const {
  for (std::size_t i = 0; i < count && log_ != nullptr && log_->removed; ++i) {
    const ID unit = element_id(list.type(), index + i);
    log_->removed->add(unit.client, unit.clock, 1);
  }
  if (moves_ != nullptr && count > 0) moves_->note_removal(list, index, count);
  if (count > 0 && !values.empty()) note_replacement();
  if (split_moves() != nullptr) split_moves()->note_removal({&list.type(), index, count});
  const std::size_t added = values.size();
  const bool at_end = index + count == list.size();
  list.type().doc().transact([&](Transaction&) {
    if (count > 0) SYNCLINE_CHECK(list.remove(index, count).ok(), "the range was checked");
    if (values.empty()) return;
    // At the end as push does: behind what was deleted there, so that pushes merge in their order.
    const Result<void> inserted =
        at_end ? list.push(std::move(values)) : list.insert(index, std::move(values));
    SYNCLINE_CHECK(inserted.ok(), "the values were checked");
  });
  if (split_moves() != nullptr) split_moves()->note_insertion({&list.type(), index, added});
}

void Writer::mark_initial_content(const crdt::Doc& doc, crdt::Clock since) const {
  crdt::IdSet& tentative = log_->tentative.units;
  const crdt::IdRange made{doc.client(), since, crdt::clock_of(doc, doc.client()) - since};
  crdt::IdSet initial;
  crdt::all_parts(doc, made, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr) return true;
    const std::optional<crdt::ID>& holder = unit->parent.holder;
    if ((unit->key && tentative.contains(unit->id)) || (holder && initial.contains(*holder)))
      initial.add(part.client, part.clock, part.length);
    return true;
  });
  tentative.add(initial);
}

void Writer::keep_content_of(SharedType& list) const {
  if (log_ == nullptr) return;
  const ID first = element_id(list, 0);
  log_->tentative.units.remove(first.client, first.clock, main_clock(list.doc()) - first.clock);
}

/// `since`: the main client's clock before `made`, whose own item may have a hot key's client.
void Writer::note_creation(SharedType& made, crdt::Clock since, const Value* old) const {
  const Doc& doc = made.doc();
  crdt::Tentative& marks = log_->tentative;
  marks.units.add(made.id().client, made.id().clock, 1);
  if (const crdt::Clock end = main_clock(doc); end > since)
    marks.units.add(doc.client(), since, end - since);
  if (old == nullptr || !old->is_string() || old->string().empty()) return;
  const ID first = element_id(made, 0);
  // The characters of a derived text are not the main client's.
  marks.units.add(first.client, first.clock, Text(made).size());
  marks.conversions.push_back({made.id(), first, old->string()});
}

ID element_id(SharedType& list, std::size_t index) {
  return crdt::RelativePosition::at(list, index).item.value();
}

std::vector<ID> element_ids(SharedType& list) {
  const crdt::TypeState& state = crdt::state_of(list);
  const crdt::StructStore& store = state.engine.store;
  std::vector<ID> ids;
  for (crdt::Ref ref = state.first; ref != crdt::kNone; ref = store[ref].right) {
    const ID first = store.id_of(store[ref]);
    for (std::uint64_t i = 0; i < store[ref].visible_length(); ++i)
      ids.push_back({first.client, first.clock + i});
  }
  return ids;
}

}  // namespace syncline::content

#include "content/initial_content.hpp"

#include <algorithm>

#include "content/record_match.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

struct FirstUnit {
  ID id;
  /// An element, or a UTF-16 code unit as a number. None if the unit is deleted.
  std::optional<Value> value;
};

/// Returns up to `count` units that the first writer of `list` has appended one after the other.
std::vector<FirstUnit> first_units(SharedType& list, std::size_t count) {
  const crdt::TypeState& state = crdt::state_of(list);
  const crdt::StructStore& store = state.engine.store;
  std::vector<FirstUnit> units;
  crdt::Unit last = crdt::kNowhere;
  for (crdt::Ref ref = state.first; ref != crdt::kNone && units.size() < count;
       ref = store[ref].right) {
    const crdt::Item& item = store[ref];
    if (item.origin() != last || item.right_origin() != crdt::kNowhere ||
        (!units.empty() && item.client() != last.client))
      continue;
    const bool is_string = item.kind == crdt::StructKind::kString;
    if (!item.deleted && state.is_text() != is_string) break;
    const std::u16string text = is_string ? encoding::to_utf16(store.text(item)) : u"";
    ID id = store.id_of(item);
    for (std::size_t i = 0; i < item.length() && units.size() < count; ++i, ++id.clock) {
      FirstUnit& unit = units.emplace_back(FirstUnit{id, std::nullopt});
      if (item.deleted) continue;
      if (is_string) {
        unit.value = Value(static_cast<int>(text[i]));
      } else {
        const std::optional<Element> element = crdt::live_element_at(list.doc(), id);
        unit.value = element ? to_json(*element) : Value();
      }
    }
    last = item.last();
  }
  return units;
}

crdt::TypeView type_held_by(ID holder) { return {.root = {}, .holder = holder}; }

std::size_t count_among(const crdt::UnitView& unit, const crdt::IdSet& units) {
  std::size_t count = 0;
  for (const crdt::IdSet::Range& range :
       units.intersection({unit.id.client, unit.id.clock, unit.length}))
    count += range.length;
  return count;
}

}  // namespace

std::vector<Counterpart> counterparts(SharedType& ours, const crdt::IdSet& initial,
                                      SharedType& rival) {
  std::size_t count = 0;
  crdt::each_struct_in(ours.doc(), type_held_by(ours.id()),
                       [&](const crdt::UnitView& unit) { count += count_among(unit, initial); });
  const std::vector<FirstUnit> own = first_units(ours, count);
  const std::vector<FirstUnit> theirs = first_units(rival, count + 1);
  if (own.size() < count || theirs.size() < count) return {};
  // If nothing is left to compare, at least the lengths must agree.
  const auto is_live = [](const FirstUnit& unit) { return unit.value.has_value(); };
  if (theirs.size() > count && std::ranges::none_of(theirs, is_live)) return {};
  std::vector<Counterpart> pairs;
  for (std::size_t i = 0; i < count; ++i) {
    const std::optional<Value>& a = own[i].value;
    const std::optional<Value>& b = theirs[i].value;
    if (!initial.contains(own[i].id) || (a && b && *a != *b && !has_same_key(*a, *b))) return {};
    if (a) pairs.push_back({own[i].id, theirs[i].id, !b});
  }
  return pairs;
}

bool is_single_entry(const Doc& doc, ID container, const crdt::IdSet& initial) {
  for (std::optional<ID> next = container; next;) {
    const crdt::TypeView type = type_held_by(*next);
    next.reset();
    std::size_t count = 0;
    crdt::each_struct_in(doc, type, [&](const crdt::UnitView& unit) {
      count += count_among(unit, initial);
      if (unit.key && unit.kind == crdt::StructKind::kType && initial.contains(unit.id))
        next = unit.id;
    });
    if (count > 1) return false;
  }
  return true;
}

bool meets_emptied_list(SharedType& ours, const crdt::IdSet& initial, SharedType& rival) {
  if (ours.kind() != crdt::TypeKind::kArray) return false;
  const std::vector<Counterpart> pairs = counterparts(ours, initial, rival);
  return !pairs.empty() && std::ranges::all_of(pairs, &Counterpart::is_deleted);
}

std::optional<crdt::IdSet> unedited_units(const Doc& doc, ID value, const crdt::IdSet& initial) {
  crdt::IdSet units;
  units.add(value.client, value.clock, 1);
  bool is_edited = !initial.contains(value);
  for (std::vector<ID> open{value}; !open.empty() && !is_edited;) {
    const ID holder = open.back();
    open.pop_back();
    if (crdt::live_type_at(doc, holder) == nullptr) continue;
    crdt::each_struct_in(doc, type_held_by(holder), [&](const crdt::UnitView& unit) {
      is_edited = is_edited || count_among(unit, initial) < unit.length;
      units.add(unit.id.client, unit.id.clock, unit.length);
      open.push_back(unit.id);
    });
  }
  return is_edited ? std::nullopt : std::optional(std::move(units));
}

}  // namespace syncline::content

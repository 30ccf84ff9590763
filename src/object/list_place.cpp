#include "object/list_place.hpp"

#include <algorithm>
#include <numeric>
#include <string>
#include <unordered_map>

#include "content/record_match.hpp"
#include "content/tree.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"
#include "object/element_index.hpp"
#include "object/record_marks.hpp"

namespace syncline::object {
namespace {

using Indexes = std::vector<std::size_t>;

/// The list's length before the edit.
constexpr const char* kListSize = "size";
/// The client and the clock of each removed element, in one flat list.
constexpr const char* kIds = "ids";
/// How many other elements were equal to the first removed one, if that has no key.
constexpr const char* kTwins = "twins";

/// Whether `element` has the JSON `value`. Most other records differ in their first member.
bool has_json(const crdt::Element& element, const Value& value) {
  if (content::is_type(element, crdt::TypeKind::kMap) && value.is_object() &&
      !value.members().empty()) {
    const auto& [name, first] = value.members().front();
    const std::optional<crdt::Element> member = crdt::Map(*content::type_in(element)).get(name);
    if (!member || to_json(*member) != first) return false;
  }
  return to_json(element) == value;
}

/// `list` may be a plain value.
bool has_json_at(const crdt::Element& list, std::size_t index, const Value& value) {
  const auto* const plain = std::get_if<Value>(&list);
  return plain != nullptr ? plain->items()[index] == value
                          : has_json(crdt::Array(*content::type_in(list)).get(index), value);
}

/// Whether more than `count` elements of `list` are equal to `value`.
bool has_more_than(std::size_t count, const crdt::Element& list, const Value& value) {
  const std::size_t size = content::size_of_list(list).value_or(0);
  for (std::size_t at = 0; at < size; ++at)
    if (has_json_at(list, at, value) && count-- == 0) return true;
  return false;
}

/// What the IDs of a splice's elements show.
struct Traced {
  /// The elements that are still there, unchanged.
  Indexes found;
  /// The list has or had the first element. It does not after a compaction, or in a copy.
  bool is_known = false;
};

Traced trace(const Change& splice, const crdt::Element& list) {
  const Value::Array& removed = splice.removed.items();
  const Value* const noted = splice.context.find(kIds);
  crdt::SharedType* const type = content::type_in(list);
  if (type == nullptr || noted == nullptr || noted->items().size() != 2 * removed.size()) return {};
  const auto is_in_list = [&](const crdt::UnitView& unit) {
    return type->parent() != nullptr ? unit.parent.holder == type->id() : !unit.parent.holder;
  };
  const std::vector<crdt::ID> ids = content::element_ids(*type);
  Traced traced;
  auto next = ids.begin();
  for (std::size_t i = 0; i < removed.size(); ++i) {
    const crdt::ID id{(*noted)[2 * i].as<crdt::ClientId>(), (*noted)[2 * i + 1].as<crdt::Clock>()};
    const std::optional<crdt::UnitView> unit = crdt::unit_at(type->doc(), id);
    if (!unit || unit->is_gc() || !is_in_list(*unit)) continue;
    traced.is_known = traced.is_known || i == 0;
    const auto at = unit->deleted ? ids.end() : std::find(next, ids.end(), id);
    if (at == ids.end()) continue;
    next = at + 1;
    const auto index = static_cast<std::size_t>(at - ids.begin());
    if (has_json_at(list, index, removed[i])) traced.found.push_back(index);
  }
  return traced;
}

}  // namespace

void note_removed(std::span<Change> splices, crdt::Array list) {
  const auto removes = [](const Change& splice) { return !splice.removed.items().empty(); };
  if (std::ranges::none_of(splices, removes)) return;
  const std::vector<crdt::Element> elements = list.elements();
  const std::vector<crdt::ID> ids = content::element_ids(list.type());
  if (ids.size() != elements.size()) return;  // A list with text, as Yjs 14 makes them.
  // How often the list still has each value. Removing records with keys does not need it.
  std::unordered_map<std::string, std::size_t> counts;
  const auto count_of = [&](const crdt::Element& element) -> std::size_t& {
    if (counts.empty())
      for (const crdt::Element& each : elements) ++counts[identity_of(each)];
    return counts[identity_of(element)];
  };
  std::size_t inserted = 0;
  std::size_t removed = 0;
  for (Change& splice : splices) {
    Value::Array noted;
    const std::size_t first = splice.index + removed - inserted;
    for (std::size_t at = first; at < first + splice.removed.items().size(); ++at) {
      noted.emplace_back(ids[at].client);
      noted.emplace_back(ids[at].clock);
      const std::size_t twins = key_member_of(elements[at]) ? 0 : --count_of(elements[at]);
      if (at == first && twins > 0) set_context(splice, kTwins, twins);
    }
    if (removes(splice)) set_context(splice, kIds, std::move(noted));
    if (!std::ranges::all_of(splice.removed.items(), &Value::is_object))
      set_context(splice, kListSize, elements.size());
    inserted += splice.inserted.items().size();
    removed += splice.removed.items().size();
  }
}

void copy_removal_notes(const Change& from, Change& to) {
  for (const char* const name : {kListSize, kIds, kTwins})
    if (const Value* const note = from.context.find(name)) set_context(to, name, *note);
}

std::optional<std::size_t> old_list_size(const Change& splice) {
  const Value* const size = splice.context.find(kListSize);
  if (size == nullptr || splice.removed.items().size() != splice.inserted.items().size())
    return std::nullopt;
  return size->as<std::size_t>();
}

std::optional<std::size_t> find_run(const crdt::Element& list, const Value::Array& run,
                                    std::size_t index) {
  const std::size_t size = content::size_of_list(list).value_or(0);
  if (run.size() > size) return std::nullopt;
  const std::size_t last = size - run.size();
  const auto is_at = [&](std::size_t at) {
    return at <= last && std::ranges::all_of(run, [&](const Value& value) {
             return has_json_at(list, at++, value);
           });
  };
  index = std::min(index, last);
  for (std::size_t distance = 0; distance <= std::max(index, last - index); ++distance) {
    if (distance <= index && is_at(index - distance)) return index - distance;
    if (distance > 0 && is_at(index + distance)) return index + distance;
  }
  return std::nullopt;
}

Result<Indexes> find_removed(const Change& splice, const crdt::Element& list) try {
  const Value::Array& removed = splice.removed.items();
  if (removed.empty()) return Indexes();
  Traced traced = trace(splice, list);
  if (traced.found.size() == removed.size()) return std::move(traced.found);
  const auto run_at = [&](std::size_t first) {
    Indexes run(removed.size());
    std::iota(run.begin(), run.end(), first);
    return run;
  };
  const std::size_t size = content::size_of_list(list).value_or(0);
  const bool has_old_size = old_list_size(splice) == size;
  // An equal number in another slot of a position is another coordinate.
  if (has_old_size && splice.index + removed.size() <= size && content::is_tuple(splice.inserted) &&
      content::is_tuple(to_json(list)))
    return run_at(splice.index);
  if (!traced.found.empty()) return std::move(traced.found);

  const std::optional<std::size_t> nearest = find_run(list, removed, splice.index);
  if (!nearest) return Indexes();
  const Value* const twins = splice.context.find(kTwins);
  if (twins == nullptr || has_more_than(twins->as<std::size_t>(), list, removed.front()))
    return run_at(*nearest);
  // One of the equal elements is gone.
  if (traced.is_known) return Indexes();
  if (has_old_size && nearest == splice.index) return run_at(*nearest);
  return Error(Code::kConflict, "ambiguous_key",
               "the edit cannot be reapplied: " + to_pointer(splice.path) +
                   " has equal elements, and one of them was changed or removed");
} catch (const Error& error) {  // The notes come from a data file.
  return error;
}

}  // namespace syncline::object

#include "object/resume/removed_elements.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "content/record_match.hpp"
#include "content/tuning.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"
#include "object/resume/element_index.hpp"

namespace syncline::object {
namespace {

using Indexes = std::vector<std::size_t>;

Error unclear(const Path& list) {
  return {Code::kConflict, "ambiguous_key",
          "the edit cannot be reapplied: it is unclear which element of " + to_pointer(list) +
              " it changes"};
}

/// Whether `list` has `id`, or has deleted it. It does not after a compaction, or if it is a copy.
bool knows(crdt::SharedType& list, crdt::ID id) {
  const std::optional<crdt::UnitView> unit = crdt::unit_at(list.doc(), id);
  return unit && !unit->is_gc() &&
         (list.parent() != nullptr ? unit->parent.holder == list.id() : !unit->parent.holder);
}

/// Whether a slot that `splice` replaces has a number that its author saw in another slot.
bool has_shifted(const Write& splice, const crdt::Element& list) {
  const std::vector<crdt::ID>& seen = splice.notes.removal.seen;
  if (seen.empty() || content::type_in(list) == nullptr) return false;
  const std::vector<crdt::ID> ids = content::element_ids(*content::type_in(list));
  const std::size_t end = std::min(ids.size(), splice.index + splice.removed.items().size());
  for (std::size_t slot = splice.index; slot < end; ++slot)
    for (std::size_t old = 0; old < seen.size(); ++old)
      if (old != slot && seen[old] == ids[slot]) return true;
  return false;
}

/// Whether `splice` replaces numbers of a position, which are overwritten whatever they are now.
bool is_in_position(const Write& splice, const crdt::Element& list) {
  const std::optional<std::size_t> size = old_list_size(splice);
  return size && size == content::size_of_list(list) &&
         splice.index + splice.removed.items().size() <= *size &&
         content::is_tuple(splice.inserted) && content::is_tuple(to_json(list)) &&
         !has_shifted(splice, list);
}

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

/// Returns `notes` of `splice` if it has one for each removed element, and otherwise nothing.
template <typename Note>
std::span<const Note> for_each_removed(const Write& splice, const std::vector<Note>& notes) {
  return notes.size() == splice.removed.items().size() ? notes : std::span<const Note>();
}

/// What the ID of a removed element shows.
struct Trace {
  bool is_known = false;
  /// Where the element still is.
  std::optional<std::size_t> index;
};

std::vector<Trace> trace(const Write& splice, const crdt::Element& list) {
  std::vector<Trace> traces(splice.removed.items().size());
  crdt::SharedType* const type = content::type_in(list);
  const auto noted = for_each_removed(splice, splice.notes.removal.ids);
  if (type == nullptr || noted.empty()) return traces;
  std::vector<crdt::ID> ids;
  std::ptrdiff_t index = 0;
  for (std::size_t i = 0; i < traces.size(); ++i) {
    const crdt::ID id = noted[i];
    traces[i].is_known = knows(*type, id);
    if (!traces[i].is_known || crdt::unit_at(type->doc(), id)->deleted) continue;
    if (ids.empty()) ids = content::element_ids(*type);
    if (const auto at = std::find(ids.begin() + index, ids.end(), id); at != ids.end())
      traces[i].index = index = at - ids.begin();
  }
  return traces;
}

/// Finds the elements of one splice in their order.
class RemovalSearch {
 public:
  RemovalSearch(const Write& splice, const crdt::Element& list)
      : splice_(splice),
        list_(list),
        twins_(for_each_removed(splice, splice.notes.removal.twins)),
        is_taken_(content::size_of_list(list).value_or(0)),
        near_(splice.index) {}

  Indexes run() && {
    const Value::Array& removed = splice_.removed.items();
    const std::vector<Trace> traces = trace(splice_, list_);
    const auto is_traced = [](const Trace& each) { return each.index.has_value(); };
    if (is_in_position(splice_, list_) && !std::ranges::all_of(traces, is_traced))
      return run_at(near_);
    if (twins_.empty() && std::ranges::none_of(traces, is_traced))
      if (const auto first = find_run(list_, removed, near_)) return run_at(*first);

    Indexes found;
    for (std::size_t i = 0; i < removed.size(); ++i) {
      const Place at = find(i, traces[i]);
      if (!at || is_taken_[*at]) continue;
      is_taken_[*at] = true;
      found.push_back(*at);
      near_ = *at + 1;
    }
    std::ranges::sort(found);
    return found;
  }

 private:
  using Place = std::optional<std::size_t>;

  Indexes run_at(std::size_t first) const {
    Indexes run(splice_.removed.items().size());
    std::iota(run.begin(), run.end(), first);
    return run;
  }

  Place find(std::size_t i, const Trace& traced) const {
    const Value& value = splice_.removed.items()[i];
    if (traced.index) return has_json_at(list_, *traced.index, value) ? traced.index : Place();
    const auto is_equal = [&](std::size_t at) {
      return at < is_taken_.size() && !is_taken_[at] && has_json_at(list_, at, value);
    };
    const std::size_t twins = twins_.empty() ? 0 : twins_[i];
    if ((twins == 0 || !traced.is_known) && is_equal(near_)) return Place(near_);
    Indexes equal;
    for (std::size_t at = 0; at < is_taken_.size(); ++at)
      if (is_equal(at)) equal.push_back(at);
    if (equal.size() <= (traced.is_known ? twins : 0)) return Place();
    const auto distance = [&](std::size_t at) { return std::max(at, near_) - std::min(at, near_); };
    return std::ranges::min(equal, {}, distance);
  }

  const Write& splice_;
  const crdt::Element& list_;
  std::span<const std::size_t> twins_;
  /// Which elements of the list were found so far.
  std::vector<bool> is_taken_;
  /// Where the next element is if the list has not changed.
  std::size_t near_;
};

}  // namespace

void note_removed(std::span<Write> splices, crdt::Array list) {
  const auto removes = [](const Write& splice) { return !splice.removed.items().empty(); };
  if (std::ranges::none_of(splices, removes)) return;
  const std::vector<crdt::ID> ids = content::element_ids(list.type());
  if (ids.size() != list.size()) return;  // A list with text, as Yjs 14 makes them.
  // How often the list still has each value. Removing records with keys does not need it.
  std::unordered_map<std::string, std::size_t> counts;
  const auto twins_of = [&](const Value& removed) -> std::size_t {
    if (key_member_of(removed)) return 0;
    if (counts.empty())
      for (const crdt::Element& element : list.elements()) ++counts[identity_of(element)];
    std::size_t& count = counts[identity_of(removed)];
    return count > 0 ? --count : 0;
  };
  std::size_t size = ids.size();
  for (Write& splice : splices) {
    const auto own =
        std::span(ids).subspan(splice.index + ids.size() - size, splice.removed.items().size());
    std::vector<std::size_t> twins;
    for (const Value& removed : splice.removed.items()) twins.push_back(twins_of(removed));
    RemovalNotes& notes = splice.notes.removal;
    notes.ids.assign(own.begin(), own.end());
    if (removes(splice) && ids.size() <= content::tuning::kTupleSizeMax &&
        content::is_tuple(splice.removed))
      notes.seen = ids;
    if (std::ranges::any_of(twins, [](std::size_t count) { return count > 0; }))
      notes.twins = std::move(twins);
    if (!std::ranges::all_of(splice.removed.items(), &Value::is_object))
      notes.list_size = ids.size();
    size = size + splice.inserted.items().size() - splice.removed.items().size();
  }
}

Result<void> check_removed_strictly(const Write& change, const content::Tree& tree) {
  if (change.rich || !change.removed.is_array() || change.removed.items().empty()) return {};
  const content::Found list = tree.find(change.path);
  if (!list.found() || !content::size_of_list(list.element)) return {};
  const Indexes found = find_removed(change, list.element);
  if (const std::size_t count = change.removed.items().size();
      found.size() < count && change.inserted.items().size() == count)
    return unclear(change.path);
  // The elements of a plain list have no IDs.
  if (list.type() == nullptr && !found.empty()) return unclear(change.path);
  std::set<std::optional<std::size_t>> traced;
  for (const Trace& each : trace(change, list.element)) traced.insert(each.index);
  for (const std::size_t index : found)
    if (!traced.contains(index) && !key_member_of(crdt::Array(*list.type()).get(index)))
      SYNCLINE_TRY(check_own(*list.type(), index));
  return {};
}

Result<void> check_own(crdt::SharedType& list, std::size_t index) {
  if (content::element_id(list, index).client == list.doc().client()) return {};
  return unclear(list.path());
}

bool has_removed_ids(const Write& splice) {
  return !splice.rich && splice.removed.is_array() &&
         splice.removed.items().size() == splice.notes.removal.ids.size();
}

RemovalSplitter::RemovalSplitter(Write& splice)
    : values_(std::exchange(splice.removed.items(), {})),
      ids_(std::exchange(splice.notes.removal.ids, {})),
      twins_(std::exchange(splice.notes.removal.twins, {})) {}

void RemovalSplitter::move_to(Write& splice, std::size_t offset) {
  splice.removed.items().push_back(std::move(values_[offset]));
  splice.notes.removal.ids.push_back(ids_[offset]);
  if (offset < twins_.size()) splice.notes.removal.twins.push_back(twins_[offset]);
}

std::optional<std::size_t> old_list_size(const Write& splice) {
  if (splice.removed.items().size() != splice.inserted.items().size()) return std::nullopt;
  return splice.notes.removal.list_size;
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

Indexes find_removed(const Write& splice, const crdt::Element& list) {
  if (splice.removed.items().empty()) return {};
  return RemovalSearch(splice, list).run();
}

}  // namespace syncline::object

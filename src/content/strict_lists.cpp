#include "content/strict_lists.hpp"

#include <algorithm>

#include "content/record_match.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "crdt/relative_position.hpp"

namespace syncline::content {
namespace {

std::optional<std::string> string_shown_by(const Element& element) {
  if (is_type(element, TypeKind::kText)) return Text(*type_in(element)).string();
  const auto* const plain = std::get_if<Value>(&element);
  return plain != nullptr && plain->is_string() ? std::optional(plain->string()) : std::nullopt;
}

/// A string identifies an element only in a list where none repeats, unlike in a log or a board.
/// Returns the strings of such a list, and none of another.
std::optional<std::set<std::string>> distinct_strings(SharedType& list) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < Array(list).size(); ++i) {
    const std::optional<std::string> text = string_shown_by(Array(list).get(i));
    if (text && !seen.insert(*text).second) return std::nullopt;
  }
  return seen;
}

/// The removed elements that are back in one list, by the IDs of their copies.
using Returns = std::map<ID, ID>;

/// Whether `returns` have their old order, among themselves and among the elements that stayed.
/// `removed` and `inserted` are the halves of a SplitMoves.
bool keeps_order(SharedType& list, const Returns& returns, const auto& removed,
                 const auto& inserted) {
  const std::vector<ID> ids = element_ids(list);
  std::vector<std::size_t> stayed_before{0};
  for (const ID id : ids)
    stayed_before.push_back(stayed_before.back() + (inserted.contains(id) ? 0 : 1));
  std::size_t count = 0;
  std::pair<std::size_t, std::size_t> last;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto found = returns.find(ids[i]);
    if (found == returns.end()) continue;
    crdt::RelativePosition position;
    position.item = found->second;
    const auto gap = position.resolve(list.doc());
    if (!gap || stayed_before.at(gap->index) != stayed_before[i]) return false;
    const std::pair old_place(gap->index, removed.at(found->second).place.index);
    if (count > 0 && old_place <= last) return false;
    ++count;
    last = old_place;
  }
  return count == returns.size();
}

}  // namespace

Error reordering_error(const std::string& pointer) {
  return {Code::kMalformed, kStrictLists,
          "cannot reorder a plain list at " + Value(pointer).to_json() +
              " with strict_lists: use an OrderedList, or a Tree for moves between lists"};
}

bool is_reordering(const Value& before, const Value& after) {
  if (!before.is_array() && !before.is_object()) return false;
  Doc doc({.client = 1, .cleanup = false});
  WriteLog log;
  log.has_strict_lists = true;
  MoveLog moves;
  Tree tree(*doc.root("scratch", TypeKind::kMap).value(), nullptr, {},
            Writer(&log, TypedForms::kData, &moves));
  const Path path{std::string("value")};
  if (!tree.set(path, before).ok()) return false;
  const Result<void> assigned = tree.set(path, after);
  return !assigned.ok() && assigned.error().reason() == kStrictLists;
}

bool may_begin_swap(const Writer& writer, const Value& value, std::span<const SourceAt> sources) {
  const MoveLog* const log = writer.moves();
  if (!writer.has_strict_lists() || log->is_replacing()) return false;
  if (!value.is_object() && (!value.is_array() || is_tuple(value))) return false;
  return std::ranges::any_of(sources, [log](const SourceAt& one) {
    return one.path.empty() && one.source && one.source->log == log &&
           one.source->edit == log->edit();
  });
}

Result<void> PlannedMoves::check(std::span<const TreeTouch> touches) const {
  if (reordered_ != nullptr) return reordering_error(to_pointer(reordered_->path()));
  if (copied_.empty() && strings_.empty()) return {};
  std::set<const SharedType*> searched;
  const auto has_identity = [&](SharedType& list, std::size_t index) {
    return copied_.contains(element_id(list, index)) ||
           (searched.insert(&list).second && distinct_strings(list));
  };
  for (const TreeTouch& touch : touches)
    for (std::size_t i = touch.index; i < touch.index + touch.count; ++i)
      if (is_moved(*touch.type, i) && has_identity(*touch.type, i))
        return reordering_error(to_pointer(touch.type->path()));
  return {};
}

bool PlannedMoves::is_moved(SharedType& list, std::size_t index) const {
  if (exempt_.contains(&list)) return false;
  if (copied_.contains(element_id(list, index))) return true;
  const std::optional<std::string> text = string_shown_by(Array(list).get(index));
  const auto found = text ? strings_.find(*text) : strings_.end();
  return found != strings_.end() && found->second != &list;
}

void SplitMoves::note(const Range& range, std::map<ID, Half>& halves) const {
  for (std::size_t i = range.index; i < range.index + range.count; ++i)
    halves.emplace(element_id(*range.list, i), Half{{range.list, i, 1, range.is_overwritten},
                                                    write_,
                                                    string_shown_by(Array(*range.list).get(i))});
}

Result<void> SplitMoves::check(const Doc& doc, std::span<const MoveLog::Entry> moves) const {
  std::map<SharedType*, Returns> by_list;
  for (const MoveLog::Entry& entry : moves) {
    const auto from = removed_.find(entry.move.from);
    const auto to = inserted_.find(entry.move.to);
    const std::optional<crdt::UnitView> copy = crdt::unit_at(doc, entry.move.to);
    if (from == removed_.end() || !copy || copy->key) continue;
    // PlannedMoves has checked each write by itself.
    if (to != inserted_.end() && to->second.write == from->second.write) continue;
    SharedType& list = *from->second.place.list;
    if (!list.deleted()) by_list[&list].emplace(entry.move.to, entry.move.from);
  }
  for (const auto& [list, returns] : by_list)
    if (!keeps_order(*list, returns, removed_, inserted_))
      return reordering_error(to_pointer(list->path()));
  return check_strings();
}

Result<void> SplitMoves::check_strings() const {
  std::map<std::string_view, ID> gone;
  std::map<SharedType*, std::optional<std::set<std::string>>> strings;
  std::map<SharedType*, Returns> by_list;
  for (const auto& [id, from] : removed_)
    if (from.text && !inserted_.contains(id)) gone[*from.text] = id;
  for (const auto& [id, to] : inserted_) {
    if (!to.text || removed_.contains(id) || !gone.contains(*to.text)) continue;
    const Half& from = removed_.at(gone.at(*to.text));
    SharedType& list = *from.place.list;
    if (from.write == to.write || list.deleted()) continue;
    if (to.place.list == &list) {
      by_list[&list].emplace(id, gone.at(*to.text));
    } else if (!from.place.is_overwritten && !to.place.is_overwritten) {
      if (!strings.contains(&list)) strings[&list] = distinct_strings(list);
      if (const auto& left = strings[&list]; left && !left->contains(*to.text))
        return reordering_error(to_pointer(list.path()));
    }
  }
  for (const auto& [list, returns] : by_list)
    if (distinct_strings(*list) && !keeps_order(*list, returns, removed_, inserted_))
      return reordering_error(to_pointer(list->path()));
  return {};
}

}  // namespace syncline::content

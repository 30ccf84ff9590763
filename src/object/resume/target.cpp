#include "object/resume/target.hpp"

#include <algorithm>
#include <iterator>

#include "content/record_match.hpp"
#include "crdt/inspect.hpp"
#include "object/conflicts.hpp"
#include "object/records.hpp"
#include "object/resume/record_marks.hpp"
#include "object/resume/removed_elements.hpp"

namespace syncline::object {
namespace {

Error record_removed(const Path& path, const RecordMark& mark) {
  const bool is_keyless = mark.outline && !mark.lookup;
  return {Code::kNotFound,
          "the edit cannot be reapplied: the record at " + to_pointer(path) +
              (is_keyless ? " was moved or removed, and has no unique key" : " was removed")};
}

Error ambiguous_key(const std::string& identity) {
  return {Code::kConflict, "ambiguous_key",
          "the edit cannot be reapplied: " + identity + " does not identify one record"};
}

/// Whether the value that `mark` names was removed. A move leaves only a copy.
bool has_ended(const auto& mark, const content::Tree& tree) {
  const auto unit = crdt::unit_at(tree.root().doc(), mark.id);
  return mark.is_gone || (unit && unit->deleted);
}

bool is_missing(const Result<Path>& path) {
  return !path.ok() && path.error().code() == Code::kNotFound;
}

/// Prefers the element's own `list`, which may be null, to all others.
Result<Path> find_by_identity(const RecordMark& mark, crdt::SharedType* list, const Path& recorded,
                              crdt::SharedType& root, KeyIndex& keys) {
  const std::string& identity = mark.lookup->identity;
  std::vector<ListedElement> namesakes;
  if (mark.key) {
    namesakes = keys.find(root, identity);
  } else {
    const ElementIndex index(root);
    std::ranges::copy(index.find(identity), std::back_inserter(namesakes));
  }
  if (std::ranges::count(namesakes, list, &ListedElement::list) > 0) {
    std::erase_if(namesakes, [&](const ListedElement& one) { return one.list != list; });
  } else {
    if (namesakes.size() <= mark.lookup->others) return record_removed(recorded, mark);
    std::erase_if(namesakes,
                  [&](const ListedElement& one) { return !one.has_members(mark.lookup->names); });
  }
  if (namesakes.size() != 1) return ambiguous_key(identity);
  return below(namesakes.front().list->path(), namesakes.front().index);
}

/// Finds an element that has another ID: the object was compacted, the element's insertion was
/// reapplied too, or a record around it was moved.
std::optional<std::size_t> find_by_outline(crdt::SharedType& list, const RecordMark& mark,
                                           std::size_t recorded) {
  if (const auto unit = crdt::unit_at(list.doc(), mark.id); unit && unit->deleted && !unit->is_gc())
    return std::nullopt;
  const crdt::Array elements(list);
  const Value was = mark.outline.value_or(Value());
  if (recorded < elements.size() && outline_of(elements.get(recorded)) == was) return recorded;
  std::vector<Value> outlines;
  for (const crdt::Element& element : elements.elements()) outlines.push_back(outline_of(element));
  const content::Pairing pairing =
      content::match_records(content::listed(outlines), content::listed({&was, 1})).front();
  return pairing.is_same() ? std::optional(pairing.from) : std::nullopt;
}

/// `holder` is the current path of the record's map or list, unless that is missing.
Result<Path> find_marked(const RecordMark& mark, const Path& recorded, const Result<Path>& holder,
                         const content::Tree& tree, KeyIndex& keys, bool is_strict) {
  const auto* const index = std::get_if<std::size_t>(&recorded.back());
  if (index == nullptr) {
    if (!holder.ok()) return holder;
    Path path = below(*holder, recorded.back());
    if (!tree.find(path).found()) return record_removed(recorded, mark);
    return path;
  }
  crdt::SharedType* list = nullptr;
  if (holder.ok())
    if (const content::Found found = tree.find(*holder); found.found())
      list = found.type(crdt::TypeKind::kArray);
  if (const crdt::SharedType* const record = crdt::live_type_at(tree.root().doc(), mark.id);
      record != nullptr && record->parent() == list)
    return record->path();
  if (mark.lookup) return find_by_identity(mark, list, recorded, tree.root(), keys);
  const auto now = list != nullptr ? find_by_outline(*list, mark, *index) : std::nullopt;
  if (!now) return record_removed(recorded, mark);
  if (is_strict) SYNCLINE_TRY(check_own(*list, *now));
  return below(*holder, *now);
}

/// Returns the mark of `record` that has its content, or null.
const RecordMark* mark_with_content(crdt::ID record, const Writes& edit) {
  for (const Write& change : edit)
    for (const RecordMark& mark : change.notes.records)
      if (mark.content && mark.id == record) return &mark;
  return nullptr;
}

/// Stores the content of `mark` at `path`, or at the end of a shorter list. Returns where it is.
Result<Path> put_record_back(const RecordMark& mark, Path path, content::Tree& tree) {
  const auto& [json, typed, holds] = *mark.content;
  if (!holds.empty()) {
    // A record that was moved out before the removal would be there twice.
    const ElementIndex index(tree.root());
    for (const std::string& inner : holds)
      if (!index.find(inner).empty()) return ambiguous_key(inner);
  }
  SYNCLINE_TRY_ASSIGN(sources, sources_of(typed));
  if (auto* const index = std::get_if<std::size_t>(&path.back())) {
    const Path holder(path.begin(), path.end() - 1);
    const content::Found found = tree.find(holder);
    crdt::SharedType* const list = found.found() ? found.type(crdt::TypeKind::kArray) : nullptr;
    *index = list != nullptr ? std::min(*index, crdt::Array(*list).size()) : 0;
    SYNCLINE_TRY(tree.insert(holder, *index, json, sources));
  } else {
    SYNCLINE_TRY(tree.set(path, json, {.sources = sources}));
  }
  return path;
}

}  // namespace

Result<RecordFinder::Place> RecordFinder::place_of(const Write& change, content::Tree& tree) {
  const Marks marks = change.notes.records;
  // A record may have left a removed one, which then stays removed.
  Result<Path> path = follow(change.path, marks, tree, Missing::kFail);
  if (is_missing(path)) path = follow(change.path, marks, tree, Missing::kRestore);
  if (!path.ok()) return path.error();
  if (rules_.is_strict) SYNCLINE_TRY(check_sequences(change, *path, tree));
  const auto is_gone = [&](const RecordMark& mark) { return has_ended(mark, tree); };
  return Place{*std::move(path), std::ranges::any_of(marks, is_gone)};
}

Result<void> RecordFinder::check_sequences(const Write& change, const Path& now,
                                           content::Tree& tree) {
  const Marks marks = change.notes.records;
  for (const SequenceMark& sequence : change.notes.sequences) {
    if (sequence.depth > change.path.size() || !has_ended(sequence, tree)) continue;
    const Marks outer(marks.begin(),
                      std::ranges::lower_bound(marks, sequence.depth, {}, &RecordMark::depth));
    // The copy of a moved element has copies of its lists and texts.
    if (std::ranges::any_of(
            outer, [&](const RecordMark& mark) { return mark.outline && has_ended(mark, tree); }))
      return {};
    Path recorded = change.path;
    recorded.resize(sequence.depth);
    const Result<Path> path = follow(recorded, outer, tree, Missing::kFail);
    if (!path.ok() || !is_within(now, *path)) continue;
    const content::Found namesake = tree.find(*path);
    if (namesake.found() &&
        (namesake.type() == nullptr || !memory_.put_back.contains(namesake.type()->id())))
      return Error(Code::kNotFound, "the edit cannot be reapplied: " + to_pointer(recorded) +
                                        " was replaced since the edit was made");
  }
  return {};
}

bool RecordFinder::is_removal(const Write& change) {
  const Marks marks = change.notes.records;
  return !marks.empty() && marks.back().depth == change.path.size() + 1;
}

Result<void> RecordFinder::remove(const Write& change, content::Tree& tree) {
  const Marks marks = change.notes.records;
  if (!marks.back().lookup) return ambiguous_key(change.removed.to_json());
  const Result<Path> path = follow(below(change.path, change.index), marks, tree, Missing::kFail);
  if (is_missing(path)) return {};
  if (!path.ok()) return path.error();
  if (rules_.is_strict && !marks.back().key) return ambiguous_key(change.removed.to_json());
  return tree.remove(*path);
}

Result<Path> RecordFinder::follow(const Path& path, Marks marks, content::Tree& tree,
                                  Missing missing) {
  if (marks.empty()) return path;
  const std::size_t depth = marks.back().depth;
  if (depth == 0 || depth > path.size())
    return Error(Code::kMalformed, "the rejected edit of " + to_pointer(path) + " is damaged");
  const auto inside = path.begin() + static_cast<std::ptrdiff_t>(depth);
  SYNCLINE_TRY_ASSIGN(now, locate(Path(path.begin(), inside), marks, tree, missing));
  now.insert(now.end(), inside, path.end());
  return now;
}

Result<Path> RecordFinder::locate(const Path& recorded, Marks marks, content::Tree& tree,
                                  Missing missing) {
  const crdt::ID id = marks.back().id;
  if (const auto known = found_.find(id); known != found_.end())
    if (const crdt::SharedType* const record = crdt::live_type_at(tree.root().doc(), known->second))
      return record->path();
  Result<Path> holder = follow(Path(recorded.begin(), recorded.end() - 1),
                               marks.first(marks.size() - 1), tree, missing);
  if (!holder.ok() && !is_missing(holder)) return holder;
  Result<Path> path =
      find_marked(marks.back(), recorded, holder, tree, memory_.keys, rules_.is_strict);
  const bool restores = is_missing(path) && holder.ok() && missing == Missing::kRestore;
  if (const RecordMark* const mark = restores ? mark_with_content(id, edit_) : nullptr) {
    // It may have moved to a list that a partial copy lacks.
    if (mark->lookup && rules_.is_partial)
      return ambiguous_key("in a partial copy, " + mark->lookup->identity);
    const crdt::Doc& doc = tree.root().doc();
    const crdt::StateVector before = doc.state_vector();
    path = put_record_back(*mark, below(*holder, recorded.back()), tree);
    const crdt::StateVector after = doc.state_vector();
    for (const auto& [client, end] : after.clocks())
      if (const crdt::Clock start = before.get(client); start < end)
        memory_.put_back.add(client, start, end - start);
  }
  if (const crdt::SharedType* const record = path.ok() ? tree.find(*path).type() : nullptr) {
    found_.insert_or_assign(id, record->id());
    if (restores) restored_.push_back(record->id());
  }
  return path;
}

}  // namespace syncline::object

#include "object/resume/apply.hpp"

#include <algorithm>

#include "content/typed_form.hpp"
#include "crdt/inspect.hpp"
#include "crdt/relative_position.hpp"
#include "encoding/utf16.hpp"
#include "object/conflicts.hpp"
#include "object/records.hpp"
#include "object/resume/record_marks.hpp"
#include "object/resume/remake.hpp"
#include "object/resume/removed_elements.hpp"
#include "object/resume/text_place.hpp"
#include "object/roots.hpp"

namespace syncline::object {
namespace {

/// The text or XML node that a change applies to now, and the index in it.
struct Target {
  Path path;
  std::size_t index = 0;
};

bool edits_sequence(const Change& change) {
  return change.type == Change::Type::kSplice || change.type == Change::Type::kFormat;
}

Result<Target> find_target(const Write& change, content::Tree& tree, bool is_copy) {
  Target recorded{change.path, change.index};
  if (!edits_sequence(change)) recorded.path.pop_back();
  if (is_copy) return recorded;
  const crdt::RelativePosition& position = *change.notes.text.anchor;
  crdt::Doc& doc = tree.root().doc();
  const std::optional<crdt::ID> unit = position.item ? position.item : position.type;
  if (unit && !crdt::unit_at(doc, *unit)) return recorded;
  const std::optional<crdt::AbsolutePosition> found = position.resolve(doc);
  if (!found || found->type->deleted())
    return Error(Code::kNotFound, "the edit cannot be reapplied: " + change.root + ":" +
                                      to_pointer(recorded.path) + " was deleted");
  const crdt::SharedType* top = found->type;
  while (top->parent() != nullptr) top = top->parent();
  if (top != &tree.root()) return recorded;
  return Target{found->type->path(), found->index};
}

/// Returns the length of what `splice` removes, or 0 if `text` has other characters at `index`.
std::size_t removable_length(const Write& splice, crdt::Text text, std::size_t index) {
  const std::size_t length = encoding::utf16_length(splice.removed.string());
  return text.slice(index, length) == splice.removed.string() ? length : 0;
}

/// Makes a plain string live, as its first edit does. An object that was created again may have
/// one.
Result<content::Found> text_at(const Path& path, content::Tree& tree) {
  const content::Found found = tree.find(path);
  const auto* const plain = found.found() ? std::get_if<Value>(&found.element) : nullptr;
  if (plain != nullptr && plain->is_string()) SYNCLINE_TRY(tree.make_text(path));
  return tree.require_text(path);
}

Result<void> reapply_to_rich_text(const Write& change, const Writes& edit, const Path& path,
                                  content::Tree& tree) {
  SYNCLINE_TRY_ASSIGN(found, text_at(path, tree));
  SYNCLINE_TRY_ASSIGN(place, place_in_text(change, edit, *found.type()));
  TextDelta delta{{.retain = place.index}};
  delta.insert(delta.end(), change.delta.begin(), change.delta.end());
  if (change.type == Change::Type::kSplice) {
    if (change.delta.empty()) delta.push_back({.insert = change.inserted});
    const std::size_t length = removable_length(change, crdt::Text(*found.type()), place.index);
    if (length > 0) delta.push_back({.erase = length});
  }
  return tree.apply_delta(path, delta);
}

Result<void> reapply_to_children(const Write& change, const Target& target, content::Tree& tree) {
  SYNCLINE_TRY_ASSIGN(found, tree.require_xml(target.path));
  const crdt::Array children(*found.type());
  const std::size_t index =
      behind_own_run(change, *found.type(), std::min(target.index, children.size()));
  const Value::Array& removed = change.removed.items();
  std::size_t count = 0;
  while (count < removed.size() && index + count < children.size() &&
         content::to_typed(children.get(index + count)) == removed[count])
    ++count;
  return tree.splice_xml(target.path, index, count, change.inserted.items());
}

/// Turns the strings that remake() wrote at and below `path` back into texts and XML.
Result<void> restore_types(const Path& path, const Value& typed, content::Tree& tree) {
  const Value* const type = typed.find("$type");
  if (type == nullptr || *type == "value") return {};
  if (*type == "map") {
    if (const Value* entries = typed.find("entries"))
      for (const auto& [key, entry] : entries->members())
        SYNCLINE_TRY(restore_types(below(path, key), entry, tree));
    return {};
  }
  if (*type == "array") {
    std::size_t index = 0;
    for (const Value& element : typed["values"].items())
      SYNCLINE_TRY(restore_types(below(path, index++), element, tree));
    return {};
  }
  SYNCLINE_TRY_ASSIGN(found, tree.require(path));
  if (found.type() != nullptr && content::to_typed(found.element) == typed) return {};
  SYNCLINE_TRY_ASSIGN(input, content::from_typed(typed));
  return tree.convert(path, std::move(input));
}

/// The first edit of a string replaces it with a text, so the string must be as it was.
Result<void> check_string(const Write& change, const content::Tree& tree) {
  if (!change.notes.typed || !change.old_value || !change.old_value->is_string() ||
      value_at(tree.root(), change.path) == change.old_value)
    return {};
  return text_changed(change.path);
}

/// A new text or XML, in the `typed` value for `path`, must not replace one that another client has
/// made there meanwhile.
Result<void> check_added(const Path& path, const Value& typed, const content::Tree& tree) {
  const content::Found found = tree.find(path);
  const crdt::SharedType* const now = found.found() ? found.type() : nullptr;
  const Value* const type = typed.find("$type");
  if (now == nullptr || type == nullptr || *type == "value" || *type == "array" ||
      now->kind() == crdt::TypeKind::kArray)
    return {};
  if (const Value* const entries = typed.find("entries"))
    for (const auto& [key, entry] : entries->members())
      SYNCLINE_TRY(check_added(below(path, key), entry, tree));
  if (*type == "map" || now->kind() == crdt::TypeKind::kMap || to_json(found.element) == "" ||
      content::to_typed(found.element) == typed)
    return {};
  return text_changed(path);
}

/// In another object, an equal number or string at another index is another element.
Result<void> check_removed(const Write& change, const content::Tree& tree) {
  if (change.rich || !change.removed.is_array() ||
      std::ranges::all_of(change.removed.items(), &Value::is_object))
    return {};
  SYNCLINE_TRY_ASSIGN(list, tree.require(change.path));
  const std::optional<std::size_t> size = old_list_size(change);
  if ((!size || size == content::size_of_list(list.element)) &&
      find_run(list.element, change.removed.items(), change.index) == change.index)
    return {};
  return Error(Code::kNotFound, to_pointer(change.path) + " has other elements");
}

/// In a copy, only indexes say where an edit of a text belongs, so the text must be as it was.
Result<void> check_text(const Write& change, const content::Tree& tree) {
  const std::optional<TextNotes::Base>& base = change.notes.text.base;
  if (!base) return check_string(change, tree);
  Path path = change.path;
  path.resize(path.size() - std::min(path.size(), base->up));
  const content::Found found = tree.find(path);
  if (found.found() && content::to_typed(found.element) == base->typed) return {};
  return text_changed(path);
}

Result<void> reapply_at_path(const Write& change, const Writes& edit, content::Tree& tree,
                             bool is_copy) {
  if (change.notes.text.anchor) {
    SYNCLINE_TRY_ASSIGN(target, find_target(change, tree, is_copy));
    if (!edits_sequence(change))
      return tree.set_attribute(target.path, std::get<std::string>(change.path.back()),
                                change.new_value);
    return change.inserted.is_array() ? reapply_to_children(change, target, tree)
                                      : reapply_to_rich_text(change, edit, target.path, tree);
  }
  std::size_t index = 0;
  SYNCLINE_TRY(remake(change, tree, &index));
  const std::optional<Value>& typed = change.notes.typed;
  if (!typed) return {};
  if (change.type != Change::Type::kSplice) return restore_types(change.path, *typed, tree);
  for (const Value& element : typed->items())
    SYNCLINE_TRY(restore_types(below(change.path, index++), element, tree));
  return {};
}

Error outdated_move(const Path& list) {
  return {Code::kConflict, "moved_meanwhile",
          "the edit cannot be reapplied: an element that it moves in " + to_pointer(list) +
              " has since been changed, moved or removed"};
}

/// Checks that `change` does not double or revert a moved list element.
Result<void> check_move(const Write& change, content::Tree& tree, RecordFinder& records) {
  if (change.notes.is_outdated_move) return outdated_move(change.path);
  if (change.rich || !change.removed.is_array() || change.removed.items().empty()) return {};
  const Value::Array& removed = change.removed.items();
  const auto inserts_it = [&](const Write& other) {
    return other.inserted.is_array() &&
           std::ranges::find_first_of(other.inserted.items(), removed) !=
               other.inserted.items().end();
  };
  if (!change.notes.is_move_source && std::ranges::none_of(records.edit(), inserts_it)) return {};
  SYNCLINE_TRY_ASSIGN(place, records.place_of(change, tree));
  SYNCLINE_TRY_ASSIGN(list, tree.require(place.path));
  if (!content::size_of_list(list.element)) return {};
  if (find_removed(change, list.element).size() == removed.size()) return {};
  return outdated_move(place.path);
}

}  // namespace

crdt::TypeKind root_kind_for(const Change& change) {
  if (!change.path.empty() || !edits_sequence(change))
    return root_kind_for(change.path, change.new_value.value_or(Value()));
  if (!change.inserted.is_array()) return crdt::TypeKind::kText;
  return change.rich ? crdt::TypeKind::kXmlFragment : crdt::TypeKind::kArray;
}

Result<void> apply_write(const Write& change, content::Tree& tree, RecordFinder& records) {
  if (RecordFinder::is_removal(change)) return records.remove(change, tree);
  SYNCLINE_TRY(check_move(change, tree, records));
  SYNCLINE_TRY_ASSIGN(place, records.place_of(change, tree));
  Write moved = change;
  moved.path = std::move(place.path);
  if (place.is_copy) SYNCLINE_TRY(check_text(moved, tree));
  if (records.rules().is_other_object) {
    SYNCLINE_TRY(check_string(moved, tree));
    SYNCLINE_TRY(check_removed(moved, tree));
  }
  if (records.rules().is_strict) SYNCLINE_TRY(check_removed_strictly(moved, tree));
  if (change.notes.typed && change.type == Change::Type::kAdd)
    SYNCLINE_TRY(check_added(moved.path, *change.notes.typed, tree));
  if (change.notes.text.plain_anchor) {
    SYNCLINE_TRY_ASSIGN(found, text_at(moved.path, tree));
    SYNCLINE_TRY_ASSIGN(now, place_in_text(change, records.edit(), *found.type()));
    moved.index = now.index;
    // Otherwise, remake() would remove the nearest equal characters.
    if (now.is_exact && removable_length(change, crdt::Text(*found.type()), now.index) == 0)
      moved.removed = "";
  }
  return reapply_at_path(moved, records.edit(), tree, place.is_copy);
}

void mark_outdated_move(Writes& edit) {
  for (Write& change : edit) {
    if (change.rich || !change.inserted.is_array() || change.inserted.items().empty()) continue;
    change.notes.is_outdated_move = true;
  }
}

void mark_move_source(Writes& edit, const Value& source) {
  for (Write& change : edit)
    if (change.removed.is_array() && std::ranges::count(change.removed.items(), source) > 0)
      change.notes.is_move_source = true;
}

}  // namespace syncline::object

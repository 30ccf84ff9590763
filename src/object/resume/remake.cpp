#include "object/resume/remake.hpp"

#include <algorithm>
#include <numeric>
#include <span>
#include <string>

#include "content/record_match.hpp"
#include "encoding/utf16.hpp"
#include "object/conflicts.hpp"
#include "object/resume/record_marks.hpp"
#include "object/resume/removed_elements.hpp"

namespace syncline::object {
namespace {

/// The distance between two indexes.
std::size_t between(std::size_t a, std::size_t b) { return a > b ? a - b : b - a; }

/// Erases the elements at the ascending `indexes`, a run at a time.
Result<void> erase_all(std::span<const std::size_t> indexes, const Path& list,
                       content::Tree& tree) {
  for (std::size_t end = indexes.size(), first = end; first-- > 0;) {
    if (first > 0 && indexes[first - 1] + 1 == indexes[first]) continue;
    SYNCLINE_TRY(tree.erase(list, indexes[first], end - first));
    end = first;
  }
  return {};
}

/// REQUIRES: `list` is a list.
Result<void> remake_list(const Write& change, content::Tree& tree, const crdt::Element& list,
                         std::size_t* chosen) {
  const std::size_t size = content::size_of_list(list).value();
  const std::size_t count = change.removed.items().size();
  std::vector<std::size_t> found = find_removed(change, list);
  if (found.size() < count && change.notes.must_replace) {
    // The numbers of a position are overwritten, whatever they are now. In a shorter list, the slot
    // may be gone.
    if (std::max(change.index + count, old_list_size(change).value_or(0)) > size ||
        !content::is_tuple(change.inserted) || !content::is_tuple(to_json(list)))
      return Error(Code::kNotFound,
                   "the edit cannot be reapplied: the element that it replaces in " +
                       to_pointer(change.path) + " was changed or removed");
    found.resize(count);
    std::iota(found.begin(), found.end(), change.index);
  }
  const std::size_t index = found.empty() ? std::min(change.index, size) : found.front();
  if (chosen != nullptr) *chosen = index;
  SYNCLINE_TRY(erase_all(found, change.path, tree));
  const std::optional<Value>& typed = change.notes.typed;
  for (std::size_t i = 0; i < change.inserted.items().size(); ++i) {
    const Value& value = change.inserted.items()[i];
    // Only a value without sources is paired with the record that this edit has removed.
    Result<void> inserted = tree.insert(change.path, index + i, value);
    if (inserted.ok()) continue;
    if (inserted.error().code() != Code::kSchema || !typed || i >= typed->items().size())
      return inserted;
    // Its siblings have XML where its JSON has a string.
    SYNCLINE_TRY_ASSIGN(sources, sources_of(typed->items()[i]));
    SYNCLINE_TRY(tree.insert(change.path, index + i, value, sources));
  }
  return {};
}

Result<void> remake_text(const Write& change, content::Tree& tree, const std::string& now) {
  const std::string& removed = change.removed.string();
  std::size_t index = std::min(change.index, encoding::utf16_length(now));
  bool found = removed.empty();
  for (std::size_t at = removed.empty() ? std::string::npos : now.find(removed);
       at != std::string::npos; at = now.find(removed, at + 1)) {
    const std::size_t units = encoding::utf16_length(now.substr(0, at));
    if (found && between(units, change.index) >= between(index, change.index)) break;
    index = units;
    found = true;
  }
  if (found && !removed.empty())
    SYNCLINE_TRY(tree.erase_text(change.path, index, encoding::utf16_length(removed)));
  if (change.inserted.string().empty()) return {};
  return tree.insert_text(change.path, index, change.inserted.string());
}

}  // namespace

Result<void> remake(const Write& change, content::Tree& tree, std::size_t* index) {
  switch (change.type) {
    case Change::Type::kAdd: {
      // The writer saw no value here, so a container that another client has made meanwhile stays.
      const Value added = change.new_value.value_or(Value());
      const std::optional<Value> now = value_at(tree.root(), change.path);
      if (!now || now->kind() != added.kind()) return tree.set(change.path, added);
      // Two positions must not become one list of both.
      if (content::is_other_tuple(*now, added, detail::Shape::value(), false) &&
          added.items().size() > 1)
        return tree.set(change.path, added);
      const content::Baseline nothing{added.is_array() ? Value::array() : Value::object(), {}};
      return tree.set(change.path, added, {.baseline = &nothing});
    }
    case Change::Type::kUpdate:
      return tree.set(change.path, change.new_value.value_or(Value()));
    case Change::Type::kDelete:
      return tree.remove(change.path);
    case Change::Type::kSplice: {
      SYNCLINE_TRY_ASSIGN(found, tree.require(change.path));
      if (content::size_of_list(found.element) && change.inserted.is_array())
        return remake_list(change, tree, found.element, index);
      if (const Value now = to_json(found.element);
          now.is_string() && change.inserted.is_string()) {
        SYNCLINE_TRY(tree.require_text(change.path));
        return remake_text(change, tree, now.string());
      }
      return Error(Code::kSchema, to_pointer(change.path) + " has changed its type");
    }
    case Change::Type::kFormat:
      return {};
  }
  return {};
}

}  // namespace syncline::object

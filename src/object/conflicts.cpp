#include "object/conflicts.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "content/record_match.hpp"
#include "encoding/utf16.hpp"
#include "object/record_marks.hpp"

namespace syncline::object {
namespace {

constexpr const char* kReplaces = "replaces";

bool is_within(const Path& inner, const Path& outer) {
  return inner.size() >= outer.size() && std::equal(outer.begin(), outer.end(), inner.begin());
}

/// The distance between two indexes.
std::size_t between(std::size_t a, std::size_t b) { return a > b ? a - b : b - a; }

Result<void> remake_list(const Change& change, content::Tree& tree, const Value& list,
                         std::size_t* chosen) {
  const Value::Array& now = list.items();
  const Value::Array& removed = change.removed.items();
  std::size_t index = std::min(change.index, now.size());
  bool found = removed.empty();
  for (std::size_t at = 0; !removed.empty() && at + removed.size() <= now.size(); ++at) {
    const bool here =
        std::equal(removed.begin(), removed.end(), now.begin() + static_cast<std::ptrdiff_t>(at));
    if (!here || (found && between(at, change.index) >= between(index, change.index))) continue;
    index = at;
    found = true;
  }
  if (!found && change.context.find(kReplaces) != nullptr) {
    // The numbers of a position are overwritten, whatever they are now.
    found = change.index + removed.size() <= now.size() && content::is_tuple(change.inserted) &&
            content::is_tuple(list);
    if (!found)
      return Error(Code::kNotFound,
                   "the edit cannot be reapplied: the element that it replaces in " +
                       to_pointer(change.path) + " was changed or removed");
  }
  if (chosen != nullptr) *chosen = index;
  if (found && !removed.empty()) SYNCLINE_TRY(tree.erase(change.path, index, removed.size()));
  const Value* const typed = change.context.find("content");
  for (std::size_t i = 0; i < change.inserted.items().size(); ++i) {
    const Value& value = change.inserted.items()[i];
    // Only a value without sources is paired with the record that this edit has removed.
    Result<void> inserted = tree.insert(change.path, index + i, value);
    if (inserted.ok()) continue;
    if (inserted.error().code() != Code::kSchema || typed == nullptr || i >= typed->items().size())
      return inserted;
    // Its siblings have XML where its JSON has a string.
    SYNCLINE_TRY_ASSIGN(sources, sources_of(&typed->items()[i]));
    SYNCLINE_TRY(tree.insert(change.path, index + i, value, sources));
  }
  return {};
}

Result<void> remake_text(const Change& change, content::Tree& tree, const std::string& now) {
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

std::vector<Path> common_places(const Changes& ours, const Changes& theirs) {
  std::set<Path> places;
  for (const Change& our : ours) {
    for (const Change& their : theirs) {
      if (is_within(our.path, their.path)) {
        places.insert(their.path);
      } else if (is_within(their.path, our.path)) {
        places.insert(our.path);
      }
    }
  }
  std::vector<Path> outermost;
  for (const Path& place : places)  // What holds another comes before it.
    if (outermost.empty() || !is_within(place, outermost.back())) outermost.push_back(place);
  return outermost;
}

std::optional<Value> value_at(crdt::SharedType& root, const Path& path) {
  const content::Found found = content::Tree(root).find(path);
  if (!found.found()) return std::nullopt;
  return to_json(found.element);
}

void mark_replacements(Changes& edit) {
  const auto size = [](const Value& list) { return list.is_array() ? list.items().size() : 0; };
  // The removals by their index before the edit, which a replacement has after it.
  std::map<std::tuple<std::string, Path, std::size_t>, Change*> removals;
  std::map<std::pair<std::string, Path>, std::size_t> removed;
  for (Change& change : edit) {
    if (size(change.removed) > 0) {
      std::size_t& earlier = removed[{change.root, change.path}];
      removals[{change.root, change.path, change.index + earlier}] = &change;
      earlier += size(change.removed);
    } else if (const auto old = removals.find({change.root, change.path, change.index});
               old != removals.end() && size(old->second->removed) == size(change.inserted)) {
      change.removed = std::exchange(old->second->removed, Value::array());
      set_context(change, kReplaces, true);
    }
  }
  std::erase_if(edit, [](const Change& change) {
    return change.removed == Value::array() && change.inserted == Value::array();
  });
}

Result<void> remake(const Change& change, content::Tree& tree, std::size_t* index) {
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
      SYNCLINE_TRY_ASSIGN(now, tree.get(change.path));
      if (now.is_array() && change.inserted.is_array())
        return remake_list(change, tree, now, index);
      if (now.is_string() && change.inserted.is_string()) {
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

#include "sync/lists/projection.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "access/sight.hpp"
#include "crdt/types.hpp"
#include "object/roots.hpp"

namespace syncline::sync {
namespace {

/// The patterns that can name a node or one below it, each with what the way there has met.
using Leads = std::vector<std::pair<const access::Pattern*, access::Pattern::Met>>;

Leads leads_at_root(const Patterns& patterns) {
  Leads leads;
  for (const access::Pattern& pattern : patterns) leads.emplace_back(&pattern, pattern.at_root());
  return leads;
}

bool is_named(const Leads& leads) {
  return std::ranges::any_of(leads,
                             [](const auto& lead) { return lead.first->names(lead.second); });
}

Leads leads_below(const Leads& leads, const access::Step& step) {
  Leads below;
  for (const auto& [pattern, met] : leads)
    if (const access::Pattern::Met next = pattern->below(met, step); next != 0)
      below.emplace_back(pattern, next);
  return below;
}

Value emptied(const Value& element) {
  return element.is_object() ? Value::object() : element.is_array() ? Value::array() : Value();
}

std::optional<Value> selected(const Value& node, const Leads& leads) {
  if (is_named(leads)) return node;
  if (leads.empty() || (!node.is_object() && !node.is_array())) return std::nullopt;
  Value result = emptied(node);
  if (node.is_array()) {
    const Leads below = leads_below(leads, {.key = {}, .element = true});
    for (const Value& element : node.items())
      result.items().push_back(selected(element, below).value_or(emptied(element)));
    return result;
  }
  for (const auto& [key, member] : node.members())
    if (std::optional<Value> part = selected(member, leads_below(leads, {key})))
      result.members().emplace_back(key, *std::move(part));
  return result;
}

/// Whether `held` names the node that each node of `pattern` is, or is in.
bool leads_to(const access::Pattern& held, const access::Pattern& pattern) {
  const std::size_t steps = held.fixed_steps();
  if (steps + 1 < held.keys().size() || steps > pattern.fixed_steps()) return false;
  for (std::size_t step = 0; step < steps; ++step)
    if (!held.is_wildcard(step) &&
        (pattern.is_wildcard(step) || held.keys()[step] != pattern.keys()[step]))
      return false;
  return true;
}

}  // namespace

Result<Patterns> data_patterns(const Value& paths) {
  SYNCLINE_TRY_ASSIGN(selection, access::parse_selection(paths));
  Patterns patterns;
  for (access::SelectedPath& path : selection.value_or(std::vector<access::SelectedPath>()))
    if (path.root == object::kDataRoot) patterns.push_back(std::move(path.pattern));
  return patterns;
}

bool covers(const Value& only, const access::Pattern& pattern) {
  if (only.is_null()) return true;
  const Result<Patterns> held = data_patterns(only);
  return held.ok() && std::ranges::any_of(*held, [&](const access::Pattern& one) {
           return leads_to(one, pattern);
         });
}

Value project(const Value& object, const Patterns& patterns) {
  return selected(object, leads_at_root(patterns)).value_or(Value::object());
}

Value project(crdt::Doc& doc, const Patterns& patterns) {
  const crdt::Map root(object::open_root(doc, object::kDataRoot));
  const Leads leads = leads_at_root(patterns);
  Value reached = Value::object();
  std::vector<std::string> keys = root.keys();
  std::ranges::sort(keys);
  for (const std::string& key : keys)
    if (is_named(leads) || !leads_below(leads, {key}).empty()) {
      const crdt::Element element = *root.get(key);
      if (const auto* const value = std::get_if<Value>(&element)) reached.set(key, *value);
      if (const crdt::SharedType* const type = root.type_at(key)) reached.set(key, type->to_json());
    }
  return project(reached, patterns);
}

Value overlaid(Value under, const Value& over) {
  if (!under.is_object() || !over.is_object()) return over;
  for (const auto& [key, member] : over.members()) {
    const Value* const below = under.find(key);
    under.set(key, below != nullptr ? overlaid(*below, member) : member);
  }
  return under;
}

}  // namespace syncline::sync

#include "sync/lists/paths.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "access/sight.hpp"
#include "crdt/types.hpp"
#include "object/roots.hpp"

namespace syncline::sync {
namespace {

constexpr std::string_view kDataPrefix = "data:";

/// Removes the first step of a path, and returns it with its slash.
std::string_view take_step(std::string_view& path) {
  const std::string_view step = path.substr(0, path.find('/', 1));
  path.remove_prefix(step.size());
  return step;
}

/// Whether `held` selects each node that `path` does, or one that contains it.
bool leads_to(std::string_view held, std::string_view path) {
  while (!held.empty() && held != "/**") {
    const std::string_view ours = take_step(held);
    const std::string_view theirs = take_step(path);
    if (ours != theirs && (ours != "/*" || theirs.empty() || theirs == "/**")) return false;
  }
  return true;
}

bool is_container(const Value& value) { return value.is_object() || value.is_array(); }

Value emptied(const Value& element) {
  return element.is_object() ? Value::object() : element.is_array() ? Value::array() : Value();
}

std::optional<Value> selected(const Value& node, const query::Leads& leads) {
  if (leads.is_selected()) return node;
  if (leads.is_dead_end() || !is_container(node)) return std::nullopt;
  Value result = emptied(node);
  if (node.is_array()) {
    const query::Leads below = leads.at_element();
    for (const Value& element : node.items())
      result.items().push_back(selected(element, below).value_or(emptied(element)));
    return result;
  }
  for (const auto& [key, member] : node.members())
    if (std::optional<Value> part = selected(member, leads.at_key(key)))
      result.members().emplace_back(key, *std::move(part));
  return result;
}

/// Null stands for a missing node.
std::optional<Value> replaced(const Value* old, const Value* fresh, const query::Leads& leads) {
  const auto copy_of = [](const Value* node) {
    return node != nullptr ? std::optional(*node) : std::nullopt;
  };
  if (leads.is_dead_end()) return copy_of(old);
  if (leads.is_selected()) return copy_of(fresh);
  // A selection has each container that leads to its paths.
  if (fresh == nullptr || !is_container(*fresh))
    return old != nullptr && is_container(*old) ? std::nullopt : copy_of(old);
  if (old == nullptr || old->kind() != fresh->kind()) return *fresh;
  Value result = *fresh;
  if (fresh->is_array()) {
    const query::Leads below = leads.at_element();
    Value::Array& items = result.items();
    for (std::size_t at = 0; items.size() == old->items().size() && at < items.size(); ++at)
      items[at] = replaced(&old->items()[at], &items[at], below).value_or(items[at]);
    return result;
  }
  for (const auto& [key, member] : old->members())
    if (std::optional<Value> part = replaced(&member, fresh->find(key), leads.at_key(key)))
      result.set(key, *std::move(part));
  return result;
}

}  // namespace

Paths::Paths(std::vector<std::string> texts) {
  for (std::string& text : texts)
    if (text.starts_with(kDataPrefix)) text.erase(0, kDataPrefix.size());
  std::ranges::sort(texts);
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  auto parsed = std::make_shared<Parsed>();
  for (std::string& text : texts) {
    if (!text.empty() && !text.starts_with('/')) continue;
    Result<access::Selection> one =
        access::parse_selection(Value::array({std::string(kDataPrefix) + text}));
    if (!one.ok()) continue;
    parsed->texts.push_back(std::move(text));
    parsed->patterns.push_back(std::move((*one)->front().pattern));
  }
  for (const access::Pattern& pattern : parsed->patterns) parsed->leads.add(pattern);
  if (!parsed->texts.empty()) shared_ = std::move(parsed);
}

const Paths& Paths::all() {
  // A syncer may still close while the process destroys its statics.
  static const Paths* const everything = new Paths({std::string()});
  return *everything;
}

const std::vector<std::string>& Paths::texts() const {
  static const std::vector<std::string>* const none = new std::vector<std::string>();
  return empty() ? *none : shared_->texts;
}

std::vector<std::string> Paths::as_only() const {
  return covers("") ? std::vector{std::string(kDataPrefix)} : texts();
}

bool Paths::covers(std::string_view path) const {
  return std::ranges::any_of(texts(), [&](std::string_view held) { return leads_to(held, path); });
}

bool Paths::covers(const Paths& others) const {
  if (shared_ == others.shared_ || (!empty() && shared_->leads.is_selected())) return true;
  return std::ranges::all_of(others.texts(),
                             [this](std::string_view path) { return covers(path); });
}

Paths Paths::with(const Paths& others) const {
  if (covers(others)) return *this;
  if (others.covers(*this)) return others;
  std::vector<std::string> both = texts();
  both.insert(both.end(), others.texts().begin(), others.texts().end());
  return Paths(std::move(both));
}

Paths Paths::where_covered(const Paths& others, bool is_covered) const {
  const auto fits = [&](std::string_view path) { return others.covers(path) == is_covered; };
  if (std::ranges::all_of(texts(), fits)) return *this;
  std::vector<std::string> some;
  std::ranges::copy_if(texts(), std::back_inserter(some), fits);
  return some.empty() ? Paths() : Paths(std::move(some));
}

Value Paths::select(const Value& object) const {
  return empty() ? Value::object() : selected(object, shared_->leads).value_or(Value::object());
}

Value Paths::select(crdt::Doc& doc) const {
  Value result = Value::object();
  if (empty()) return result;
  const crdt::Map root(object::open_root(doc, object::kDataRoot, crdt::TypeKind::kMap));
  std::vector<std::string> keys = root.keys();
  std::ranges::sort(keys);
  for (std::string& key : keys) {
    const query::Leads leads = shared_->leads.at_key(key);
    if (leads.is_dead_end()) continue;
    Value member = crdt::to_json(*root.get(key));
    std::optional<Value> part = leads.is_selected() ? std::move(member) : selected(member, leads);
    if (part) result.members().emplace_back(std::move(key), *std::move(part));
  }
  return result;
}

Value Paths::replace(const Value& old, const Value& fresh) const {
  return empty() ? old : replaced(&old, &fresh, shared_->leads).value_or(Value::object());
}

}  // namespace syncline::sync

// Assigning a standard container to a Node. described.hpp applies the same rules to structs.
#include <algorithm>

#include "object/live_object.hpp"
#include "syncline/data_object.hpp"

namespace syncline {
namespace {

/// Up to so many numbers or booleans, such as a position or a colour, are replaced as one value.
constexpr std::size_t kTupleSizeMax = 16;

void assign_part(const Node& node, const Value* now, const Value& value);

bool is_tuple(const Node& node, const Value::Array& old, const Value::Array& items) {
  const bool is_member =
      !node.path().empty() && std::holds_alternative<std::string>(node.path().back());
  return is_member && old.size() == items.size() && items.size() <= kTupleSizeMax &&
         std::ranges::all_of(items,
                             [](const Value& item) { return item.is_number() || item.is_bool(); });
}

/// Keeps the common prefix and suffix, and updates the elements between them by index.
void assign_elements(const Node& node, const Value::Array& old, const Value::Array& items) {
  const std::size_t both = std::min(old.size(), items.size());
  std::size_t at = 0;
  while (at < both && old[at] == items[at]) ++at;
  std::size_t suffix = 0;
  while (suffix < both - at && old[old.size() - 1 - suffix] == items[items.size() - 1 - suffix])
    ++suffix;
  for (; at < both - suffix; ++at) assign_part(node[at], &old[at], items[at]);
  if (old.size() > items.size()) node.erase(at, old.size() - items.size());
  for (; at < items.size() - suffix; ++at) node.insert(at, items[at]);
}

void assign_part(const Node& node, const Value* now, const Value& value) {
  if (now != nullptr && now->is_object() && value.is_object()) {
    for (const std::string& key : node.keys())
      if (value.find(key) == nullptr) node[key].remove();
    for (const auto& [key, member] : value.members())
      assign_part(node[key], now->find(key), member);
  } else if (now != nullptr && now->is_array() && value.is_array() &&
             !is_tuple(node, now->items(), value.items())) {
    assign_elements(node, now->items(), value.items());
  } else {
    node = value;
  }
}

}  // namespace

void Node::assign_parts(const Value& value) const {
  object_->transact([&] {
    check(value);
    const std::optional<Value> now = peek();
    assign_part(*this, now ? &*now : nullptr, value);
  });
}

}  // namespace syncline

#include "content/content_node.hpp"

#include <algorithm>

#include "content/tuning.hpp"
#include "crdt/engine.hpp"
#include "crdt/format_cursor.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

using crdt::Attributes;
using crdt::Item;
using crdt::kNone;
using crdt::Ref;
using crdt::StructKind;
using crdt::StructStore;
using crdt::TypeState;

Result<void> copy_type(SharedType& type, ContentNode& node, std::size_t depth);

Result<void> copy_element(Element element, ContentNode& node, std::size_t depth) {
  if (auto* const type = std::get_if<SharedType*>(&element))
    return copy_type(**type, node, depth + 1);
  if (auto* const value = std::get_if<Value>(&element)) {
    node.kind = ContentNode::Kind::kValue;
    node.value = std::move(*value);
    return {};
  }
  Subdoc& subdoc = *std::get<Boxed<Subdoc>>(element);
  node.kind = ContentNode::Kind::kSubdoc;
  node.text = std::move(subdoc.guid);
  node.value = std::move(subdoc.options);
  return {};
}

Result<void> copy_sequence(const TypeState& state, ContentNode& node, std::size_t depth) {
  const StructStore& store = state.engine.store;
  Attributes formats;
  std::vector<Element> elements;
  for (Ref ref = state.first; ref != kNone; ref = store[ref].right) {
    const Item& item = store[ref];
    if (is_live_format(item)) formats.pass(format_key(store, item), format_value(store, item));
    if (!item.visible()) continue;
    const Value active = formats.empty() ? Value() : formats.to_object();
    if (item.kind == StructKind::kString) {
      node.append({.kind = ContentNode::Kind::kCharacters,
                   .text = encoding::to_wire_utf8(store.text(item)),
                   .formats = active});
      continue;
    }
    elements.clear();
    state.engine.elements(item, elements);
    for (Element& element : elements) {
      ContentNode& child = node.children.emplace_back();
      child.formats = active;
      SYNCLINE_TRY(copy_element(std::move(element), child, depth));
      if (item.kind == StructKind::kEmbed) child.kind = ContentNode::Kind::kEmbed;
    }
  }
  return {};
}

Result<void> copy_type(SharedType& type, ContentNode& node, std::size_t depth) {
  if (depth > tuning::kNodeDepthMax) return nested_too_deep(to_pointer(type.path()));
  node.type = type.kind();
  node.text = type.node_name();
  node.sources = {&type};
  const Map map(type);
  for (std::string& key : map.keys()) {
    ContentNode& entry = node.entries.emplace_back();
    SYNCLINE_TRY(copy_element(*map.get(key), entry, depth));
    entry.key = std::move(key);
  }
  return copy_sequence(state_of(type), node, depth);
}

bool is_json_type(TypeKind kind) {
  return kind == TypeKind::kMap || kind == TypeKind::kArray || kind == TypeKind::kText;
}

}  // namespace

const Value* ContentNode::plain_entry(std::string_view name) const {
  const auto found = std::ranges::find(entries, name, &ContentNode::key);
  return found != entries.end() && found->kind == Kind::kValue ? &found->value : nullptr;
}

void ContentNode::append(ContentNode child) {
  if (child.kind == Kind::kCharacters) {
    if (child.text.empty()) return;
    if (!children.empty() && children.back().kind == Kind::kCharacters &&
        children.back().formats == child.formats) {
      children.back().text += child.text;
      return;
    }
  }
  children.push_back(std::move(child));
}

Result<ContentNode> read_content(SharedType& type) {
  ContentNode node;
  SYNCLINE_TRY(copy_type(type, node, 0));
  return node;
}

Result<ContentNode> read_content(const Element& element) {
  ContentNode node;
  SYNCLINE_TRY(copy_element(element, node, 0));
  return node;
}

Value json_of(const ContentNode& node) {
  if (node.kind == ContentNode::Kind::kSubdoc) return Value::object();
  if (node.kind == ContentNode::Kind::kCharacters) return node.text;
  if (node.kind != ContentNode::Kind::kType) return node.value;
  if (node.is(TypeKind::kArray)) {
    Value::Array items;
    for (const ContentNode& child : node.children) items.push_back(json_of(child));
    return items;
  }
  if (node.is(TypeKind::kMap)) {
    Value::Object members;
    for (const ContentNode& entry : node.entries) members.emplace_back(entry.key, json_of(entry));
    return members;
  }
  std::string characters;
  for (const ContentNode& child : node.children)
    if (const Value part = json_of(child); part.is_string()) characters += part.string();
  return characters;
}

bool is_plain_list(const SharedType& type) {
  const TypeState& state = state_of(type);
  if (state.has_formats ||
      (state.type_kind != TypeKind::kArray && state.type_kind != TypeKind::kUntyped))
    return false;
  const StructStore& store = state.engine.store;
  for (Ref ref = state.first; ref != kNone; ref = store[ref].right) {
    const Item& item = store[ref];
    if (item.deleted) continue;
    if (item.kind == StructKind::kString || item.kind == StructKind::kEmbed) return false;
    if (item.kind == StructKind::kType &&
        !is_json_type(state.engine.type(static_cast<crdt::TypeIndex>(item.content())).type_kind))
      return false;
  }
  return true;
}

bool is_plain_list(const ContentNode& node) {
  return std::ranges::all_of(node.children, [](const ContentNode& child) {
    if (!child.formats.is_null()) return false;
    if (child.kind == ContentNode::Kind::kValue)
      return !child.value.is_undefined() && child.value.kind() != Value::Kind::kBigInt;
    return child.kind == ContentNode::Kind::kType && is_json_type(child.type);
  });
}

std::vector<Element> first_members(const Map& map, std::size_t count) {
  const TypeState& state = state_of(map.type());
  std::vector<Element> members;
  state.map.each_live(state.engine.store, [&](const crdt::KeyMap::Entry& entry) {
    const Item& item = state.engine.store[entry.item];
    members.push_back(state.engine.element(item, item.length() - 1));
    return members.size() < count;
  });
  return members;
}

Error nested_too_deep(const std::string& where) {
  constexpr std::size_t kShownBytes = 60;
  return {Code::kTooLarge, "nested_too_deep",
          "nodes nest deeper than " + std::to_string(tuning::kNodeDepthMax) + " levels at " +
              encoding::to_wire_utf8(where.substr(0, kShownBytes)) + "..."};
}

}  // namespace syncline::content

#include "content/content_node.hpp"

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

}  // namespace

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

Error nested_too_deep(const std::string& where) {
  constexpr std::size_t kShownBytes = 60;
  return {Code::kTooLarge, "nested_too_deep",
          "nodes nest deeper than " + std::to_string(tuning::kNodeDepthMax) + " levels at " +
              encoding::to_wire_utf8(where.substr(0, kShownBytes)) + "..."};
}

}  // namespace syncline::content

#include "content/json_fidelity.hpp"

#include <algorithm>

#include "content/rich_values.hpp"
#include "crdt/engine.hpp"
#include "crdt/format_cursor.hpp"

namespace syncline::content {
namespace {

using crdt::Engine;
using crdt::Item;
using crdt::KeyMap;
using crdt::kNone;
using crdt::Ref;
using crdt::SharedValue;
using crdt::StructKind;
using crdt::TypeIndex;
using crdt::TypeState;

bool contains_object(const Value& value) {
  return value.is_object() ||
         (value.is_array() && std::ranges::any_of(value.items(), contains_object));
}

bool is_xml_node(TypeKind kind) { return has_xml_children(kind) || kind == TypeKind::kXmlText; }

/// Whether the JSON form of `parent` shows `item`. `nested` is the type that the item holds, if
/// any.
bool json_shows_item(const TypeState& parent, const Item& item, const TypeState* nested) {
  const TypeKind kind = parent.type_kind;
  if (kind == TypeKind::kText) return nested == nullptr || !is_xml_node(nested->type_kind);
  if (!is_xml_node(kind)) return true;
  const bool printable =
      nested != nullptr && (is_xml_node(nested->type_kind) || nested->type_kind == TypeKind::kText);
  if (item.key() != kNone) {
    if (kind != TypeKind::kXmlElement) return false;
    const Element attribute = parent.engine.element(item, item.length() - 1);
    const Value* const plain = std::get_if<Value>(&attribute);
    return plain != nullptr ? !contains_object(*plain) : printable;
  }
  if (kind != TypeKind::kXmlText) return printable;
  if (item.kind != StructKind::kFormat) return item.kind == StructKind::kString;
  const SharedValue format = format_value(parent.engine.store, item);
  if (format == nullptr || !format->is_object()) return !contains_object(crdt::value_of(format));
  return std::ranges::none_of(format->members(), contains_object, &Value::Member::second);
}

}  // namespace

bool json_shows_all_xml(const SharedType& type) {
  // Types nest as deep as an update says, hence no recursion.
  std::vector<const TypeState*> waiting{&state_of(type)};
  const Engine& engine = waiting.front()->engine;
  while (!waiting.empty()) {
    const TypeState& parent = *waiting.back();
    waiting.pop_back();
    const auto shown = [&](Ref ref) {
      const Item& item = engine.store[ref];
      if (item.deleted) return true;
      if (item.kind != StructKind::kType) return json_shows_item(parent, item, nullptr);
      waiting.push_back(&engine.type(static_cast<TypeIndex>(item.content())));
      return json_shows_item(parent, item, waiting.back());
    };
    const auto is_shown = [&](const KeyMap::Entry& entry) { return shown(entry.item); };
    if (!parent.map.each_live(engine.store, is_shown)) return false;
    for (Ref ref = parent.first; ref != kNone; ref = engine.store[ref].right)
      if (!shown(ref)) return false;
  }
  return true;
}

}  // namespace syncline::content

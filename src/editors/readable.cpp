#include "editors/readable.hpp"

#include "content/json_fidelity.hpp"
#include "content/typed_form.hpp"

namespace syncline::editors {
namespace {

Value readable_node(const content::ContentNode& node) {
  if (node.kind == content::ContentNode::Kind::kSubdoc) return Value::object();
  if (node.kind == content::ContentNode::Kind::kCharacters) return node.text;
  if (node.kind != content::ContentNode::Kind::kType) return node.value;
  if (node.is(crdt::TypeKind::kMap) || node.is(crdt::TypeKind::kXmlHook)) {
    Value::Object members;
    for (const content::ContentNode& entry : node.entries)
      members.emplace_back(entry.key, readable_node(entry));
    return members;
  }
  if (node.is(crdt::TypeKind::kArray)) {
    Value::Array items;
    for (const content::ContentNode& child : node.children) items.push_back(readable_node(child));
    return items;
  }
  const crdt::SharedType& type = *node.sources.front();
  return content::json_shows_all_xml(type) ? type.to_json() : content::to_typed(node);
}

}  // namespace

Result<Value> readable_json(const crdt::Element& element) {
  crdt::SharedType* const* const type = std::get_if<crdt::SharedType*>(&element);
  if (type == nullptr || content::json_shows_all_xml(**type)) return crdt::to_json(element);
  SYNCLINE_TRY_ASSIGN(content, content::read_content(**type));
  return readable_node(content);
}

}  // namespace syncline::editors

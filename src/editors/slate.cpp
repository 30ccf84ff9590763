#include "editors/slate.hpp"

#include "content/errors.hpp"
#include "content/tuning.hpp"

namespace syncline::editors {
namespace {

using content::ContentNode;

Result<Value> slate_children(const ContentNode& parent, Path& path);

Result<Value> slate_element(const ContentNode& stored, Path& path) {
  if (!stored.is(crdt::TypeKind::kXmlText))
    return content::invalid_at(path, "there is no Slate element here: read the document as delta");
  Value element = Value::object();
  for (const ContentNode& entry : stored.entries) {
    if (entry.kind != ContentNode::Kind::kValue)
      return content::invalid_at(path, "the attribute " + encoding::write_json_short(entry.key) +
                                           " is a shared type: read the document as delta");
    if (entry.key != "children") element.members().emplace_back(entry.key, entry.value);
  }
  const content::PathScope scope(path, {"children"});
  SYNCLINE_TRY_ASSIGN(children, slate_children(stored, path));
  if (children.items().empty()) children.items().push_back(Value::object({{"text", ""}}));
  element.members().emplace_back("children", std::move(children));
  return element;
}

Result<Value> slate_children(const ContentNode& parent, Path& path) {
  Value::Array nodes;
  for (const ContentNode& child : parent.children) {
    const content::PathScope scope(path, {nodes.size()});
    if (child.kind == ContentNode::Kind::kCharacters) {
      nodes.push_back(child.formats.is_object() ? child.formats : Value::object());
      nodes.back().set("text", child.text);
    } else {
      SYNCLINE_TRY_ASSIGN(element, slate_element(child, path));
      nodes.push_back(std::move(element));
    }
  }
  return Value(std::move(nodes));
}

ContentNode stored_slate_text(const Value& json) {
  Value::Object formats;
  for (const Value::Member& property : json.members())
    if (property.first != "text" && !property.second.is_null()) formats.push_back(property);
  return {.kind = ContentNode::Kind::kCharacters,
          .text = json["text"].string(),
          .formats = formats.empty() ? Value() : Value(std::move(formats))};
}

Result<void> store_slate_nodes(const Value& json, ContentNode& parent, Path& path) {
  if (!json.is_array()) return content::expected_at(path, "an array of nodes", json);
  // Each level has two steps.
  if (path.size() / 2 >= content::tuning::kNodeDepthMax)
    return content::nested_too_deep(to_pointer(path));
  const bool is_top = path.empty();
  for (std::size_t i = 0; i < json.items().size(); ++i) {
    const Value& node = json.items()[i];
    const content::PathScope scope(path, {i});
    if (const Value* const children = node.find("children")) {
      ContentNode element{.type = crdt::TypeKind::kXmlText};
      for (const auto& [name, value] : node.members())
        if (name != "children")
          element.entries.push_back(
              {.kind = ContentNode::Kind::kValue, .value = value, .key = name});
      const content::PathScope inside(path, {"children"});
      SYNCLINE_TRY(store_slate_nodes(*children, element, path));
      parent.append(std::move(element));
    } else if (const Value* const text = node.find("text"); text && text->is_string() && !is_top) {
      parent.append(stored_slate_text(node));
    } else {
      return content::expected_at(
          path, is_top ? R"(an element with "children")" : R"(a node with "children" or "text")",
          node);
    }
  }
  return {};
}

}  // namespace

Result<Value> to_slate(const ContentNode& content) {
  Path path;
  return slate_children(content, path);
}

Result<ContentNode> from_slate(const Value& json) {
  ContentNode content;
  Path path;
  SYNCLINE_TRY(store_slate_nodes(json, content, path));
  return content;
}

}  // namespace syncline::editors

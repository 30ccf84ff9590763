#include "editors/prosemirror.hpp"

#include "content/errors.hpp"
#include "content/tuning.hpp"

namespace syncline::editors {
namespace {

Result<Value> marks_to_json(const std::vector<Mark>& marks, const Path& path) {
  Value::Array json;
  for (const auto& [type, attributes] : marks) {
    if (!attributes.is_object() && attributes != Value(true))
      return content::invalid_at(path, "the mark " + encoding::write_json_short(type) +
                                           " has a value instead of attributes: read it as xml");
    Value::Object mark{{"type", type}};
    if (attributes.is_object() && !attributes.members().empty())
      mark.emplace_back("attrs", attributes);
    json.emplace_back(std::move(mark));
  }
  return Value(std::move(json));
}

Result<Value> node_to_json(const EditorNode& node, Path& path);

Result<Value> content_to_json(const EditorNode& parent, Path& path) {
  Value::Array content;
  for (std::size_t i = 0; i < parent.children.size(); ++i) {
    const content::PathScope scope(path, {"content", i});
    SYNCLINE_TRY_ASSIGN(child, node_to_json(parent.children[i], path));
    content.push_back(std::move(child));
  }
  return Value(std::move(content));
}

Result<Value> node_to_json(const EditorNode& node, Path& path) {
  const bool text = node.kind == EditorNode::Kind::kText;
  if (node.kind == EditorNode::Kind::kEmbed)
    return content::invalid_at(path, "a text has an embed: read it as xml");
  if (!text && node.text == "text")
    return content::invalid_at(path, "an element is named \"text\": read it as xml");
  Value::Object json{{"type", text ? "text" : node.text}};
  if (!text && !node.value.members().empty()) json.emplace_back("attrs", node.value);
  if (!node.children.empty()) {
    SYNCLINE_TRY_ASSIGN(content, content_to_json(node, path));
    json.emplace_back("content", std::move(content));
  }
  if (!node.marks.empty()) {
    SYNCLINE_TRY_ASSIGN(marks, marks_to_json(node.marks, path));
    json.emplace_back("marks", std::move(marks));
  }
  if (text) json.emplace_back("text", node.text);
  return Value(std::move(json));
}

/// An optional member of a node or mark; `empty` if it is missing or null.
Result<const Value*> optional_member(const Value& json, const char* name, const Value& empty,
                                     Path& path) {
  const Value* const member = json.find(name);
  if (member == nullptr || member->is_null()) return &empty;
  if (member->kind() == empty.kind()) return member;
  const content::PathScope scope(path, {name});
  return content::expected_at(path, empty.is_array() ? "an array" : "an object", *member);
}

Result<const Value*> array_member(const Value& json, const char* name, Path& path) {
  static const Value kEmpty = Value::array();
  return optional_member(json, name, kEmpty, path);
}

Result<const Value*> attrs_member(const Value& json, Path& path) {
  static const Value kEmpty = Value::object();
  return optional_member(json, "attrs", kEmpty, path);
}

Result<std::string> type_member(const Value& json, const Path& path) {
  const Value* const type = json.find("type");
  if (type != nullptr && type->is_string() && !type->string().empty()) return type->string();
  return content::expected_at(path, "an object with a \"type\"", json);
}

Result<std::vector<Mark>> marks_from_json(const Value& node, Path& path) {
  SYNCLINE_TRY_ASSIGN(json, array_member(node, "marks", path));
  std::vector<Mark> marks;
  for (const Value& mark : json->items()) {
    const content::PathScope scope(path, {"marks", marks.size()});
    SYNCLINE_TRY_ASSIGN(type, type_member(mark, path));
    SYNCLINE_TRY(content::check_members(mark, path, {"type", "attrs"}));
    SYNCLINE_TRY_ASSIGN(attributes, attrs_member(mark, path));
    marks.emplace_back(std::move(type), *attributes);
  }
  return marks;
}

Result<EditorNode> node_from_json(const Value& json, Path& path) {
  SYNCLINE_TRY_ASSIGN(type, type_member(json, path));
  SYNCLINE_TRY_ASSIGN(marks, marks_from_json(json, path));
  if (type == "text") {
    SYNCLINE_TRY(content::check_members(json, path, {"type", "text", "marks"}));
    const Value* const text = json.find("text");
    if (text == nullptr || !text->is_string())
      return content::expected_at(path, "a \"text\" string", json);
    return EditorNode{
        .kind = EditorNode::Kind::kText, .text = text->string(), .marks = std::move(marks)};
  }
  // Each level has two steps, and the text in the deepest element takes one more level.
  if (path.size() / 2 >= content::tuning::kNodeDepthMax)
    return content::nested_too_deep(to_pointer(path));
  SYNCLINE_TRY(content::check_members(json, path, {"type", "attrs", "content", "marks"}));
  EditorNode element{.text = std::move(type), .marks = std::move(marks)};
  SYNCLINE_TRY_ASSIGN(attributes, attrs_member(json, path));
  for (const Value::Member& attribute : attributes->members())
    if (!attribute.second.is_null() && attribute.first != "ychange")
      element.value.members().push_back(attribute);
  SYNCLINE_TRY_ASSIGN(content, array_member(json, "content", path));
  for (std::size_t i = 0; i < content->items().size(); ++i) {
    const content::PathScope scope(path, {"content", i});
    SYNCLINE_TRY_ASSIGN(child, node_from_json(content->items()[i], path));
    element.append(std::move(child));
  }
  return element;
}

}  // namespace

Result<Value> to_prosemirror(const EditorNode& tree) {
  Path path;
  SYNCLINE_TRY_ASSIGN(content, content_to_json(tree, path));
  Value json = Value::object({{"type", "doc"}});
  json.set("content", std::move(content));
  return json;
}

Result<EditorNode> from_prosemirror(const Value& json) {
  Path path;
  if (const Value* const type = json.find("type"); type == nullptr || *type != "doc")
    return content::expected_at(path, R"({"type": "doc", "content": [...]})", json);
  SYNCLINE_TRY_ASSIGN(tree, node_from_json(json, path));
  tree.value = Value::object();
  tree.marks.clear();
  return std::move(tree);
}

}  // namespace syncline::editors

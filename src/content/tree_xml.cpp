// The edits of a tree's XML nodes: their children and attributes.
#include <utility>

#include "content/rich_values.hpp"
#include "content/tree.hpp"
#include "content/typed_form.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {

Result<Found> Tree::require_xml(const Path& path) const {
  SYNCLINE_TRY_ASSIGN(found, require_node(path));
  const SharedType* const node = found.type();
  if (node != nullptr && (has_xml_children(node->kind()) || node->kind() == TypeKind::kXmlText))
    return found;
  return wrong_kind(found.path, found.element, "XML");
}

Result<void> Tree::make_xml(const Path& path) {
  if (find(path).found()) {
    SYNCLINE_TRY(require_xml(path));
    return {};
  }
  const Handle first_use = writer_.first_use();
  return Tree(*root_, records_, gate_, writer_.with(TypedForms::kKinds))
      .set(path, Value::object({{"$type", "xml-fragment"}}));
}

Result<void> Tree::splice_xml(const Path& path, std::size_t index, std::size_t count,
                              const Value::Array& inserted) {
  SYNCLINE_TRY_ASSIGN(found, require_xml(path));
  if (!has_xml_children(found.type()->kind()))
    return wrong_kind(found.path, found.element, "an XML element");
  XmlFragment node(*found.type());
  if (index > node.size() || count > node.size() - index)
    return Error(Code::kNotFound, "index " +
                                      std::to_string(index > node.size() ? index : node.size()) +
                                      " is out of range: the XML node \"" + to_pointer(found.path) +
                                      "\" has " + std::to_string(node.size()) + " children");
  if (count == 0 && inserted.empty()) return {};
  std::vector<Input> children;
  for (const Value& typed : inserted) {
    SYNCLINE_TRY_ASSIGN(child, from_typed(wire_value(typed)));
    children.push_back(std::move(child));
  }
  if (count > 0)
    SYNCLINE_TRY(ask(
        {.kind = TreeTouch::Kind::kRemove, .type = &node.type(), .index = index, .count = count}));
  if (!inserted.empty()) SYNCLINE_TRY(ask({.kind = TreeTouch::Kind::kAdd, .type = &node.type()}));

  const auto typed_children = [&](std::size_t how_many) {
    Value::Array typed;
    for (std::size_t i = 0; i < how_many && records_ != nullptr; ++i)
      typed.push_back(to_typed(node.get(index + i)));
    return typed;
  };
  Value::Array removed = typed_children(count);
  Result<void> done;
  root_->doc().transact([&](Transaction&) {
    done = node.remove(index, count);
    if (done.ok() && !children.empty()) done = node.insert(index, std::move(children));
  });
  if (!done.ok()) return done;
  if (Change* const made = record(Change::Type::kSplice)) {
    made->path = std::move(found.path);
    made->index = index;
    made->removed = std::move(removed);
    made->inserted = typed_children(inserted.size());
    made->rich = true;
  }
  return {};
}

Result<void> Tree::set_attribute(const Path& path, std::string_view name,
                                 const std::optional<Value>& value) {
  SYNCLINE_TRY_ASSIGN(found, require_xml(path));
  if (found.type(TypeKind::kXmlFragment) != nullptr)
    return Error(Code::kSchema, "an XML fragment has no attributes: set them on an element");
  Map attributes(*found.type());
  const std::string key = encoding::to_wire_utf8(name);
  std::optional<Value> old;
  if (const std::optional<Element> held = attributes.get(key)) old = to_typed(*held);
  if (old == value) return {};
  SYNCLINE_TRY_ASSIGN(input, from_typed(value.value_or(Value())));
  const auto kind = !value ? TreeTouch::Kind::kRemove
                    : old  ? TreeTouch::Kind::kChange
                           : TreeTouch::Kind::kAdd;
  SYNCLINE_TRY(ask({.kind = kind, .type = found.type(), .key = key}));
  if (value) {
    attributes.set(key, std::move(input));
  } else {
    attributes.remove(key);
  }
  const auto type = !value ? Change::Type::kDelete
                    : old  ? Change::Type::kUpdate
                           : Change::Type::kAdd;
  if (Change* const made = record(type)) {
    made->path = std::move(found.path);
    made->path.emplace_back(key);
    made->old_value = std::move(old);
    made->new_value = value;
    made->rich = true;
  }
  return {};
}

}  // namespace syncline::content

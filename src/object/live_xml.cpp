// LiveXml: each operation enters the object and becomes one call of its Tree.
#include "syncline/live_xml.hpp"

#include "content/rich_values.hpp"
#include "content/typed_form.hpp"
#include "object/live_object.hpp"

namespace syncline {
namespace {

crdt::TypeKind xml_root(const Path& path) {
  return path.empty() ? crdt::TypeKind::kXmlFragment : crdt::TypeKind::kUntyped;
}

template <typename Look>
auto read_xml(const object::LiveObject& live, const std::string& root, const Path& path,
              const Look& look) {
  return live.read(
      root,
      [&](const content::Tree& tree) {
        return look(*tree.require_xml(path).take_or_throw().type());
      },
      xml_root(path));
}

}  // namespace

std::string LiveXml::name() const {
  return read_xml(*object_, root_, path_,
                  [](const crdt::SharedType& node) { return std::string(node.node_name()); });
}

bool LiveXml::is_text() const {
  return read_xml(*object_, root_, path_,
                  [](const crdt::SharedType& node) { return content::is_text(node.kind()); });
}

LiveText LiveXml::text() const {
  object_->read(root_,
                [&](const content::Tree& tree) { tree.require_text(path_).take_or_throw(); });
  return {object_, root_, path_};
}

std::size_t LiveXml::size() const {
  return read_xml(*object_, root_, path_, [](crdt::SharedType& node) {
    return content::is_text(node.kind()) ? 0 : crdt::XmlFragment(node).size();
  });
}

LiveXml LiveXml::operator[](std::size_t index) const {
  LiveXml child = *this;
  child.path_.emplace_back(index);
  return child;
}

std::vector<LiveXml> LiveXml::children() const {
  std::vector<LiveXml> all;
  for (std::size_t i = 0, count = size(); i < count; ++i) all.push_back((*this)[i]);
  return all;
}

void LiveXml::insert(std::size_t index, const Value& child) const {
  object_->write(root_, xml_root(path_), [&](content::Tree& tree) -> Result<void> {
    SYNCLINE_TRY(object_->check_size(tree, path_, child));
    return tree.splice_xml(path_, index, 0, Value::Array(1, child));
  });
}

LiveXml LiveXml::insert_element(std::size_t index, std::string_view name,
                                const Value& attributes) const {
  if (name.empty()) throw Error(Code::kSchema, "an XML element needs a name");
  Value::Object typed;
  if (!attributes.is_null())
    for (const auto& [key, value] : attributes.members())
      typed.emplace_back(key, content::to_typed(value));
  insert(index, Value::object(
                    {{"$type", "xml-element"}, {"name", name}, {"attributes", std::move(typed)}}));
  return (*this)[index];
}

LiveText LiveXml::insert_text(std::size_t index, std::string_view text) const {
  insert(index,
         Value::object({{"$type", "xml-text"}, {"delta", delta_to_value({{.insert = text}})}}));
  return {object_, root_, (*this)[index].path_};
}

void LiveXml::erase(std::size_t index, std::size_t count) const {
  object_->write(root_, xml_root(path_),
                 [&](content::Tree& tree) { return tree.splice_xml(path_, index, count, {}); });
}

Value LiveXml::attributes() const {
  return read_xml(*object_, root_, path_, [](crdt::SharedType& node) {
    Value::Object members;
    for (const auto& [key, value] : crdt::XmlElement(node).attributes())
      members.emplace_back(key, to_json(value));
    return Value(std::move(members));
  });
}

std::optional<Value> LiveXml::attribute(std::string_view name) const {
  return read_xml(*object_, root_, path_, [&](crdt::SharedType& node) {
    const std::optional<crdt::Element> value = crdt::XmlElement(node).attribute(name);
    return value ? std::optional(to_json(*value)) : std::nullopt;
  });
}

void LiveXml::set_attribute(std::string_view name, const Value& value) const {
  object_->write(root_, xml_root(path_), [&](content::Tree& tree) -> Result<void> {
    SYNCLINE_TRY(object_->check_size(tree, path_, value));
    return tree.set_attribute(path_, name, content::to_typed(value));
  });
}

void LiveXml::remove_attribute(std::string_view name) const {
  object_->write(root_, xml_root(path_), [&](content::Tree& tree) {
    return tree.set_attribute(path_, name, std::nullopt);
  });
}

std::string LiveXml::string() const {
  return read_xml(*object_, root_, path_,
                  [](const crdt::SharedType& node) { return node.to_json().string(); });
}

Handle LiveXml::observe(std::function<void(const Changes&)> observer) const {
  return object_->observe(
      {.callback = std::move(observer), .place = path_, .root = root_, .rich = true});
}

}  // namespace syncline

// LiveXml: each operation enters the object and becomes one call of its Tree.
#include "syncline/live_xml.hpp"

#include "content/rich_values.hpp"
#include "content/typed_form.hpp"
#include "encoding/utf16.hpp"
#include "object/located.hpp"

namespace syncline {
namespace {

crdt::TypeKind xml_root(const Path& path) {
  return path.empty() ? crdt::TypeKind::kXmlFragment : crdt::TypeKind::kUntyped;
}

template <typename Look>
auto read_xml(const detail::Target& target, const Look& look) {
  return object::read_at(
      target,
      [&](const content::Tree& tree, const Path& path) {
        return look(*tree.require_xml(path).take_or_throw().type());
      },
      xml_root(target.path));
}

}  // namespace

std::string LiveXml::name() const {
  return read_xml(target_,
                  [](const crdt::SharedType& node) { return std::string(node.node_name()); });
}

bool LiveXml::is_text() const {
  return read_xml(target_,
                  [](const crdt::SharedType& node) { return content::is_text(node.kind()); });
}

LiveText LiveXml::text() const {
  const object::Located at(target_);
  target_.object->read(*target_.root, [&](const content::Tree& tree) {
    tree.require_text(at.path()).take_or_throw();
  });
  return LiveText(at.pinned());
}

LiveXml LiveXml::pin() const {
  const object::Located at(target_);
  read_xml(target_, [](const crdt::SharedType&) {});
  return LiveXml(at.pinned());
}

std::optional<Path> LiveXml::current_path() const { return object::Located(target_).path_if_any(); }

std::size_t LiveXml::size() const {
  return read_xml(target_, [](crdt::SharedType& node) {
    return content::is_text(node.kind()) ? 0 : crdt::XmlFragment(node).size();
  });
}

LiveXml LiveXml::operator[](std::size_t index) const {
  LiveXml child = *this;
  child.target_.path.emplace_back(index);
  return child;
}

std::vector<LiveXml> LiveXml::children() const {
  std::vector<LiveXml> all;
  for (std::size_t i = 0, count = size(); i < count; ++i) all.push_back((*this)[i]);
  return all;
}

void LiveXml::insert(std::size_t index, const Value& child) const {
  object::write_at(target_, xml_root(target_.path),
                   [&](content::Tree& tree, const Path& path) -> Result<void> {
                     SYNCLINE_TRY(target_.object->check_size(tree, path, child));
                     return tree.splice_xml(path, index, 0, Value::Array(1, child));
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
  std::optional<LiveText> inserted;
  // An observer could insert another child before it is pinned.
  target_.object->group_writes([&] {
    insert(index,
           Value::object({{"$type", "xml-text"}, {"delta", delta_to_value({{.insert = text}})}}));
    inserted = (*this)[index].text();
  });
  return *std::move(inserted);
}

void LiveXml::erase(std::size_t index, std::size_t count) const {
  object::write_at(target_, xml_root(target_.path), [&](content::Tree& tree, const Path& path) {
    return tree.splice_xml(path, index, count, {});
  });
}

Value LiveXml::attributes() const {
  return read_xml(target_, [](crdt::SharedType& node) {
    Value::Object members;
    for (const auto& [key, value] : crdt::XmlElement(node).attributes())
      members.emplace_back(key, to_json(value));
    return Value(std::move(members));
  });
}

std::optional<Value> LiveXml::attribute(std::string_view name) const {
  return read_xml(target_, [&](crdt::SharedType& node) {
    const std::optional<crdt::Element> value =
        crdt::XmlElement(node).attribute(encoding::to_wire_utf8(name));
    return value ? std::optional(to_json(*value)) : std::nullopt;
  });
}

void LiveXml::set_attribute(std::string_view name, const Value& value) const {
  object::write_at(
      target_, xml_root(target_.path), [&](content::Tree& tree, const Path& path) -> Result<void> {
        SYNCLINE_TRY(target_.object->check_size(tree, path, value));
        return tree.set_attribute(path, name, content::to_typed(content::wire_value(value)));
      });
}

void LiveXml::remove_attribute(std::string_view name) const {
  object::write_at(target_, xml_root(target_.path), [&](content::Tree& tree, const Path& path) {
    return tree.set_attribute(path, name, std::nullopt);
  });
}

std::string LiveXml::string() const {
  return read_xml(target_, [](const crdt::SharedType& node) { return node.to_json().string(); });
}

Handle LiveXml::observe(Callback<void(const Changes&)> observer) const {
  return object::observe_at(target_, {.callback = std::move(observer), .rich = true});
}

}  // namespace syncline

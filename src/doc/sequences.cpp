// Array, Text and Xml.
#include <algorithm>
#include <utility>

#include "content/rich_values.hpp"
#include "content/stored_kind.hpp"
#include "doc/access.hpp"
#include "encoding/utf16.hpp"

namespace syncline::doc {

using internal::Access;

namespace {

/// Returns the elements of a type. Throws kNotFound unless it has `count` of them from `index` on.
crdt::Array range_of(const SharedType& handle, std::size_t index, std::size_t count) {
  const crdt::Array list(Access::get(handle));
  if (index > list.size() || count > list.size() - index)
    throw Error(Code::kNotFound, "index " + std::to_string(std::max(index, list.size())) +
                                     " is out of range for a length of " +
                                     std::to_string(list.size()));
  return list;
}

std::vector<crdt::Input> single(crdt::Input input) {
  std::vector<crdt::Input> inputs;
  inputs.push_back(std::move(input));
  return inputs;
}

SharedType insert_type(const SharedType& parent, std::size_t index, crdt::NewType type) {
  crdt::SharedType& holder = Access::get(parent);
  const bool embeds = content::is_text(holder.kind());
  if (embeds) index = std::min(index, crdt::Text(holder).size());
  crdt::Array list = range_of(parent, index, 0);
  // Wrapped inside the transaction, because an observer may move or delete the new type.
  std::optional<SharedType> made;
  holder.doc().transact([&](crdt::Transaction&) {
    (embeds ? crdt::Text(holder).insert_embed(index, std::move(type))
            : list.insert(index, single(std::move(type))))
        .or_throw();
    made = Access::wrap(Access::state(parent), *std::get<crdt::SharedType*>(list.get(index)));
  });
  return *made;
}

void require_children(const Xml& node) {
  if (node.kind() == Kind::kXmlText)
    throw Error(Code::kSchema, "an XML text has no children: edit it through as<Text>()");
}

}  // namespace

SharedType SharedType::create_element(std::size_t index, Kind kind) const {
  return insert_type(*this, index, internal::new_type(kind));
}

// ---- Array ----

std::size_t Array::size() const { return crdt::Array(Access::get(*this)).size(); }

Element Array::at(std::size_t index) const {
  return Access::wrap(Access::state(*this), range_of(*this, index, 1).get(index));
}

std::vector<Element> Array::elements() const {
  std::vector<Element> all;
  for (const crdt::Element& element : crdt::Array(Access::get(*this)).elements())
    all.push_back(Access::wrap(Access::state(*this), element));
  return all;
}

void Array::insert(std::size_t index, const Value& value) const {
  internal::check_depth(value);
  range_of(*this, index, 0).insert(index, single(content::wire_value(value))).or_throw();
}

void Array::push_back(const Value& value) const {
  internal::check_depth(value);
  crdt::Array(Access::get(*this)).push(single(content::wire_value(value))).or_throw();
}

void Array::erase(std::size_t index, std::size_t count) const {
  range_of(*this, index, count).remove(index, count).or_throw();
}

// ---- Text ----

std::size_t Text::size() const { return crdt::Text(Access::get(*this)).size(); }

std::string Text::string() const { return crdt::Text(Access::get(*this)).slice(0, size()); }

std::optional<std::size_t> Text::find(std::string_view needle, std::size_t from) const {
  return content::find_in(crdt::Text(Access::get(*this)), needle, from);
}

TextDelta Text::delta() const {
  return content::to_text_delta(crdt::Text(Access::get(*this)).delta());
}

TextDelta Text::delta(const Snapshot& at) const {
  crdt::SharedType& text = Access::get(*this);
  const crdt::Snapshot then = internal::readable_snapshot(text.doc(), at);
  return content::to_text_delta(crdt::Text(text).delta(&then));
}

TextDelta Text::delta(const Snapshot& at, const Snapshot& previous) const {
  crdt::SharedType& text = Access::get(*this);
  const crdt::Snapshot then = internal::readable_snapshot(text.doc(), at);
  const crdt::Snapshot before = internal::readable_snapshot(text.doc(), previous);
  return content::to_text_delta(crdt::Text(text).delta(&then, &before));
}

Element Text::at(std::size_t index) const {
  return Access::wrap(Access::state(*this), range_of(*this, index, 1).get(index));
}

void Text::insert(std::size_t index, std::string_view text) const {
  crdt::Text(Access::get(*this)).insert(index, text);
}

void Text::insert(std::size_t index, std::string_view text, const Value& attributes) const {
  const Value checked = content::checked_attributes(attributes).take_or_throw();
  crdt::Text(Access::get(*this)).insert(index, text, checked.is_null() ? Value::object() : checked);
}

void Text::insert_embed(std::size_t index, const Value& embed, const Value& attributes) const {
  if (!embed.is_object()) detail::throw_wrong_kind(embed, "an object to embed");
  apply_delta({{.retain = index}, {.insert = embed, .attributes = attributes}});
}

void Text::erase(std::size_t index, std::size_t length) const {
  crdt::Text(Access::get(*this)).remove(index, length);
}

void Text::format(std::size_t index, std::size_t length, const Value& attributes) const {
  const Value checked = content::checked_attributes(attributes).take_or_throw();
  crdt::Text text(Access::get(*this));
  if (index < text.size())
    text.format(index, std::min(length, text.size() - index), checked).or_throw();
}

void Text::apply_delta(const TextDelta& delta) const {
  crdt::Text text(Access::get(*this));
  TextDelta checked = content::checked_delta(delta).take_or_throw();
  // Yjs would pad the text with newlines.
  std::size_t rest = text.size();
  for (TextOperation& operation : checked) {
    operation.retain = std::min(operation.retain, rest);
    operation.erase = std::min(operation.erase, rest);
    rest -= operation.retain + operation.erase;
  }
  std::erase_if(checked, [](const TextOperation& operation) {
    return operation.insert.is_null() && operation.retain + operation.erase == 0;
  });
  crdt::Delta operations = content::to_engine_delta(std::exchange(checked, {})).take_or_throw();
  text.apply_delta(std::move(operations)).or_throw();
}

// ---- Xml ----

std::string Xml::name() const { return std::string(Access::get(*this).node_name()); }
std::string Xml::string() const { return to_json().string(); }

std::size_t Xml::size() const {
  return kind() == Kind::kXmlText ? 0 : crdt::Array(Access::get(*this)).size();
}

Xml Xml::at(std::size_t index) const {
  require_children(*this);
  return Access::wrap(Access::state(*this), range_of(*this, index, 1).get(index)).as<Xml>();
}

std::vector<Xml> Xml::children() const {
  std::vector<Xml> all;
  for (std::size_t i = 0, count = size(); i < count; ++i) all.push_back(at(i));
  return all;
}

Xml Xml::insert_element(std::size_t index, std::string_view name) const {
  require_children(*this);
  crdt::NewType element = internal::new_type(Kind::kXmlElement);
  element.name = encoding::to_wire_utf8(name);
  return insert_type(*this, index, std::move(element)).as<Xml>();
}

Text Xml::insert_text(std::size_t index, std::string_view text) const {
  require_children(*this);
  crdt::NewType node = internal::new_type(Kind::kXmlText);
  node.text = text;
  return insert_type(*this, index, std::move(node)).as<Text>();
}

void Xml::erase(std::size_t index, std::size_t count) const {
  require_children(*this);
  range_of(*this, index, count).remove(index, count).or_throw();
}

Value Xml::attributes() const {
  Value::Object members;
  for (const auto& [key, value] : crdt::XmlElement(Access::get(*this)).attributes())
    members.emplace_back(key, crdt::to_json(value));
  return members;
}

void Xml::set_attribute(std::string_view name, const Value& value) const {
  if (kind() == Kind::kXmlFragment)
    throw Error(Code::kSchema, "an XML fragment has no attributes: set them on an element");
  internal::check_depth(value);
  crdt::Map(Access::get(*this)).set(encoding::to_wire_utf8(name), content::wire_value(value));
}

void Xml::remove_attribute(std::string_view name) const {
  crdt::Map(Access::get(*this)).remove(encoding::to_wire_utf8(name));
}

}  // namespace syncline::doc

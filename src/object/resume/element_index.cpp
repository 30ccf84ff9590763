#include "object/resume/element_index.hpp"

#include <algorithm>

#include "content/record_match.hpp"
#include "content/tree.hpp"

namespace syncline::object {
namespace {

/// Returns a text that does not depend on the order of members.
std::string sorted_text(const Value& value) {
  std::vector<std::string> parts;
  if (value.is_object()) {
    for (const auto& [name, member] : value.members())
      parts.push_back(Value(name).to_json() + sorted_text(member));
    std::ranges::sort(parts);
  } else if (value.is_array()) {
    for (const Value& item : value.items()) parts.push_back(sorted_text(item));
  } else {
    return value.to_json();
  }
  std::string text = value.is_array() ? "[" : "{";
  for (const std::string& part : parts) text += part + ",";
  return text + ";";
}

}  // namespace

std::optional<std::pair<std::string, Value>> key_member_of(const crdt::Element& element) {
  const auto* const plain = std::get_if<Value>(&element);
  if (plain == nullptr && !content::is_type(element, crdt::TypeKind::kMap)) return std::nullopt;
  for (const std::string_view name : content::kKeyMembers) {
    const std::optional<crdt::Element> member =
        plain != nullptr ? std::nullopt : crdt::Map(*content::type_in(element)).get(name);
    const Value* key = plain != nullptr ? plain->find(name) : nullptr;
    if (member) key = std::get_if<Value>(&*member);
    if (key != nullptr && (key->is_string() || key->is_number()))
      return std::pair(std::string(name), *key);
  }
  return std::nullopt;
}

std::string identity_of(const crdt::Element& element) {
  const auto key = key_member_of(element);
  return key ? key->first + ":" + key->second.to_json() : sorted_text(to_json(element));
}

Value::Array member_names_of(const crdt::Element& element) {
  const std::optional<content::RecordKey> key = content::RecordKey::of(element);
  return key ? Value::Array(key->names.begin(), key->names.end()) : Value::Array();
}

bool ListedElement::has_members(const Value::Array& names) const {
  const Value::Array own = member_names_of(value);
  return std::ranges::all_of(
      names, [&](const Value& name) { return std::ranges::find(own, name) != own.end(); });
}

std::span<const ListedElement> ElementIndex::find(const std::string& identity) const {
  const auto found = elements_.find(identity);
  return found != elements_.end() ? std::span(found->second) : std::span<const ListedElement>();
}

void ElementIndex::add(crdt::SharedType& type, int depth) {
  constexpr int kDepthMax = 64;
  const auto descend = [&](const crdt::Element& part) {
    if (crdt::SharedType* const inner = content::type_in(part); inner && depth < kDepthMax)
      add(*inner, depth + 1);
  };
  if (type.kind() == crdt::TypeKind::kMap) {
    const crdt::Map map(type);
    for (const std::string& key : map.keys()) descend(*map.get(key));
  } else if (type.kind() == crdt::TypeKind::kArray) {
    std::size_t index = 0;
    for (const crdt::Element& element : crdt::Array(type).elements()) {
      elements_[identity_of(element)].push_back({&type, index++, element});
      descend(element);
    }
  }
}

}  // namespace syncline::object

#include "content/place_errors.hpp"

#include "content/rich_values.hpp"

namespace syncline::content {

const char* describe(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kNull:
      return "null";
    case Value::Kind::kUndefined:
      return "undefined";
    case Value::Kind::kBool:
      return "a bool";
    case Value::Kind::kNumber:
      return "a number";
    case Value::Kind::kBigInt:
      return "a bigint";
    case Value::Kind::kString:
      return "a string";
    case Value::Kind::kBinary:
      return "bytes";
    case Value::Kind::kArray:
      return "a plain array";
    case Value::Kind::kObject:
      return "a plain object";
  }
  return "a value";
}

static const char* describe(const Element& element) {
  if (const auto* value = std::get_if<Value>(&element)) return describe(*value);
  if (is_type(element, TypeKind::kMap)) return "a map";
  if (is_type(element, TypeKind::kArray)) return "a list";
  if (is_type(element, TypeKind::kText)) return "a live text";
  if (is_type(element, TypeKind::kXmlText)) return "an XML text";
  if (is_type(element, TypeKind::kXmlElement)) return "an XML element";
  if (is_type(element, TypeKind::kUntyped)) return "an empty root";
  return std::holds_alternative<Boxed<Subdoc>>(element) ? "a subdocument" : "XML";
}

const char* describe_new(const Value& value) {
  if (value.is_array()) return "a list";
  return value.is_object() ? "a map" : describe(value);
}

static std::string name_of(const Path& path) { return path.empty() ? "the top" : to_pointer(path); }

static std::string name_of(const Step& step) {
  if (const auto* key = std::get_if<std::string>(&step))
    return "the member " + Value(*key).to_json();
  return "the element " + std::to_string(std::get<std::size_t>(step));
}

Error nowhere(const Found& found, const Path& asked) {
  const Step& step = asked[found.path.size()];
  if (found.outcome == Found::Outcome::kMissing)
    return Error(Code::kNotFound, "nothing is at " + to_pointer(asked) + ": " +
                                      name_of(found.path) + " exists, but " + name_of(step) +
                                      " does not");
  const bool container =
      is_type(found.element, TypeKind::kMap) || is_type(found.element, TypeKind::kArray);
  return Error(Code::kSchema, name_of(found.path) + " is " + describe(found.element) +
                                  (container && std::holds_alternative<std::string>(step)
                                       ? ", not a map"
                                       : (container ? ", not a list" : "")) +
                                  ": it cannot have " + name_of(step));
}

Error past_the_end(const Path& list, std::size_t size, const std::string& asked) {
  return Error(Code::kNotFound, name_of(list) + " has " + std::to_string(size) +
                                    (size == 1 ? " element" : " elements") + ": " + asked);
}

Error wrong_kind(const Path& path, const Element& element, const std::string& wanted) {
  return Error(Code::kSchema, name_of(path) + " is " + describe(element) + ", not " + wanted);
}

}  // namespace syncline::content

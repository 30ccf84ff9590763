// The JSON form of deltas.
#include "syncline/text_delta.hpp"

#include <ostream>

namespace syncline {
namespace {

Value operation_to_value(const TextOperation& operation) {
  Value::Object members;
  if (!operation.insert.is_null()) members.emplace_back("insert", operation.insert);
  if (operation.retain > 0) members.emplace_back("retain", operation.retain);
  if (operation.erase > 0) members.emplace_back("delete", operation.erase);
  if (!operation.attributes.is_null()) members.emplace_back("attributes", operation.attributes);
  return members;
}

TextOperation operation_from_value(const Value& json) {
  TextOperation operation;
  for (const auto& [name, member] : json.members()) {
    if (name == "insert") {
      operation.insert = member;
    } else if (name == "retain") {
      operation.retain = member.as<std::size_t>();
    } else if (name == "delete") {
      operation.erase = member.as<std::size_t>();
    } else if (name == "attributes") {
      operation.attributes = member;
    } else {
      detail::throw_wrong_kind(json, "insert, retain, delete or attributes");
    }
  }
  return operation;
}

}  // namespace

Value delta_to_value(const TextDelta& delta) {
  Value::Array operations;
  for (const TextOperation& operation : delta) operations.push_back(operation_to_value(operation));
  return operations;
}

TextDelta delta_from_value(const Value& json) try {
  TextDelta delta;
  for (const Value& operation : json.items()) delta.push_back(operation_from_value(operation));
  return delta;
} catch (const Error& error) {
  throw Error(Code::kMalformed, "invalid delta: " + error.message());
}

std::ostream& operator<<(std::ostream& out, const TextOperation& operation) {
  return out << operation_to_value(operation);
}

}  // namespace syncline

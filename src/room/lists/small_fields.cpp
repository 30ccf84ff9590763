// The encoding: whether all fields are named, and then a name and a value for each attribute that
// is no path, and for each field. A field's name has a slash before it. A large value is empty.
#include "room/lists/small_fields.hpp"

#include <algorithm>
#include <vector>

#include "crdt/footprint.hpp"
#include "encoding/lib0.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

Bytes encoded(const Value& value) {
  encoding::Writer writer;
  writer.any(value);
  return writer.take();
}

bool is_field(std::string_view name, const query::Attribute& attribute) {
  return attribute.is_path() ? name.starts_with('/') && name.substr(1) == attribute.keys().front()
                             : name == attribute.name();
}

std::optional<Value> attribute_in(ByteView fields, const query::Attribute& attribute) {
  encoding::Reader reader(fields);
  const bool names_all = reader.u8() != 0;
  while (!reader.at_end() && !reader.failed()) {
    const std::string_view name = text_of(reader.var_bytes());
    encoding::Reader content(reader.var_bytes());
    if (!is_field(name, attribute)) continue;
    if (content.at_end()) return std::nullopt;
    Value value = content.any();
    if (content.failed()) return std::nullopt;
    if (attribute.keys().size() < 2) return value;
    return attribute.in({}, Value::object({{attribute.keys().front(), std::move(value)}}));
  }
  return names_all && !reader.failed() ? std::optional<Value>(Value::Undefined()) : std::nullopt;
}

}  // namespace

bool has_small_fields(const stored::ObjectState& state) {
  return !state.head.parent && crdt::Footprint::of(*state.doc).encoded() <= kSmallQueriedBytes;
}

Value attributes_about(const stored::ObjectState& state) {
  return Value::object({{"owner", state.head.owner},
                        {"created_ms", state.head.created_ms},
                        {"changed_ms", state.changed_ms > 0 ? Value(state.changed_ms) : Value()}});
}

Bytes encode_fields(const stored::ObjectState& state, const Value& data) {
  encoding::Writer writer;
  writer.u8(1);
  const auto add = [&writer](std::string_view name, ByteView value) {
    writer.var_bytes(view_of(name));
    writer.var_bytes(value);
  };
  const Value about = attributes_about(state);
  for (const auto& [name, value] : about.members()) add(name, encoded(value));
  std::vector<const Value::Member*> members;
  if (data.is_object())
    for (const Value::Member& member : data.members()) members.push_back(&member);
  std::ranges::sort(members, {}, &Value::Member::first);
  bool names_all = true;
  std::size_t left = kSmallFieldsBytes;
  for (const Value::Member* const member : members) {
    names_all = writer.bytes().size() + member->first.size() <= kFieldsWithNamesBytes;
    if (!names_all) break;
    Bytes value = encoded(member->second);
    if (value.size() > std::min(left, kSmallFieldBytes)) value.clear();
    left -= value.size();
    add('/' + member->first, value);
  }
  Bytes fields = writer.take();
  fields.front() = names_all ? 1 : 0;
  fields.shrink_to_fit();
  return fields;
}

std::optional<Value::Array> attributes_in(ByteView fields, const query::Query& query) {
  Value::Array cells;
  cells.reserve(query.attributes.size() + 1);
  for (const query::Attribute& attribute : query.attributes) {
    std::optional<Value> cell = attribute_in(fields, attribute);
    if (!cell) return std::nullopt;
    cells.push_back(*std::move(cell));
  }
  return cells;
}

}  // namespace syncline::room

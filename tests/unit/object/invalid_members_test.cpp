// find_invalid_member() against the guard that sees the applied update.
#include "object/invalid_members.hpp"

#include <gtest/gtest.h>

#include <array>
#include <random>

#include "content/tree.hpp"
#include "crdt/copy.hpp"
#include "object/schema_guard.hpp"

namespace syncline::object {
namespace {

constexpr std::array kRecordSchemas{
    R"({"properties": {"a": false}})",
    R"({"properties": {"a": {"type": "string"}, "l": {}}, "additionalProperties": false})",
    R"({"properties": {"c": {"properties": {"x": false}}}, "required": ["a", "b"]})",
    R"({"properties": {"c": false}, "minProperties": 3, "maxProperties": 3})",
    R"({"properties": {"a": {"type": "number"}}, "dependentRequired": {"a": ["c"]}})",
    R"({"dependentSchemas": {"c": {"properties": {"a": false}}}})",
    R"({"anyOf": [{"required": ["c"]}, {"properties": {"a": false}}]})",
    R"({"propertyNames": {"enum": ["a", "b"]}, "unevaluatedProperties": {"type": "string"}})"};

/// Sets or removes a member of a root or a record, or removes a record.
void write_at_random(crdt::Doc& doc, std::mt19937& random) {
  crdt::SharedType* type =
      doc.root(random() % 9 == 0 ? "other" : "data", crdt::TypeKind::kMap).value();
  const content::Tree tree(*type);
  if (auto* list = tree.find({"l"}).type(crdt::TypeKind::kArray); list && random() % 4 != 0) {
    if (random() % 9 == 0) return crdt::Array(*list).remove(0, 1).or_throw();
    type = std::get<crdt::SharedType*>(crdt::Array(*list).get(random() % 2));
  }
  const std::string key(1, static_cast<char>('a' + random() % 3));
  const Value value = Value::parse(R"([1, "s", null, {"x": 1}])").items()[random() % 4];
  if (random() % 6 == 0) {
    crdt::Map(*type).remove(key);
  } else {
    crdt::Map(*type).set(key, random() % 2 == 0 ? crdt::shared(value) : crdt::Input(value));
  }
}

TEST(InvalidMembers, WhatIsFoundInAdvanceIsWhatTheGuardFinds) {
  crdt::Doc base({.client = 1});
  crdt::Map(*base.root("data", crdt::TypeKind::kMap).value())
      .set("l", crdt::shared(Value::Array(8, Value::parse(R"({"a": 1, "b": {"x": 2}})"))));
  int found = 0;
  for (unsigned seed = 0; seed < 8000; ++seed) {
    std::mt19937 random(seed);
    const std::string record = kRecordSchemas.at(seed % kRecordSchemas.size());
    const std::string source =
        random() % 4 == 0 ? record : R"({"properties": {"l": {"items": )" + record + "}}}";
    const auto hub = crdt::copy_of(base, {.client = 3});
    const auto device = crdt::copy_of(base, {.client = random() % 2 == 0 ? 2U : 4U});
    for (auto left = random() % 4; left > 0; --left) write_at_random(*hub, random);
    for (auto left = 1 + random() % 3; left > 0; --left) write_at_random(*device, random);
    const crdt::Update update =
        crdt::decode_update_v1(device->encode_state_as_update_v1(base.state_vector())).value();
    if (random() % 9 == 0) hub->apply(update);

    SchemaGuard guard(schema::Schema::compile(Value::parse(source)).value());
    guard.watch(*hub);
    const auto foreseen = find_invalid_member(guard.schema(), update, *hub);
    if (!foreseen) continue;
    ++found;
    hub->apply(update);
    ASSERT_EQ(foreseen->print(), guard.violation().value_or(schema::Violation()).print())
        << "seed " << seed;
  }
  EXPECT_GT(found, 100);
}

}  // namespace
}  // namespace syncline::object

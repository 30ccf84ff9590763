// Checking what changed: the same answer as checking everything, for values that were valid before.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "doubled.hpp"
#include "schema/schema.hpp"
#include "support/seeds.hpp"

namespace syncline::schema {
namespace {

/// Looks at a plain value, and counts how often, and how much of it was copied.
class ValueSource final : public Source {
 public:
  explicit ValueSource(const Value& root) : root_(root) {}

  std::optional<Shape> shape(const Path& path) const override {
    ++looks;
    const Value* at = find(path);
    if (at == nullptr) return std::nullopt;
    if (at->is_object()) return Shape{Kind::kObject, at->members().size()};
    if (at->is_array()) return Shape{Kind::kArray, at->items().size()};
    return Shape{};
  }
  Value value(const Path& path) const override {
    ++looks;
    copied += find(path)->to_json().size();
    return *find(path);
  }

  mutable std::size_t looks = 0;
  mutable std::size_t copied = 0;

 private:
  const Value* find(const Path& path) const {
    const Value* at = &root_;
    for (const Step& step : path) {
      if (const auto* name = std::get_if<std::string>(&step)) {
        at = at->find(*name);
      } else {
        const std::size_t index = std::get<std::size_t>(step);
        at = at->is_array() && index < at->items().size() ? &at->items()[index] : nullptr;
      }
      if (at == nullptr) return nullptr;
    }
    return at;
  }
  const Value& root_;
};

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : engine_(seed) {}
  std::size_t below(std::size_t end) { return engine_() % end; }
  bool often() { return below(3) > 0; }
  std::string name() { return std::string(1, static_cast<char>('a' + below(4))); }

 private:
  std::mt19937_64 engine_;
};

Value random_value(Dice& dice, int depth) {
  switch (dice.below(depth > 0 ? 6 : 4)) {
    case 0:
      return dice.below(5);
    case 1:
      return dice.name();
    case 2:
      return dice.below(2) == 0;
    case 3:
      return nullptr;
    case 4: {
      Value list = Value::array();
      for (std::size_t i = dice.below(4); i > 0; --i)
        list.items().push_back(random_value(dice, depth - 1));
      return list;
    }
    default: {
      Value object = Value::object();
      for (std::size_t i = dice.below(4); i > 0; --i)
        object.set(dice.name(), random_value(dice, depth - 1));
      return object;
    }
  }
}

Value random_schema(Dice& dice, int depth) {
  Value out = Value::object();
  const auto sub = [&] { return random_schema(dice, depth - 1); };
  if (dice.below(3) == 0)
    out.set("type",
            std::vector<Value>{"object", "array", "string", "number", "boolean"}[dice.below(5)]);
  if (dice.below(6) == 0) out.set("required", Value::array({dice.name()}));
  if (dice.below(6) == 0) out.set("maxProperties", 1 + dice.below(3));
  if (dice.below(6) == 0) out.set("minProperties", dice.below(2));
  if (dice.below(6) == 0) out.set("maxItems", 1 + dice.below(3));
  if (dice.below(6) == 0) out.set("maximum", dice.below(5));
  if (dice.below(8) == 0) out.set("const", random_value(dice, 1));
  if (dice.below(8) == 0) out.set("$ref", "#/$defs/a");
  if (dice.below(8) == 0) out.set("uniqueItems", true);
  if (dice.below(8) == 0) out.set("propertyNames", {{"pattern", "[^" + dice.name() + "]"}});
  if (dice.below(5) == 0)
    out.set("dependentRequired", Value::object({{dice.name(), Value::array({dice.name()})}}));
  if (depth == 0) return out;
  if (dice.below(4) == 0)
    out.set("patternProperties", Value::object({{"[a" + dice.name() + "]", sub()}}));
  if (dice.below(5) == 0) out.set("dependentSchemas", Value::object({{dice.name(), sub()}}));
  if (dice.below(8) == 0) out.set("contains", sub());
  if (dice.below(8) == 0) out.set("maxContains", 1);
  for (const char* keyword : {"unevaluatedProperties", "unevaluatedItems"})
    if (dice.below(4) == 0) out.set(keyword, dice.often() ? Value(false) : sub());
  if (dice.often()) {
    Value properties = Value::object();
    for (std::size_t i = 1 + dice.below(3); i > 0; --i) properties.set(dice.name(), sub());
    out.set("properties", properties);
  }
  if (dice.below(4) == 0) out.set("additionalProperties", dice.often() ? sub() : Value(false));
  if (dice.below(3) == 0) out.set("items", sub());
  if (dice.below(4) == 0) out.set("prefixItems", Value::array({sub(), sub()}));
  for (const char* keyword : {"allOf", "anyOf", "oneOf"})
    if (dice.below(6) == 0) out.set(keyword, Value::array({sub(), sub()}));
  if (dice.below(10) == 0) out.set("not", sub());
  if (dice.below(8) == 0) {
    out.set("if", sub());
    out.set("then", sub());
    out.set("else", sub());
  }
  return out;
}

/// Changes something, and says what. Several of these in a row make one change.
void change(Dice& dice, Value& value, Touched& touched) {
  if (value.is_object() && (value.members().empty() || dice.often())) {
    const std::string name = dice.name();
    const Value* known = value.find(name);
    if (known != nullptr && dice.often()) {
      const auto member = std::ranges::find(value.members(), name, &Value::Member::first);
      return change(dice, member->second, touched.members[name]);
    }
    touched.members[name].all = true;
    if (known != nullptr && dice.below(2) == 0) {
      std::erase_if(value.members(), [&](const auto& member) { return member.first == name; });
    } else {
      value.set(name, random_value(dice, 2));
    }
  } else if (value.is_array() && !touched.moved && touched.elements.empty()) {
    auto& items = value.items();
    const std::size_t index = dice.below(items.size() + 1);
    if (index < items.size() && dice.often())
      return change(dice, items[index], touched.elements[index]);
    touched.moved = true;
    const auto place = items.begin() + static_cast<std::ptrdiff_t>(index);
    if (index < items.size() && dice.below(2) == 0) {
      items.erase(place);
    } else {
      items.insert(place, random_value(dice, 2));
      touched.elements[index].all = true;
      touched.inserted = 1;
    }
  } else {
    value = random_value(dice, 2);
    touched.all = true;
  }
}

TEST(SchemaPartialCheck, SaysWhatAWholeCheckSays) {
  std::size_t valid = 0;
  std::size_t invalid = 0;
  test::for_each_seed(2, [&](std::uint64_t seed) {
    Dice dice(seed);
    Value definition = random_schema(dice, 3);
    Value defs = Value::object();
    defs.set("a", Value::object(
                      {{"items", Value::object({{"$ref", "#/$defs/a"}})}, {"maxProperties", 3}}));
    definition.set("$defs", defs);
    const Result<Schema> schema = Schema::compile(definition);
    ASSERT_TRUE(schema.ok()) << definition << schema.error().message();
    for (int attempt = 0; attempt < 20; ++attempt) {
      const Value before = random_value(dice, 3);
      if (schema->check(before)) continue;
      Value after = before;
      Touched touched;
      for (std::size_t i = 1 + dice.below(2); i > 0; --i) change(dice, after, touched);
      const auto whole = schema->check(after);
      const auto partial = schema->check(touched, ValueSource(after));
      (whole ? invalid : valid) += 1;
      ASSERT_EQ(whole.has_value(), partial.has_value())
          << "schema " << definition << "\nbefore " << before << "\nafter " << after << "\n"
          << (whole ? whole->print() : "valid");
    }
  });
  EXPECT_GT(valid, 0u);
  EXPECT_GT(invalid, 0u);
}

TEST(SchemaPartialCheck, LooksOnlyAtWhatChanged) {
  Value list = Value::array();
  for (int i = 0; i < 1000; ++i) list.items().push_back(Value::object({{"title", "step"}}));
  const Value board = Value::object({{"steps", list}, {"title", "Plan"}});
  const Result<Schema> schema = Schema::compile(Value::parse(R"({"type": "object",
      "properties": {"title": {"type": "string"}, "steps": {"type": "array", "items":
          {"type": "object", "required": ["title"]}, "maxItems": 2000}},
      "required": ["title"], "additionalProperties": false})"));
  ASSERT_TRUE(schema.ok());
  const ValueSource source(board);
  Touched touched;
  touched.at({"steps"}).moved = true;
  touched.at({"steps"}).inserted = 1;
  touched.at({"steps", std::size_t{999}}).all = true;
  touched.at({"title"}).all = true;
  EXPECT_FALSE(schema->check(touched, source));
  EXPECT_LT(source.copied, 100u);
}

TEST(SchemaPartialCheck, RecordsAndIntersectionsCopyOnlyWhatChanged) {
  const Schema schema = Schema::compile(Value::parse(R"({"unevaluatedProperties": false,
      "allOf": [{"patternProperties": {"^k": {"type": "integer"}}}, {"properties": {"n": true}}],
      "propertyNames": {"maxLength": 4}, "dependentRequired": {"k1": ["k2"]}})"))
                            .value();
  Value record = Value::object();
  for (int i = 0; i < 1000; ++i) record.members().emplace_back("k" + std::to_string(i), i);
  const auto write = [&](const std::string& name, const Value& value) {
    Value after = record;
    after.set(name, value);
    Touched touched;
    touched.members[name].all = true;
    const ValueSource source(after);
    const auto violation = schema.check(touched, source);
    EXPECT_LT(source.copied, 100u);
    return violation ? violation->schema_path : "valid";
  };
  EXPECT_EQ(write("k5", 7), "valid");
  EXPECT_EQ(write("n", "x"), "valid");
  EXPECT_EQ(write("k5", "x"), "/allOf/0/patternProperties/^k/type");
  EXPECT_EQ(write("k1000", 1), "/propertyNames");
  EXPECT_EQ(write("z", 1), "/unevaluatedProperties");
}

TEST(SchemaPartialCheck, ANewPropertyAppliesItsDependenciesToUnchangedOnes) {
  const Value after = Value::parse(R"({"card": 1, "address": 7})");
  Touched touched;
  touched.members["card"].all = true;
  for (const char* json :
       {R"({"dependentSchemas": {"card": {"properties": {"address": {"type": "string"}}}}})",
        R"({"dependentRequired": {"card": ["name"]}})",
        R"({"unevaluatedProperties": false, "properties": {"card": true},
            "if": {"required": ["card"]}, "else": {"properties": {"address": true}}})"}) {
    const Schema schema = Schema::compile(Value::parse(json)).value();
    EXPECT_FALSE(schema.check(Value::parse(R"({"address": 7})"))) << json;
    EXPECT_TRUE(schema.check(touched, ValueSource(after))) << json;
  }
}

/// An object {"a": a} under "down" under "down" …; a's "b" changed, if it has one.
struct Deep {
  Deep(int levels, const Value& a) : root(Value::object({{"a", a}})) {
    Path path;
    for (int i = 0; i < levels; ++i) {
      root = Value::object({{"down", root}});
      path.emplace_back("down");
    }
    path.emplace_back("a");
    if (a.is_object()) path.emplace_back("b");
    touched.at(path).all = true;
  }

  Value root;
  Touched touched;
};

TEST(SchemaPartialCheck, LooksAtAPlaceOnceHoweverManySubschemasMeetIt) {
  const Deep deep(400, Value::object({{"b", 1}}));
  for (const char* asked : {R"({"properties": {"b": {"type": "integer"}}, "required": ["b"]})",
                            R"({"const": {"b": 1}})"}) {
    const Value definitions = *doubled(14, Value::parse(asked)).find("$defs");
    const Value properties = Value::parse(R"({"down": {"$ref": "#"}, "a": {"$ref": "#/$defs/0"}})");
    const Result<Schema> schema =
        Schema::compile(Value::object({{"properties", properties}, {"$defs", definitions}}));
    const ValueSource source(deep.root);
    EXPECT_FALSE(schema->check(deep.touched, source));
    EXPECT_LT(source.looks, 500u);
  }
}

TEST(SchemaPartialCheck, LooksAtTheWholeWhereThatIsLessWork) {
  // Each level's value is copied, since "not" may depend on any of it.
  const Result<Schema> schema = Schema::compile(Value::parse(R"({"allOf": [
      {"properties": {"down": {"$ref": "#"}}}, {"not": {"required": ["nothing"]}}]})"));
  const Deep deep(400, std::string(1'000'000, 'x'));
  const ValueSource source(deep.root);
  EXPECT_FALSE(schema->check(deep.touched, source));
  EXPECT_LT(source.copied, 300'000'000u);
}

TEST(SchemaPartialCheck, NestsNoDeeperThanAWholeCheck) {
  const Deep deep(0, 1);
  const auto gives_up = [&](int references) {
    Value definitions = Value::object();
    for (int i = 1; i < references; ++i)
      definitions.members().emplace_back(
          std::to_string(i), Value::object({{"$ref", "#/$defs/" + std::to_string(i - 1)}}));
    definitions.set("0", Value::parse(R"({"properties": {"a": {"type": "integer"}}})"));
    const Result<Schema> schema = Schema::compile(Value::object(
        {{"$ref", "#/$defs/" + std::to_string(references - 1)}, {"$defs", definitions}}));
    const auto violation = schema->check(deep.touched, ValueSource(deep.root));
    return violation && violation->gave_up;
  };
  EXPECT_FALSE(gives_up(2400));
  EXPECT_TRUE(gives_up(2600));
}

}  // namespace
}  // namespace syncline::schema

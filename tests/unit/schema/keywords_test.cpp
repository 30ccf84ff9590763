// The keywords, drafts and references that zod, pydantic and TypeBox generate.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "doubled.hpp"
#include "schema/schema.hpp"
#include "schema/uri.hpp"

namespace syncline::schema {
namespace {

using Instances = std::initializer_list<const char*>;

Schema schema_from(const std::string& json) {
  return Schema::compile(Value::parse(json)).take_or_throw();
}

void expect_verdicts(const std::string& json, Instances valid, Instances invalid) {
  SCOPED_TRACE(json);
  const Schema schema = schema_from(json);
  for (const char* instance : valid) EXPECT_FALSE(schema.check(Value::parse(instance))) << instance;
  for (const char* instance : invalid) {
    const auto violation = schema.check(Value::parse(instance));
    EXPECT_TRUE(violation && !violation->gave_up) << instance;
  }
}

std::string violation_text(const char* json, const char* instance) {
  const auto violation = schema_from(json).check(Value::parse(instance));
  return violation ? violation->print() : "valid";
}

std::string compile_error(const char* json) {
  const Result<Schema> schema = Schema::compile(Value::parse(json));
  return schema.ok() ? "compiled" : schema.error().message();
}

TEST(SchemaKeywords, AnnotationsDoNotValidateOrWarn) {
  const char* json = R"({"type": "string", "format": "email", "contentEncoding": "base64",
      "contentMediaType": "application/json", "contentSchema": {"type": "array"},
      "discriminator": {"propertyName": "kind"}, "x-widget": {"type": 7}})";
  expect_verdicts(json, {R"("plain")"}, {"1"});
  EXPECT_TRUE(schema_from(json).warnings().empty());
}

TEST(SchemaKeywords, UnknownKeywordsAreIgnoredWithAWarning) {
  const char* json = R"({"items": {"maxlength": 1}})";
  expect_verdicts(json, {R"(["long"])"}, {});
  EXPECT_EQ(schema_from(json).warnings(),
            std::vector<std::string>{"/items/maxlength is an unknown keyword and is ignored; check "
                                     "its spelling, or start it with x-"});
}

TEST(SchemaKeywords, PatternPropertiesApplyNextToPropertiesAndBeforeAdditionalOnes) {
  expect_verdicts(R"({"properties": {"ab": {"minimum": 1}}, "additionalProperties": false,
      "patternProperties": {"^a": {"type": "integer"}, "b$": {"maximum": 5}}})",
                  {R"({"ab": 3, "ax": 9, "xb": 0.5})"},
                  {R"({"ab": 0})", R"({"ab": 6})", R"({"ab": 1.5})", R"({"x": 1})"});
}

TEST(SchemaKeywords, PropertyNamesValidatesKeys) {
  const char* json = R"({"propertyNames": {"maxLength": 2}})";
  expect_verdicts(json, {R"({"ab": "long"})", R"(["long"])"}, {});
  EXPECT_EQ(violation_text(json, R"({"abc": 1})"),
            "the object has an invalid property name: \"abc\" must have at most 2 characters, got "
            "3 (schema: /propertyNames)");
}

TEST(SchemaKeywords, UniqueItemsComparesJsonValues) {
  const char* json = R"({"uniqueItems": true})";
  expect_verdicts(json,
                  {R"([0, false, null, "0", [0], {}, [], [1, 2], [12], [[1], 2], [[1, 2]]])",
                   R"([{"a": "b"}, {"ab": ""}, ["a", "b"], 0.5, 1e300])"},
                  {"[1, 1.0]", "[0, -0]", R"([{"a": 1, "b": [2]}, 3, {"b": [2], "a": 1}])"});
  EXPECT_EQ(violation_text(json, R"(["a", "b", "a"])"),
            "the object must have unique items, but items 0 and 2 are both \"a\" (schema: "
            "/uniqueItems)");
  const Schema schema = schema_from(json);
  EXPECT_FALSE(schema.check(Value::array({Value::BigInt{9007199254740993}, 0x1p53})));
  EXPECT_TRUE(schema.check(Value::array({Value::BigInt{7}, 7})));
}

TEST(SchemaKeywords, UniqueItemsHandlesALargeArrayWithinTheBudget) {
  Value::Array ids;
  for (int i = 0; i < 50'000; ++i) ids.emplace_back("id-" + std::to_string(i));
  EXPECT_FALSE(schema_from(R"({"uniqueItems": true})").check(ids));
}

TEST(SchemaKeywords, ContainsCountsMatches) {
  expect_verdicts(R"({"contains": {"const": 1}})", {"[2, 1]", "{}"}, {"[]", "[2]"});
  const char* json = R"({"contains": {"const": 1}, "minContains": 0, "maxContains": 1})";
  expect_verdicts(json, {"[]", "[1, 2]"}, {});
  EXPECT_EQ(
      violation_text(json, "[1, 1]"),
      "the object must have at most 1 item matching \"contains\", got 2 (schema: /maxContains)");
  expect_verdicts(R"({"minContains": 1})", {"[]"}, {});
}

TEST(SchemaKeywords, DependenciesApplyWhenTheirTriggerIsPresent) {
  for (const char* json :
       {R"({"dependentRequired": {"a": ["b"]}, "dependentSchemas": {"c": {"maxProperties": 1}}})",
        R"({"dependencies": {"a": ["b"], "c": {"maxProperties": 1}}})"})
    expect_verdicts(json, {R"({"b": 1})", R"({"a": 1, "b": 1})", R"({"c": 1})"},
                    {R"({"a": 1})", R"({"b": 1, "c": 1})"});
  EXPECT_EQ(
      violation_text(R"({"dependencies": {"a": ["b"]}})", R"({"a": 1})"),
      "the object is missing the property \"b\", which \"a\" requires (schema: /dependencies)");
}

TEST(SchemaKeywords, UnevaluatedPropertiesSeesOnlySubschemasThatMatched) {
  expect_verdicts(R"({"unevaluatedProperties": false, "allOf": [{"properties": {"a": true}}],
      "anyOf": [{"properties": {"b": {"const": 1}}}, {"properties": {"c": {"const": 1}}}],
      "if": {"properties": {"d": {"const": 1}}}, "not": {"not": {"properties": {"e": true}}}})",
                  {R"({"a": 0, "b": 1, "c": 1, "d": 1})"},
                  {R"({"b": 1, "c": 2})", R"({"d": 2})", R"({"e": 1})"});
  expect_verdicts(R"({"properties": {"a": true}, "allOf": [{"unevaluatedProperties": false}]})",
                  {"{}"}, {R"({"a": 1})"});
  expect_verdicts(R"({"unevaluatedProperties": false, "allOf": [{"unevaluatedProperties": true}]})",
                  {R"({"a": 1})"}, {});
}

TEST(SchemaKeywords, UnevaluatedItemsSeesTuplesAndContains) {
  const std::string keywords = R"("allOf": [{"prefixItems": [true]}], "contains": {"const": 1},
      "unevaluatedItems": {"type": "string"}})";
  expect_verdicts("{" + keywords, {R"([0, 1, "x", 1])"}, {"[0, 1, 2]"});
  expect_verdicts(R"({"$schema": "https://json-schema.org/draft/2019-09/schema#",)" + keywords,
                  {R"([1, "x"])"}, {"[0, 1]"});
}

TEST(SchemaKeywords, EveryKeywordCountsItsSteps) {
  Value list = Value::array();
  Value object = Value::object();
  for (int i = 0; i < 1000; ++i) {
    list.items().push_back(i);
    object.members().emplace_back(std::to_string(i), i);
  }
  for (const char* json : {R"({"uniqueItems": true, "propertyNames": true})",
                           R"({"contains": {"const": 999}, "patternProperties": {"x": true}})",
                           R"({"unevaluatedItems": true, "unevaluatedProperties": true})"}) {
    const Schema schema = Schema::compile(doubled(5, Value::parse(json))).value();
    for (const Value* value : {&list, &object}) {
      EXPECT_FALSE(schema.check(*value)) << json;
      const auto violation = schema.check(*value, 32'000);
      EXPECT_TRUE(violation && violation->gave_up) << json;
    }
  }
}

TEST(SchemaDrafts, OlderTuplesAndBoundsWorkWithoutADeclaredDraft) {
  expect_verdicts(R"({"items": [{"type": "string"}], "additionalItems": false})", {R"(["a"])"},
                  {"[1]", R"(["a", 1])"});
  expect_verdicts(R"({"items": {"type": "string"}, "additionalItems": false})", {R"(["a", "b"])"},
                  {});
  expect_verdicts(R"({"prefixItems": [], "items": false})", {"[]"}, {"[1]"});
  expect_verdicts(
      R"({"exclusiveMinimum": true, "minimum": 0, "exclusiveMaximum": false, "maximum": 1})", {"1"},
      {"0"});
}

TEST(SchemaDrafts, NullableCountsOnlyWithoutADeclaredDraft) {
  const std::string keywords = R"("type": "string", "nullable": true})";
  expect_verdicts("{" + keywords, {"null"}, {"1"});
  expect_verdicts(R"({"$schema": "http://json-schema.org/draft-07/schema",)" + keywords, {},
                  {"null"});
}

TEST(SchemaDrafts, Draft7IgnoresKeywordsNextToAReference) {
  const std::string keywords =
      R"("$ref": "#/definitions/n", "maximum": 1, "definitions": {"n": {"type": "number"}}})";
  expect_verdicts("{" + keywords, {"1"}, {"2"});
  const std::string draft7 = R"({"$schema": "http://json-schema.org/draft-07/schema#",)" + keywords;
  expect_verdicts(draft7, {"2"}, {"null"});
  EXPECT_TRUE(schema_from(draft7).warnings().at(0).starts_with("/maximum is ignored next to $ref"));
}

TEST(SchemaReferences, FindAnchorsAndIdsInTheirOwnResource) {
  expect_verdicts(R"({"$id": "https://example.org/a/root.json",
      "prefixItems": [{"$ref": "#n"}, {"$ref": "../b.json#n"}, {"$ref": "/b.json"}, {"$ref": "#old"}],
      "$defs": {"n": {"$anchor": "n", "const": 1}, "old": {"$id": "#old", "const": 4},
                "b": {"$id": "/b.json", "$ref": "#/$defs/m",
                      "$defs": {"n": {"$anchor": "n", "const": 2}, "m": {"const": 3}}}}})",
                  {"[1, 2, 3, 4]"}, {"[2]", "[1, 1]", "[1, 2, 2]", "[1, 2, 3, 3]"});
}

TEST(SchemaReferences, AllowARepeatedIdAsTypeBoxWritesIt) {
  const std::string tree = R"({"$id": "T0", "type": "array", "items": {"$ref": "T0"}})";
  expect_verdicts(R"({"prefixItems": [)" + tree + "," + tree + R"(, {"$ref": "T0"}]})",
                  {"[[[]], [], [[]]]"}, {"[[], [[1]]]", "[[], [], 1]"});
  EXPECT_NE(
      compile_error(R"({"$ref": "P", "$defs": {"a": {"$id": "P", "const": 1}, "b": {"$id": "P"}}})")
          .find("ambiguous"),
      std::string::npos);
}

TEST(SchemaReferences, ReachSchemasBelowUnknownKeywords) {
  const char* json = R"({"$ref": "#/components/schemas/A", "components": {"schemas": {
      "A": {"items": {"$ref": "#/components/schemas/B"}}, "B": {"type": "string"}}}})";
  EXPECT_EQ(violation_text(json, "[1]"),
            "/0 must be a string, got an integer (schema: /components/schemas/B/type)");
  EXPECT_TRUE(schema_from(json).warnings().empty());
}

TEST(SchemaReferences, DynamicOnesWorkWhenTheirTargetIsFixed) {
  const std::string list = R"("list": {"$id": "list", "items": {"$dynamicRef": "#item"},
      "$defs": {"any": {"$dynamicAnchor": "item"}}})";
  expect_verdicts(
      R"({"$ref": "list", "$defs": {"s": {"$dynamicAnchor": "item", "type": "string"},)" + list +
          "}}",
      {R"(["a"])"}, {"[1]"});
  const std::string open =
      R"({"$defs": {"s": {"$id": "s", "$dynamicAnchor": "item"},)" + list + "}}";
  EXPECT_NE(compile_error(open.c_str()).find("several possible targets"), std::string::npos);
  expect_verdicts(R"({"$recursiveAnchor": true, "maxItems": 1, "$ref": "tree", "$defs": {"tree": {
      "$id": "tree", "$recursiveAnchor": true, "items": {"$recursiveRef": "#"}}}})",
                  {"[[1]]"}, {"[[1, 2]]"});
}

TEST(SchemaReferences, OtherDocumentsAreNotFetched) {
  EXPECT_EQ(compile_error(R"({"$ref": "other.json"})"),
            "invalid schema: /$ref \"other.json\" refers to another document, and none is fetched; "
            "copy it into $defs with the $id \"other.json\"");
}

TEST(SchemaReferences, LongIdsAreBounded) {
  const Value schema =
      Value::object({{"$id", std::string(100'000, 'a') + "/"},
                     {"allOf", Value::Array(1000, Value::object({{"$id", "b"}}))}});
  const Result<Schema> compiled = Schema::compile(schema);
  ASSERT_FALSE(compiled.ok());
  EXPECT_EQ(compiled.error().code(), Code::kTooLarge);
}

TEST(SchemaReferences, UrisResolveAgainstTheirBase) {
  const char* base = "https://example.org/a/b.json?v=1";
  EXPECT_EQ(resolve_uri(base, "c.json"), "https://example.org/a/c.json");
  EXPECT_EQ(resolve_uri(base, "./x/../../../c"), "https://example.org/c");
  EXPECT_EQ(resolve_uri(base, ".."), "https://example.org/");
  EXPECT_EQ(resolve_uri(base, "?v=2"), "https://example.org/a/b.json?v=2");
  EXPECT_EQ(resolve_uri(base, "//Example.com/c"), "https://example.com/c");
  EXPECT_EQ(resolve_uri(base, "urn:x:y"), "urn:x:y");
  EXPECT_EQ(resolve_uri("https://example.org", "c"), "https://example.org/c");
  EXPECT_EQ(resolve_uri("T0", "T1"), "T1");
}

}  // namespace
}  // namespace syncline::schema

// Compiling: what is no schema, or asks for what is not checked here, is refused with its place.
#include <gtest/gtest.h>
#include <malloc.h>

#include <string>

#include "schema/schema.hpp"
#include "schema/tuning.hpp"

namespace syncline::schema {
namespace {

Error refusal(const Value& schema) {
  const Result<Schema> compiled = Schema::compile(schema);
  EXPECT_FALSE(compiled.ok()) << schema;
  return compiled.ok() ? Error(Code::kInternal, "compiled") : compiled.error();
}

Error refusal(const char* json) { return refusal(Value::parse(json)); }

/// Three characters.
std::string name_of(int number) {
  std::string out;
  for (int i = 0; i < 3; ++i, number /= 50) out.push_back(static_cast<char>('A' + number % 50));
  return out;
}

TEST(SchemaCompiler, KnowsTheDocumentedKeywords) {
  const Result<Schema> compiled = Schema::compile(Value::parse(R"({
    "$schema": "https://json-schema.org/draft/2020-12/schema", "$id": "https://example.org/board",
    "title": "Board", "description": "", "$comment": "", "default": {}, "examples": [],
    "deprecated": false, "readOnly": false, "writeOnly": false,
    "type": ["object", "null"], "minProperties": 1, "maxProperties": 9, "required": ["a"],
    "properties": {
      "a": {"type": "string", "minLength": 1, "maxLength": 3, "pattern": "^a"},
      "b": {"type": "array", "prefixItems": [true], "items": false, "minItems": 0, "maxItems": 1},
      "c": {"minimum": 0, "maximum": 9, "exclusiveMinimum": -1, "exclusiveMaximum": 10,
            "multipleOf": 0.5},
      "d": {"enum": [1, "x"], "const": 1, "not": {"const": 2}},
      "e": {"if": {"type": "string"}, "then": {"minLength": 2}, "else": true},
      "f": {"anyOf": [true], "oneOf": [true, false], "allOf": [{"$ref": "#/$defs/g"}]}},
    "additionalProperties": {"$ref": "#"},
    "$defs": {"g": {"$ref": "#/definitions/h%20h"}}, "definitions": {"h h": true}})"));
  ASSERT_TRUE(compiled.ok()) << compiled.error().message();
  EXPECT_EQ(compiled->source().find("title")->string(), "Board");
}

TEST(SchemaCompiler, RejectsAnUnknownDraft) {
  const Error error = refusal(R"({"$schema": "https://example.org/mine"})");
  EXPECT_EQ(error.code(), Code::kMalformed);
  EXPECT_TRUE(error.message().starts_with("invalid schema: /$schema must be the URI of draft 4"));
  EXPECT_TRUE(error.message().ends_with(", got \"https://example.org/mine\""));
}

TEST(SchemaCompiler, RefusesWhatIsMalformed) {
  EXPECT_EQ(refusal(Value("comm")).message(),
            "a schema must be an object, true or false, got \"comm\"");
  for (const char* bad : {R"({"type": "text"})",
                          R"({"type": []})",
                          R"({"type": 1})",
                          R"({"enum": 1})",
                          R"({"required": "a"})",
                          R"({"required": [1]})",
                          R"({"properties": []})",
                          R"({"properties": {"a": 1}})",
                          R"({"minLength": -1})",
                          R"({"maxItems": 1.5})",
                          R"({"minimum": "1"})",
                          R"({"multipleOf": 0})",
                          R"({"pattern": "("})",
                          R"({"pattern": 1})",
                          R"({"anyOf": []})",
                          R"({"allOf": {}})",
                          R"({"not": null})",
                          R"({"$defs": []})",
                          R"({"$ref": 1})",
                          R"({"items": {"$id": 1}})",
                          R"({"items": [true], "prefixItems": [true]})",
                          R"({"uniqueItems": 1})",
                          R"({"minContains": -1})",
                          R"({"exclusiveMinimum": true})",
                          R"({"patternProperties": {"(": true}})",
                          R"({"dependentRequired": {"a": true}})",
                          R"({"dependentSchemas": {"a": ["b"]}})",
                          R"({"dependentSchemas": {"a": {"$ref": "#"}}})",
                          R"({"additionalProperties": "no"})"})
    EXPECT_EQ(refusal(bad).code(), Code::kMalformed) << bad;
}

TEST(SchemaCompiler, FollowsReferencesToSchemasOnly) {
  for (const char* bad :
       {R"({"$ref": "other.json"})", R"({"$ref": "#anchor"})", R"({"$ref": "#/$defs/none"})",
        R"({"$ref": "#/properties", "properties": {}})", R"({"$ref": "#/const", "const": {}})",
        R"({"$ref": "#/~2"})", R"({"$ref": "#/%4"})", R"({"$ref": "#/anyOf/01", "anyOf": [true]})"})
    EXPECT_EQ(refusal(bad).code(), Code::kMalformed) << bad;
}

TEST(SchemaCompiler, RefusesCirclesThatNeverStepIntoTheValue) {
  EXPECT_NE(refusal(R"({"$ref": "#"})").message().find("back to itself"), std::string::npos);
  EXPECT_EQ(refusal(R"({"$defs": {"a": {"anyOf": [true, {"$ref": "#/$defs/b"}]},
                                  "b": {"not": {"$ref": "#/$defs/a"}}}})")
                .code(),
            Code::kMalformed);
  EXPECT_TRUE(Schema::compile(
                  Value::parse(R"({"properties": {"a": {"$ref": "#"}}, "items": {"$ref": "#"}})"))
                  .ok());
}

TEST(SchemaCompiler, IsBounded) {
  std::string deep = "true";
  for (std::size_t i = 0; i <= kNesting; ++i) deep = R"({"not": )" + deep + "}";
  EXPECT_EQ(refusal(deep.c_str()).code(), Code::kTooLarge);
  EXPECT_EQ(refusal(Value::object({{"title", std::string(kSchemaBytes, 'x')}})).code(),
            Code::kTooLarge);
  const Value many = std::vector<Value>(kNodes + 1, true);
  EXPECT_EQ(refusal(Value::object({{"allOf", many}})).code(), Code::kTooLarge);
  EXPECT_EQ(refusal(R"({"pattern": "(a{1000}){1000}"})").code(), Code::kTooLarge);
}

TEST(SchemaCompiler, BoundsAllPatternsTogether) {
  const auto with = [](int patterns) {
    return Value::object(
        {{"allOf", std::vector<Value>(static_cast<std::size_t>(patterns),
                                      Value::object({{"pattern", "\\w{1900}"}}))}});
  };
  EXPECT_TRUE(Schema::compile(with(500)).ok());
  const Error error = refusal(with(5000));
  EXPECT_EQ(error.code(), Code::kTooLarge);
  EXPECT_NE(error.message().find("patterns are too large in total"), std::string::npos);
}

TEST(SchemaCompiler, KeepsALongNameOnceWhateverIsBelowIt) {
  const std::string name(100'000, 'n');
  const auto below = [&](const Value& last) {
    std::vector<Value> schemas(9000, true);
    schemas.push_back(last);
    const Value all = Value::object({{"allOf", schemas}});
    return Value::object({{"properties", Value(Value::Object{{name, all}})}});
  };
  const auto allocated = [] {
    const auto now = ::mallinfo2();
    return now.uordblks + now.hblkhd;
  };
  const std::size_t before = allocated();
  const Result<Schema> schema = Schema::compile(below(false));
  ASSERT_TRUE(schema.ok());
  EXPECT_LT(allocated(), before + (std::size_t{50} << 20));
  EXPECT_EQ(schema->check(Value(Value::Object{{name, 1}}))->schema_path,
            "/properties/" + name + "/allOf/9000");
  EXPECT_EQ(refusal(below(1)).message(),
            "invalid schema: /properties/" + name +
                "/allOf/9000 must be a schema (an object, true or false), got 1");
}

TEST(SchemaCompiler, ReadsManyNames) {
  // Were each name compared with those before it, this would take until the test's time is up.
  Value names = Value::array();
  for (int i = 0; i < 42'000; ++i) names.items().push_back(name_of(i));
  names.items().push_back(names.items().front());
  for (int round = 0; round < 8; ++round) {
    const Result<Schema> schema = Schema::compile(Value::object({{"required", names}}));
    ASSERT_TRUE(schema.ok()) << schema.error().message();
    EXPECT_EQ(schema->check(Value::object())->keyword, "required");
  }
}

}  // namespace
}  // namespace syncline::schema

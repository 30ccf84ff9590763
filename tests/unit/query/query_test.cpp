// The language of queries: the vectors that JavaScript shares, searches, and invalid options.
#include "query/query.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "encoding/utf16.hpp"
#include "query/coverage.hpp"
#include "query/folding.hpp"
#include "query/tuning.hpp"
#include "support/source_path.hpp"

namespace syncline::query {
namespace {

Value::Array vectors(const char* kind) {
  std::stringstream text;
  text << std::ifstream(test::source_path("tests/unit/query/vectors.json")).rdbuf();
  return Value::parse(text.str())[kind].items();
}

std::vector<const Value*> cells_of(const Query& query, const Value& about, const Value& value) {
  std::vector<const Value*> cells;
  for (const Attribute& attribute : query.attributes) cells.push_back(&attribute.in(about, value));
  return cells;
}

TEST(QueryVectors, Folding) {
  const Value::Array pairs = vectors("folding");
  for (const Value& pair : pairs) {
    EXPECT_EQ(fold(pair[0].string()), pair[1].string());
    for (const Value& other : pairs)
      EXPECT_TRUE(compare_folded(pair[0].string(), other[0].string()) ==
                  (pair[1].string() <=> other[1].string()))
          << pair << other;
  }
}

TEST(QueryVectors, Order) {
  for (const Value& vector : vectors("order")) {
    const Query query = Query::parse(Value::object({{"order", vector["order"]}})).value();
    std::vector<Rank> ranks;
    for (const Value& entry : vector["entries"].items()) {
      Rank& rank = ranks.emplace_back(Rank{.url = entry["url"].string(), .has_failed = true});
      const Value about = entry.find("about") != nullptr ? entry["about"] : Value();
      if (entry.find("error") == nullptr)
        query.order.assign(rank, entry["url"].string(), cells_of(query, about, entry["value"]));
    }
    std::ranges::sort(ranks, query.order);
    std::string urls;
    for (const Rank& rank : ranks) urls += (urls.empty() ? "" : " ") + rank.url;
    EXPECT_EQ(urls, vector["expected"].string()) << vector["order"];
  }
}

TEST(QueryVectors, Conditions) {
  for (const Value& vector : vectors("conditions")) {
    const Query query = Query::parse(Value::object({{"where", vector["where"]}})).value();
    for (const bool expected : {true, false})
      for (const Value& value : vector[expected ? "matches" : "others"].items())
        EXPECT_EQ(query.matches(cells_of(query, {}, value)), expected) << vector["where"] << value;
  }
}

bool finds(const std::string& search, const std::vector<std::string>& texts) {
  return Search::parse(search).value().matches(words_of(texts));
}

TEST(QueryVectors, Searches) {
  for (const Value& vector : vectors("searches"))
    EXPECT_EQ(finds(vector[0].string(), vector[1].as<std::vector<std::string>>()),
              vector[2].as<bool>())
        << vector;
}

TEST(QueryVectors, Coverage) {
  const auto scope_of = [](const Value& given) {
    const auto member = [&](const char* name, const Value& otherwise) {
      return given.find(name) != nullptr ? given[name] : otherwise;
    };
    return Scope{member("glob", "").string(), member("after", "").string(), member("where", {})};
  };
  for (const Value& vector : vectors("coverage"))
    EXPECT_EQ(includes(scope_of(vector[0]), scope_of(vector[1])), vector[2].as<bool>()) << vector;
}

TEST(Search, FindsAWordAtEveryOffset) {
  for (std::size_t before = 0; before < 20; ++before) {
    for (std::size_t after = 0; after < 20; ++after) {
      const std::string text = std::string(before, 'r') + " roof " + std::string(after, 'f');
      EXPECT_TRUE(finds("roof", {text})) << text;
      EXPECT_FALSE(finds("rxof", {text})) << text;
    }
  }
}

TEST(Search, AnExcerptIsAShortPartAroundTheMatch) {
  const Search search = Search::parse("creme 天気").value();
  EXPECT_EQ(search.excerpt(std::vector<std::string>{"Crème", "A crème 天気"}), "A crème 天気");
  for (const char* const filler : {"word ", "😀", "東"}) {
    std::string side;
    for (int i = 0; i < 300; ++i) side += filler;
    for (const char* const found : {"Crème", "天気"}) {
      const std::vector<std::string> texts{side + found + side};
      const std::string excerpt = search.excerpt(texts);
      EXPECT_NE(excerpt.find(found), std::string::npos) << excerpt;
      EXPECT_NE(texts[0].find(excerpt), std::string::npos);
      EXPECT_TRUE(encoding::is_utf8(excerpt));
      EXPECT_LE(encoding::utf16_length(excerpt), kExcerptUnits);
    }
  }
}

TEST(Query, AnErrorNamesItsCause) {
  const auto cause = [](const Value& options) {
    const Error error = Query::parse(options).error();
    EXPECT_EQ(error.code(), Code::kMalformed);
    return error.message();
  };
  Value attributes = Value::object();
  std::string words;
  for (int i = 0; i < 40; ++i) {
    attributes.set("/" + std::to_string(i), 1);
    words += " w" + std::to_string(i);
  }
  const auto where = [](const char* name, const Value& test) {
    return Value::object({{"where", Value::object({{name, test}})}});
  };
  const std::vector<std::pair<Value, const char*>> cases{
      {where("title", 1), "unknown attribute \"title\""},
      {where("time", "10:00"), "unknown attribute \"time\""},
      {where("/a/*", 1), "without *"},
      {where("/a/**", 1), "without *"},
      {where("/a", Value::Undefined()), "where./a: is undefined"},
      {where("/a", std::numeric_limits<double>::quiet_NaN()), "is NaN"},
      {where("/a", Value::object({{"equal", 1}})), "unknown operator \"equal\""},
      {where("/a", Value::object({{"exists", 1}})), "true or false"},
      {where("/a", Value::object({{"contains", Value::array({1})}})), "a single value"},
      {where("/a", Value::object({{"like", std::string(129, '*')}})), "128 bytes"},
      {where("/a", Value::Array(1001, 1)), "more than 1000 values"},
      {Value::object({{"where", attributes}}), "more than 16 attributes"},
      {Value::object({{"where", "x"}}), "must be an object"},
      {Value::object({{"order", "/a"}}), "\"order\": expected a list"},
      {Value::object({{"order", Value::array({"name"})}}), "\"order\": unknown attribute"},
      {Value::object({{"search", words}}), "more than 32 words"},
      {Value::object({{"search", std::string(1025, 'a')}}), "more than 1024 bytes"},
      {Value::object({{"search_in", Value::array({"title"})}}), "\"search_in\""},
      {Value::object({{"count", 1}}), "\"count\": expected true or false"},
      {Value::object({{"rank", true}}), "unknown option \"rank\""}};
  for (const auto& [options, expected] : cases)
    EXPECT_NE(cause(options).find(expected), std::string::npos) << cause(options);
}

TEST(Query, RulesGainNoOperator) {
  for (const char* const condition :
       {R"({"at:/a": {"contains": 1}})", R"({"new": {"exists": true}})", R"({"/a": 1})",
        R"({"new": []})", "{}"})
    EXPECT_FALSE(access::Condition::parse(Value::parse(condition), "when").ok()) << condition;
}

}  // namespace
}  // namespace syncline::query

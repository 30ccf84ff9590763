// The line protocol of `syncline engine` (docs/reference/engine.md): what is refused, and what a
// refusal leaves. That answers are those of Yjs is what tests/conformance shows.
#include <gtest/gtest.h>

#include <string>

#include "encoding/json.hpp"
#include "json_lines/session.hpp"

namespace syncline::json_lines {
namespace {

/// A session with a document `d` of client 2.
class Lines : public testing::Test {
 protected:
  Lines() { ask(R"("op":"doc.new","client":2)"); }

  /// The answer to a request about the document.
  Value ask(const std::string& members) {
    return encoding::parse_json(session.answer(R"({"id":1,"doc":"d",)" + members + "}")).value();
  }
  Value transact(const std::string& operation) {
    return ask(R"("op":"doc.transact","ops":[{)" + operation + "}]");
  }
  /// The code of a refusal; "ok" where there is none.
  static std::string code(const Value& answer) {
    const Value* error = answer.find("error");
    return error == nullptr ? "ok" : error->find("code")->string();
  }

  Session session;
};

std::string nested(std::size_t depth, const std::string& before, const std::string& after,
                   const std::string& within = "") {
  std::string text;
  for (std::size_t i = 0; i < depth; ++i) text += before;
  text += within;
  for (std::size_t i = 0; i < depth; ++i) text += after;
  return text;
}

TEST_F(Lines, ABigIntWithinAnEmbedOrAFormatIsNotSupported) {
  const std::string text = R"(,"target":{"root":"t","type":"text"},"at":0,)";
  const std::string big = R"({"o":[{"$bigint":"5"}]})";
  ASSERT_EQ(code(transact(R"("op":"text.insert")" + text + R"("text":"abc")")), "ok");
  const std::string before = ask(R"("op":"doc.encode")").to_json();
  for (const std::string& operation :
       {R"("op":"text.embed")" + text + R"("value":)" + big,
        R"("op":"text.embed")" + text + R"("value":{"$bigint":"5"},"attributes":{"b":true})",
        R"("op":"text.embed")" + text + R"("value":1,"attributes":{"b":)" + big + "}",
        R"("op":"text.insert")" + text + R"("text":"x","attributes":{"b":)" + big + "}",
        R"("op":"text.format")" + text + R"("length":1,"attributes":{"b":)" + big + "}",
        R"("op":"text.apply_delta")" + text + R"("delta":[{"insert":)" + big + "}]",
        R"("op":"text.apply_delta")" + text + R"("delta":[{"retain":1,"attributes":{"b":)" + big +
            "}}]"}) {
    EXPECT_EQ(code(transact(operation)), "not_supported") << operation;
    EXPECT_EQ(ask(R"("op":"doc.encode")").to_json(), before) << operation;
  }
}

TEST_F(Lines, AMapWithinATextTakesABigInt) {
  EXPECT_EQ(code(transact(R"("op":"text.embed","target":{"root":"t","type":"text"},"at":0,)"
                          R"("value":{"$type":"map","entries":{"k":{"$bigint":"5"}}})")),
            "ok");
}

TEST_F(Lines, SharedTypesNestAsDeepAsValues) {
  const auto push = [&](std::size_t depth, const std::string& before, const std::string& after,
                        const std::string& within = "") {
    return code(transact(R"("op":"array.push","target":{"root":"a","type":"array"},"values":[)" +
                         nested(depth, before, after, within) + "]"));
  };
  EXPECT_EQ(push(1000, "[", "]"), "ok");
  EXPECT_EQ(push(1001, "[", "]"), "bad_request");
  EXPECT_EQ(push(1000, R"({"$type":"array","values":[)", "]}"), "ok");
  EXPECT_EQ(push(1001, R"({"$type":"array","values":[)", "]}"), "bad_request");
  EXPECT_EQ(push(1000, R"({"$type":"text","delta":[{"insert":)", "}]}", "1"), "ok");
}

TEST_F(Lines, TheIdOfALineIsEchoedHoweverDeepItIs) {
  const auto id_of = [&](const std::string& line) {
    const Value answer = encoding::parse_json(session.answer(line)).value();
    EXPECT_EQ(code(answer), "bad_request");
    return answer.find("id")->to_json();
  };
  for (const std::size_t depth : {1040U, 5000U, 100000U}) {
    const std::string deep = nested(depth, "[", "]");
    EXPECT_EQ(id_of(R"({"id":7,"op":"no","x":)" + deep + "}"), "7");
    EXPECT_EQ(id_of(R"({"x":{"a]\"":)" + deep + R"(},"op":"no","id":["b}"]})"), R"(["b}"])");
    EXPECT_EQ(id_of(R"({"id":7,"op":"no","x":)" + deep), "null");
    EXPECT_EQ(id_of(R"({"id":7,"op":"no","x":)" + nested(depth, "[", ",]") + "}"), "null");
    EXPECT_EQ(id_of(deep), "null");
  }
}

TEST_F(Lines, AFewBytesCannotFillTheMemory) {
  ASSERT_EQ(code(ask(R"("op":"doc.apply","update":"AQEFAAABAA==")")), "ok");
  const std::string before = ask(R"("op":"doc.encode")").to_json();
  // 2^24 structs.
  const std::string update = R"("update":"AAABBQAAAQABAAAABUH+//8HAYCAgAgAAA==","format":2)";
  EXPECT_EQ(code(ask(R"("op":"doc.apply",)" + update)), "malformed_update");
  EXPECT_EQ(code(ask(R"("op":"update.state_vector",)" + update)), "malformed_update");
  EXPECT_EQ(ask(R"("op":"doc.encode")").to_json(), before);
}

TEST_F(Lines, AnXmlElementHasAName) {
  EXPECT_EQ(code(transact(R"("op":"xml.insert","target":{"root":"x","type":"xml-fragment"},"at":0,)"
                          R"("values":[{"$type":"xml-element"}])")),
            "bad_request");
}

TEST_F(Lines, BytesMayFollowAStateVector) {
  for (const char* since : {"AA==", "AAEC"}) {
    const std::string member = R"(,"since":")" + std::string(since) + '"';
    EXPECT_EQ(code(ask(R"("op":"doc.encode")" + member)), "ok");
    EXPECT_EQ(code(ask(R"("op":"update.diff","update":"AAA=")" + member)), "ok");
  }
  EXPECT_EQ(code(ask(R"("op":"doc.encode","since":"AQ==")")), "malformed_update");
}

}  // namespace
}  // namespace syncline::json_lines

// How the Content-Type of a REST request decides what its body means.
#include "adapters/cmark/markdown_parser.hpp"
#include "unit/hub/rest_fixture.hpp"

namespace syncline::hub {
namespace {

class RestMedia : public RestTest {
 protected:
  RestMedia() { editors::install_markdown_parser(adapters::parse_markdown); }

  Answer put(const std::string& path, const std::string& type, const std::string& body) {
    return ask("PUT", kBoard + path, body, "alice",
               type.empty() ? "" : "Content-Type: " + type + "\r\n");
  }
  /// Writes a body, and returns what a read then gives.
  std::string stored(const std::string& path, const std::string& type, const std::string& body) {
    const Answer written = put(path, type, body);
    EXPECT_EQ(written.status, 204) << type << ": " << written.body;
    return read(path);
  }
  std::string read(const std::string& path) { return ask("GET", kBoard + path).body; }

  const std::string markdown_ = "/data?as=markdown&root=default&editor=tiptap";
  const std::string xml_ = "/data?as=xml&root=default";
};

TEST_F(RestMedia, AJsonStringIsDecoded) {
  create();
  for (const std::string type :
       {"application/json", "Application/JSON; charset=utf-8", "text/json", "application/x+json"}) {
    EXPECT_EQ(stored(markdown_, type, R"( "# Caf\u00e9\n\n\"Plan\"\n" )"), "# Café\n\n\"Plan\"\n");
    EXPECT_EQ(stored(xml_, type, R"( "<paragraph>\"a\"</paragraph>")"),
              R"(<paragraph>"a"</paragraph>)");
  }
}

TEST_F(RestMedia, QuotesAreTextUnderAnyOtherType) {
  create();
  for (const std::string type :
       {"text/markdown; charset=utf-8", "text/plain", "application/x-www-form-urlencoded", "",
        "text/html", "application/xml"})
    EXPECT_EQ(stored(markdown_, type, "\"Yes" + type + '"'), "\"Yes" + type + "\"\n");
}

TEST_F(RestMedia, RawTextMayClaimToBeJson) {
  create();
  for (const std::string text : {"# Plan\n", "\"Yes\", she said\n", "[a](/b)\n", "2026\n", ""})
    EXPECT_EQ(stored(markdown_, "application/json", text), text);
  EXPECT_EQ(stored(xml_, "application/json", "<paragraph>a</paragraph>"),
            "<paragraph>a</paragraph>");
}

TEST_F(RestMedia, OtherJsonIsNoDocument) {
  create();
  stored(markdown_, "text/markdown", "Plan");
  for (const std::string& path : {markdown_, xml_})
    for (const char* json : {R"({"text": "a"})", R"(["a"])", "null", "[12345678901234567890]"})
      EXPECT_EQ(refusal(400, put(path, "application/json", json)), "malformed") << json;
  EXPECT_EQ(read(markdown_), "Plan\n");
}

TEST_F(RestMedia, AFormOrAPatchIsNoValue) {
  create();
  stored(markdown_, "text/markdown", "Plan");
  const std::string before = read("/data");
  for (const auto& [path, type, body] : std::initializer_list<std::array<std::string, 3>>{
           {markdown_, "multipart/form-data; boundary=b", "--b\r\n\r\na\r\n--b--"},
           {"/data", "application/merge-patch+json", R"({"title":"B"})"},
           {"/data/n", "application/json-patch+json", R"([{"op":"remove","path":"/0"}])"}})
    EXPECT_EQ(refusal(415, put(path, type, body)), "unsupported_media_type") << path << ' ' << type;
  EXPECT_EQ(read(markdown_), "Plan\n");
  EXPECT_EQ(read("/data"), before);
}

TEST_F(RestMedia, JsonNeedsNoType) {
  create();
  EXPECT_EQ(stored("/data/a", "text/plain;charset=UTF-8", R"("Yes")"), R"("Yes")");
  EXPECT_EQ(stored("/data/b", "application/x-www-form-urlencoded", "42"), "42");
  EXPECT_EQ(stored("/data/c", "text/html", R"("<b>Yes</b>")"), R"("<b>Yes</b>")");
}

}  // namespace
}  // namespace syncline::hub

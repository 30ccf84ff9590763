// What browsers and proxies rely on: CORS headers, Location, and the log of rejected requests.
#include <tuple>

#include "hub/tuning.hpp"
#include "unit/hub/rest_fixture.hpp"

namespace syncline::hub {
namespace {

constexpr const char* kLocalPage = "Origin: http://localhost:5173\r\n";

bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

TEST_F(HubTest, AnAllowedOriginCanReadEveryResponse) {
  const std::vector<std::tuple<int, std::string, std::string>> cases = {
      {200, "/healthz", ""},
      {404, "/nothing", ""},
      {426, "/sync", ""},
      {400, "/sync", "Upgrade: websocket\r\n"},
      {400, "/api/v1/objects", "Content-Length: x\r\n"},
      {400, "/api/v1/objects", "Transfer-Encoding: chunked\r\n\r\nx\r\n"},
      {400, "/api/v1/objects?identity=x", "Content-Length: 2000000\r\n"},
      {413, "/api/v1/objects", "Content-Length: 17000000\r\n"},
      {431, "/api/v1/objects", "Cookie: " + std::string(20'000, 'x') + "\r\n"},
      {501, "/api/v1/objects", "Transfer-Encoding: gzip\r\n"}};
  for (const auto& [expected, path, headers] : cases) {
    const std::string answer = get(path, kLocalPage + headers);
    EXPECT_EQ(status(answer), expected) << answer;
    EXPECT_TRUE(contains(answer, "Access-Control-Allow-Origin: http://localhost:5173\r\n"))
        << answer;
    EXPECT_TRUE(contains(answer, "Access-Control-Expose-Headers: ETag")) << answer;
    EXPECT_FALSE(contains(get(path, "Origin: https://other.test\r\n" + headers), "Access-Control"));
  }
}

TEST_F(HubTest, AnErrorBeforeTheOriginIsKnownIsReadableByAnyPage) {
  const std::string answer = get("/" + std::string(20'000, 'x'), kLocalPage);
  EXPECT_EQ(status(answer), 431);
  EXPECT_TRUE(contains(answer, "Access-Control-Allow-Origin: *\r\n")) << answer;
  EXPECT_FALSE(contains(get("/healthz"), "Access-Control"));
}

TEST_F(HubTest, APreflightAllowsTheRequestedHeaders) {
  for (const char* path : {"/api/v1/objects/o/data", "/readyz"}) {
    const std::string answer = get(
        path, kLocalPage + std::string("Access-Control-Request-Headers: baggage,traceparent\r\n"),
        "OPTIONS");
    EXPECT_EQ(status(answer), 204);
    EXPECT_TRUE(contains(answer, "If-None-Match, baggage, traceparent\r\n")) << answer;
  }
}

TEST_F(HubTest, ARejectedOriginIsReportedToTheClientAndTheLog) {
  log_.clear();
  const std::string answer = upgrade("/y/room?token=secret", "Origin: https://other.test\r\n");
  EXPECT_TRUE(contains(answer, "--origin https://other.test")) << answer;
  ASSERT_EQ(log_.size(), 1U);
  EXPECT_EQ(log_[0],
            "rejected GET /y/room from 127.0.0.1:50000: origin \"https://other.test\" is not "
            "allowed: start the hub with --origin https://other.test");
}

TEST_F(HubTest, RejectionsAreLoggedAtALimitedRate) {
  log_.clear();
  for (int i = 0; i < 120; ++i) get("/", "Origin: https://" + std::to_string(i / 2) + ".test\r\n");
  EXPECT_EQ(log_.size(), log::Throttle::kLinesMax);
  executor_.advance(log::Throttle::kPeriod);
  EXPECT_EQ(log_.back(), "rejections not logged in the last minute: 70");
  get("/", "Origin: https://0.test\r\n");
  EXPECT_TRUE(contains(log_.back(), "https://0.test"));
}

TEST_F(HubTest, TheCallerIsCheckedBeforeALargeChunkIsRead) {
  const std::string chunk = "Transfer-Encoding: chunked\r\n\r\n200000";
  EXPECT_EQ(status(get("/api/v1/objects?identity=invalid", chunk, "POST")), 400);
  EXPECT_EQ(get("/api/v1/objects", chunk, "POST"), "");
}

TEST_F(RestTest, LocationStartsWithTheForwardedPrefix) {
  int count = 0;
  for (const auto& [header, prefix] : std::vector<std::pair<std::string, std::string>>{
           {"/collab", "/collab"}, {"/a/b/", "/a/b"}, {"//other.test", ""}, {"/\\x", "/%5Cx"}}) {
    const std::string name = std::to_string(++count);
    const Answer made = ask("POST", "/api/v1/objects", R"({"url":")" + name + "\"}", "alice",
                            "X-Forwarded-Prefix: " + header + "\r\n");
    EXPECT_TRUE(contains(made.head, "Location: " + prefix + "/api/v1/objects/yjs%3A")) << made.head;
  }
}

}  // namespace
}  // namespace syncline::hub

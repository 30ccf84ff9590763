#include "hub/front_door.hpp"

#include <gtest/gtest.h>

namespace syncline::hub {
namespace {

bool let_in(const std::string& host, const std::string& origin = {},
            const std::vector<std::string>& origins = {}) {
  transport::Headers headers;
  if (!host.empty()) headers.add("Host", host);
  if (!origin.empty()) headers.add("Origin", origin);
  return !turned_away(headers, origins).has_value();
}

TEST(FrontDoor, KnowsTheNamesOfThisMachine) {
  for (const char* host : {"localhost", "LOCALHOST:4455", "127.0.0.1", "127.0.0.1:4455",
                           "127.255.0.9:1", "[::1]", "[::1]:4455"})
    EXPECT_TRUE(is_loopback_host(host)) << host;
  for (const char* host :
       {"", "example.org", "localhost.example.org", "127.0.0.1.example.org", "128.0.0.1", "127.0.0",
        "127.0.0.256", "127.0.0.1.1", "[::2]", "0.0.0.0", "[", "notlocalhost", "127.0.0.1@evil"})
    EXPECT_FALSE(is_loopback_host(host)) << host;
}

TEST(FrontDoor, TurnsForeignNamesAndPagesAway) {
  EXPECT_TRUE(let_in("127.0.0.1:4455"));
  EXPECT_FALSE(let_in("")) << "no Host";
  EXPECT_FALSE(let_in("rebound.example.org:4455"));
  EXPECT_TRUE(let_in("localhost", "http://localhost:5173"));
  EXPECT_TRUE(let_in("localhost", "http://[::1]:5173"));
  EXPECT_FALSE(let_in("localhost", "https://example.org"));
  EXPECT_FALSE(let_in("localhost", "null"));
  EXPECT_TRUE(let_in("localhost", "https://example.org", {"https://example.org"}));
  EXPECT_FALSE(let_in("localhost", "https://example.org.evil", {"https://example.org"}));
}

TEST(FrontDoor, WithTokensTurnsOnlyForeignPagesAway) {
  const auto let_in = [](const std::string& host, const std::string& origin,
                         const std::vector<std::string>& origins = {}) {
    transport::Headers headers;
    if (!host.empty()) headers.add("Host", host);
    if (!origin.empty()) headers.add("Origin", origin);
    return !foreign_page(headers, origins).has_value();
  };
  EXPECT_TRUE(let_in("hub.example.org", ""));
  EXPECT_TRUE(let_in("", ""));
  EXPECT_TRUE(let_in("hub.example.org", "https://Hub.example.org")) << "the hub's own";
  EXPECT_TRUE(let_in("127.0.0.1:4455", "http://127.0.0.1:4455"));
  EXPECT_FALSE(let_in("127.0.0.1:4455", "http://127.0.0.1:5173"));
  EXPECT_FALSE(let_in("hub.example.org", "https://example.org"));
  EXPECT_FALSE(let_in("hub.example.org", "null"));
  EXPECT_FALSE(let_in("", "null"));
  EXPECT_TRUE(let_in("hub.example.org", "https://example.org", {"https://example.org"}));
}

TEST(FrontDoor, ReadsOriginsAsBrowsersSendThem) {
  for (const char* same :
       {"https://example.org", "https://example.org/", "HTTPS://Example.org:443"})
    EXPECT_EQ(*read_origin(same), "https://example.org");
  EXPECT_EQ(*read_origin("http://example.org:443"), "http://example.org:443");
  for (const char* wrong :
       {"example.org", "https://", "://x", "https://example.org/app", "https://*?", ""})
    EXPECT_EQ(read_origin(wrong).error().code(), Code::kMalformed) << wrong;
}

bool allows(const char* option, const std::string& origin) {
  return let_in("localhost", origin, {read_origin(option).value()});
}

TEST(FrontDoor, AllowsFileAndAppOrigins) {
  EXPECT_TRUE(allows("file://", "file://"));
  EXPECT_TRUE(allows("file:///", "file://"));
  EXPECT_FALSE(allows("file://", "null")) << "any site can send it from a sandboxed frame";
  EXPECT_FALSE(allows("file://", "app://"));
  for (const char* origin : {"app://.", "app://-", "app://", "MyApp://Bundle", "tauri://app"})
    EXPECT_TRUE(allows(origin, origin)) << origin;
  EXPECT_TRUE(allows("moz-extension://*", "moz-extension://0b1c-44"));
  EXPECT_FALSE(allows("moz-extension://*", "https://example.org"));
}

TEST(FrontDoor, AWildcardAllowsSubdomainsOfTheSameSchemeAndPort) {
  for (const char* origin : {"https://app.example.org", "https://pr-1.preview.example.org"})
    EXPECT_TRUE(allows("https://*.example.org", origin)) << origin;
  for (const char* origin :
       {"https://example.org", "https://.example.org", "https://badexample.org",
        "http://app.example.org", "https://app.example.org:8443", "https://app.example.org.test",
        "null", "https"})
    EXPECT_FALSE(allows("https://*.example.org", origin)) << origin;
  EXPECT_TRUE(allows("https://*.example.org:8443", "https://app.example.org:8443"));
  EXPECT_TRUE(allows("http://dev.test:*", "http://dev.test:5173"));
}

TEST(FrontDoor, OtherWildcardsMatchNothingAndAreReported) {
  for (const char* option : {"https://*", "https://app-*.example.org", "*://app-1.example.org"}) {
    EXPECT_TRUE(has_misplaced_wildcard(option)) << option;
    EXPECT_FALSE(allows(option, "https://app-1.example.org")) << option;
  }
  for (const char* option : {"https://*.example.org:*", "app://*", "file://", "http://[::1]"})
    EXPECT_FALSE(has_misplaced_wildcard(option)) << option;
}

TEST(FrontDoor, ReadsRoomNamesAsTheContractSays) {
  EXPECT_EQ(parse_room("my%20room/%C3%A4")->url, "yjs://local/my%20room/%C3%A4");
  EXPECT_TRUE(parse_room("plain")->plain);
  EXPECT_NE(parse_room("A")->url, parse_room("a")->url);
  EXPECT_EQ(parse_room("comm://Example.org/board")->url, "comm://example.org/board");
  EXPECT_FALSE(parse_room("comm%3A%2F%2Fexample.org%2Fboard")->plain);
  EXPECT_FALSE(parse_room("yjs://local/x")->plain) << "a URL, even of such a room";
  EXPECT_TRUE(parse_room(std::string(1024, 'x')).ok());
  EXPECT_EQ(parse_room("100%")->url, "yjs://local/100%25");
  EXPECT_EQ(parse_room("50%%20off")->url, "yjs://local/50%25%20off");
  for (const std::string& room : {std::string(), std::string("%FF"), std::string(1025, 'x')})
    EXPECT_EQ(parse_room(room).error().code(), Code::kMalformed) << room;
}

}  // namespace
}  // namespace syncline::hub

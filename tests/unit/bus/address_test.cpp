// Canonical forms of URLs and identities.
#include "bus/address.hpp"

#include <gtest/gtest.h>

namespace syncline::bus {
namespace {

std::string url(std::string_view text) {
  const Result<std::string> result = object_url(text);
  return result.ok() ? *result : "error: " + result.error().message();
}

TEST(ObjectUrl, KeepsACanonicalOne) {
  for (const char* text : {"comm://example.org/board", "yjs://local/a/b%20c",
                           "x+y-z.1://h:80/~_-.A", "a://[::1]/x", "a://b//", "a://b/../c/."})
    EXPECT_EQ(url(text), text);
}

TEST(ObjectUrl, LowersSchemeAndDomainOnly) {
  EXPECT_EQ(url("COMM://Example.ORG/Board"), "comm://example.org/Board");
}

TEST(ObjectUrl, EncodesAsLittleAsPossibleInUpperCase) {
  EXPECT_EQ(url("a://b/%41%2f%7e %c3%a9é:@!"), "a://b/A/~%20%C3%A9%C3%A9%3A%40%21");
}

TEST(ObjectUrl, IsAFixedPoint) {
  for (const char* text : {"a://b/%25", "a://b/%2541", "A://B/ü/%00"})
    EXPECT_EQ(url(url(text)), url(text));
}

TEST(ObjectUrl, SaysWhatIsWrong) {
  EXPECT_NE(url("board").find("no scheme"), std::string::npos);
  EXPECT_NE(url("://x/y").find("no scheme"), std::string::npos);
  EXPECT_NE(url("1a://x/y").find("no scheme"), std::string::npos);
  EXPECT_NE(url("comm:/board").find("no \"://\""), std::string::npos);
  EXPECT_NE(url("a:///y").find("no domain"), std::string::npos);
  EXPECT_NE(url("a://x").find("no path"), std::string::npos);
  EXPECT_NE(url("a://x/").find("no path"), std::string::npos);
  EXPECT_NE(url("a://u@x/y").find("its domain"), std::string::npos);
  EXPECT_NE(url("a://x/y?z").find("query"), std::string::npos);
  EXPECT_NE(url("a://x/y#z").find("fragment"), std::string::npos);
  EXPECT_NE(url("a://x/%4").find("hexadecimal"), std::string::npos);
  EXPECT_NE(url("a://x/%ff").find("UTF-8"), std::string::npos);
  EXPECT_NE(url("a://x/\xff").find("UTF-8"), std::string::npos);
  EXPECT_NE(url("a://x/" + std::string(5000, 'y')).find("longer"), std::string::npos);
  EXPECT_EQ(object_url("a://x").error().code(), Code::kMalformed);
}

TEST(RoomUrl, NamesALocalObjectOrTheUrlItself) {
  EXPECT_EQ(*room_url("my room/1"), "yjs://local/my%20room/1");
  EXPECT_EQ(*room_url("a/../b"), "yjs://local/a/../b");
  EXPECT_EQ(*room_url("50%"), "yjs://local/50%25");
  EXPECT_EQ(*room_url("Comm://Example.org/b c"), "comm://example.org/b%20c");
  EXPECT_EQ(*room_url("://x"), "yjs://local/%3A//x");
  // The same object by its URL.
  EXPECT_EQ(*object_url(*room_url("Größe?#")), *room_url("Größe?#"));
}

TEST(RoomUrl, RefusesWhatIsNoName) {
  EXPECT_FALSE(room_url("").ok());
  EXPECT_FALSE(room_url("\xc3").ok());
  EXPECT_TRUE(room_url(std::string(1024, 'a')).ok());
  EXPECT_FALSE(room_url(std::string(1025, 'a')).ok());
  EXPECT_FALSE(room_url("comm://x/y?z").ok());
}

TEST(NamedObject, EveryRoomIsReachableByItsName) {
  for (const char* name : {"notebook:/dir/a.ipynb", "C:/Users/a.txt", "json:notebook:1", ":/",
                           "://x", "a b://c", "/leading", "50%", "comm://example.org/board"})
    EXPECT_EQ(named_object(name).value(), room_url(name).value()) << name;
}

TEST(NamedObject, AMistypedUrlIsRejectedWithTheUrlOfTheRoom) {
  const Result<std::string> typo = named_object("comm:/x");
  ASSERT_FALSE(typo.ok());
  EXPECT_NE(typo.error().message().find("yjs://local/comm%3A/x"), std::string::npos);
  EXPECT_EQ(named_object("yjs://local/comm%3A/x").value(), room_url("comm:/x").value());
}

TEST(IdentityUrl, IsAHypertyUrl) {
  EXPECT_EQ(*identity_url("Hyperty://Example.org/alice b"), "hyperty://example.org/alice%20b");
  EXPECT_EQ(*identity_url(kAnonymous), kAnonymous);
  EXPECT_FALSE(identity_url("comm://example.org/alice").ok());
  EXPECT_FALSE(identity_url("alice").ok());
  // They would look like alice's, and be somebody else's.
  for (const char* odd :
       {"hyperty://x/./alice", "hyperty://x/alice/", "hyperty://x//alice", "hyperty://x/b/../alice",
        "hyperty://x/%2E/alice", "hyperty://x/alice%2F", "hyperty://x/.", "hyperty://x/.."})
    EXPECT_FALSE(identity_url(odd).ok()) << odd;
  EXPECT_TRUE(identity_url("hyperty://x/team/alice.b").ok());
}

TEST(UrlGlob, IsSpeltAsTheUrlsThatItMatches) {
  EXPECT_EQ(*url_glob("Comm://U/имя"), *object_url("comm://u/имя"));
  EXPECT_EQ(*url_glob("COMM://U.org:80/a b/*/%7Ec**"), "comm://u.org:80/a%20b/*/~c**");
  EXPECT_EQ(*url_glob("comm://x/50%2A*"), "comm://x/50%2A*");
  for (const char* same : {"", "**", "**/board", "hyperty://**", "*://x/y"})
    EXPECT_EQ(*url_glob(same), same);
  for (const char* wrong : {"comm://x/a?", "comm://x/#", "comm://x/%4*", "comm://x/\xff*"})
    EXPECT_EQ(url_glob(wrong).error().code(), Code::kMalformed) << wrong;
}

TEST(UrlGlob, MeansRoomsWhereItHasNoScheme) {
  EXPECT_EQ(*named_glob("my room/*"), "yjs://local/my%20room/*");
  EXPECT_EQ(*named_glob("50%?"), *room_url("50%?"));
  EXPECT_EQ(*named_glob("Comm://X/*"), "comm://x/*");
  EXPECT_EQ(*named_glob("**"), "**");
  EXPECT_EQ(*named_glob("Comm:**"), "comm:**");
  EXPECT_EQ(*named_glob("a b:**"), "yjs://local/a%20b%3A**");
}

}  // namespace
}  // namespace syncline::bus

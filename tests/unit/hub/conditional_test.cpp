// ETags, If-Match and If-None-Match.
#include "crdt/doc.hpp"
#include "crdt/types.hpp"
#include "room/room.hpp"
#include "table/tuning.hpp"
#include "unit/hub/rest_fixture.hpp"

namespace syncline::hub {
namespace {

class ConditionalTest : public RestTest {
 protected:
  static constexpr const char* kOnlyIfNew = "If-None-Match: *";

  Answer ask_if(const std::string& condition, const std::string& method, const std::string& path,
                const std::string& body = {}, const std::string& who = "alice") {
    return ask(method, path, body, who, condition + "\r\n");
  }
  static std::string etag_of(const Answer& answer) {
    const std::size_t at = answer.head.find("ETag: ");
    if (at == std::string::npos) return {};
    return answer.head.substr(at + 6, answer.head.find('\r', at) - at - 6);
  }
  /// An update of a new document whose root "t" holds `text`.
  static std::string seed(crdt::ClientId client, const std::string& text) {
    crdt::Doc doc({.client = client});
    crdt::Text(*doc.root("t", crdt::TypeKind::kText).value()).insert(0, text);
    return std::string(text_of(doc.encode_state_as_update_v1()));
  }

  const std::string data_ = std::string(kBoard) + "/data";
  const std::string update_ = std::string(kBoard) + "/update";
};

TEST_F(ConditionalTest, AllReadsHaveTheSameEtagUntilTheObjectChanges) {
  create();
  const std::string first = etag_of(ask("GET", data_));
  ASSERT_TRUE(first.starts_with('"')) << first;
  for (const std::string& path : {std::string(kBoard), data_ + "/title", update_})
    EXPECT_EQ(etag_of(ask("GET", path)), first) << path;
  const std::string second = etag_of(ask("PUT", data_ + "/title", "1"));
  EXPECT_NE(second, first);
  EXPECT_EQ(etag_of(ask("HEAD", data_)), second);
  ASSERT_EQ(ask("PUT", std::string(kBoard) + "/access", R"("open")").status, 204);
  EXPECT_NE(etag_of(ask("GET", data_)), second);
}

TEST_F(ConditionalTest, AGetIsAnswered304Or412) {
  create();
  const std::string etag = etag_of(ask("GET", data_));
  for (const std::string& path : {data_, update_}) {
    const Answer same = ask_if("If-None-Match: \"a,b\", W/" + etag, "GET", path);
    EXPECT_EQ(same.status, 304);
    EXPECT_EQ(same.body, "");
    EXPECT_EQ(etag_of(same), etag);
    EXPECT_EQ(ask_if("If-None-Match: \"old\"", "GET", path).status, 200);
    EXPECT_EQ(ask_if("If-Match: \"old\"", "GET", path).status, 412);
  }
}

TEST_F(ConditionalTest, AWriteWithAStaleEtagChangesNothing) {
  create();
  const std::string stale = "If-Match: " + etag_of(ask("GET", data_));
  const Answer written = ask_if(stale, "PUT", data_ + "/title", "1");
  ASSERT_EQ(written.status, 204) << written.body;
  for (const Answer& answer :
       {ask_if(stale, "PUT", data_ + "/title", "2"), ask_if(stale, "DELETE", data_ + "/title"),
        ask_if(stale, "POST", update_, seed(1, "x")), ask_if(stale, "DELETE", kBoard),
        ask_if(stale, "PUT", std::string(kBoard) + "/access", R"("open")"),
        ask_if("If-Match: W/" + etag_of(written), "PUT", data_ + "/title", "2")})
    EXPECT_EQ(refusal(412, answer), "precondition_failed");
  EXPECT_EQ(etag_of(ask("GET", data_)), etag_of(written));
  EXPECT_EQ(ask_if("If-Match: " + etag_of(written), "POST", update_, seed(1, "x")).status, 204);
  EXPECT_EQ(ask("GET", data_ + "?root=t").body, R"("x")");
  EXPECT_EQ(host_.rooms().find("comm://example.org/board")->members(), 0U);
}

TEST_F(ConditionalTest, AnEtagDoesNotMatchAnObjectThatWasCreatedAgain) {
  create();
  const std::string old = "If-Match: " + etag_of(ask("GET", data_));
  ASSERT_EQ(ask_if(old, "DELETE", kBoard).status, 204);
  EXPECT_EQ(ask_if(old, "POST", update_, seed(1, "x")).status, 412);
  create();
  EXPECT_EQ(ask_if(old, "PUT", data_ + "/title", "1").status, 412);
}

TEST_F(ConditionalTest, AStarRefersToTheAddressedValue) {
  create();
  EXPECT_EQ(ask_if("If-Match: *", "PUT", data_ + "/new", "1").status, 412);
  EXPECT_EQ(ask_if(kOnlyIfNew, "PUT", data_ + "/new", "null").status, 204);
  EXPECT_EQ(ask_if(kOnlyIfNew, "PUT", data_ + "/new", "2").status, 412);
  EXPECT_EQ(ask_if("If-Match: *", "PUT", data_ + "/new", "3").status, 204);
  EXPECT_EQ(ask("GET", data_ + "/new").body, "3");
}

TEST_F(ConditionalTest, ARootIsSeededOnceEvenIfItIsEmptiedLater) {
  create();
  const std::string root = data_ + "?root=t:text";
  EXPECT_EQ(ask_if(kOnlyIfNew, "PUT", root, R"("template")").status, 204);
  EXPECT_EQ(ask("PUT", root, R"("")").status, 204);
  EXPECT_EQ(ask_if(kOnlyIfNew, "PUT", root, R"("template")").status, 412);
}

TEST_F(ConditionalTest, AnUpdateSeedsAMissingObjectOnce) {
  EXPECT_EQ(ask_if("If-Match: *", "POST", update_, seed(1, "zero")).status, 412);
  EXPECT_EQ(ask_if(kOnlyIfNew, "POST", update_, "").status, 400);
  EXPECT_EQ(ask_if(kOnlyIfNew, "POST", update_, seed(2, "first")).status, 201);
  EXPECT_EQ(ask_if(kOnlyIfNew, "POST", update_, seed(3, "second"), "bob").status, 412);
  EXPECT_EQ(ask("GET", data_ + "?root=t").body, R"("first")");
  EXPECT_EQ(host_.rooms().find("comm://example.org/board")->members(), 0U);
  EXPECT_EQ(
      ask_if(kOnlyIfNew, "POST", "/api/v1/objects", R"({"url":"comm://example.org/board"})").status,
      412);
}

TEST_F(ConditionalTest, AnEmptyObjectCanBeSeeded) {
  const std::string body = R"({"url":"comm://example.org/board"})";
  ASSERT_EQ(ask_if(kOnlyIfNew, "POST", "/api/v1/objects", body).status, 201);
  EXPECT_EQ(ask_if(kOnlyIfNew, "POST", update_, seed(2, "first")).status, 204);
  EXPECT_EQ(ask_if(kOnlyIfNew, "POST", update_, seed(3, "second")).status, 412);
}

TEST_F(ConditionalTest, AConditionalRequestDoesNotDiscardADamagedObject) {
  create();
  executor_.advance(2 * table::kIdleBeforeUnload);
  storage_.append({{.object = "comm://example.org/board",
                    .seq = 1000,
                    .kind = storage::RecordKind::kUpdate,
                    .bytes = {0xff}}},
                  [](const Result<storage::Ticket>& stored) { EXPECT_TRUE(stored.ok()); });
  executor_.run();
  for (const Answer& answer :
       {ask_if(kOnlyIfNew, "POST", update_, seed(2, "x")),
        ask_if("If-Match: \"old\"", "DELETE", kBoard),
        ask_if(kOnlyIfNew, "POST", "/api/v1/objects", R"({"url":"comm://example.org/board"})")})
    EXPECT_EQ(refusal(500, answer), "storage");
  EXPECT_EQ(ask("DELETE", kBoard).status, 204);
}

TEST_F(ConditionalTest, ACallerWhoMayNotReadLearnsNothingFromConditionsOrEtags) {
  create(R"(,"access":{"rules":[{"effect":"allow","actions":["write"],"who":"*"}]})");
  for (const char* key : {"/title", "/missing"})
    EXPECT_EQ(refusal(403, ask_if(kOnlyIfNew, "PUT", data_ + key, "1", "bob")), "denied");
  const Answer written = ask("PUT", data_ + "/title", "1", "bob");
  EXPECT_EQ(written.status, 204);
  EXPECT_EQ(etag_of(written), "");
}

TEST_F(ConditionalTest, AConditionThatCannotBeEvaluatedIsRejected) {
  create();
  for (const char* header : {"If-Match: unquoted", "If-Match: \"open", "If-None-Match:"})
    EXPECT_EQ(refusal(400, ask_if(header, "PUT", data_ + "/title", "1")), "malformed") << header;
  EXPECT_EQ(ask_if("If-Match: *", "POST", std::string(kBoard) + "/event/moved").status, 400);
  EXPECT_EQ(ask("GET", data_ + "/title").body, R"("Plan")");
}

}  // namespace
}  // namespace syncline::hub

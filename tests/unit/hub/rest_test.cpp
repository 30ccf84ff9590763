// Objects over plain HTTP: every verb, who may, and what cannot be meant.
#include "bus/address.hpp"
#include "content/tree.hpp"
#include "crdt/doc.hpp"
#include "encoding/json.hpp"
#include "host/loopback_connector.hpp"
#include "hub/tuning.hpp"
#include "room/room.hpp"
#include "sync/syncer.hpp"
#include "unit/hub/rest_fixture.hpp"

namespace syncline::hub {
namespace {

TEST_F(RestTest, CreatesReadsWritesAndRemoves) {
  create();
  EXPECT_EQ(refusal(409, ask("POST", "/api/v1/objects", R"({"url":"comm://example.org/board"})")),
            "exists");
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data").body, R"({"title":"Plan","n":[1]})");
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data/title").body, R"("Plan")");
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/n/-", "2").status, 204);
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/a%20b", R"({"x":null})").status, 204);
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/note?as=text", R"("live")").status, 204);
  EXPECT_EQ(ask("DELETE", std::string(kBoard) + "/data/title").status, 204);
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data").body,
            R"({"n":[1,2],"a b":{"x":null},"note":"live"})");
  EXPECT_EQ(refusal(404, ask("GET", std::string(kBoard) + "/data/title")), "not_found");
  EXPECT_EQ(ask("DELETE", kBoard).status, 204);
  EXPECT_EQ(refusal(410, ask("GET", kBoard)), "gone");
}

TEST_F(RestTest, TellsOfObjects) {
  create();
  const Answer about = ask("GET", kBoard);
  EXPECT_EQ(about.status, 200);
  EXPECT_EQ(encoding::parse_json(about.body)->find("owner")->string(),
            "hyperty://example.org/alice");
  const Result<Value> objects =
      encoding::parse_json(ask("GET", "/api/v1/objects?glob=comm%3A%2F%2F**").body);
  ASSERT_EQ(objects->find("objects")->items().size(), 1u);
  const Value& board = objects->find("objects")->items()[0];
  EXPECT_EQ(board.find("url")->string(), "comm://example.org/board");
  EXPECT_EQ(board.find("access")->string(), "owner");
  EXPECT_EQ(ask("GET", "/api/v1/objects?after=comm%3A%2F%2Fz%2Fz").body, R"({"objects":[]})");
  EXPECT_EQ(ask("HEAD", kBoard).body, "");
}

TEST_F(RestTest, PassesTheSameGateAsEverybody) {
  create();
  EXPECT_EQ(refusal(403, ask("PUT", std::string(kBoard) + "/data/title", "1", "bob")), "denied");
  EXPECT_EQ(refusal(403, ask("PUT", std::string(kBoard) + "/data/title", "1", "")), "denied");
  EXPECT_EQ(refusal(403, ask("DELETE", kBoard, "", "bob")), "denied");
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/access", R"("open")").status, 204);
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/title", "1", "bob").status, 204);
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/access", R"("private")").status, 204);
  EXPECT_EQ(refusal(403, ask("GET", std::string(kBoard) + "/data", "", "bob")), "denied");
  const std::string bob = R"({"identity":"hyperty://example.org/bob"})";
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/invite", bob).status, 204);
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data", "", "bob").status, 200);
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/kick", bob).status, 204);
  EXPECT_EQ(refusal(403, ask("GET", std::string(kBoard) + "/data", "", "bob")), "kicked");
}

TEST_F(RestTest, ALargeObjectIsCreatedWholeEvenIfItsRulesAllowNoWrites) {
  std::string data;
  for (char part = 'a'; part < 'j'; ++part)
    data += (data.empty() ? "\"" : ",\"") + std::string(1, part) + "\":\"" +
            std::string(1'000'000, part) + "\"";
  const std::string request = R"({"url":"comm://example.org/board","data":{)" + data +
                              R"(},"access":{"rules":[
      {"effect":"allow","actions":["read","subscribe","delete"],"who":"*"}]}})";
  EXPECT_EQ(ask("POST", "/api/v1/objects", request).status, 201);
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data/i").body.size(), 1'000'002U);
}

TEST_F(RestTest, HandsObjectsOver) {
  create();
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/transfer", R"({"to":"hyperty://example.org/bob"})")
                .status,
            204);
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/accept", "", "bob").status, 204);
  EXPECT_EQ(encoding::parse_json(ask("GET", kBoard).body)->find("owner")->string(),
            "hyperty://example.org/bob");
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/decline", R"({"reason":"busy"})").status, 204);
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/event/moved", R"({"to":3})").status, 204);
  EXPECT_EQ(refusal(503, ask("POST", std::string(kBoard) + "/execute/open", "[]")), "no_handler");
}

TEST_F(RestTest, MovesWholeObjectsInBothFormats) {
  create();
  for (const char* format : {"yjs-v1", "yjs-v2"}) {
    const std::string query = std::string("/update?format=") + format;
    const Answer whole = ask("GET", kBoard + query);
    ASSERT_EQ(whole.status, 200);
    const std::string copy = std::string("/api/v1/objects/copy%20of%20") + format;
    EXPECT_EQ(ask("POST", copy + query, whole.body).status, 201);
    EXPECT_EQ(ask("GET", copy + "/data").body, R"({"title":"Plan","n":[1]})");
    // Again: it is merged, and nothing is new.
    EXPECT_EQ(ask("POST", copy + query, whole.body).status, 204);
    EXPECT_EQ(refusal(403, ask("POST", copy + query, whole.body, "bob")), "denied");
  }
  EXPECT_EQ(refusal(400, ask("POST", std::string(kBoard) + "/update", "no update")), "malformed");
}

TEST_F(RestTest, MergesWhatADocumentGainedSinceItWasFetched) {
  create();
  const Answer whole = ask("GET", std::string(kBoard) + "/update");
  crdt::Doc doc({.client = 7});
  ASSERT_TRUE(doc.apply_update_v1(view_of(whole.body)).ok());
  const crdt::StateVector before = doc.state_vector();
  content::Tree tree(*doc.root("data", crdt::TypeKind::kMap).value());
  ASSERT_TRUE(tree.push_back({"n"}, 2).ok());
  const Bytes difference = doc.encode_state_as_update_v1(before);
  const std::string update(text_of(difference));
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/update", update).status, 204);
  EXPECT_EQ(ask("GET", std::string(kBoard) + "/data/n").body, "[1,2]");
  EXPECT_EQ(refusal(409, ask("POST", "/api/v1/objects/another/update", update)), "gap");
}

TEST_F(RestTest, RepeatingARejectedImportKeepsTheValueThatItWouldHaveReplaced) {
  create(R"(,"access":{"rules":[
      {"effect":"allow","actions":["read","subscribe"],"who":"*"},
      {"effect":"allow","actions":["write","administer"],"who":"owner"},
      {"effect":"allow","actions":["write"],"who":"*","path":"/free"}]})");
  const std::string board(kBoard);
  crdt::Doc doc({.client = 7});
  ASSERT_TRUE(doc.apply_update_v1(view_of(ask("GET", board + "/update").body)).ok());
  crdt::Map data(*doc.root("data", crdt::TypeKind::kMap).value());
  data.set("title", Value("Bob's"));
  const std::string whole(text_of(doc.encode_state_as_update_v1()));
  EXPECT_EQ(refusal(403, ask("POST", board + "/update", whole, "bob")), "denied");
  EXPECT_EQ(refusal(403, ask("POST", board + "/update", whole)), "refused_before");
  EXPECT_EQ(ask("GET", board + "/data/title").body, R"("Plan")");

  // Every later difference repeats the deletion.
  ASSERT_EQ(ask("PUT", board + "/access", R"("open")").status, 204);
  const crdt::StateVector before = doc.state_vector();
  data.set("note", Value(1));
  const std::string later(text_of(doc.encode_state_as_update_v1(before)));
  EXPECT_EQ(ask("POST", board + "/update", later, "bob").status, 204);
  EXPECT_EQ(ask("GET", board + "/data/title").body, R"("Plan")");
  EXPECT_EQ(ask("GET", board + "/data/note").body, "1");
}

TEST_F(RestTest, AnImportOrAnEventNeedsTheRightToSubscribe) {
  create(R"(,"access":{"rules":[{"effect":"allow","actions":["write","event"],"who":"*"}]})");
  const std::string update(text_of(crdt::encode_update_v1({})));
  EXPECT_EQ(refusal(403, ask("POST", std::string(kBoard) + "/update", update, "bob")), "denied");
  EXPECT_EQ(refusal(403, ask("POST", std::string(kBoard) + "/event/ping", "1", "bob")), "denied");
}

TEST_F(RestTest, TellsWhoMayNotReadNothingOfWhatIsThere) {
  create(R"(,"access":{"rules":[{"effect":"allow","actions":["write"],"who":"*"}]})");
  const std::string data = std::string(kBoard) + "/data";
  EXPECT_EQ(ask("PUT", data + "/letter", "1", "bob").status, 204);
  const Answer past_the_end = ask("PUT", data + "/n/9", "1", "bob");
  EXPECT_EQ(refusal(422, past_the_end), "schema");
  for (const char* path : {"/title/x", "/nowhere/x", "/n/x"})
    EXPECT_EQ(ask("PUT", data + path, "1", "bob").body, past_the_end.body) << path;
}

TEST_F(RestTest, SaysWhatCannotBeMeant) {
  create();
  EXPECT_EQ(refusal(404, ask("GET", "/api/v1/rooms")), "not_found");
  EXPECT_EQ(refusal(404, ask("GET", std::string(kBoard) + "/title")), "not_found");
  EXPECT_EQ(refusal(404, ask("GET", std::string(kBoard) + "/")), "not_found");
  const Answer method = ask("POST", std::string(kBoard) + "/data", "1");
  EXPECT_EQ(refusal(405, method), "malformed");
  EXPECT_NE(method.head.find("Allow: GET, PUT, DELETE"), std::string::npos) << method.head;
  const Answer slashes = ask("GET", "/api/v1/objects/comm://example.org/board");
  EXPECT_EQ(refusal(400, slashes), "malformed");
  EXPECT_NE(slashes.body.find("%2F"), std::string::npos);
  for (const char* body :
       {"", "{", "[]", R"({"url":1})", R"({"url":"comm:/b"})", R"({"url":""})",
        R"({"url":"comm://a/b","owner":"bob"})", R"({"url":"comm://a/b","data":[]})",
        R"({"url":"comm://a/b","invite":1})", R"({"url":"comm://a/b","access":"mine"})"})
    EXPECT_EQ(refusal(400, ask("POST", "/api/v1/objects", body)), "malformed") << body;
  EXPECT_EQ(refusal(400, ask("PUT", std::string(kBoard) + "/data/n", "{")), "malformed");
  EXPECT_EQ(refusal(400, ask("PUT", std::string(kBoard) + "/data/n?as=delete", "1")), "malformed");
  EXPECT_EQ(refusal(400, ask("GET", std::string(kBoard) + "/data?root=a:b")), "malformed");
  EXPECT_EQ(refusal(400, ask("GET", std::string(kBoard) + "/data?rot=a")), "malformed");
  EXPECT_EQ(refusal(400, ask("GET", kBoard, "", "%2F")), "malformed") << "no identity";
  EXPECT_EQ(refusal(404, ask("GET", "/api/v1/objects/nowhere/data")), "not_found");
  EXPECT_EQ(refusal(400, ask("PUT", std::string(kBoard) + "/data/%C3", "1")), "malformed");
  EXPECT_EQ(refusal(400, ask("GET", std::string(kBoard) + "?x=%", "", "")), "malformed");
  std::string many = "[1";
  for (std::size_t i = 0; i < tuning::kJsonValuesMax; ++i) many += ",1";
  EXPECT_EQ(refusal(413, ask("PUT", std::string(kBoard) + "/data/n", many + "]")), "too_large");
  const std::string commas(tuning::kJsonValuesMax, ',');
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/n", '"' + commas + '"').status, 204);
}

TEST_F(RestTest, AnswersPagesThatWereLetIn) {
  create();
  const std::string origin = "Origin: http://localhost:5173\r\n";
  const Answer preflight = ask("OPTIONS", kBoard, "", "", origin);
  EXPECT_EQ(preflight.status, 204);
  for (const Answer& answer : {preflight, ask("GET", kBoard, "", "alice", origin),
                               ask("GET", "/api/v1/objects/none", "", "alice", origin)}) {
    EXPECT_NE(answer.head.find("Access-Control-Allow-Origin: http://localhost:5173"),
              std::string::npos)
        << answer.head;
    // A browser would keep a 410 for an object that is made again.
    EXPECT_NE(answer.head.find("Cache-Control: no-store"), std::string::npos) << answer.head;
  }
  const Answer foreign = ask("DELETE", kBoard, "", "alice", "Origin: https://example.org\r\n");
  EXPECT_EQ(refusal(403, foreign), "denied");
  EXPECT_EQ(foreign.head.find("Access-Control"), std::string::npos);
  EXPECT_EQ(ask("GET", kBoard).status, 200) << "it is still there";
}

TEST_F(RestTest, LeavesNobodyBehind) {
  create(R"(,"access":"open")");
  EXPECT_EQ(ask("POST", std::string(kBoard) + "/event/moved", "1").status, 204);
  EXPECT_EQ(host_.sessions(), 0u);
  EXPECT_EQ(host_.rooms().find("comm://example.org/board")->members(), 0u);
}

TEST_F(RestTest, IsAnsweredAlsoWhenTheHubEnds) {
  create();
  std::string answer;
  const Handle attempt = network_.connect(kAddress, [&](auto stream) {
    transport::RawPeer peer(std::unique_ptr<transport::FakeStream>(
        static_cast<transport::FakeStream*>(stream->release())));
    peer.send("GET " + std::string(kBoard) + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    hub_->shutdown([] {});
    executor_.advance(Duration{0});
    answer = peer.text();
  });
  executor_.run();
  EXPECT_EQ(status(answer), 503) << answer;
}

TEST_F(RestTest, CountsForWhoeverWatches) {
  create();
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/data/title", "1").status, 204);
  const std::string page = get("/metrics");
  EXPECT_EQ(status(page), 200);
  EXPECT_NE(page.find("text/plain; version=0.0.4"), std::string::npos);
  for (const char* line :
       {"\n# TYPE syncline_updates_total counter\nsyncline_updates_total 2\n",
        "\nsyncline_connections 0\n", "\nsyncline_objects_loaded 1\n",
        "\nsyncline_store_seconds_bucket{le=\"0.0005\"} 2\n",
        "\nsyncline_store_seconds_bucket{le=\"+Inf\"} 2\n", "\nsyncline_store_seconds_count 2\n",
        "\nsyncline_store_failures_total 0\n"})
    EXPECT_NE(page.find(line), std::string::npos) << line << page;
}

TEST_F(RestTest, CountsTheWritesThatItRefuses) {
  const char* const more = R"(,"schema":{"properties":{"title":{"type":"string"}}})";
  create(more);
  const std::string title = std::string(kBoard) + "/data/title";
  EXPECT_EQ(ask("PUT", title, "1").status, 422);
  EXPECT_EQ(ask("PUT", title, R"("x")", "bob").status, 403);
  const char* const rules =
      R"({"rules":[{"effect":"allow","actions":"write","who":"*","path":"/n"}]})";
  EXPECT_EQ(ask("PUT", std::string(kBoard) + "/access", rules).status, 204);
  EXPECT_EQ(ask("PUT", title, R"("x")", "bob").status, 403);
  EXPECT_NE(get("/metrics").find("\nsyncline_updates_refused_total 3\n"), std::string::npos)
      << get("/metrics");
}

class BusyRestTest : public RestTest {
 protected:
  /// Sends a request without waiting for its answer; returns its number.
  std::size_t ask_at_once(const std::string& path, const std::string& method = "GET",
                          const std::string& body = {}) {
    attempts_.push_back(network_.connect(kAddress, [=, this](auto stream) {
      peers_.push_back(std::make_unique<transport::RawPeer>(std::unique_ptr<transport::FakeStream>(
          static_cast<transport::FakeStream*>(stream->release()))));
      peers_.back()->send(method + " " + kBoard + path +
                          " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " +
                          std::to_string(body.size()) + "\r\n\r\n" + body);
    }));
    return attempts_.size() - 1;
  }
  std::string answer(std::size_t number) { return std::string(peers_.at(number)->text()); }

 private:
  std::vector<Handle> attempts_;
  std::vector<std::unique_ptr<transport::RawPeer>> peers_;
};

TEST_F(BusyRestTest, AThousandRequestsOfOneAtOnceAllSucceed) {
  create();
  const std::string alice = "?identity=hyperty%3A%2F%2Fexample.org%2Falice";
  for (int i = 0; i < 1000; ++i) ask_at_once("/data/n/-" + alice, "PUT", std::to_string(i));
  executor_.advance(Duration{0});
  for (std::size_t i = 0; i < 1000; ++i) ASSERT_EQ(status(answer(i)), 204) << answer(i);
  const Answer list = ask("GET", std::string(kBoard) + "/data/n");
  EXPECT_EQ(encoding::parse_json(list.body)->items().size(), 1001U);
  EXPECT_EQ(host_.sessions(), 0U);
}

TEST_F(BusyRestTest, WhoWaitsTooLongIsToldToComeBack) {
  create();
  host::LoopbackConnector connector(executor_, host_);
  sync::Syncer owner(executor_, executor_, random_, connector,
                     {.link = {.url = {}, .identity = "hyperty://example.org/alice"}});
  owner.copies().subscribe("comm://example.org/board", [](const Result<sync::Object>&) {});
  const Handle never =
      owner.talk("comm://example.org/board").handle("execute:ask", [](const auto&, const auto&) {});
  executor_.advance(Duration{0});
  const std::string alice = "?identity=hyperty%3A%2F%2Fexample.org%2Falice";
  for (std::size_t i = 0; i < 3 * tuning::kErrandsOfOneMax; ++i)
    ask_at_once("/execute/ask" + alice, "POST", "1");
  // Each is given up after 30 s.
  executor_.advance(std::chrono::seconds(59));
  EXPECT_EQ(status(answer(0)), 504);
  EXPECT_EQ(answer(3 * tuning::kErrandsOfOneMax - 1), "");
  executor_.advance(std::chrono::seconds(1));
  const std::string last = answer(3 * tuning::kErrandsOfOneMax - 1);
  EXPECT_EQ(status(last), 503) << last;
  EXPECT_NE(last.find("\r\nRetry-After: 1\r\n"), std::string::npos) << last;
  executor_.advance(std::chrono::seconds(60));
  EXPECT_EQ(host_.sessions(), 1U) << "the owner's";
}

}  // namespace
}  // namespace syncline::hub

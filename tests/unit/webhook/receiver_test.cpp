// The configuration of receivers, and the requests made for them.
#include "unit/webhook/rig.hpp"
#include "webhook/request.hpp"

namespace syncline::webhook {
namespace {

/// The bytes 0 to 23.
const std::string kSecret = R"("secret": "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX")";
const std::string kRequired = R"("url": "https://app.example.org/hook", )" + kSecret;

Result<std::vector<Receiver>> parse_text(const std::string& json) {
  std::vector<std::string> warnings;
  return parse_receivers(encoding::parse_json(json).value(), warnings);
}

TEST(WebhookReceiver, TakesRoomNamesAndUrlsAsObjects) {
  const Receiver receiver =
      parse_text("[{" + kRequired + R"(, "objects": ["my docs/*", "comm://example.org/**"]}])")
          ->at(0);
  EXPECT_TRUE(receiver.wants("yjs://local/my%20docs/a", stored::EventKind::kChanged));
  EXPECT_TRUE(receiver.wants(kBoard, stored::EventKind::kDeleted));
  EXPECT_FALSE(receiver.wants("yjs://local/other", stored::EventKind::kChanged));
}

TEST(WebhookReceiver, KeepsItsIdWhenItsPositionOrItsNamedUrlChanges) {
  const std::string named = R"({"name": "search", "url": "http://search:3000/", )" + kSecret + "}";
  const auto before = parse_text("[{" + kRequired + "}, " + named + "]").value();
  const auto after = parse_text(R"([{"name": "search", )" + kRequired + "}, {" + kRequired +
                                "}, {" + kRequired + "}]")
                         .value();
  EXPECT_EQ(after[0].id, before[1].id);
  EXPECT_EQ(after[1].id, before[0].id);
  EXPECT_NE(after[2].id, after[1].id);
  EXPECT_EQ(after[2].name, "2");
}

TEST(WebhookReceiver, NamesTheWrongKeyButNeverASecretOrAUrl) {
  const std::string url = R"("url": "https://example.org/hunter2")";
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"{}", "webhooks: expected a list"},
      {R"(["https://example.org/hunter2"])", "webhooks[0]: expected an object"},
      {"[{" + url + "}]", "webhooks[0]: missing field \"secret\""},
      {"[{" + kSecret + "}]", "webhooks[0]: missing field \"url\""},
      {R"([{"url": "ftp://example.org/hunter2"}])", "webhooks[0].url: expected https://"},
      {R"([{"url": "https:///hunter2"}])", "webhooks[0].url: expected https://"},
      {R"([{"secret": "hunter2"}])", "webhooks[0].secret: expected whsec_"},
      {R"([{"secret": "whsec_hunter2!"}])", "webhooks[0].secret: expected whsec_"},
      {R"([{"objects": []}])", "webhooks[0].objects: expected a string"},
      {R"([{"events": ["changed"]}])", "webhooks[0].events: invalid value \"changed\""},
      {R"([{"name": "A\"b"}])", "webhooks[0].name: invalid value"},
      {R"([{"debounce_ms": -1}])", "webhooks[0].debounce_ms: invalid value -1"},
      {R"([{"object": "**"}])", "webhooks[0]: unknown field \"object\""},
      {"[{" + kRequired + R"(, "debounce_ms": 9, "max_wait_ms": 8}])", "webhooks[0].max_wait_ms:"},
      {R"([{"name": "a", )" + kRequired + R"(}, {"name": "a", )" + kRequired + "}]",
       "webhooks[1].name: \"a\" is used twice"}};
  for (const auto& [json, expected] : cases) {
    const Result<std::vector<Receiver>> parsed = parse_text(json);
    ASSERT_FALSE(parsed.ok()) << json;
    EXPECT_TRUE(parsed.error().message().starts_with(expected)) << parsed.error().message();
    EXPECT_EQ(parsed.error().message().find("hunter2"), std::string::npos);
  }
}

TEST(WebhookRequest, HasTheDocumentedPayloadAndTheSignatureOfTheReferenceLibrary) {
  const stored::OutboxEvent event{.id = "abc", .time_ms = 1'709'251'199'007, .authors = {kAlice}};
  const transport::OutgoingRequest request =
      make_request(parse_text("[{" + kRequired + "}]")->at(0), "yjs://local/docs/a%20b", event,
                   1'709'251'205'999, adapters::hmac_sha256);
  EXPECT_EQ(text_of(*request.body),
            R"({"type":"object.changed","timestamp":"2024-02-29T23:59:59.007Z","data":{)"
            R"("url":"yjs://local/docs/a%20b",)"
            R"("path":"/api/v1/objects/yjs%3A%2F%2Flocal%2Fdocs%2Fa%2520b",)"
            R"("room":"docs/a b","authors":["hyperty://example.org/alice"]}})");
  EXPECT_EQ(request.headers.find("webhook-id"), "msg_abc");
  EXPECT_EQ(request.headers.find("webhook-timestamp"), "1709251205");
  // From sign() of the npm package standardwebhooks.
  EXPECT_EQ(request.headers.find("webhook-signature"),
            "v1,aGh/GB7iTV8LjOaPCsccxA/r6aEmFnyFAv7Td/NCtos=");
}

}  // namespace
}  // namespace syncline::webhook

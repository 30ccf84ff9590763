// Classic messages, with the rows of npm's ssb-validation-dataset.
#include "ssb/message.hpp"

#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

TEST(ClassicMessage, AgreesWithTheValidationDataset) {
  int valid = 0;
  int invalid = 0;
  for (const Value& row : published_vectors("ssb-validation-dataset").items()) {
    SCOPED_TRACE(row.find("error")->to_json());
    std::optional<Key> hmac_key;
    if (const Value& text = *row.find("hmacKey"); !text.is_null()) {
      hmac_key = text.is_string() ? parse_base64<32>(text.string()) : std::nullopt;
      // A Key cannot be malformed, so these rows do not reach verify_message().
      if (!hmac_key) {
        EXPECT_FALSE(row.find("valid")->boolean());
        continue;
      }
    }
    FeedTip tip;
    if (const Value& state = *row.find("state"); state.is_object())
      tip = {state.find("sequence")->as<Sequence>(), state.find("id")->string()};
    const Result<Message> message = verify_message(sodium(), *row.find("message"), tip, hmac_key);
    ASSERT_EQ(message.ok(), row.find("valid")->boolean()) << row.find("message")->to_json();
    if (message.ok()) {
      EXPECT_EQ(message->id, row.find("id")->string());
    }
    ++(message.ok() ? valid : invalid);
  }
  EXPECT_EQ(valid, 27);
  EXPECT_GT(invalid, 80);
}

TEST(ClassicMessage, AForkAGapAndAnEditAreToldApart) {
  const auto sign = [](const FeedTip& tip, const char* type) {
    return sign_message(sodium(), keys_of("a"), tip, 0, Value::object({{"type", type}})).value();
  };
  const FeedTip tip{1, sign({}, "one").id};
  Value second = sign(tip, "two").value;
  EXPECT_TRUE(verify_message(sodium(), second, tip).ok());
  EXPECT_TRUE(verify_message(sodium(), second, {1, sign({}, "other").id})
                  .error()
                  .message()
                  .ends_with("forked"));
  EXPECT_TRUE(verify_message(sodium(), second, {}).error().message().ends_with("expected 1"));
  second.set("timestamp", 1);
  EXPECT_EQ(verify_message(sodium(), second, tip).error().code(), Code::kUnauthenticated);
}

TEST(ClassicMessage, ContentIsLimited) {
  const auto sign = [](const Value& data) {
    return sign_message(sodium(), keys_of("a"), {}, 0,
                        Value::object({{"type", "test"}, {"data", data}}));
  };
  EXPECT_TRUE(sign(encoding::to_base64(Bytes(5700))).ok());
  EXPECT_FALSE(sign(Value::object({{"__proto__", 1}})).ok());
  EXPECT_EQ(sign(std::string(8000, 'x')).error().code(), Code::kTooLarge);
  EXPECT_EQ(sign(Value::parse(std::string(900, '[') + std::string(900, ']'))).error().code(),
            Code::kTooLarge);
  EXPECT_EQ(sign_message(sodium(), keys_of("a"), {}, 0, "text").error().code(), Code::kMalformed);
}

}  // namespace
}  // namespace syncline::ssb::test

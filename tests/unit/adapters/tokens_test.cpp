// Who signed a token: the vectors of the RFCs, all that a forger can try, and what is no key.
#include <gtest/gtest.h>

#include "adapters/openssl/token_verifier.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"
#include "support/test_executor.hpp"
#include "transport/tuning.hpp"

namespace syncline::adapters {
namespace {

/// The payload of RFC 7515, appendix A.
const std::string kJoe =
    "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVl"
    "fQ";

struct Vector {
  std::string algorithm;
  /// With its private part, but for RS256.
  std::string jwk;
  std::string token;
};

/// RFC 7515, appendices A.1 to A.3, and RFC 8037, appendix A.
const std::vector<Vector>& vectors() {
  static const std::vector<Vector> all{
      {"HS256",
       R"({"kty":"oct","k":"AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow"})",
       "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9." + kJoe +
           ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"},
      {"RS256",
       R"({"kty":"RSA","e":"AQAB","n":"ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1Pt0Bm4d4QlL-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5rexMdbBYUsLA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmoudF8NAco9_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ"})",
       "eyJhbGciOiJSUzI1NiJ9." + kJoe +
           ".cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_O"
           "8W2Fp5jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNP"
           "vkSjtQBMHlb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1p"
           "hCnvWh6IeYI2w9QOYEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw"},
      {"ES256",
       R"({"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0","d":"jpsQnnGQmL-YBIffH1136cspYG6-0iY7X1fCE9-E9LI"})",
       "eyJhbGciOiJFUzI1NiJ9." + kJoe +
           ".DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1"
           "Q"},
      {"EdDSA",
       R"({"kty":"OKP","crv":"Ed25519","d":"nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})",
       "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc."
       "hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg"}};
  return all;
}

Value key_of(const std::string& algorithm) {
  for (const Vector& vector : vectors())
    if (vector.algorithm == algorithm) return Value::parse(vector.jwk);
  return nullptr;
}
KeySet keys(const Value& value) { return KeySet::parse(value).take_or_throw(); }
std::string coded(std::string_view text) { return encoding::to_base64url(view_of(text)); }
std::string why_not(const KeySet& keys, const std::string& token) {
  const Result<Value> payload = keys.read(token);
  if (payload.ok()) return "it is valid";
  EXPECT_EQ(payload.error().code(), Code::kUnauthenticated);
  return payload.error().message();
}

constexpr const char* kUnsigned = "the token's signature matches none of this hub's keys";
constexpr const char* kNoToken = "the token is not a JSON Web Token";

TEST(Tokens, TheVectorsOfTheRfcsHold) {
  for (const auto& [algorithm, jwk, token] : vectors()) {
    const Key key = Key::parse(Value::parse(jwk)).take_or_throw();
    EXPECT_EQ(key.algorithm(), algorithm);
    const std::size_t dot = token.rfind('.');
    const Bytes signature = *encoding::from_base64url(token.substr(dot + 1));
    EXPECT_TRUE(key.verify(*find_algorithm(algorithm), token.substr(0, dot), signature))
        << algorithm;
    EXPECT_FALSE(key.verify(*find_algorithm(algorithm), token.substr(0, dot - 1), signature))
        << algorithm;
    if (algorithm == "EdDSA") continue;  // Its payload is no JSON.
    EXPECT_EQ(*keys(Value::parse(jwk)).read(token)->find("iss"), Value("joe")) << algorithm;
  }
}

TEST(Tokens, WhatAPrivateKeySignsItsPublicOneVerifies) {
  const Value payload = Value::object({{"sub", "hyperty://x/alice"}});
  for (const char* algorithm : {"HS256", "ES256", "EdDSA"}) {
    Value jwk = key_of(algorithm);
    const std::string token = keys(jwk).sign(payload).take_or_throw();
    EXPECT_EQ(keys(jwk).read(token).take_or_throw(), payload) << algorithm;
    if (jwk.find("d") == nullptr) continue;
    std::erase_if(jwk.members(), [](const auto& member) { return member.first == "d"; });
    EXPECT_EQ(keys(jwk).read(token).take_or_throw(), payload) << algorithm;
    EXPECT_EQ(keys(jwk).sign(payload).error().code(), Code::kDenied) << algorithm;
  }
}

TEST(Tokens, NoCharacterOfOneCanBeChanged) {
  for (const char* algorithm : {"HS256", "ES256", "EdDSA"}) {
    const KeySet hub = keys(key_of(algorithm));
    const std::string token =
        hub.sign(Value::object({{"sub", "hyperty://x/alice"}})).take_or_throw();
    for (std::size_t i = 0; i < token.size(); ++i) {
      std::string forged = token;
      forged[i] = forged[i] == 'A' ? 'B' : 'A';
      EXPECT_FALSE(hub.read(forged).ok()) << algorithm << " " << i;
      EXPECT_FALSE(hub.read(token.substr(0, i)).ok()) << algorithm << " " << i;
    }
    EXPECT_FALSE(hub.read(token + "A").ok());
    EXPECT_FALSE(hub.read(token + ".").ok());
  }
}

TEST(Tokens, TheKeyFixesTheAlgorithm) {
  const std::string payload = coded(R"({"sub":"hyperty://x/mallory"})");
  const KeySet rsa = keys(key_of("RS256"));
  for (const char* none : {"none", "None", "NONE", "nOnE", ""})
    EXPECT_TRUE(
        why_not(rsa, coded(R"({"alg":")" + std::string(none) + "\"}") + "." + payload + ".")
            .starts_with("the token has the unsupported algorithm \"" + std::string(none) + "\""));
  EXPECT_EQ(why_not(rsa, coded("{}") + "." + payload + "."),
            "the token has no algorithm (\"alg\")");

  // HS256 with what everybody knows of an RSA key as the secret.
  const std::string n = key_of("RS256").find("n")->string();
  const KeySet forger = keys(Value::object({{"kty", "oct"}, {"k", n}}));
  const std::string forged =
      forger.sign(Value::object({{"sub", "hyperty://x/mallory"}})).take_or_throw();
  EXPECT_TRUE(forger.read(forged).ok());
  EXPECT_EQ(why_not(rsa, forged), kUnsigned);

  // The right signature under the name of another algorithm.
  const std::string right = vectors()[0].token;
  const std::string renamed = coded(R"({"alg":"HS512"})") + right.substr(right.find('.'));
  EXPECT_EQ(why_not(keys(key_of("HS256")), renamed), kUnsigned);
}

TEST(Tokens, AKeyThatNamesAnAlgorithmAcceptsNoOther) {
  const auto named = [](const char* algorithm) {
    Value jwk = key_of("HS256");
    jwk.set("alg", algorithm);
    return keys(jwk);
  };
  const std::string token = named("HS512").sign(Value::object()).take_or_throw();
  EXPECT_TRUE(keys(key_of("HS256")).read(token).ok());
  EXPECT_TRUE(named("HS512").read(token).ok());
  EXPECT_EQ(why_not(named("HS256"), token), kUnsigned);
}

TEST(TokenVerifier, MaxTokenAgeEndsLongTokensAndRejectsEndlessOnes) {
  test::TestExecutor clock;
  const KeySet hub = keys(key_of("HS256"));
  TokenVerifier verifier(hub, clock);
  verifier.set_max_token_age(3'600'000);
  const std::int64_t now = clock.wall_ms() / 1000;
  /// The seconds for which the token holds; 0 if it is rejected.
  const auto lasts = [&](Value payload) -> std::int64_t {
    payload.set("sub", "hyperty://x/alice");
    const auto who = verifier.verify({.identity = {}, .token = hub.sign(payload).take_or_throw()});
    return who.ok() ? who->until_ms / 1000 - now : 0;
  };
  EXPECT_EQ(lasts(Value::object({{"exp", now + 60}})), 60);
  EXPECT_EQ(lasts(Value::object({{"iat", now - 600}, {"exp", now + 86'400}})), 3000);
  EXPECT_EQ(lasts(Value::object({{"iat", now - 3600}, {"exp", now + 60}})), 0);
  EXPECT_EQ(lasts(Value::object({{"exp", now + 86'400}})), 0);
  EXPECT_EQ(lasts(Value::object({{"iat", now + 86'000}, {"exp", now + 86'400}})), 0);
  EXPECT_EQ(lasts(Value::object({{"iat", now}})), 0);
  EXPECT_EQ(lasts(Value::object({{"iat", now}, {"exp", (now + 60) * 1000}})), 0);
}

TEST(Tokens, TheKeyIdChoosesAmongSeveral) {
  Value old_key = key_of("HS256");
  Value new_key = key_of("ES256");
  old_key.set("kid", "old");
  new_key.set("kid", "new");
  const Value payload = Value::object({{"sub", "hyperty://x/alice"}});
  const KeySet both = keys(Value::object({{"keys", Value::array({new_key, old_key})}}));
  EXPECT_TRUE(both.read(keys(old_key).sign(payload).take_or_throw()).ok());
  EXPECT_TRUE(both.read(both.sign(payload).take_or_throw()).ok());
  EXPECT_TRUE(both.read(keys(key_of("HS256")).sign(payload).take_or_throw()).ok()) << "no kid";
  Value unknown = key_of("HS256");
  unknown.set("kid", "older");
  EXPECT_EQ(why_not(both, keys(unknown).sign(payload).take_or_throw()), kUnsigned);
  unknown.set("kid", "new");
  EXPECT_EQ(why_not(both, keys(unknown).sign(payload).take_or_throw()), kUnsigned);
}

TEST(Tokens, WhatIsNoTokenIsRefusedWhateverItsSize) {
  const KeySet hub = keys(key_of("HS256"));
  EXPECT_EQ(why_not(hub, ""), "this hub requires a token");
  for (const std::string& token :
       {std::string("x"), std::string("."), std::string(".."), std::string("a.b"),
        std::string("....."), std::string("e30.e30.+/=="), std::string("bnVsbA.e30.AA"),
        std::string(transport::tuning::kTokenBytesMax, 'A'),
        coded(std::string(5000, '[')) + ".e30.AA"})
    EXPECT_EQ(why_not(hub, token), kNoToken) << token.substr(0, 20);
  for (const std::size_t bytes : {transport::tuning::kTokenBytesMax + 1, std::size_t{50'000'000}})
    EXPECT_TRUE(why_not(hub, std::string(bytes, '.')).starts_with("the token is too long"));
  EXPECT_EQ(why_not(hub, coded(R"({"alg":"HS256","crit":["exp"]})") + ".e30.AA"),
            "the token has an unsupported \"crit\" header");
}

TEST(Tokens, WhatIsNoKeyIsRefusedAndSaysWhy) {
  for (
      const char* jwk : {
          "null",
          "[]",
          "{}",
          R"({"keys":[]})",
          R"({"keys":{}})",
          R"({"kty":"oct"})",
          R"({"kty":"oct","k":"c2hvcnQ"})",
          R"({"kty":"RSA","n":"AQAB","e":"AQAB"})",
          R"({"kty":"EC","crv":"P-384","x":"AA","y":"AA"})",
          R"({"kty":"EC","crv":"P-256","x":"AA","y":"AA"})",
          R"({"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU"})",
          R"({"kty":"OKP","crv":"Ed25519","x":"AA"})",
          R"({"kty":"OKP","crv":"X25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})",
      }) {
    const Result<KeySet> keys = KeySet::parse(Value::parse(jwk));
    ASSERT_FALSE(keys.ok()) << jwk;
    EXPECT_EQ(keys.error().code(), Code::kMalformed);
  }
  Value other = key_of("HS256");
  other.set("alg", "RS256");
  EXPECT_FALSE(KeySet::parse(other).ok());
  Value sealing = key_of("RS256");
  sealing.set("use", "enc");
  EXPECT_FALSE(KeySet::parse(sealing).ok());
  EXPECT_TRUE(
      KeySet::parse(Value::object({{"keys", Value::array({sealing, key_of("ES256")})}})).ok())
      << "sets of identity providers hold others, too";
}

TEST(TokenVerifier, TheTokenSaysWhoSomebodyIsAndForHowLong) {
  test::TestExecutor clock;
  const KeySet hub = keys(key_of("HS256"));
  const TokenVerifier verifier(hub, clock);
  const std::int64_t now = clock.wall_ms() / 1000;
  const auto verify = [&](const Value& payload) {
    return verifier.verify(
        {.identity = "hyperty://x/mallory", .token = hub.sign(payload).take_or_throw()});
  };
  const auto who = verify(Value::object({{"sub", "hyperty://x/alice"}, {"exp", now + 60}}));
  ASSERT_TRUE(who.ok()) << who.error().message();
  EXPECT_EQ(who->identity, "hyperty://x/alice");
  EXPECT_EQ(who->until_ms, (now + 60) * 1000);
  for (const Value& payload :
       {Value::object({{"sub", "hyperty://x/alice"}, {"exp", now}}),
        Value::object({{"sub", "hyperty://x/alice"}, {"nbf", now + 31}}), Value::object()})
    EXPECT_EQ(verify(payload).error().code(), Code::kUnauthenticated) << payload;
  EXPECT_EQ(verifier.verify({.identity = "hyperty://x/alice", .token = ""}).error().code(),
            Code::kUnauthenticated);
}

}  // namespace
}  // namespace syncline::adapters

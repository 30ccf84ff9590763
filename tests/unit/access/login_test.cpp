// How a provider's claims become an identity, roles and grants.
#include "access/login.hpp"

#include <gtest/gtest.h>

#include <map>

#include "bus/address.hpp"

namespace syncline::access {
namespace {

using Strings = std::vector<std::string>;

/// The claims in `json`, with an expiry.
Value claims_in(const std::string& json) {
  Value claims = Value::parse(json);
  if (claims.is_object()) claims.set("exp", 60);
  return claims;
}

Token token_for(const std::string& section, const std::string& payload, const Policy& policy = {}) {
  const Login login = Login::parse(Value::parse(section)).take_or_throw();
  return *login.read(claims_in(payload), 0, policy).take_or_throw().token;
}

TEST(Login, ASubjectIsPercentEncoded) {
  EXPECT_EQ(*subject_identity("x.org", "auth0|12"), "hyperty://x.org/auth0%7C12");
  EXPECT_EQ(*subject_identity("x.org", "A@b *%2F"), "hyperty://x.org/A%40b%20%2A%252F");
  EXPECT_EQ(*subject_identity("x.org", "a/b"), *bus::identity_url("hyperty://x.org/a%2Fb"));
  EXPECT_EQ(*subject_identity("x.org", ".."), "hyperty://x.org/~~Li4");
  EXPECT_FALSE(subject_identity("x.org", "").ok());
  EXPECT_FALSE(subject_identity("x.org", std::string(10'000, 'a')).ok());
}

TEST(Login, NoTwoSubjectsHaveOneIdentity) {
  const Strings pieces{"a",
                       "A",
                       "/",
                       ".",
                       "%",
                       "2F",
                       "%61",
                       "*",
                       "~",
                       "~~",
                       "Li4",
                       "Lw",
                       "anonymous",
                       "?",
                       "#",
                       " ",
                       "\xff",
                       std::string(1, '\0'),
                       "hyperty://local/"};
  Strings subjects = pieces;
  for (const std::string& first : pieces)
    for (const std::string& second : pieces) {
      subjects.push_back(first + second);
      for (const std::string& third : pieces) subjects.push_back(first + second + third);
    }
  std::map<std::string, std::string> subject_by_identity;
  for (const std::string& subject : subjects) {
    const std::string identity = subject_identity("local", subject).take_or_throw();
    ASSERT_EQ(*bus::identity_url(identity), identity) << "is canonical";
    ASSERT_FALSE(is_anonymous(identity));
    ASSERT_EQ(identity.find('*'), identity.npos) << "is no glob";
    ASSERT_EQ(subject_by_identity.emplace(identity, subject).first->second, subject) << identity;
  }
}

TEST(Login, RolesComeInTheUsualShapes) {
  for (const std::string roles :
       {R"(["b", "a", "b"])", R"("a b")", R"("a, b")", R"({"a": true, "b": {}, "c": false})",
        R"([{"value": "a"}, {"name": "b"}, 7])"})
    EXPECT_EQ(token_for("{}", R"({"sub": "x", "roles": )" + roles + "}").roles, (Strings{"a", "b"}))
        << roles;
  EXPECT_EQ(token_for("{}", R"({"sub": "x", "roles": null, "groups": 7})"), Token{});
  EXPECT_EQ(token_for("{}", R"({"sub": "x", "groups": "Not Admins"})").groups,
            Strings{"Not Admins"});
}

TEST(Login, NamesInAClaimPathMayHaveDots) {
  const std::string payload = R"({"sub": "x", "roles": ["top"], "https://x.org/roles": ["a"],
      "https://x.org/app": {"roles": ["b"]}, "access": {"my": {}, "my.app": {"roles": ["c"]}}})";
  const std::string section = R"({"roles_claim":
      ["https://x.org/roles", "https://x.org/app.roles", "access.my.app.roles", "sub.x", ".", "no"]})";
  EXPECT_EQ(token_for(section, payload).roles, (Strings{"a", "b", "c"}));
}

TEST(Login, ConfiguredGrantsAddToTheTokensOwn) {
  const std::string section = R"({"domain": "X.org", "grants": [
      {"who": "*", "object": "docs/**", "role": "reader"},
      {"who": ["role:editor", "hyperty://x.org/auth0|1"], "object": "docs/*", "role": "writer"},
      {"who": "group:ops", "object": "**", "role": "admin"}]})";
  const Policy policy = *Policy::parse(Value::parse(R"({"groups": {"ops": "hyperty://x.org/c"}})"));
  const auto role = [&](const std::string& payload) {
    return role_on(token_for(section, payload, policy).grants, "yjs://local/docs/a");
  };
  EXPECT_EQ(role(R"({"sub": "b"})"), Role::kReader);
  EXPECT_EQ(role(R"({"sub": "*", "groups": ["editor"], "roles": ["ops"]})"), Role::kReader);
  EXPECT_EQ(role(R"({"sub": "b", "roles": ["editor"]})"), Role::kWriter);
  EXPECT_EQ(role(R"({"sub": "auth0|1"})"), Role::kWriter);
  EXPECT_EQ(role(R"({"sub": "c"})"), Role::kAdmin);
  EXPECT_EQ(role(R"({"sub": "b", "syncline": {"grants": [{"object": "**", "role": "owner"}]}})"),
            Role::kOwner);
}

TEST(Login, ASubjectIsAStringOrAWholeNumber) {
  for (const char* payload : {"{}", R"({"sub": 7.5})", R"({"sub": 1e20})", R"({"sub": ""})", "[]"})
    EXPECT_EQ(Login().read(claims_in(payload), 0, {}).error().code(), Code::kUnauthenticated);
  EXPECT_EQ(Login().read(claims_in(R"({"sub": 7})"), 0, {})->identity, "hyperty://local/7");
  const Login other = *Login::parse(Value::parse(R"({"subject_claim": "user.id"})"));
  EXPECT_EQ(other.read(claims_in(R"({"sub": "a", "user": {"id": 8}})"), 0, {})->identity,
            "hyperty://local/8");
  EXPECT_EQ(other.read(claims_in(R"({"sub": "a"})"), 0, {}).error().message(),
            "the token has no subject (\"user.id\")");
}

TEST(Login, EveryRequiredClaimMustHaveAnAcceptedValue) {
  const Login login = *Login::parse(
      Value::parse(R"({"required_claims": {"client_id": ["a", "b"], "verified": true}})"));
  const auto accepts = [&](const std::string& claims) {
    return login.read(claims_in(R"({"sub": "x", )" + claims + "}"), 0, {}).ok();
  };
  EXPECT_TRUE(accepts(R"("client_id": "b", "verified": true)"));
  EXPECT_TRUE(accepts(R"("client_id": ["c", "a"], "verified": true)"));
  EXPECT_FALSE(accepts(R"("client_id": "c", "verified": true)"));
  EXPECT_FALSE(accepts(R"("client_id": "a", "verified": "true")"));
  EXPECT_FALSE(accepts(R"("client_id": "a")"));
}

Strings globs_for(const std::string& object, const std::string& payload) {
  const std::string section =
      R"({"grants": [{"who": "*", "role": "writer", "object": ")" + object + "\"}]}";
  Strings globs;
  for (const Grant& grant : token_for(section, payload).grants) globs.push_back(grant.object);
  return globs;
}

TEST(Login, PlaceholdersTakeTheSubjectAndClaims) {
  EXPECT_EQ(globs_for("{sub}/**", R"({"sub": "auth0|1"})"), Strings{"yjs://local/auth0%7C1/**"});
  EXPECT_EQ(
      globs_for("comm://x.org/{claim:o.id}/{sub}", R"({"sub": 4, "o": {"id": ["b", 7, {}]}})"),
      (Strings{"comm://x.org/7/4", "comm://x.org/b/4"}));
  EXPECT_EQ(globs_for("{other}", R"({"sub": "a"})"), Strings{"yjs://local/%7Bother%7D"});
}

TEST(Login, AClaimIsNeverAGlobOrSeveralSegments) {
  const auto globs = [](const std::string& org) {
    return globs_for("orgs/{claim:org}/**", R"({"sub": "x", "org": )" + org + "}");
  };
  EXPECT_EQ(globs(R"("**")"), Strings{"yjs://local/orgs/%2A%2A/**"});
  EXPECT_EQ(globs(R"("a%2Fb")"), Strings{"yjs://local/orgs/a%252Fb/**"});
  EXPECT_EQ(globs(R"("{sub}")"), Strings{"yjs://local/orgs/%7Bsub%7D/**"});
  for (const char* org : {R"("a/b")", R"("")", "null", "true", "{}", "[]", "1.5"})
    EXPECT_EQ(globs(org), Strings{}) << org;
  std::string many = "[0";
  for (int i = 1; i <= 1000; ++i) many += "," + std::to_string(i);
  EXPECT_THROW(globs(many + "]"), Error);
}

TEST(Login, AnInvalidSettingIsNamed) {
  const std::map<std::string, std::string> cases{
      {R"({"issuer": ""})", "auth.issuer: "},
      {R"({"audience": []})", "auth.audience: "},
      {R"({"roles_claim": ["a", 1]})", "auth.roles_claim: "},
      {R"({"domain": "https://x.org"})", "auth.domain: "},
      {R"({"domain": ""})", "auth.domain: "},
      {R"({"grants": {}})", "auth.grants: "},
      {R"({"grants": ["**"]})", "auth.grants[0]: "},
      {R"({"grants": [{"who": "*", "object": "**", "role": "reader", "x": 1}]})",
       "auth.grants[0]: "},
      {R"({"grants": [{"who": "owner", "object": "**", "role": "reader"}]})",
       "auth.grants[0].who: "},
      {R"({"grants": [{"who": "*", "object": "", "role": "reader"}]})", "auth.grants[0].object: "},
      {R"({"grants": [{"who": "*", "object": "a/{claim:}", "role": "reader"}]})",
       "auth.grants[0].object: "},
      {R"({"grants": [{"who": "*", "object": "comm://{sub}/a", "role": "reader"}]})",
       "auth.grants[0].object: "},
      {R"({"required_claims": {"a": []}})", "auth.required_claims.a: "},
      {R"({"subject_claim": ""})", "auth.subject_claim: "},
      {R"({"audiences": "a"})", "auth: unknown field \"audiences\""}};
  for (const auto& [section, start] : cases) {
    const Result<Login> login = Login::parse(Value::parse(section));
    ASSERT_FALSE(login.ok()) << section;
    EXPECT_TRUE(login.error().message().starts_with(start)) << login.error().message();
  }
}

}  // namespace
}  // namespace syncline::access

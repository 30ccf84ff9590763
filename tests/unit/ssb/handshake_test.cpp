// The secret handshake against the vectors of npm's test-secret-handshake.
#include "ssb/handshake.hpp"

#include <map>

#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

Bytes hex_at(const Value& state, std::initializer_list<const char*> path) {
  const Value* value = &state;
  for (const char* name : path) value = value->find(name);
  return from_hex(value->string());
}

HandshakeOptions options_from(const Value& state, bool client) {
  HandshakeOptions options{
      .network_key = to_array<32>(hex_at(state, {"app_key"})),
      .keys = sodium().key_pair(to_array<32>(hex_at(state, {"local", "secretKey"}))),
      .one_time_secret = to_array<32>(hex_at(state, {"local", "kx_sk"}))};
  if (client) options.server = to_array<32>(hex_at(state, {"remote", "publicKey"}));
  return options;
}

Bytes hello_from(const Value& state, const char* side) {
  Bytes hello = hex_at(state, {side, "app_mac"});
  const Bytes key = hex_at(state, {side, "kx_pk"});
  hello.insert(hello.end(), key.begin(), key.end());
  return hello;
}

/// Checks the step that one vector records, from a handshake brought to that step.
bool check_vector(const std::string& name, const Value::Array& args, const Value* result) {
  const bool client = name.starts_with("client");
  if (name != "createChallenge" && name != "clientCreateAuth" && name != "serverVerifyAuth" &&
      name != "clientVerifyAccept")
    return false;
  const Value& state = args.at(0);
  if (name == "createChallenge") {
    HandshakeOptions options = options_from(state, false);
    options.server.emplace();
    EXPECT_EQ(Handshake(sodium(), options).opening(), from_hex(result->string()));
    return true;
  }
  Handshake handshake(sodium(), options_from(state, client));
  const Bytes answer = handshake.receive(hello_from(state, "remote")).take_or_throw();
  if (name == "clientCreateAuth") {
    EXPECT_EQ(answer, from_hex(result->string()));
    return true;
  }
  const bool valid = result != nullptr && result->is_object();
  EXPECT_EQ(handshake.receive(from_hex(args.at(1).string())).ok(), valid);
  if (valid) {
    EXPECT_EQ(handshake.outcome().peer, to_array<32>(hex_at(*result, {"remote", "publicKey"})));
  }
  return true;
}

TEST(SecretHandshake, MatchesThePublishedVectors) {
  std::map<std::string, int> checked;
  for (const Value& row : published_vectors("test-secret-handshake").items()) {
    const std::string& name = row.find("name")->string();
    SCOPED_TRACE(row.to_json());
    if (check_vector(name, row.find("args")->items(), row.find("result"))) ++checked[name];
  }
  EXPECT_EQ(checked.size(), 4U);
  for (const auto& [name, count] : checked) EXPECT_GE(count, 5) << name;
}

TEST(SecretHandshake, AnyAlteredMessageEndsIt) {
  for (int altered = 0; altered <= 4; ++altered) {
    Handshake client(sodium(), {.keys = keys_of("client"),
                                .one_time_secret = sodium().random<Key>(),
                                .server = keys_of("server").public_key});
    Handshake server(sodium(),
                     {.keys = keys_of("server"), .one_time_secret = sodium().random<Key>()});
    Bytes message = client.opening();
    int step = 0;
    for (; step < 4; ++step) {
      if (step == altered) message[40] ^= 1;
      Result<Bytes> answer = (step % 2 == 0 ? server : client).receive(message);
      if (!answer.ok()) break;
      message = std::move(*answer);
    }
    ASSERT_EQ(step, altered);
    if (step < 4) continue;
    EXPECT_EQ(client.outcome().send, server.outcome().receive);
    EXPECT_EQ(client.outcome().receive, server.outcome().send);
    EXPECT_NE(client.outcome().send.key, client.outcome().receive.key);
  }
}

}  // namespace
}  // namespace syncline::ssb::test

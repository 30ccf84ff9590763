// Sessions on a host that asks for tokens: what each grant lets them see and do, and how they end.
#include <gtest/gtest.h>

#include <map>

#include "access/claims.hpp"
#include "encoding/base64.hpp"
#include "hyperties.hpp"
#include "raw_client.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

using access::Role;
using std::chrono::seconds;
using test::RawClient;

/// Tokens by their text.
class ListVerifier final : public access::Verifier {
 public:
  Result<access::Verified> verify(const access::Claim& claim) const override {
    const auto found = known.find(claim.token);
    if (found == known.end()) return Error(Code::kUnauthenticated, "no such token");
    return found->second;
  }
  std::map<std::string, access::Verified> known;
};

class TokensTest : public ::testing::Test {
 protected:
  /// A token that lasts for `lasts`, or for ever.
  std::string token(const std::string& identity, std::vector<access::Grant> grants,
                    std::optional<Duration> lasts = std::nullopt,
                    std::vector<std::string> groups = {}) {
    access::Verified who{.identity = identity,
                         .token = std::make_shared<const access::Token>(
                             access::Token{std::move(grants), std::move(groups), {}})};
    if (lasts)
      who.until_ms = executor_.wall_ms() +
                     std::chrono::duration_cast<std::chrono::milliseconds>(*lasts).count();
    const std::string text =
        "head." + encoding::to_base64url(view_of(access::write_claims(who, 0).to_json())) + "." +
        std::to_string(verifier_.known.size());
    who.proof = text;
    verifier_.known.emplace(text, std::move(who));
    return text;
  }
  std::unique_ptr<RawClient> client(const std::string& with) {
    auto made = std::make_unique<RawClient>(executor_, connector_);
    made->say(bus::Hello{.request = 1, .token = with});
    EXPECT_TRUE(made->take<bus::Welcome>());
    return made;
  }
  std::unique_ptr<RawClient> client(const std::string& identity, Role role,
                                    const std::string& glob = "**") {
    return client(token(identity, {{glob, role}}));
  }

  /// The code of the answer; kInternal for a yes.
  template <typename M>
  Code ask(RawClient& who, M request) {
    request.request = ++last_request_;
    who.say(request);
    for (;;) {
      if (who.heard.empty()) return Code::kTimeout;
      const bus::Body body = std::move(who.heard.front());
      who.heard.pop_front();
      if (bus::request_of(body) != last_request_ || std::holds_alternative<bus::Provisional>(body))
        continue;
      const auto* refused = std::get_if<bus::Refused>(&body);
      last_refusal_ = refused != nullptr ? *refused : bus::Refused{};
      return refused != nullptr ? refused->code : kYes;
    }
  }
  Code create(RawClient& who, Value access = "owner", const std::string& url = kBoard) {
    return ask(who, bus::Create{.url = url, .nonce = "n", .access = std::move(access)});
  }
  Code write(RawClient& who) {
    return ask(who, bus::Edit{.url = kBoard, .ops = {{"set", "/x", 1}}});
  }
  Code read(RawClient& who) { return ask(who, bus::Read{.url = kBoard}); }
  std::vector<std::string> list(RawClient& who) {
    who.heard.clear();
    who.say(bus::List{.request = ++last_request_, .glob = {}, .after = {}});
    std::vector<std::string> urls;
    if (const auto entries = who.take<bus::Entries>())
      for (const bus::Entry& entry : entries->entries) urls.push_back(entry.url);
    return urls;
  }

  /// No answer has this code.
  static constexpr Code kYes = Code{};

  test::TestExecutor executor_;
  test::CountingRandom random_;
  storage::MemoryStorage storage_{executor_};
  ListVerifier verifier_;
  host::Host host_{executor_, executor_, random_, storage_, {.verifier = &verifier_}};
  host::LoopbackConnector connector_{executor_, host_};
  bus::RequestId last_request_ = 1;
  bus::Refused last_refusal_;
};

TEST_F(TokensTest, WithoutAValidOneNobodyIsLetIn) {
  for (const char* with : {"", "forged"}) {
    RawClient mallory(executor_, connector_);
    mallory.say(bus::Hello{.request = 1, .token = with, .identity = kAlice});
    const auto refused = mallory.take<bus::Refused>();
    ASSERT_TRUE(refused);
    EXPECT_EQ(refused->code, Code::kUnauthenticated);
    ASSERT_TRUE(mallory.closed);
    EXPECT_EQ(mallory.closed->code, 4401);
  }
}

TEST_F(TokensTest, TheIdentityIsTheTokens) {
  RawClient who(executor_, connector_);
  who.say(
      bus::Hello{.request = 1, .token = token(kBob, {{"**", Role::kWriter}}), .identity = kAlice});
  EXPECT_EQ(who.take<bus::Welcome>()->identity, kBob);
}

TEST_F(TokensTest, AReaderOnlyReadsWhateverTheRulesAllow) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice, "open"), kYes);
  const auto bob = client(kBob, Role::kReader);
  EXPECT_EQ(read(*bob), kYes);
  EXPECT_EQ(write(*bob), Code::kDenied);
  EXPECT_EQ(last_refusal_.rule, "grant");
  EXPECT_EQ(create(*bob, "open", "comm://example.org/other"), Code::kDenied);
  const auto again = client(kAlice, Role::kReader);
  EXPECT_EQ(write(*again), Code::kDenied) << "an owner, too";
}

TEST_F(TokensTest, AWriterDoesWhatTheRulesAllow) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice), kYes);
  EXPECT_EQ(write(*alice), kYes);
  const auto bob = client(kBob, Role::kWriter);
  EXPECT_EQ(read(*bob), kYes);
  EXPECT_EQ(write(*bob), Code::kDenied);
}

TEST_F(TokensTest, AnOwnerByGrantActsAsTheOwner) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice, "private"), kYes);
  EXPECT_EQ(read(*client(kCarol, Role::kWriter)), Code::kDenied);
  const auto bob = client(kBob, Role::kOwner);
  EXPECT_EQ(read(*bob), kYes);
  EXPECT_EQ(write(*bob), kYes);
  EXPECT_EQ(ask(*bob, bus::TakeOver{.url = kBoard}), Code::kDenied) << "nobody offered it";
  EXPECT_EQ(ask(*bob, bus::SetAccess{.url = kBoard, .access = "open"}), kYes);
}

TEST_F(TokensTest, AnAdministratorMayDoEverythingAndCannotBeKicked) {
  const auto alice = client(kAlice, Role::kWriter);
  const Value nobody = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": "administer", "who": "owner"}]})");
  ASSERT_EQ(create(*alice, nobody), kYes);
  const auto bob = client(kBob, Role::kAdmin);
  EXPECT_EQ(write(*bob), kYes);
  EXPECT_EQ(ask(*alice, bus::Kick{.url = kBoard, .identity = kBob}), kYes);
  EXPECT_EQ(read(*bob), kYes);
  EXPECT_EQ(ask(*bob, bus::Delete{.url = kBoard}), kYes);
}

TEST_F(TokensTest, WhatNoGrantCoversDoesNotExist) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice, "open"), kYes);
  const auto bob = client(kBob, Role::kAdmin, "comm://example.org/bobs/**");
  const std::string nothing = "comm://example.org/none";
  const auto same = [&](auto request) {
    request.url = kBoard;
    const Code there = ask(*bob, request);
    const bus::Refused answer = last_refusal_;
    request.url = nothing;
    EXPECT_EQ(ask(*bob, request), there);
    EXPECT_EQ(answer.reason, last_refusal_.reason);
    EXPECT_EQ(answer.rule, "grant");
    EXPECT_EQ(last_refusal_.rule, "grant");
    EXPECT_EQ(answer.message, "there is no object at " + std::string(kBoard));
    EXPECT_EQ(last_refusal_.message, "there is no object at " + nothing);
    return there;
  };
  EXPECT_EQ(same(bus::Read{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Describe{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Subscribe{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Edit{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Delete{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Execute{}), Code::kNotFound);
  EXPECT_EQ(same(bus::Decline{.what = "invitation"}), Code::kNotFound);
  EXPECT_EQ(list(*bob), std::vector<std::string>{});
  EXPECT_EQ(list(*alice), std::vector<std::string>{kBoard});
  EXPECT_EQ(create(*bob), Code::kDenied) << "and not 409";
  EXPECT_EQ(create(*bob, "open", nothing), Code::kDenied);
  ASSERT_EQ(ask(*alice, bus::Delete{.url = kBoard}), kYes);
  EXPECT_EQ(same(bus::Read{}), Code::kNotFound) << "and not 410";
  EXPECT_EQ(ask(*alice, bus::Read{.url = nothing}), Code::kNotFound);
  EXPECT_EQ(last_refusal_.rule, "") << "her grant covers it";
}

/// Alice's grant for the board comes and goes with her tokens.
class LostGrantTest : public TokensTest {
 protected:
  void start(Options options) {
    options.link.url = "loopback:";
    options.link.identity = kAlice;
    options.link.new_token = [this](const TokenAnswer& answer) {
      answer(token(kAlice, {{has_grant_ ? "**" : "comm://example.org/other/**", Role::kWriter}}));
    };
    syncer_.reset();
    syncer_ = std::make_unique<Syncer>(executor_, executor_, random_, connector_, options);
    subscriptions_ = 0;
    syncer_->trace_messages([this](bool, std::string_view message, const std::string&) {
      if (message == "subscribe") ++subscriptions_;
    });
    executor_.advance(seconds(1));
  }
  void start_with_file() { start({.storage = &file_, .load_on_demand = true}); }
  DataObject open() {
    std::optional<DataObject> board;
    syncer_->copies().open(kBoard, {{"x", 0}}, {},
                           [&](Result<Object> one) { board.emplace(*one); });
    executor_.advance(seconds(1));
    return board.value();
  }
  void set_grant(bool has_grant) {
    has_grant_ = has_grant;
    syncer_->reconnect([](const Result<void>&) {});
    executor_.advance(seconds(1));
  }
  std::string flush() {
    std::string reason = "no answer";
    syncer_->flush([&](const Result<void>& one) { reason = one.ok() ? "" : one.error().reason(); });
    executor_.advance(seconds(1));
    return reason;
  }
  bool may_sign_out() {
    syncer_->sign_out().prepare(seconds(5), [](const Result<void>&) {});
    executor_.advance(seconds(1));
    return syncer_->sign_out().take_losses().require_none().ok();
  }

  bool has_grant_ = true;
  int subscriptions_ = 0;
  storage::MemoryStorage file_{executor_};
  std::unique_ptr<Syncer> syncer_;
};

TEST_F(LostGrantTest, ACopyWithoutEditsRests) {
  start_with_file();
  const DataObject board = open();
  set_grant(false);
  EXPECT_FALSE(board.may_write() || board.ended());
  const int asked = subscriptions_;
  executor_.advance(seconds(600));
  EXPECT_EQ(subscriptions_, asked);
  EXPECT_EQ(flush(), "");
  start_with_file();
  EXPECT_EQ(subscriptions_, 0);
  EXPECT_TRUE(may_sign_out());
  EXPECT_FALSE(open().may_write());
}

TEST_F(LostGrantTest, EditsWaitForTheGrantAndBlockASignOut) {
  start_with_file();
  const DataObject board = open();
  set_grant(false);
  board["x"] = 1;
  EXPECT_EQ(flush(), "not_found");
  start_with_file();
  EXPECT_FALSE(may_sign_out());
  set_grant(true);
  EXPECT_TRUE(syncer_->unacknowledged().empty() && syncer_->rejected_work().list().empty());
  EXPECT_TRUE(open().may_write());
  start({});
  EXPECT_EQ(open()["x"], 1);
}

TEST_F(LostGrantTest, ACopyWithoutADataFileStaysOpenToo) {
  start({});
  const DataObject board = open();
  set_grant(false);
  EXPECT_FALSE(board.ended());
  set_grant(true);
  EXPECT_TRUE(board.may_write());
}

TEST_F(TokensTest, NobodyIsToldOfAnObjectThatDoesNotExistForThem) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice, "private"), kYes);
  const auto sees = client(kBob, Role::kReader);
  const auto blind = client(kBob, Role::kReader, "comm://example.org/bobs/**");
  ASSERT_EQ(ask(*alice, bus::Invite{.url = kBoard, .identity = kBob}), kYes);
  EXPECT_TRUE(sees->take<bus::Invitation>());
  EXPECT_FALSE(blind->take<bus::Invitation>());
  EXPECT_FALSE(client(kBob, Role::kReader, "comm://else/**")->take<bus::Invitation>());
  EXPECT_TRUE(client(kBob, Role::kReader)->take<bus::Invitation>()) << "at a later hello";
}

TEST_F(TokensTest, GroupsOfATokenCount) {
  const auto alice = client(kAlice, Role::kWriter);
  const Value staff = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "write"], "who": "group:staff"}]})");
  ASSERT_EQ(create(*alice, staff), kYes);
  EXPECT_EQ(write(*client(kBob, Role::kWriter)), Code::kDenied);
  EXPECT_EQ(write(*client(token(kBob, {{"**", Role::kWriter}}, std::nullopt, {"staff"}))), kYes);
}

TEST_F(TokensTest, ASessionEndsWithItsToken) {
  const auto alice = client(token(kAlice, {{"**", Role::kWriter}}, seconds(60)));
  ASSERT_EQ(create(*alice), kYes);
  executor_.advance(seconds(59));
  EXPECT_EQ(write(*alice), kYes);
  executor_.advance(seconds(1));
  ASSERT_TRUE(alice->closed);
  EXPECT_EQ(alice->closed->code, 4401);
  EXPECT_EQ(host_.sessions(), 0u);
}

TEST_F(TokensTest, ARevokedTokenEndsItsSessions) {
  const std::string hers = token(kAlice, {{"**", Role::kWriter}});
  const auto alice = client(hers);
  const auto bob = client(kBob, Role::kWriter);
  verifier_.known.erase(hers);
  host_.verify_again();
  executor_.run();
  ASSERT_TRUE(alice->closed);
  EXPECT_EQ(alice->closed->code, 4401);
  EXPECT_FALSE(bob->closed);
}

TEST_F(TokensTest, ALongTokenEndsTooAndOneWithoutAnEndDoesNot) {
  const auto month = client(token(kAlice, {{"**", Role::kWriter}}, seconds(30 * 24 * 3600)));
  const auto always = client(kBob, Role::kWriter);
  executor_.advance(seconds(30 * 24 * 3600 - 1));
  EXPECT_FALSE(month->closed);
  executor_.advance(seconds(1));
  EXPECT_TRUE(month->closed);
  EXPECT_FALSE(always->closed);
}

TEST_F(TokensTest, ANewTokenKeepsASessionAlive) {
  const std::vector<access::Grant> grants{{"**", Role::kWriter}};
  const auto alice = client(token(kAlice, grants, seconds(60)));
  ASSERT_EQ(create(*alice), kYes);
  executor_.advance(seconds(50));
  alice->say(bus::Hello{.request = 1, .token = token(kAlice, grants, seconds(60))});
  const auto welcome = alice->take<bus::Welcome>();
  ASSERT_TRUE(welcome);
  EXPECT_EQ(*welcome->limits.find("token_ms"), Value(60'000));
  executor_.advance(seconds(50));
  EXPECT_EQ(write(*alice), kYes);

  alice->say(bus::Hello{.request = 1, .token = "forged"});
  EXPECT_EQ(alice->take<bus::Refused>()->code, Code::kUnauthenticated);
  alice->say(bus::Hello{.request = 1, .token = token(kBob, grants)});
  EXPECT_EQ(alice->take<bus::Refused>()->reason, "other_identity");
  EXPECT_FALSE(alice->closed) << "the old one is still good";
  executor_.advance(seconds(10));
  EXPECT_EQ(alice->closed->code, 4401);
}

TEST_F(TokensTest, ATokenWithOtherRightsBeginsANewSession) {
  const auto alice = client(kAlice, Role::kAdmin);
  alice->say(bus::Hello{.request = 1, .token = token(kAlice, {{"**", Role::kReader}})});
  ASSERT_TRUE(alice->closed);
  EXPECT_EQ(alice->closed->code, transport::kCloseRestart) << "come back";
}

TEST_F(TokensTest, ASyncerRenewsItsTokenAndStaysConnected) {
  int asked = 0;
  int connected = 0;
  Syncer syncer(
      executor_, executor_, random_, connector_,
      {.link = {.url = "loopback:",
                .identity = kAlice,
                .token = {},
                .new_token =
                    [&](const TokenAnswer& answer) {
                      ++asked;
                      return answer(token(kAlice, {{"**", Role::kWriter}}, seconds(120)));
                    }},
       .hooks = {.on_connection = [&](const Error* down) { connected += down == nullptr; }}});
  for (int i = 0; i < 600; ++i) executor_.advance(seconds(1));
  EXPECT_TRUE(syncer.connected());
  EXPECT_EQ(connected, 1);
  EXPECT_GE(asked, 6);
  EXPECT_LE(asked, 10);
}

TEST_F(TokensTest, ASyncerWithoutANewTokenComesBackWithOne) {
  bool offline = false;
  Syncer syncer(executor_, executor_, random_, connector_,
                {.link = {.url = "loopback:",
                          .identity = kAlice,
                          .token = {},
                          .new_token = [&](const TokenAnswer& answer) {
                            if (offline)
                              return answer(Error(Code::kUnavailable, "the issuer is away"));
                            return answer(token(kAlice, {{"**", Role::kWriter}}, seconds(60)));
                          }}});
  executor_.advance(seconds(1));
  ASSERT_TRUE(syncer.connected());
  offline = true;
  executor_.advance(seconds(70));
  EXPECT_FALSE(syncer.connected());
  offline = false;
  executor_.advance(seconds(15));
  EXPECT_TRUE(syncer.connected());
}

TEST_F(TokensTest, ReconnectWaitsForATokenThatWasRequestedAfterIt) {
  std::vector<TokenAnswer> requests;
  std::vector<Code> results;
  Syncer syncer(
      executor_, executor_, random_, connector_,
      {.link = {.url = "loopback:",
                .identity = kAlice,
                .token = {},
                .new_token = [&](const TokenAnswer& answer) { requests.push_back(answer); }}});
  const auto reconnect = [&] {
    syncer.reconnect([&](const Result<void>& done) {
      results.push_back(done.ok() ? kYes : done.error().code());
    });
    executor_.advance(seconds(1));
  };
  const auto answer = [&](Role role) {
    const TokenAnswer last = requests.back();
    last(token(kAlice, {{"**", role}}));
    executor_.advance(seconds(1));
  };
  executor_.advance(seconds(1));
  reconnect();
  answer(Role::kReader);
  EXPECT_TRUE(syncer.connected() && results.empty());
  answer(Role::kWriter);
  EXPECT_TRUE(!syncer.connected() && results.empty()) << "the host ends it for the other grant";
  answer(Role::kWriter);
  EXPECT_EQ(results, std::vector{kYes});

  reconnect();
  for (Duration waited{0}; waited < tuning::kTokenTimeout; waited += seconds(1))
    executor_.advance(seconds(1));
  reconnect();
  answer(Role::kWriter);
  EXPECT_EQ(results, (std::vector{kYes, Code::kTimeout, kYes}));
  EXPECT_EQ(requests.size(), 5U);
}

// One old token at the first connection was the end.
TEST_F(TokensTest, ASyncerWhoseFirstTokenIsOldAsksForAnother) {
  int asked = 0;
  Syncer syncer(executor_, executor_, random_, connector_,
                {.link = {.url = "loopback:",
                          .identity = kAlice,
                          .token = {},
                          .new_token = [&](const TokenAnswer& answer) {
                            if (++asked == 1) return answer(std::string("an old one"));
                            return answer(token(kAlice, {{"**", Role::kWriter}}));
                          }}});
  executor_.advance(seconds(15));
  EXPECT_TRUE(syncer.connected());
}

TEST_F(TokensTest, WhoeverWaitsHearsThatTheTokenIsGoodNoMore) {
  const std::string once = token(kAlice, {{"**", Role::kWriter}}, seconds(60));
  Syncer syncer(executor_, executor_, random_, connector_,
                {.link = {.url = "loopback:", .identity = kAlice, .token = once}});
  executor_.advance(seconds(1));
  ASSERT_TRUE(syncer.connected());
  verifier_.known.clear();
  executor_.advance(seconds(90));
  std::optional<Code> code;
  syncer.copies().subscribe(kBoard,
                            [&](const Result<Object>& object) { code = object.error().code(); });
  executor_.advance(seconds(1));
  EXPECT_EQ(code, Code::kUnauthenticated);
}

// Its own syncer threw at writes that the room takes.
TEST_F(TokensTest, WhoActsAsTheOwnerByAGrantWritesWhatTheOwnerMay) {
  const auto alice = client(kAlice, Role::kWriter);
  ASSERT_EQ(create(*alice, Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": ["*"]},
      {"effect": "allow", "actions": ["write"], "who": ["*"], "path": "/notes"},
      {"effect": "allow", "actions": ["write"], "who": ["owner"], "path": "/title"}]})")),
            kYes);
  Syncer bob(
      executor_, executor_, random_, connector_,
      {.link = {
           .url = "loopback:", .identity = kBob, .token = token(kBob, {{"**", Role::kOwner}})}});
  std::optional<DataObject> board;
  bob.copies().subscribe(kBoard, [&](const Result<Object>& object) { board.emplace(*object); });
  executor_.advance(seconds(1));
  EXPECT_NO_THROW(board.value()["title"] = "Plan");
  EXPECT_THROW(board.value()["other"] = 1, Error);
  executor_.advance(seconds(1));
  EXPECT_EQ(board.value()["title"].get(), Value("Plan"));
}

TEST_F(TokensTest, ASyncerIsToldThatItsTokenIsSomebodyElses) {
  std::string why;
  Syncer syncer(
      executor_, executor_, random_, connector_,
      {.link = {.url = "loopback:", .identity = kAlice, .token = token(kBob, {})},
       .hooks = {.on_connection = [&](const Error* down) { why = down ? down->message() : ""; }}});
  executor_.advance(seconds(1));
  EXPECT_EQ(why, "the token is hyperty://example.org/bob's, not hyperty://example.org/alice's");
}

}  // namespace
}  // namespace syncline::sync

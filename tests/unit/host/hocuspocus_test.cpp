// Hocuspocus' clients in front of a host, frame by frame.
#include "host/hocuspocus.hpp"

#include <gtest/gtest.h>

#include "host/tuning.hpp"
#include "host/y_protocol.hpp"
#include "transport/loopback.hpp"
#include "unit/sync/hyperties.hpp"

namespace syncline::host {

using namespace sync;  // the fixtures

namespace {

using namespace std::string_literals;

/// Lets `alice` and `reader` in.
class TwoTokens final : public access::Verifier {
 public:
  Result<access::Verified> verify(const access::Claim& claim) const override {
    const bool reads = claim.token == "reader";
    if (!reads && claim.token != "alice") return Error(Code::kUnauthenticated, "no");
    return access::Verified{
        .identity = reads ? kBob : kAlice,
        .token = std::make_shared<const access::Token>(access::Token{
            {{"**", reads ? access::Role::kReader : access::Role::kWriter}}, {}, {}})};
  }
};

class HocuspocusTest : public ::testing::Test, private transport::ConnectionEvents {
 protected:
  HocuspocusTest() {
    auto [here, there] = transport::make_loopback(executor_, executor_);
    connection_ = std::move(here);
    connection_->set_events(this);
    host_.accept_hocuspocus(std::move(there), {});
  }

  /// What comes back, frame by frame.
  std::vector<std::string> say(const std::string& frame) {
    heard_.clear();
    connection_->send(share({frame.begin(), frame.end()}));
    executor_.advance(std::chrono::milliseconds(1));
    return heard_;
  }

  void on_message(ByteView message) override { heard_.emplace_back(text_of(message)); }
  void on_drained() override {}
  void on_closed(const transport::Close& close) override { closed_ = close.code; }

  test::TestExecutor executor_;
  test::CountingRandom random_;
  storage::MemoryStorage storage_{executor_};
  TwoTokens verifier_;
  Host host_{executor_, executor_, random_, storage_, {.verifier = &verifier_}};
  std::unique_ptr<transport::Connection> connection_;
  std::vector<std::string> heard_;
  int closed_ = 0;
};

using Frames = std::vector<std::string>;
const std::string kStep1 = "\1D\0\0\1\0"s;
const std::string kWriter = "\1D\2\2\12read-write"s;
const std::string kReader = "\1D\2\2\10readonly"s;
const std::string kStored = "\1D\10\1"s;
const std::string kRefused = "\1D\10\0"s;

/// Bob's provider, at an object of alice's named D.
class HocuspocusRulesTest : public HypertiesTest, private transport::ConnectionEvents {
 protected:
  void create(const Value& access) {
    ASSERT_TRUE(ask<Object>([&](auto done) {
                  alice_->syncer->copies().create(
                      kUrl, Value::parse(R"({"locked": 1, "list": ["a"], "free": {}})"),
                      {.access = access}, done);
                }).ok());
    auto [here, there] = transport::make_loopback(executor_, executor_);
    connection_ = std::move(here);
    connection_->set_events(this);
    host_.accept_hocuspocus(std::move(there), {.identity = kBob});
  }
  /// Lets the provider in; returns what it is told of its rights.
  std::string begin() {
    say("\1D\2\0\0"s);
    const Frames heard = say(kStep1);
    return heard.empty() ? "nothing" : heard.front();
  }
  Frames say(const std::string& frame) {
    heard_.clear();
    connection_->send(share({frame.begin(), frame.end()}));
    settle();
    return heard_;
  }
  /// Says what bob's copy does, live or as step 2.
  Frames write(const std::function<void(crdt::Map&)>& change, y::Sync step = y::Sync::kUpdate) {
    const crdt::StateVector before = copy_.state_vector();
    crdt::Map data(**copy_.root("data", crdt::TypeKind::kMap));
    change(data);
    return say("\1D" +
               std::string(text_of(y::encode_sync(step, copy_.encode_state_as_update_v1(before)))));
  }
  void set_access(const char* access) {
    heard_.clear();
    EXPECT_TRUE(
        done([&](auto then) { alice_->syncer->calls().set_access(kUrl, access, 0, then); }).ok());
  }

  void on_message(ByteView message) override {
    heard_.emplace_back(text_of(message));
    encoding::Reader reader(message);
    reader.var_string();
    const auto frame = y::decode(message.last(reader.left()));
    const auto* sync = frame.ok() ? std::get_if<y::SyncFrame>(&*frame) : nullptr;
    if (sync == nullptr || sync->step == y::Sync::kStep1) return;
    EXPECT_TRUE(copy_.apply_update_v1(sync->payload).ok());
  }
  void on_drained() override {}
  void on_closed(const transport::Close&) override { ADD_FAILURE() << "the connection goes on"; }

  static constexpr const char* kUrl = "yjs://local/D";
  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  crdt::Doc copy_{{.client = 5}};
  std::vector<std::string> heard_;
  std::unique_ptr<transport::Connection> connection_;
};

const char* const kByPath = R"({"rules": [
    {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
    {"effect": "allow", "actions": "write", "who": "*", "path": "/free"}]})";

TEST_F(HocuspocusRulesTest, ARefusedEntryEndsTheDocumentSinceTheCopyWouldStayWrong) {
  create(Value::parse(kByPath));
  EXPECT_EQ(begin(), kWriter);
  const Frames heard = write([](crdt::Map& data) { data.set("locked", Value(2)); });
  ASSERT_GE(heard.size(), 2U);
  EXPECT_EQ(heard.front(), kRefused);
  EXPECT_TRUE(heard.back().starts_with("\1D\7"s)) << heard.back();
  EXPECT_NE(heard.back().find("/locked"), std::string::npos) << heard.back();
}

TEST_F(HocuspocusRulesTest, WhatDeletionsPutRightEndsNothing) {
  create(Value::parse(kByPath));
  begin();
  const auto list_in = [](const crdt::Map& data) {
    return crdt::Array(*std::get<crdt::SharedType*>(*data.get("list")));
  };
  const Frames heard =
      write([&](crdt::Map& data) { EXPECT_TRUE(list_in(data).insert(1, {Value("b")}).ok()); });
  EXPECT_EQ(heard.front(), kRefused);
  EXPECT_EQ(list_in(crdt::Map(**copy_.root("data", crdt::TypeKind::kMap))).size(), 1U)
      << "it was told to delete it";
  const auto change_free = [](crdt::Map& all) {
    const auto free = all.get("free");
    crdt::Map(*std::get<crdt::SharedType*>(*free)).set("n", Value(1));
  };
  EXPECT_EQ(write(change_free), Frames{kStored});
}

TEST_F(HocuspocusRulesTest, WhoMayOnlyReadIsToldSoByWhateverSaysIt) {
  create("owner");
  EXPECT_EQ(begin(), kReader);
  EXPECT_EQ(write([](crdt::Map& data) { data.set("a", Value(1)); }), Frames{kRefused});
  EXPECT_EQ(write([](crdt::Map& data) { data.set("b", Value(1)); }, y::Sync::kStep2),
            Frames{kRefused})
      << "what was written offline, too";
  set_access("open");
  ASSERT_EQ(heard_.size(), 2U);
  EXPECT_EQ(heard_.front(), kWriter) << "and step 1 asks for what it has";
  set_access("owner");
  EXPECT_EQ(heard_, Frames{kReader});
}

TEST_F(HocuspocusRulesTest, WhoMayNotReadIsDenied) {
  create("private");
  EXPECT_TRUE(begin().starts_with("\1D\2\1"s));
}

TEST_F(HocuspocusTest, SpeaksAsItsServerDoes) {
  EXPECT_EQ(say("\1D\2\0\5alice\0054.8.0"s), Frames{});
  EXPECT_EQ(say(kStep1), (Frames{kWriter, kStep1, "\1D\0\1\2\0\0"s}));
  EXPECT_EQ(say("\1D\0\1\2\0\0"s), (Frames{"\1D\10\1"s})) << "stored";
  EXPECT_EQ(say("\11"s), (Frames{"\12"s})) << "ping";
  EXPECT_EQ(say("\12"s), Frames{});
  EXPECT_EQ(say("\1D\7"s), Frames{}) << "the client leaves the document";
  EXPECT_EQ(say(kStep1), Frames{}) << "it waits for the token";
  EXPECT_EQ(say("\1D\2\0\6reader"s).at(0), kReader) << "and comes back";
  EXPECT_EQ(closed_, 0);
}

TEST_F(HocuspocusTest, WhoIsDeniedMayTryAgain) {
  EXPECT_EQ(say("\1D\2\0\6forged"s), (Frames{"\1D\2\1\2no"s}));
  EXPECT_EQ(say(kStep1), Frames{});
  EXPECT_EQ(say("\0\2\0\5alice"s).size(), 1U) << "no name";
  EXPECT_EQ(say("\1D\2\0\5alice"s), Frames{});
  EXPECT_EQ(say(kStep1).front(), kWriter);
  EXPECT_EQ(closed_, 0);
}

TEST_F(HocuspocusTest, AnswersEveryStep1WithItsOwnSoThatForceSyncSettles) {
  say("\1D\2\0\5alice"s);
  say(kStep1);
  EXPECT_EQ(say(kStep1), (Frames{kStep1, "\1D\0\1\2\0\0"s}));
}

TEST_F(HocuspocusTest, RejectsAnInvalidNewTokenAndKeepsTheOldOne) {
  say("\1D\2\0\5alice"s);
  say(kStep1);
  EXPECT_EQ(say("\1D\2\0\6forged"s), Frames{"\1D\2\1\2no"s});
  EXPECT_EQ(say("\1D\2\0\5alice"s), Frames{kWriter});
  EXPECT_EQ(closed_, 0);
  say("\1D\2\0\6reader"s);
  EXPECT_EQ(closed_, transport::kCloseRestart) << "another identity";
}

TEST_F(HocuspocusTest, KeepsUpdatesThatArriveBeforeTheToken) {
  EXPECT_EQ(say("\1D\0\2\2\0\0"s), Frames{});
  say("\1D\2\0\5alice"s);
  EXPECT_EQ(say(kStep1).back(), kStored);
}

TEST_F(HocuspocusTest, DeniesADocumentWhoseTokenNeverComes) {
  say(kStep1);
  executor_.advance(tuning::kHelloTimeout);
  ASSERT_EQ(heard_.size(), 1U);
  EXPECT_TRUE(heard_[0].starts_with("\1D\2\1"s));
}

TEST_F(HocuspocusTest, AnswersUpdatesForAClosedDocument) {
  say("\1D\2\0\5alice"s);
  say(kStep1);
  const Frames notice = say("\1D\0\7"s);
  EXPECT_EQ(say("\1D\0\2\2\0\0"s), Frames{kRefused});
  executor_.advance(tuning::kRepeatNotice);
  EXPECT_EQ(say("\1D\0\2\2\0\0"s), (Frames{kRefused, notice.at(0)}));
}

TEST_F(HocuspocusRulesTest, OpensADocumentWithoutATokenIfTheHubNeedsNone) {
  create("open");
  EXPECT_EQ(say(kStep1).at(0), kWriter);
  EXPECT_EQ(write([](crdt::Map& data) { data.set("a", Value(1)); }), Frames{kStored});
}

TEST_F(HocuspocusTest, DocumentsEndByThemselves) {
  say("\1D\2\0\5alice"s);
  say("\1E\2\0\5alice"s);
  say(kStep1);
  const Frames ended = say("\1D\0\7"s);
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_TRUE(ended[0].starts_with("\1D\7")) << "a frame that is none ends its document";
  EXPECT_EQ(say("\1E\0\0\1\0"s).size(), 3U) << "the other goes on";
  EXPECT_EQ(closed_, 0);
  connection_->close(transport::kCloseNormal, "");
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(host_.sessions(), 0U);
}

TEST_F(HocuspocusTest, WhatHasNoNameEndsTheConnection) {
  say("\5D"s);
  EXPECT_EQ(closed_, 4400);
}

TEST_F(HocuspocusTest, WhoReadsNoAnswersIsSentAway) {
  std::string denied = "\xff\x7f" + std::string(16383, 'D') + "\2\0\6forged"s;
  for (std::size_t sent = 0; sent <= tuning::kCongestedBytes; sent += denied.size())
    connection_->send(share({denied.begin(), denied.end()}));
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(closed_, transport::kCloseTryLater);
}

TEST_F(HocuspocusTest, ConnectionsThatShowNoTokenEnd) {
  executor_.advance(tuning::kHelloTimeout);
  EXPECT_EQ(closed_, 4408);
}

TEST_F(HocuspocusTest, ConnectionsThatNobodyUsesEnd) {
  say("\1D\2\0\6forged"s);
  executor_.advance(tuning::kFirstDocument);
  EXPECT_EQ(closed_, 4408);
  EXPECT_EQ(host_.sessions(), 0U);
}

}  // namespace
}  // namespace syncline::host

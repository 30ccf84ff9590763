// An edit is accepted or rejected whole, the other edits stay, and the recovery is local.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <sstream>

#include "cable.hpp"
#include "hyperties.hpp"
#include "stored/tuning.hpp"
#include "support/source_path.hpp"
#include "sync/tuning.hpp"
#include "syncline/counter.hpp"
#include "syncline/live_xml.hpp"
#include "syncline/undo_history.hpp"

namespace syncline::sync {
namespace {

enum class Mode { kInMemory, kWithFile, kRestarted };

/// Alice owns the object. Bob writes, and may lose his connection.
class RecoveryTest : public HypertiesTest, public ::testing::WithParamInterface<Mode> {
 protected:
  void finish_first_card() {
    hers_->transact([this] {
      const Value card = hers_->at("/todo/0").get();
      (*hers_)["todo"].erase(0);
      (*hers_)["done"].push_back(card);
    });
    settle();
  }

  void outrun_log() {
    for (std::size_t i = 0; i <= 2 * stored::kTailUpdates; ++i) {
      (*hers_)["count"] = i;
      settle();
    }
  }

  void begin(const Value& initial, const Value& schema = {}) {
    bob_.reset();
    if (hers_) done([&](auto then) { alice_->syncer->copies().remove(kBoard, then); }).or_throw();
    hers_.emplace(create(*alice_, initial, {.access = "open", .schema = schema}));
    file_ = std::make_unique<storage::MemoryStorage>(executor_);
    start_bob();
  }

  /// Denies `action` to Bob, with one rule for each of the paths.
  void deny(const Value& action, const Value& path, const Value& other_path = {}) {
    Value access = Value::parse(R"({"rules": [{"effect": "allow", "who": "*",
        "actions": ["read", "subscribe", "presence", "write", "administer", "delete"]}]})");
    Value::Array rules = access["rules"].items();
    for (const Value& each : {path, other_path})
      if (each.is_string())
        rules.push_back(Value::object(
            {{"effect", "deny"}, {"actions", action}, {"who", kBob}, {"path", each}}));
    access.set("rules", std::move(rules));
    done([&](auto then) {
      alice_->syncer->calls().set_access(kBoard, access, 0, then);
    }).or_throw();
  }

  void go_offline() {
    cable_.unplug();
    settle();
    cable_.received_bytes = 0;
  }

  void go_online() {
    settle();
    if (GetParam() == Mode::kRestarted) {
      std::vector<std::string> told = bob_->refused;
      start_bob();
      bob_->refused = std::move(told);
    }
    cable_.is_deaf = cable_.is_mute = false;
    cable_.plug();
    executor_.advance(std::chrono::minutes(1));
    EXPECT_EQ(his_->get(), hers_->get());
    EXPECT_EQ(his_->unacknowledged(), 0U);
  }

  /// Makes one edit of tests/conformance/recoveries.json.
  static void make(const DataObject& object, const Value& edit) {
    object.transact([&] {
      for (const Value& operation : edit.items()) {
        const Node node = object.at(operation[1].string());
        if (operation[0] == "set") node = operation[2];
        if (operation[0] == "push") node.push_back(operation[2]);
        if (operation[0] == "remove") node.remove();
      }
    });
  }

  void transfer() const {
    his_->transact([&] {
      (*his_)["wallet"] = 70;
      (*his_)["pot"] = 30;
    });
  }

  std::ptrdiff_t subscriptions_of_bob() const {
    return std::ranges::count(sequence_, "bob -> subscribe");
  }

  Cable cable_{executor_, connector_};
  std::unique_ptr<storage::MemoryStorage> file_;
  ConflictHook hook_;
  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  std::unique_ptr<Hyperty> bob_;
  std::optional<DataObject> hers_;
  std::optional<DataObject> his_;
  const Value accounts_ = Value::object({{"wallet", 100}, {"pot", 0}});

 private:
  void start_bob() {
    bob_.reset();
    Options options{.storage = GetParam() == Mode::kInMemory ? nullptr : file_.get()};
    options.on_conflict = hook_;
    bob_ = hyperty(kBob, std::move(options), &cable_);
    his_.emplace(subscribe(*bob_));
    settle();
  }
};

TEST_P(RecoveryTest, AnUndoneDeletionInsideALateDefaultDoublesNothing) {
  const Value notes =
      Value::parse(R"({"cards":[{"id":1},{"id":2,"tags":["x"]}],"tags":["a","b"]})");
  begin(Value::object());
  go_offline();
  (*his_)["notes"] = notes;
  {
    UndoHistory history(*his_);
    for (const char* list : {"/notes/cards", "/notes/tags"}) {
      his_->at(list).erase(1);
      ASSERT_TRUE(history.undo());
    }
  }
  (*hers_)["notes"] = notes;
  go_online();
  EXPECT_EQ(hers_->at("/notes").get(), notes);
  EXPECT_EQ(bob_->refused, std::vector<std::string>());
}

TEST_P(RecoveryTest, ALateDefaultThatWasUndoneAndRedoneKeepsItsContent) {
  begin(Value::object());
  go_offline();
  {
    UndoHistory history(*his_);
    (*his_)["notes"] = Value::object({{"a", 1}, {"b", "his"}});
    ASSERT_TRUE(history.undo() && history.redo());
  }
  (*hers_)["notes"] = Value::object({{"a", 1}, {"b", "hers"}});
  hers_->at("/notes/b").remove();
  go_online();
  EXPECT_EQ(hers_->at("/notes").get(), Value::object({{"a", 1}, {"b", "his"}}));
}

TEST_P(RecoveryTest, FollowsTheSharedTable) {
  std::stringstream text;
  text << std::ifstream(syncline::test::source_path("tests/conformance/recoveries.json")).rdbuf();
  const Value table = Value::parse(text.str());
  ASSERT_GE(table["cases"].items().size(), 10U);
  for (const Value& example : table["cases"].items()) {
    if (example.find("end_to_end") != nullptr) continue;
    SCOPED_TRACE(example["name"].string());
    const Value* const schema = example.find("schema");
    begin(example["initial"], schema != nullptr ? *schema : Value());
    go_offline();
    for (const Value& edit : example["queued"].items()) make(*his_, edit);
    for (const Value& step : example["hub"].items()) {
      if (const Value* const edit = step.find("edit")) make(*hers_, *edit);
      if (const Value* const rule = step.find("deny")) deny((*rule)[0], (*rule)[1]);
      if (const Value* const access = step.find("access"))
        done([&](auto then) {
          alice_->syncer->calls().set_access(kBoard, *access, 0, then);
        }).or_throw();
      if (step.find("compact") != nullptr)
        ask<Value>([&](auto then) {
          alice_->syncer->calls().compact(kBoard, then);
        }).take_or_throw();
      settle();
    }
    go_online();

    EXPECT_EQ(hers_->get(), example["content"]);
    std::set<std::string> reasons;
    for (const Value& rejected : example["rejected"].items())
      reasons.insert(rejected["reason"].string());
    // Such an edit is reported with the one that it writes inside, so that both resume together.
    reasons.erase("depends_on_refused");
    EXPECT_EQ(std::set(bob_->refused.begin(), bob_->refused.end()), reasons);
  }
}

// Each round has other client IDs, whose order must not matter.
TEST_P(RecoveryTest, AStalledCreationDoesNotLoseToARemovedOne) {
  const Value kept = Value::parse(R"([["set", "/tags", ["kept"]]])");
  const Value removed = Value::parse(R"([["set", "/tags", ["removed"]], ["remove", "/tags"]])");
  for (int round = 0; round < 16; ++round) {
    begin(Value::object());
    cable_.is_deaf = round % 4 < 2;
    make(*hers_, round % 2 == 0 ? removed : kept);
    make(*his_, round % 2 == 0 ? kept : removed);
    settle();
    go_offline();
    go_online();

    EXPECT_EQ(hers_->get().to_json(), R"({"tags":["kept"]})") << round;
    EXPECT_EQ(bob_->refused, std::vector<std::string>());
  }
}

TEST_P(RecoveryTest, AnotherListThatWasTakenForALateDefaultCanBeResumed) {
  if (GetParam() == Mode::kInMemory) return;
  begin(Value::object());
  go_offline();
  (*his_)["tags"] = Value::array({"same", "his"});
  (*hers_)["tags"] = Value::array({"same", "hers"});
  (*hers_)["tags"].erase(1);
  go_online();

  ASSERT_EQ(bob_->syncer->rejected_work().list().size(), 1U);
  const std::uint64_t id = bob_->syncer->rejected_work().list().front().id;
  done([&](auto then) { bob_->syncer->rejected_work().resume(kBoard, id, then); }).or_throw();
  settle();
  EXPECT_EQ(hers_->get().to_json(), R"({"tags":["same","his"]})");
}

TEST_P(RecoveryTest, AnUnacknowledgedEditThatAMoveOvertookIsReportedWithoutTheLog) {
  for (const bool is_overtaken : {true, false}) {
    begin(Value::parse(R"({"todo": [{"id": "a", "title": "Saw"}], "done": []})"));
    cable_.is_deaf = true;
    if (is_overtaken) finish_first_card();
    his_->at("/todo/0/title") = "Cut";
    settle();
    go_offline();
    if (!is_overtaken) finish_first_card();
    outrun_log();
    go_online();

    EXPECT_EQ(hers_->at("/done/0/title").get(), is_overtaken ? "Saw" : "Cut");
    EXPECT_EQ(bob_->refused, std::vector<std::string>(is_overtaken ? 1 : 0, "maybe_overtaken"));
  }
}

TEST_P(RecoveryTest, AnUnsentEditIsResumedApartFromAnUnacknowledgedOne) {
  if (GetParam() == Mode::kInMemory) return;
  for (const bool is_overtaken : {true, false}) {
    begin(Value::parse(R"({"todo": [{"id": "a", "note": {"$type": "text"}}], "done": []})"));
    cable_.is_deaf = true;
    if (is_overtaken) finish_first_card();
    his_->at("/todo/0/note") = "sent";
    settle();
    go_offline();
    his_->at("/todo/0/note") = "sent unsent";
    if (!is_overtaken) finish_first_card();
    outrun_log();
    go_online();

    EXPECT_EQ(bob_->refused, (std::vector<std::string>{"maybe_overtaken", "moved_meanwhile"}));
    for (const auto& edit : bob_->syncer->rejected_work().list())
      if (is_overtaken || edit.why.reason() == "moved_meanwhile")
        done([&](auto then) {
          bob_->syncer->rejected_work().resume(kBoard, edit.id, then);
        }).or_throw();
    settle();
    EXPECT_EQ(hers_->at("/done/0/note").get(), "sent unsent");
  }
}

TEST_P(RecoveryTest, AWriteThatTheClientRejectsUndoesItsTransaction) {
  begin(accounts_);
  deny("write", "/pot");
  int calls = 0;
  const Handle watching = his_->observe([&](const Changes&) { ++calls; });

  EXPECT_THROW(transfer(), Error);
  EXPECT_THROW(his_->transact([&] {
    (*his_)["wallet"] = 70;
    (*his_)["note"] = std::string(tuning::kUpdateBytesMax + 1, 'x');
  }),
               Error);
  settle();

  EXPECT_EQ(calls, 0);
  EXPECT_EQ(his_->get(), accounts_);
  EXPECT_EQ(hers_->get(), accounts_);
}

TEST_P(RecoveryTest, AnExceptionUndoesTheTransactionButACaughtDenialDoesNot) {
  begin(accounts_);
  deny("write", "/pot");

  EXPECT_THROW(his_->transact([&] {
    (*his_)["wallet"] = 90;
    throw std::runtime_error("the program's own");
  }),
               std::runtime_error);
  his_->transact([&] {
    (*his_)["note"] = "kept";
    EXPECT_THROW((*his_)["pot"] = 10, Error);
  });
  settle();

  EXPECT_EQ(hers_->get(), Value::object({{"wallet", 100}, {"pot", 0}, {"note", "kept"}}));
}

TEST_P(RecoveryTest, AnInnerTransactionThatIsRejectedHalfwayUndoesTheOuterOne) {
  begin(accounts_);
  deny("write", "/pot");

  EXPECT_THROW(his_->transact([&] { EXPECT_THROW(transfer(), Error); }), Error);
  settle();

  EXPECT_EQ(hers_->get(), accounts_);
}

TEST_P(RecoveryTest, EachRuleThatDeniesQueuedEditsHasItsOwnReport) {
  begin(accounts_);
  go_offline();
  for (int amount = 1; amount <= 3; ++amount) {
    (*his_)["wallet"] = amount;
    (*his_)["pot"] = amount;
  }
  deny("write", "/pot", "/wallet");
  go_online();

  EXPECT_EQ(hers_->get(), accounts_);
  EXPECT_EQ(bob_->refused, (std::vector<std::string>{"denied", "denied"}));
}

TEST_P(RecoveryTest, AMoveIsNotResumedIfItsRecordHasChanged) {
  if (GetParam() == Mode::kInMemory) return;
  begin(Value::parse(R"({"todo": [{"id": "a"}], "done": []})"));
  go_offline();
  make(*his_, Value::parse(R"([["remove", "/todo/0"], ["push", "/done", {"id": "a"}]])"));
  deny("add", "/done/*");
  go_online();
  deny("add", "/other/*");
  hers_->at("/todo/0/title") = "Saw";
  settle();

  const std::uint64_t id = bob_->syncer->rejected_work().list().front().id;
  const Result<void> resumed =
      done([&](auto then) { bob_->syncer->rejected_work().resume(kBoard, id, then); });
  settle();

  ASSERT_FALSE(resumed.ok());
  EXPECT_EQ(resumed.error().reason(), "moved_meanwhile");
  EXPECT_EQ(hers_->get(), Value::parse(R"({"todo": [{"id": "a", "title": "Saw"}], "done": []})"));
}

TEST_P(RecoveryTest, AnOvertakenMoveIsNotResumed) {
  if (GetParam() == Mode::kInMemory) return;
  const auto move_first = [](const DataObject& object, std::ptrdiff_t to) {
    Value::Array cards = object.at("/cards").get().items();
    std::rotate(cards.begin(), cards.begin() + 1, cards.begin() + to + 1);
    object.at("/cards") = Value(std::move(cards));
  };
  for (const std::string_view hers : {"move", "edit", "remove"})
    for (const std::string_view his : {"offline", "racing", "denied"}) {
      SCOPED_TRACE(std::string(hers) + ", " + std::string(his));
      begin(Value::parse(R"({"cards": [{"id": "a"}, {"id": "b"}, {"id": "c"}, {"id": "d"}]})"));
      if (his == "offline") go_offline();
      cable_.is_deaf = true;
      if (his == "denied") deny("add", "/cards/*");
      if (hers == "move") move_first(*hers_, 3);
      if (hers == "edit") hers_->at("/cards/0/title") = "Saw";
      if (hers == "remove") hers_->at("/cards/0").remove();
      settle();
      move_first(*his_, 2);
      settle();
      go_offline();
      go_online();
      deny("add", "/other/*");
      settle();
      const Value before = hers_->get();

      ASSERT_EQ(bob_->syncer->rejected_work().list().size(), 1U);
      const std::uint64_t id = bob_->syncer->rejected_work().list().front().id;
      const auto resumed =
          done([&](auto then) { bob_->syncer->rejected_work().resume(kBoard, id, then); });
      executor_.advance(std::chrono::seconds(1));

      EXPECT_EQ(resumed.ok() ? "" : resumed.error().reason(), "moved_meanwhile");
      EXPECT_EQ(hers_->get(), before);
    }
}

TEST_P(RecoveryTest, AnEditStaysWholeIfItsRejectionIsLost) {
  begin(accounts_);
  cable_.is_deaf = true;
  deny("write", "/pot");
  transfer();
  (*his_)["note"] = "kept";
  settle();
  go_offline();
  go_online();

  EXPECT_EQ(hers_->get(), Value::object({{"wallet", 100}, {"pot", 0}, {"note", "kept"}}));
  EXPECT_EQ(bob_->refused, std::vector<std::string>{"denied"});
}

TEST_P(RecoveryTest, AHookThatRetriesMakesAllOfAnEditOrNone) {
  hook_ = [](const Conflict&) { return Resolution::merge(); };
  begin(accounts_);
  go_offline();
  transfer();
  deny("write", "/pot");
  go_online();

  EXPECT_EQ(hers_->get(), accounts_);
  EXPECT_EQ(bob_->refused, std::vector<std::string>{"denied"});
}

TEST_P(RecoveryTest, ADecisionOfTheHookDoesNotTieTheOtherEditsToARejectedOne) {
  hook_ = [](const Conflict&) { return Resolution::keep(); };
  begin({{"title", "a"}, {"pot", 0}});
  go_offline();
  (*his_)["title"] = "his";
  (*his_)["pot"] = 1;
  (*his_)["note"] = "kept";
  (*hers_)["title"] = "hers";
  deny("write", "/pot");
  go_online();

  EXPECT_EQ((*hers_)["note"], "kept");
  EXPECT_EQ((*hers_)["pot"], 0);
}

TEST_P(RecoveryTest, ResumingRestoresAllOfAnEdit) {
  begin(accounts_);
  go_offline();
  his_->transact([&] {
    transfer();
    (*his_)["receipt"] = Value::parse(R"({"items": [{"id": 1}]})");
  });
  const Value wanted = his_->get();
  deny("write", "/pot");
  go_online();
  const std::vector<RejectedEdit> parked = bob_->syncer->rejected_work().list();
  ASSERT_EQ(parked.size(), GetParam() == Mode::kInMemory ? 0U : 1U);
  if (parked.empty()) return;
  const auto resume = [&] {
    return done(
        [&](auto then) { bob_->syncer->rejected_work().resume(kBoard, parked[0].id, then); });
  };

  EXPECT_EQ(resume().error().code(), Code::kDenied);
  EXPECT_EQ(his_->get(), accounts_);
  deny("write", "/other");
  EXPECT_TRUE(resume().ok());
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(hers_->get(), wanted);
}

TEST_P(RecoveryTest, ALaterAdditionToACounterLeavesOutTheRejectedAmount) {
  begin(Value::parse(R"({"wallet": {"alice": 100}, "pot": {}})"));
  const Counter wallet((*hers_)["wallet"]);
  go_offline();
  const Counter his_wallet((*his_)["wallet"]);
  his_wallet.add(5);
  for (int n = 0; n < 2; ++n) {
    his_->transact([&] {
      his_wallet.add(-30);
      Counter((*his_)["pot"]).add(30);
    });
    his_wallet.add(1);
  }
  (*his_)["folds the journal"] = std::string(tuning::kJournalFoldBytes, 'x');
  deny("write", "/pot/*");
  go_online();
  EXPECT_EQ(wallet.value(), 107);
  EXPECT_EQ(Counter((*hers_)["pot"]).value(), 0);
  if (GetParam() == Mode::kInMemory) return;

  deny("write", "/other");
  for (const RejectedEdit& parked : bob_->syncer->rejected_work().list())
    done([&](auto then) {
      bob_->syncer->rejected_work().resume(kBoard, parked.id, then);
    }).or_throw();
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(wallet.value(), 47);
  EXPECT_EQ(Counter((*hers_)["pot"]).value(), 60);
}

TEST_P(RecoveryTest, ManyDeniedEditsTakeFewRebuilds) {
  begin({{"notes", Value::array()}, {"pot", 0}});
  go_offline();
  for (int n = 1; n <= 500; ++n) {
    (*his_)["pot"] = n;
    (*his_)["notes"].push_back(n);
  }
  deny("write", "/pot");
  go_online();

  EXPECT_EQ((*hers_)["notes"].size(), 500U);
  EXPECT_EQ((*hers_)["pot"], 0);
  EXPECT_LT(subscriptions_of_bob(), 10);
}

TEST_P(RecoveryTest, ALongQueueOfOverwritesStaysFlatAndKeepsTheOtherEdits) {
  begin({{"notes", Value::array()}, {"x", 0}, {"pot", 0}});
  go_offline();
  constexpr int kFrames = 2'000;
  for (int n = 1; n <= kFrames; ++n) {
    (*his_)["x"] = n;
    (*his_)["pot"] = std::string(2'000, 'x') + std::to_string(n);
    if (n % 100 == 0) (*his_)["notes"].push_back(n);
  }
  deny("write", "/pot");
  const int before = static_cast<int>(sequence_.size());
  go_online();

  EXPECT_EQ((*hers_)["notes"].size(), 20U);
  EXPECT_EQ((*hers_)["x"], kFrames);
  EXPECT_EQ((*hers_)["pot"], 0);
  EXPECT_LT(static_cast<int>(sequence_.size()) - before, kFrames / 2);
}

/// 20 MB, which nothing here compresses.
Value with_pictures(Value object) {
  object.set("pictures", Value::Array(20, Value(std::string(1'000'000, 'p'))));
  return object;
}

TEST_P(RecoveryTest, ARejectionDownloadsNothing) {
  begin(with_pictures(accounts_));
  // More than the hub's log keeps.
  for (std::size_t n = 0; n < 2 * stored::kTailUpdates; ++n) {
    (n % 2 == 0 ? *hers_ : *his_)["n"] = n;
    settle();
  }
  go_offline();
  transfer();
  (*hers_)["hers"] = true;
  deny("write", "/pot");
  go_online();

  EXPECT_EQ((*his_)["wallet"], 100);
  EXPECT_LT(cable_.received_bytes, 100'000U);
}

TEST_P(RecoveryTest, ARejectionInAPartialCopyDownloadsNothing) {
  begin(with_pictures(Value::parse(R"({"seats": [], "secret": 1})")),
        Value::parse(R"({"properties": {"seats": {"maxItems": 1}}})"));
  deny("read", "/secret");
  executor_.advance(std::chrono::seconds(1));
  ASSERT_FALSE((*his_)["secret"].exists());
  cable_.received_bytes = 0;
  (*hers_)["seats"].push_back("alice");
  (*his_)["seats"].push_back("bob");
  (*his_)["note"] = "kept";
  executor_.advance(std::chrono::seconds(1));

  EXPECT_EQ((*his_)["seats"].get(), Value::array({"alice"}));
  EXPECT_EQ((*hers_)["note"], "kept");
  EXPECT_LT(cable_.received_bytes, 100'000U);
}

TEST_P(RecoveryTest, TwoCreationsOfAContainerDownloadNothing) {
  begin(with_pictures(Value::object()));
  go_offline();
  (*his_)["votes"] = Value::object({{"bob", true}});
  (*hers_)["votes"] = Value::object({{"alice", true}});
  go_online();

  EXPECT_EQ((*his_)["votes"].size(), 2U);
  EXPECT_LT(cable_.received_bytes, 100'000U);
}

TEST_P(RecoveryTest, ARejectionAfterASnapshotRestoresTheOverwrittenValues) {
  begin(accounts_);
  // The rejected edit is in flight while the others' updates make a snapshot due.
  for (const bool is_denied : {false, true}) {
    const std::string large(tuning::kConfirmedTailBytes, 'x');
    for (int n = 0; n < 4; ++n) (*hers_)["large"] = large + std::to_string(n);
    if (is_denied)
      alice_->syncer->calls().set_access(kBoard, "owner", 0, [](const Result<void>&) {});
    (*his_)["wallet"] = is_denied ? 70 : 90;
    executor_.advance(std::chrono::seconds(1));
  }

  EXPECT_EQ((*his_)["wallet"], 90);
  EXPECT_EQ(his_->get(), hers_->get());
  EXPECT_EQ(bob_->refused, std::vector<std::string>{"denied"});
}

TEST_P(RecoveryTest, TwoCreationsOfAnXmlFragmentKeepBothContents) {
  begin(Value::object());
  go_offline();
  (*his_)["page"].xml().insert_element(0, "his");
  (*hers_)["page"].xml().insert_element(0, "hers");
  go_online();

  EXPECT_EQ((*hers_)["page"].xml().size(), 2U);
  EXPECT_TRUE(bob_->refused.empty());
}

constexpr const char* kCards = R"({"todo": [{"id": 1, "votes": 0}]})";

TEST_P(RecoveryTest, AnOfflineUndoRebuildsNothingIfNoOtherClientHasWritten) {
  for (const bool has_hub_the_removal : {false, true}) {
    begin(Value::parse(kCards));
    UndoHistory history(*his_);
    cable_.is_deaf = true;
    cable_.is_mute = !has_hub_the_removal;
    his_->at("/todo/0").remove();
    settle();
    go_offline();
    history.undo();
    const std::ptrdiff_t before = subscriptions_of_bob();
    go_online();
    EXPECT_EQ(hers_->get(), Value::parse(kCards));
    EXPECT_EQ(subscriptions_of_bob() - before, 1) << "a rebuild subscribes again";
  }
}

TEST_P(RecoveryTest, AnOfflineUndoSparesAMereDeletionInItsRecord) {
  begin(Value::parse(kCards));
  UndoHistory history(*his_);
  go_offline();
  his_->at("/todo/0").remove();
  history.undo();
  hers_->at("/todo/0/votes").remove();
  go_online();
  EXPECT_EQ(hers_->get(), Value::parse(R"({"todo": [{"id": 1}]})"));
}

TEST_P(RecoveryTest, AnOfflineUndoSparesAWriteThatArrivedBeforeTheConnectionBroke) {
  begin(Value::parse(kCards));
  UndoHistory history(*his_);
  cable_.is_mute = true;
  his_->at("/todo/0").remove();
  hers_->at("/todo/0/votes") = 1;
  settle();
  go_offline();
  history.undo();
  go_online();
  EXPECT_EQ(hers_->at("/todo/0/votes").get(), Value(1));
}

TEST_P(RecoveryTest, AnOfflineUndoSparesTheHiddenPartsOfItsRecord) {
  begin(Value::parse(kCards));
  deny("read", "/todo/*/votes");
  settle();
  UndoHistory history(*his_);
  go_offline();
  his_->at("/todo/0").remove();
  history.undo();
  cable_.plug();
  executor_.advance(std::chrono::minutes(1));
  EXPECT_EQ(his_->unacknowledged(), 0U);
  EXPECT_EQ(hers_->get(), Value::parse(kCards));
}

TEST_P(RecoveryTest, PresenceOutlastsARejectionAndDropsThoseWhoLeft) {
  begin(accounts_);
  auto carol = hyperty(kCarol);
  subscribe(*carol);
  for (Hyperty* who : {alice_.get(), carol.get()})
    who->syncer->talk(kBoard).presence().set_local_state(who->identity);
  settle();
  go_offline();
  transfer();
  carol.reset();
  deny("write", "/pot");
  cable_.plug();
  executor_.advance(std::chrono::seconds(5));

  ASSERT_EQ(bob_->refused, std::vector<std::string>{"denied"});
  const auto& states = bob_->syncer->talk(kBoard).presence().states();
  ASSERT_EQ(states.size(), 1U);
  EXPECT_EQ(states.begin()->second, kAlice);
}

std::string name_of(const ::testing::TestParamInfo<Mode>& mode) {
  return std::array{"InMemory", "WithFile", "Restarted"}[mode.index];
}
INSTANTIATE_TEST_SUITE_P(Modes, RecoveryTest,
                         ::testing::Values(Mode::kInMemory, Mode::kWithFile, Mode::kRestarted),
                         name_of);

}  // namespace
}  // namespace syncline::sync

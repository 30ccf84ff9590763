// The history of an object: its versions, names, retention, rights and storage.
#include "base/iso_time.hpp"
#include "history_support.hpp"
#include "room/history/query.hpp"
#include "stored/history/check.hpp"

namespace syncline::room::testing {
namespace {

using Numbers = std::vector<std::uint64_t>;

class HistoryTest : public HistoryFixture {
 protected:
  /// Sets "n" to the number of each new version, until there are `last`.
  void write_until(std::uint64_t last) {
    for (std::uint64_t version = last_version() + 1; version <= last; ++version) put("n", version);
  }
  /// Three versions, which are large enough to become a segment.
  void write_segment() {
    for (const char letter : {'a', 'b', 'c'}) put("large", std::string(90'000, letter));
  }
  void remove() {
    admin_.send(kBoard, bus::Delete{.request = 1, .url = kBoard});
    run();
    admin_.take_one<bus::Done>();
  }
  static Value with_n(int n) { return Value::object({{"n", n}}); }
  static Numbers numbers(const Value& page) {
    Numbers listed;
    for (const Value& entry : page["versions"].items())
      listed.push_back(entry["version"].as<std::uint64_t>());
    return listed;
  }
  std::size_t archive_bytes() const {
    std::size_t bytes = 0;
    for (const auto& [key, part] : parts())
      for (const storage::Record& record : part.tail) bytes += record.bytes.size();
    return bytes;
  }
  bool is_stored(std::string_view text) const {
    const auto has = [&](ByteView bytes) { return text_of(bytes).find(text) != text.npos; };
    for (const storage::ListEntry& entry : storage_.contents().list("", "", 100'000)) {
      const storage::Stored stored = *storage_.stored(entry.object);
      if (std::ranges::any_of(stored.tail, has, &storage::Record::bytes)) return true;
    }
    return false;
  }
};

TEST_F(HistoryTest, TheCreationAndEachAcceptedUpdateAreVersions) {
  create("open");
  subscribe(bob_);
  advance(std::chrono::seconds(1));
  const Bytes update = bob_.edit("n", 1);
  bob_.update(update);
  bob_.update(update);
  advance(std::chrono::milliseconds(1500));
  put("n", 2);
  put("n", 2);
  const Value expected = Value::parse(R"({"first": 1, "last": 3, "versions": [
      {"version": 1, "by": "hyperty://example.org/alice", "time": "2023-11-14T22:13:20.000Z"},
      {"version": 2, "by": "hyperty://example.org/bob", "time": "2023-11-14T22:13:21.000Z"},
      {"version": 3, "by": "hyperty://example.org/alice", "time": "2023-11-14T22:13:22.500Z"}]})");
  for (int round = 0; round < 2; ++round, restart()) {
    EXPECT_EQ(list(), expected);
    EXPECT_EQ(read_at(1), Value::object());
    EXPECT_EQ(read_at("2"), with_n(1));
    EXPECT_EQ(read_at("2023-11-14T22:13:22.499Z"), with_n(1));
    EXPECT_EQ(read_at("2023-11-14T23:13:22.5+01:00"), with_n(2));
    for (const Value& none : {Value(0), Value(4), Value("2023-11-14"), Value("draft")})
      EXPECT_EQ(read_at(none)["reason"], "no_version") << none;
  }
}

TEST_F(HistoryTest, ARoomThatAYjsClientOpenedStartsWithItsFirstUpdate) {
  Session editor(bus_, "session:9", kBob, 9, true);
  editor.send(kBoard, bus::Subscribe{.request = 1, .url = kBoard, .create_open = true});
  run();
  EXPECT_EQ(storage_.stored(kBoard), std::nullopt);
  editor.set("n", 1);
  run();
  restart();
  EXPECT_EQ(list()["versions"][0]["by"], kBob);
  EXPECT_EQ(last_version(), 1U);
  EXPECT_EQ(read_at(1), with_n(1));
}

TEST_F(HistoryTest, ReadsAndListsAcrossSegmentsAndRestarts) {
  create();
  for (const unsigned last : {700U, 1400U, 2100U}) {
    write_until(last);
    restart();
  }
  EXPECT_EQ(parts().size(), 5U) << "an index, and two segments with checkpoints";
  EXPECT_LE(storage_.stored(kBoard)->tail.size(), 1200U);
  for (const int version : {2, 999, 1000, 1001, 1999, 2000, 2001, 2100})
    EXPECT_EQ(read_at(version), with_n(version));
  EXPECT_EQ(numbers(list(R"({"after": 998, "limit": 4})")), (Numbers{999, 1000, 1001, 1002}));
  EXPECT_EQ(numbers(list(R"({"before": 2002, "limit": 3})")), (Numbers{1999, 2000, 2001}));
  EXPECT_EQ(numbers(list(R"({"after": 2098, "before": 5000})")), (Numbers{2099, 2100}));
  EXPECT_EQ(numbers(list()).size(), 1000U);
  EXPECT_EQ(numbers(list(R"({"limit": 5000})")).size(), 2100U);
  EXPECT_EQ(numbers(list(R"({"before": 1})")), Numbers());
}

TEST_F(HistoryTest, ASegmentThatOutranTheFoldsIsSplitAfterTheBurst) {
  create();
  storage_.hold();
  for (int version = 2; version <= 4500; ++version) alice_.set("n", version);
  storage_.release();
  run();
  EXPECT_EQ(parts().size(), 5U) << "an index, and segments of 1,000 and 3,500 versions";
  const Value versions = list(R"({"after": 1990, "limit": 20})");
  advance(std::chrono::seconds(1));
  EXPECT_EQ(parts().size(), 11U);
  restart();
  EXPECT_EQ(list(R"({"after": 1990, "limit": 20})"), versions);
  for (const int version : {1001, 2000, 2001, 4000, 4001, 4500})
    EXPECT_EQ(read_at(version), with_n(version));
}

TEST_F(HistoryTest, ShortSessionsOnALargeObjectStoreNoCheckpoints) {
  create();
  simulation::SeededRandom letters(1);
  std::string text(300'000, ' ');
  for (char& letter : text) letter = static_cast<char>('a' + letters.below(26));
  put("text", text);
  const std::size_t before = archive_bytes();
  EXPECT_GT(before, text.size());
  for (int session = 0; session < 10; ++session) {
    put("n", session);
    fold();
  }
  EXPECT_EQ(archive_bytes(), before);
  restart();
  EXPECT_EQ(read_at(7)["n"], 4);
}

TEST_F(HistoryTest, OtherObjectsStoreAndLoadNothingMore) {
  configure(R"(["comm://example.org/other"])");
  create();
  write_segment();
  EXPECT_EQ(list()["reason"], "no_history");
  EXPECT_EQ(storage_.loads, 1);
  EXPECT_TRUE(parts().empty());
  EXPECT_EQ(storage_.stored(kBoard)->head.front(), 7) << "the format of the metadata";
}

TEST_F(HistoryTest, AnObjectThatIsNotDurableHasNone) {
  create("owner", false);
  put("n", 1);
  EXPECT_EQ(list()["reason"], "no_history");
  EXPECT_EQ(storage_.stored(kBoard), std::nullopt);
}

TEST_F(HistoryTest, SwitchingItOnRecordsTheCurrentStateAndOffPausesIt) {
  configure("[]");
  create();
  put("n", 1);
  configure(R"(["**"])");
  put("n", 2);
  configure("[]");
  put("secret", "unrecorded");
  put("secret", nullptr);
  EXPECT_EQ(list()["reason"], "no_history");
  restart();
  configure(R"(["**"])");
  put("n", 3);
  for (int round = 0; round < 2; ++round, fold(), restart()) {
    const Value versions = list()["versions"];
    ASSERT_EQ(versions.items().size(), 4U);
    EXPECT_EQ(versions[0]["by"], "");
    EXPECT_EQ(versions[2]["by"], "");
    EXPECT_EQ(read_at(1), with_n(1));
    EXPECT_EQ(read_at(2), with_n(2));
    EXPECT_EQ(read_at(3), Value::object({{"n", 2}, {"secret", nullptr}}));
    EXPECT_EQ(read_at(4)["n"], 3);
  }
}

TEST_F(HistoryTest, ACompactionIsNoVersionAndKeepsTheEarlierOnes) {
  create();
  write_until(4);
  compact();
  restart();
  write_until(6);
  EXPECT_EQ(read_at(3), with_n(3));
  EXPECT_EQ(read_at(5), with_n(5));
  EXPECT_EQ(ask_at("revert", 2)["version"], 7);
  EXPECT_EQ(read(admin_), with_n(2));
}

TEST_F(HistoryTest, APartlyRejectedUpdateIsOneVersionWithoutTheRejectedPart) {
  create(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["subscribe", "administer"], "who": "*"},
      {"effect": "allow", "actions": "write", "who": "*", "path": "/n"}]})"));
  subscribe(bob_);
  bob_.update(bob_.make([](crdt::Map data) {
    data.set("n", Value(1));
    data.set("other", Value("forbidden"));
  }));
  run();
  EXPECT_TRUE(bob_.has<bus::UpdateRefused>());
  for (int round = 0; round < 2; ++round, restart()) {
    EXPECT_EQ(last_version(), 2U);
    EXPECT_EQ(read_at(2), with_n(1));
  }
  EXPECT_FALSE(is_stored("forbidden"));
}

TEST_F(HistoryTest, DeletingErasesItAndANewObjectStartsItsOwn) {
  create();
  put("secret", "of the first owner");
  write_segment();
  name(2, "draft");
  remove();
  EXPECT_TRUE(parts().empty());
  EXPECT_FALSE(is_stored("first owner"));
  bob_.send(kBoard, bus::Create{.request = 1, .url = kBoard});
  run();
  EXPECT_EQ(numbers(ask(bob_, "list")), Numbers{1});
  EXPECT_EQ(ask(bob_, "read", Value::object({{"at", "draft"}}))["reason"], "no_version");
}

TEST_F(HistoryTest, TheNextRequestErasesWhatACrashLeftOfADeletedObject) {
  create();
  write_segment();
  storage_.hold();
  admin_.send(kBoard, bus::Delete{.request = 1, .url = kBoard});
  run();
  table_.reset();
  storage_.release();
  restart();
  const auto has_content = [this] {
    bool found = false;
    storage_.load(kBoard, [&](const Result<std::optional<storage::Stored>>& stored) {
      found = !stored.value()->snapshot.empty();
    });
    run();
    return found;
  };
  EXPECT_FALSE(parts().empty());
  EXPECT_TRUE(has_content());
  EXPECT_EQ(list()["code"], 410);
  EXPECT_TRUE(parts().empty());
  EXPECT_FALSE(has_content());
}

TEST_F(HistoryTest, LateJoinersAndExportsGetNoDeletedContent) {
  create();
  put("n", "a deleted secret");
  put("n", 1);
  restart();
  bob_.subscribe();
  run();
  for (const bus::Part& part : bob_.take_one<bus::Subscribed>().missing)
    EXPECT_EQ(text_of(*part.update).find("secret"), std::string::npos);
  EXPECT_NE(text_of(ask_at("export", 2).binary()).find("secret"), std::string::npos);
  EXPECT_EQ(text_of(ask_at("export", 3).binary()).find("secret"), std::string::npos);
}

TEST_F(HistoryTest, NamesAreUniqueAndCanBeChangedAndRemoved) {
  create();
  write_until(3);
  EXPECT_EQ(name(2, "draft")["by"], kAlice);
  EXPECT_EQ(name(3, "draft")["reason"], "name_taken");
  EXPECT_EQ(ask(admin_, "name", Value::object({{"name", "latest"}}))["version"], 3);
  EXPECT_EQ(name("draft", "first draft")["version"], 2);
  for (const char* invalid : {"", "12", "2026-01-01", "two\nlines"})
    EXPECT_EQ(name(2, invalid)["code"], 400) << invalid;
  restart();
  EXPECT_EQ(read_at("first draft"), with_n(2));
  EXPECT_EQ(list()["versions"][1]["name"], "first draft");
  name(2, nullptr);
  EXPECT_EQ(numbers(list(R"({"named": true})")), Numbers{3});
  EXPECT_EQ(parts().size(), 2U);
}

TEST_F(HistoryTest, KeepVersionsExpiresOldVersionsButNotNamedOnes) {
  configure(R"([{"objects": "**", "keep_versions": 2}])");
  create();
  put("n", 2);
  name(2, "draft");
  put("n", "soon gone");
  put("n", 4);
  for (int i = 0; i < 3; ++i) write_segment();
  const std::size_t keys = storage_.contents().list("", "", 100).size();
  for (int i = 0; i < 3; ++i) write_segment();
  EXPECT_EQ(storage_.contents().list("", "", 100).size(), keys) << "slots are used again";
  for (const auto& [key, part] : parts())
    for (const storage::Record& record : part.tail)
      EXPECT_EQ(text_of(record.bytes).find("soon gone"), std::string::npos);
  restart();
  EXPECT_EQ(list()["first"], 21);
  EXPECT_EQ(numbers(list()), (Numbers{2, 21, 22}));
  EXPECT_EQ(numbers(list(R"({"before": 22, "limit": 1})")), Numbers{21});
  EXPECT_EQ(read_at(20)["reason"], "no_version");
  EXPECT_EQ(read_at(21)["n"], 4);
  EXPECT_EQ(read_at("draft"), with_n(2));
}

TEST_F(HistoryTest, KeepBytesBoundsTheArchiveButKeepsNamedVersions) {
  create();
  put("n", 2);
  name(2, "draft");
  for (int i = 0; i < 8; ++i) write_segment();
  const std::size_t limit = archive_bytes() / 2;
  // Release 0.2 stored no sizes.
  HistoryIndex index = HistoryPart::decode(parts().begin()->second).value()->index;
  ASSERT_FALSE(std::exchange(index.sizes, {}).empty());
  HistoryArchive archive(storage_, table_->find(kBoard)->head().origin());
  archive.write({}, index, index, [](const Result<void>&) {});
  run();
  restart();
  configure(R"([{"objects": "**", "keep_bytes": )" + std::to_string(limit) + "}]");
  for (int i = 0; i < 3; ++i) {
    write_segment();
    EXPECT_LE(archive_bytes(), limit + 1000);
    EXPECT_GT(archive_bytes(), limit / 2);
  }
  const std::uint64_t first = list()["first"].as<std::uint64_t>();
  EXPECT_EQ(read_at(first - 1)["reason"], "no_version");
  EXPECT_EQ(read_at(first).find("reason"), nullptr);
  EXPECT_EQ(read_at("draft"), with_n(2));
}

TEST_F(HistoryTest, KeepDaysKeepsEveryStateOfThatPeriod) {
  configure(R"([{"objects": "**", "keep_days": 2.5}])");
  create();
  alice_.leave();
  for (unsigned day = 2; day <= 12; ++day) {
    advance(std::chrono::hours(24));
    put("n", day);
    fold();
  }
  EXPECT_EQ(numbers(list()), (Numbers{9, 10, 11, 12}));
  EXPECT_EQ(read_at(format_iso_time(executor_.wall_ms() - 60 * 3'600'000)), with_n(9));
  EXPECT_LE(parts().size(), 6U);
  configure(R"(["**"])");
  EXPECT_GT(list()["first"].number(), 3) << "expired segments are erased";
  configure(R"([{"objects": "**", "keep_days": 2.5}])");
  advance(std::chrono::hours(24 * 30));
  EXPECT_EQ(numbers(list()), Numbers{12});
}

TEST_F(HistoryTest, ReadingNeedsTheRightAndChangingNeedsWriteToo) {
  const Value first = Value::object({{"at", 1}});
  create("open");
  put("n", 1);
  for (const char* op : {"list", "read", "export", "revert", "name"})
    EXPECT_EQ(ask(bob_, op, first)["code"], 403) << op;
  admin_.send(kBoard, bus::SetAccess{.request = 1, .url = kBoard, .access = Value::parse(R"(
      {"rules": [{"effect": "allow", "actions": "history", "who": "*"}]})")});
  run();
  EXPECT_EQ(ask(bob_, "read", first), Value::object());
  for (const char* op : {"revert", "name"}) EXPECT_EQ(ask(bob_, op, first)["code"], 403) << op;
}

TEST_F(HistoryTest, ARevertIsASmallChangeByTheCallerThatSubscribersReceive) {
  create("open");
  subscribe(bob_);
  bob_.set("large", std::string(5000, 'x'));
  bob_.set("n", 1);
  bob_.set("added", true);
  run();
  bob_.inbox.clear();
  EXPECT_EQ(ask_at("revert", 3), Value::object({{"version", 5}, {"changed", true}}));
  const bus::Part part = bob_.take_one<bus::Updated>().parts.at(0);
  EXPECT_EQ(part.by, kAlice);
  EXPECT_LT(part.update->size(), 50U);
  EXPECT_EQ(Value::parse(bob_.json()), read_at(3));
  EXPECT_EQ(ask_at("revert", 3), Value::object({{"version", 5}, {"changed", false}}));
  EXPECT_EQ(read_at(4)["added"], true);
  EXPECT_EQ(ask(admin_, "revert")["code"], 400);
}

TEST_F(HistoryTest, ARevertThatTheRulesForbidInPartChangesNothing) {
  create(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "write", "history"], "who": "*"},
      {"effect": "deny", "actions": "write", "who": "hyperty://example.org/bob", "path": "/locked"}]})"));
  put("locked", 1);
  put("n", 1);
  EXPECT_EQ(ask(bob_, "revert", Value::object({{"at", 1}}))["code"], 403);
  EXPECT_EQ(read(admin_), Value::object({{"locked", 1}, {"n", 1}}));
  EXPECT_EQ(ask(bob_, "revert", Value::object({{"at", 2}}))["changed"], true);
}

TEST_F(HistoryTest, ARevertGivesValuesBackToTheirCreators) {
  create(Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": ["read", "write"], "who": "creator", "path": "/*"}]})"));
  Session carol(bus_, "session:30", kCarol, 30);
  const auto edit = [&](Session& session, bus::EditOp op) {
    session.send(kBoard, bus::Edit{.request = 2, .url = kBoard, .ops = {std::move(op)}});
    run();
    session.take_one<bus::Done>();
  };
  const Value his = Value::parse(R"({"ticket": {"text": "his"}})");
  edit(bob_, {"set", "/ticket", his["ticket"]});
  const std::uint64_t version = last_version();
  for (const bool is_compacted : {false, true}) {
    edit(admin_, {"delete", "/ticket"});
    edit(carol, {"set", "/ticket", Value::object({{"text", "hers"}})});
    if (is_compacted) admin_.send(kBoard, bus::Compact{.request = 3, .url = kBoard});
    run();
    admin_.inbox.clear();
    EXPECT_EQ(ask_at("revert", version)["changed"], true);
    restart();
    EXPECT_EQ(read(bob_), his);
    EXPECT_EQ(read(carol), Value::object());
  }
}

TEST_F(HistoryTest, ARevertWorksUnderASchemaAndKeepsToTheSizeLimit) {
  alice_.send(
      kBoard,
      bus::Create{.request = 1, .url = kBoard, .schema = Value::parse(R"({"maxProperties": 1})")});
  run();
  put("n", std::string(200'000, 'x'));
  put("n", 1);
  EXPECT_EQ(ask_at("revert", 1)["changed"], true);
  put("other", 1);
  // A violation rebuilds the document from what was accepted, which must include the revert.
  admin_.send(kBoard, bus::Edit{.request = 2, .url = kBoard, .ops = {{"set", "/n", 1}}});
  run();
  EXPECT_EQ(admin_.take_one<bus::Refused>().code, Code::kSchema);
  EXPECT_EQ(read(admin_), Value::object({{"other", 1}}));
  EXPECT_EQ(last_version(), 5U);
  object_bytes_ = 150'000;
  restart();
  EXPECT_EQ(ask_at("revert", 2)["reason"], "object_full");
  EXPECT_EQ(read(admin_), Value::object({{"other", 1}}));
}

TEST_F(HistoryTest, AQueryIsAnsweredIfTheObjectIsDeletedMeanwhile) {
  create();
  write_segment();
  restart();
  EXPECT_EQ(read(admin_, "/large").string().size(), 90'000U);
  admin_.send(kBoard, bus::History{7, kBoard, "revert", Value::object({{"at", 2}})});
  alice_.send(kBoard, bus::Delete{.request = 1, .url = kBoard});
  run();
  EXPECT_EQ(admin_.take_one<bus::Refused>().code, Code::kGone);
  EXPECT_TRUE(parts().empty());
}

TEST_F(HistoryTest, AFailedArchiveLosesNothingAndIsTriedAgain) {
  create();
  write_until(600);
  storage_.hold();
  fold();
  storage_.fail();
  storage_.release();
  run();
  EXPECT_TRUE(parts().empty());
  write_until(602);
  fold();
  EXPECT_EQ(parts().size(), 3U);
  restart();
  EXPECT_EQ(read_at(300), with_n(300));
}

TEST_F(HistoryTest, AMissingPartFailsItsVersionsAndTheCheckButNotTheObject) {
  create();
  write_segment();
  put("n", 5);
  const auto missing_parts = [&] {
    HistoryCheck check;
    check.add_object(Head::decode(storage_.stored(kBoard)->head).value());
    for (const auto& [key, part] : parts()) EXPECT_TRUE(check.add_part(key, part).ok());
    return check.missing_parts();
  };
  EXPECT_TRUE(missing_parts().empty());
  const std::string key = history_key(room().head().incarnation, 1);
  storage_.append({{.object = key, .kind = storage::RecordKind::kReset}}, [](const auto&) {});
  EXPECT_EQ(missing_parts(), std::vector{key});
  EXPECT_EQ(read_at(2)["code"], 500);
  EXPECT_EQ(read_at(5)["n"], 5);
}

TEST(HistorySettings, ErrorsNameTheKeyAndTheFirstMatchCounts) {
  const auto error_of = [](const char* json) {
    return HistorySettings::parse(Value::parse(json)).error().message();
  };
  EXPECT_TRUE(error_of(R"("**")").starts_with("history: expected a list"));
  EXPECT_TRUE(error_of(R"(["a", 1])").starts_with("history[1]: expected a glob"));
  EXPECT_TRUE(error_of(R"([{"keep_days": 1}])").starts_with("history[0]: the key \"objects\""));
  EXPECT_TRUE(error_of(R"([{"keep_versions": 0}])").starts_with("history[0].keep_versions: "));
  EXPECT_TRUE(error_of(R"([{"keep_days": "1"}])").starts_with("history[0].keep_days: "));
  EXPECT_TRUE(error_of(R"([{"days": 1}])").starts_with("history[0]: unknown field \"days\""));
  const HistorySettings settings =
      HistorySettings::parse(
          Value::parse(R"([{"objects": "docs/tmp/*", "keep_versions": 3}, "yjs://local/docs/**"])"))
          .value();
  EXPECT_EQ(settings.find("yjs://local/docs/tmp/a")->versions, 3U);
  EXPECT_FALSE(settings.find("yjs://local/docs/a")->limited());
  EXPECT_EQ(settings.find("yjs://local/other"), nullptr);
}

}  // namespace
}  // namespace syncline::room::testing

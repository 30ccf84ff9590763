// What queries load, cache and forget, and the order of notices that makes that safe.
#include <set>

#include "base/log.hpp"
#include "room/lists/list_entry.hpp"
#include "support.hpp"
#include "support/seeds.hpp"
#include "table/lists/live_lists.hpp"
#include "table/queries/ranking.hpp"
#include "table/tuning.hpp"

namespace syncline::room::testing {
namespace {

class Queries : public RoomTest, private bus::Interceptor {
 protected:
  Queries() { bus_.set_interceptor(this); }
  ~Queries() override { bus_.set_interceptor(nullptr); }

  /// Those from `kOthers` on are in the folder "notes".
  static std::string issue(int number) {
    return (number < kOthers ? "comm://example.org/issues/" : "comm://example.org/notes/") +
           std::to_string(1000 + number);
  }
  /// Makes each folder a tenant.
  void limit_tenants(const stored::TenantLimits& limits) {
    tenants_.configure({.prefix = "comm://example.org/", .limits = limits});
  }

  /// Each has its number as `n`, and none is loaded afterwards.
  void store(int count, const std::string& text = "roof") {
    for (int n = 0; n < count; ++n) {
      crdt::Doc doc({.client = 9});
      crdt::Map data(*doc.root("data", crdt::TypeKind::kMap).value());
      data.set("n", Value(n));
      data.set("text", Value(text));
      alice_.send(issue(n), bus::Create{.request = 1,
                                        .url = issue(n),
                                        .access = "open",
                                        .state = doc.encode_state_as_update_v1()});
      run();
    }
    alice_.inbox.clear();
    restart();
    Ports limited = ports();
    limited.memory = &budget_;
    limited.tenants = &tenants_;
    lists_.emplace(limited, *directory_);
  }
  void set(int number, const char* pointer, const Value& value) {
    alice_.send(issue(number),
                bus::Edit{.request = 1, .url = issue(number), .ops = {{"set", pointer, value}}});
  }
  static void watch(Session& session, const std::string& options, std::uint64_t list = 1,
                    std::uint64_t limit = 2, const std::string& glob = "comm://example.org/**") {
    session.send(std::string(bus::kLists),
                 bus::WatchList{list, list, glob, "", limit, {}, Value::parse(options)});
  }
  bus::ListChanged answer(Session& session, const std::string& options, std::uint64_t limit = 2) {
    watch(session, options, 1, limit);
    advance(std::chrono::seconds(2));
    return session.take_one<bus::ListChanged>();
  }
  int reads_of(const std::function<void()>& work) {
    const int before = reads_;
    work();
    advance(std::chrono::seconds(2));
    return reads_ - before;
  }

  static constexpr const char* kHighest = R"({"order": ["-/n"], "count": true})";
  static constexpr int kOthers = 300;
  static constexpr const char* kIssues = "comm://example.org/issues/*";
  static constexpr const char* kNotes = "comm://example.org/notes/*";
  stored::Tenants tenants_;
  std::uint64_t limit_ = std::uint64_t{1} << 30;
  MemoryBudget budget_{[this] { return limit_; }, [] { return Handle(); }};
  std::optional<LiveLists> lists_;
  /// The requests of queries to rooms.
  int reads_ = 0;

 private:
  bus::Address unalias(bus::Address url) const override { return url; }
  bool intercept(bus::Message& message) override {
    // A request that makes the table load its room passes twice.
    if (asks_for_list_entry(message) && bus_.attached(message.to)) ++reads_;
    return false;
  }
};

TEST_F(Queries, CallersShareCellsAndPendingReads) {
  store(200);
  EXPECT_LE(reads_of([&] {
              watch(alice_, kHighest);
              watch(bob_, kHighest);
            }),
            204);
  EXPECT_EQ(bob_.take_one<bus::ListChanged>().summary["total"], 200);
  EXPECT_EQ(reads_of([&] { watch(bob_, R"({"where": {"/n": {"less_than": 50}}})", 2); }), 2);
  EXPECT_EQ(table_->loaded(), 0U);
}

TEST_F(Queries, AWindowGrowsByTheDifference) {
  store(200);
  answer(bob_, kHighest, 50);
  bus::ListChanged grown;
  EXPECT_EQ(reads_of([&] { grown = answer(bob_, R"({"resize": true})", 190); }), 140);
  EXPECT_EQ(grown.entries.size(), 140U);
  EXPECT_EQ(grown.summary["whole"], false);
  EXPECT_EQ(answer(bob_, R"({"resize": true})", 10).removed.size(), 180U);
}

TEST_F(Queries, ErasedTextLeavesTheCacheAtOnce) {
  std::string secret;
  for (int i = 0; i < 5000; ++i) secret += " secret" + std::to_string(i);
  store(2, secret);
  answer(bob_, R"({"search": "secret", "once": true})");
  ASSERT_GT(lists_->cached_bytes(), 2 * secret.size());
  set(0, "/text", "");
  run();
  EXPECT_LT(lists_->cached_bytes(), 2 * secret.size());
  alice_.send(issue(1), bus::Delete{.request = 1, .url = issue(1)});
  run();
  EXPECT_LT(lists_->cached_bytes(), secret.size() / 10);
}

TEST_F(Queries, AQueryThatOpensBeforeAnEditIsDurableHearsOfIt) {
  store(5);
  answer(alice_, R"({"order": ["-/n"], "once": true})");
  storage_.hold();
  set(0, "/n", 99);
  EXPECT_EQ(answer(bob_, kHighest).entries.at(0).url, issue(4));
  storage_.release();
  advance(std::chrono::seconds(1));
  EXPECT_EQ(bob_.take_one<bus::ListChanged>().entries.at(0).url, issue(0));
}

TEST_F(Queries, AColdQueryLetsAnotherCallerGoFirst) {
  store(300);
  for (std::uint64_t list = 1; list <= 50; ++list)
    watch(alice_, R"({"order": ["/field)" + std::to_string(list) + "\"]}", list);
  watch(bob_, kHighest, 1, 2, issue(7));
  while (!bob_.has<bus::ListChanged>()) ASSERT_TRUE(executor_.run_one());
  EXPECT_LT(reads_, 200);
}

TEST_F(Queries, TheCacheKeepsToAQuarterOfTheMemoryAndYieldsIt) {
  limit_ = 4 << 20;
  budget_.used();
  store(200, std::string(12'000, 'a'));
  EXPECT_EQ(answer(bob_, R"({"search": "aa", "count": true})").summary["total"], 200);
  EXPECT_GT(lists_->cached_bytes(), limit_ / 8);
  EXPECT_LE(lists_->cached_bytes(), limit_ / 4);
  budget_.evict_for(limit_);
  run();
  EXPECT_EQ(lists_->cached_bytes(), 0U);
  set(3, "/text", "");
  advance(std::chrono::seconds(2));
  EXPECT_EQ(bob_.take_one<bus::ListChanged>().summary["total"], 199);
}

TEST_F(Queries, ATenantGetsItsShareOfAFullCache) {
  limit_ = 4 << 20;
  budget_.used();
  limit_tenants({});
  store(kOthers + 100, std::string(12'000, 'a'));
  for (const char* glob : {kIssues, kNotes}) {
    watch(bob_, R"({"search": "aa", "once": true})", 1, 2, glob);
    advance(std::chrono::seconds(2));
  }
  for (const int number : {0, kOthers})
    EXPECT_GT(tenants_.of(issue(number))->list_bytes(), static_cast<std::int64_t>(limit_ / 12));
  EXPECT_LE(lists_->cached_bytes(), limit_ / 4);
}

TEST_F(Queries, OnlyTheTenantWithoutTimeIsRejectedAndItsSlowQueryIsLogged) {
  limit_tenants({.scan_ms = {1000, std::chrono::seconds(60)}});
  store(kOthers + 1);
  std::string lines;
  log::install([&lines](log::Level, std::string_view, std::string_view line) { lines += line; });
  storage_.load_time = std::chrono::milliseconds(1500);
  watch(bob_, R"({"where": {"/text": "secret"}, "once": true})", 1, 2, issue(7));
  advance(std::chrono::seconds(2));
  log::install({});
  storage_.load_time = {};
  bob_.take_one<bus::ListChanged>();
  EXPECT_NE(lines.find(issue(7) + "\" in the tenant issues took 1500 ms"), std::string::npos);
  EXPECT_EQ(lines.find("secret"), std::string::npos);

  watch(alice_, kHighest, 1, 2, kIssues);
  watch(alice_, kHighest, 2, 2, kNotes);
  run();
  EXPECT_EQ(alice_.take_one<bus::Refused>().reason, "quota_scan_ms");
  EXPECT_EQ(alice_.take_one<bus::ListChanged>().summary["total"], 1);
  advance(std::chrono::seconds(60));
  watch(alice_, kHighest, 3, 2, kIssues);
  run();
  EXPECT_EQ(alice_.take_one<bus::ListChanged>().summary["total"], kOthers);
}

TEST_F(Queries, UnusedColumnsLastAnHour) {
  store(5);
  answer(bob_, kHighest);
  advance(2 * kColumnLife);
  bob_.send(std::string(bus::kLists), bus::UnwatchList{1});
  advance(kColumnLife / 2);
  EXPECT_GT(lists_->cached_bytes(), 0U);
  advance(kColumnLife);
  EXPECT_EQ(lists_->cached_bytes(), 0U);
  EXPECT_TRUE(table_->list_topics().empty());
}

TEST_F(Queries, AnIdentityLosesItsUnusedColumnsFirst) {
  store(1);
  const auto open = [this](std::uint64_t list) {
    Value::Array order;
    for (std::uint64_t i = 0; i < 15; ++i) order.emplace_back("/" + std::to_string(100 * list + i));
    watch(bob_, Value::object({{"order", order}}).to_json(), list);
    run();
  };
  for (std::uint64_t list = 1; list <= 18; ++list) open(list);
  EXPECT_EQ(bob_.take_one<bus::Refused>().reason, "too_many_lists");
  EXPECT_EQ(answer(alice_, kHighest).entries.size(), 1U);
  bob_.send(std::string(bus::kLists), bus::UnwatchList{1});
  open(18);
  EXPECT_EQ(bob_.take_all<bus::ListChanged>().size(), 18U);
}

TEST(Ranking, EqualsASortedModel) {
  simulation::SeededRandom random(test::unit_seed());
  query::Order order;
  order.add({});
  Ranking ranking(order, true);
  std::map<std::string, query::Rank> model;
  std::set<std::string> shown;
  for (int round = 0; round < 3000; ++round) {
    const std::size_t limit = 1 + random.below(round % 7 == 0 ? 12 : 4);
    ranking.resize(limit, 3);
    for (std::uint64_t changes = random.below(round % 50 == 0 ? 60 : 4); changes > 0; --changes) {
      const query::Rank rank{std::to_string(random.below(40)), {Value(random.below(30))}};
      if (random.below(3) == 0) {
        model.erase(rank.url);
        ranking.remove(rank.url);
      } else {
        model.contains(rank.url) ? ranking.replace(rank) : ranking.add(rank);
        model[rank.url] = rank;
      }
    }
    ranking.settle();
    if (ranking.is_short()) {
      ranking.clear();
      for (const auto& [url, rank] : model) ranking.add(rank);
      ranking.settle();
    }
    for (const std::string& url : ranking.take_moved())
      ranking.shows(url) ? void(shown.insert(url)) : void(shown.erase(url));
    Ranking::Ranks sorted(order);
    for (const auto& [url, rank] : model) sorted.insert(rank);
    std::set<std::string> expected;
    for (const query::Rank& rank : sorted)
      if (expected.size() < limit) expected.insert(rank.url);
    ASSERT_EQ(shown, expected) << "round " << round;
    ASSERT_EQ(ranking.total(), model.size());
    ASSERT_EQ(ranking.has_more(), model.size() > limit);
  }
}

}  // namespace
}  // namespace syncline::room::testing

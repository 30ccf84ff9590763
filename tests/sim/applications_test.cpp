// Files and live lists on three hubs, with crashes, takeovers, moves and broken connections. In the
// end each acknowledged file is whole, nothing is left of the others, and each live list equals a
// new one.
#include <algorithm>
#include <map>
#include <set>

#include "base/iso_time.hpp"
#include "bus/files.hpp"
#include "content/tree.hpp"
#include "sim/hubs.hpp"
#include "stored/files/file_store.hpp"
#include "sync/syncer.hpp"
#include "table/tuning.hpp"

namespace syncline::sim {
namespace {

constexpr std::uint64_t kBoards = 5;
constexpr const char* kAlbum = "comm://sim/album";
constexpr const char* kBoardGlob = "comm://sim/boards/*";

class Studio : SimulatedHubs {
 public:
  explicit Studio(std::uint64_t seed) : SimulatedHubs(seed) {}
  ~Studio() {
    for (const auto& node : world.nodes()) node->crash();
  }
  Studio(const Studio&) = delete;
  Studio& operator=(const Studio&) = delete;

  void play() {
    for (std::size_t i = 0; i < users_.size(); ++i) start(i);
    ASSERT_TRUE(await<sync::Object>([&](auto done) {
                  syncer(0).copies().create(kAlbum, Value::object(), {.access = "open"}, done);
                }).ok());
    for (std::size_t i = 0; i < users_.size(); ++i) users_[i].list = watch(i);
    for (int step = 0; step < 60; ++step) act();
    network.heal();
    world.run_for(room::kUploadPause + table::kFileSweepPause + std::chrono::seconds(40));
    EXPECT_EQ(open_uploads_, 0);
    for (std::size_t i = 0; i < users_.size(); ++i) {
      if (!users_[i].list) continue;
      EXPECT_FALSE(users_[i].list->error);
      const Value live = shown(users_[i].list->result);
      // A new query must not agree only because it shares a stale cache.
      hub(i % kHubs).hosts[0].live_lists()->cluster_changed();
      const auto read = [&](auto done) { syncer(i).lists().read(kBoardGlob, options_of(i), done); };
      EXPECT_EQ(live, shown(await<ListResult>(read).take_or_throw())) << "user " << i;
    }
    check_files();
  }

  /// Nothing but the clock changes the rights, while the list keeps no room in memory.
  void follow_the_clock(bool durable) {
    start(0);
    start(1);
    const std::string url = "comm://sim/boards/shop";
    const auto in_minutes = [this](std::int64_t minutes) {
      return format_iso_time(users_[0].node->wall_ms() + minutes * 60'000).substr(11, 5);
    };
    Value rules = Value::parse(R"({"rules": [
        {"effect": "allow", "actions": ["read", "subscribe"], "who": "owner"},
        {"effect": "allow", "actions": ["read"], "who": "*", "when": {"time": {}}}]})");
    rules["rules"][1]["when"]["time"].set("between", Value::array({in_minutes(3), in_minutes(6)}));
    ASSERT_TRUE(await<sync::Object>([&](auto done) {
                  syncer(0).copies().create(url, {{"title", "Shop"}},
                                            {.access = rules, .durable = durable}, done);
                }).ok());
    ASSERT_TRUE(await<void>([&](auto done) { syncer(0).copies().unsubscribe(url, done); }).ok());
    const auto earlier = watch(1);
    const auto list = watch(1);
    for (const std::size_t expected : {0U, 1U, 0U}) {
      EXPECT_EQ(list->result.entries.size(), expected);
      world.run_for(std::chrono::minutes(4));
    }
  }

  void resize_while_offline() {
    start(1);
    for (const char* const url : {"comm://sim/boards/a", "comm://sim/boards/b"})
      ASSERT_TRUE(await<sync::Object>([&](auto done) {
                    syncer(1).copies().create(url, Value::object(), {}, done);
                  }).ok());
    const auto list = watch(1);
    network.part({users_[1].node}, simulation::Partition::kBreak);
    world.run_until([&] { return list->error.has_value(); }, std::chrono::minutes(1));
    network.heal();
    EXPECT_TRUE(await<void>([&](auto done) { list->set_limit(2, done); }).ok());
    EXPECT_EQ(list->result.entries.size(), 2U);
  }

  void watch_an_idle_object() {
    start(0);
    const std::string url = "comm://sim/boards/idle";
    ASSERT_TRUE(await<sync::Object>([&](auto done) {
                  syncer(0).copies().create(url, {{"title", "Idle"}}, {}, done);
                }).ok());
    ASSERT_TRUE(await<void>([&](auto done) { syncer(0).copies().unsubscribe(url, done); }).ok());
    const auto list = watch(0);
    world.run_for(2 * table::kIdleBeforeUnload);
    EXPECT_EQ(hub(0).room(url), nullptr);

    syncer(0).calls().edit(url, {}, {{.op = "set", .pointer = "/title", .value = "Awake"}},
                           [](const auto&) {});
    world.run_for(std::chrono::seconds(3));
    EXPECT_FALSE(list->error);
    EXPECT_EQ(list->result.entries.at(0).value["title"], "Awake");
  }

  /// After each own edit, a list shows its user's copy, which is ahead of the hub's entry.
  void count_between_own_edits() {
    start(0);
    start(1);
    const std::string url = "comm://sim/boards/counter";
    const auto own = await<sync::Object>([&](auto done) {
      syncer(0).copies().create(url, {{"title", 0}}, {.access = "open"}, done);
    });
    ASSERT_TRUE(own.ok());
    const auto list = watch(0);
    std::vector<double> counts;
    for (std::int64_t count = 1; count <= 2000; ++count) {
      // More than tuning::kListGrace apart, and at different points of the list's rounds.
      if (count % 251 == 1)
        (*own)->write([&](content::Tree& tree) { return tree.set({"other"}, count); });
      syncer(1).calls().edit(url, {}, {{.op = "set", .pointer = "/title", .value = count}},
                             [](const auto&) {});
      world.run_for(std::chrono::milliseconds(10));
      counts.push_back(list->result.entries.at(0).value["title"].number());
    }
    EXPECT_TRUE(std::ranges::is_sorted(counts));
    world.run_for(std::chrono::minutes(1));
    EXPECT_EQ(list->result.entries.at(0).value["title"], 2000);
  }

 private:
  struct Process {
    Process(simulation::Node& node, simulation::Network& network, const std::string& hub)
        : connector(network.connector(node)),
          syncer(node, node, node.random(), *connector,
                 {.link = {.url = hub, .identity = "hyperty://sim/" + node.name(), .token = {}}}) {}
    std::unique_ptr<transport::Connector> connector;
    sync::Syncer syncer;
  };
  struct User {
    simulation::Node* node = nullptr;
    std::weak_ptr<Process> process;
    std::shared_ptr<sync::WatchedList> list;
  };

  sync::Syncer& syncer(std::size_t user) { return users_[user].process.lock()->syncer; }

  void start(std::size_t index) {
    User& user = users_[index];
    user.node = &world.add_node("user" + std::to_string(index));
    user.node->start([this, &user, index](simulation::Node& node) {
      const auto process = std::make_shared<Process>(
          node, network, "ws://hub" + std::to_string(index % kHubs) + ":1/sync");
      user.process = process;
      return process;
    });
  }

  template <typename T, typename Start>
  Result<T> await(Start start) {
    const auto answer = std::make_shared<std::optional<Result<T>>>();
    start([answer](Result<T> result) { answer->emplace(std::move(result)); });
    world.run_until([&] { return answer->has_value(); }, std::chrono::minutes(2));
    return std::move(answer->value());
  }

  /// Each user has another limit, so that entries enter and leave the page. Two have queries.
  static WatchListOptions options_of(std::size_t user) {
    WatchListOptions options{.only = {"/title"}, .limit = 1 + 2 * user};
    if (user == 0) return options;
    options.where = Value::parse(R"({"not": {"/other": {"less_than": 300}}})");
    options.order = {user == 1 ? "-/title" : "-changed_ms"};
    options.limit = user;
    options.count = true;
    return options;
  }

  std::shared_ptr<sync::WatchedList> watch(std::size_t user) {
    return await<std::shared_ptr<sync::WatchedList>>(
               [&](auto done) { syncer(user).lists().open(kBoardGlob, options_of(user), done); })
        .take_or_throw();
  }

  /// It races with the changes that are under way.
  void open_a_list(std::size_t user) {
    syncer(user).lists().open(kBoardGlob, options_of(user), [this, user](const auto& list) {
      if (list.ok()) users_[user].list = *list;
    });
  }

  static Value shown(const ListResult& list) {
    Value::Array all{list.more, list.total.value_or(0)};
    for (const ListEntry& entry : list.entries)
      all.push_back(Value::array({entry.url, entry.about, entry.value, entry.error.has_value()}));
    return all;
  }

  void act() {
    simulation::SeededRandom& random = world.random();
    const std::size_t user = random.below(users_.size());
    const std::uint64_t event = random.below(40);
    if (event < 2) {
      simulation::Node& crashed = *nodes[random.below(kHubs)];
      crashed.crash();
      crashed.restart();
      world.run_for(random.below(2) == 0 ? kTakeover : Duration(std::chrono::seconds(1)));
    } else if (event < 5) {
      move_objects(random.below(kHubs), random.below(kHubs));
    } else if (event < 8) {
      network.part({users_[user].node}, simulation::Partition::kBreak);
      world.run_for(std::chrono::milliseconds(50));
      network.heal();
    } else if (event < 15) {
      upload(user);
    } else if (event < 17) {
      remove_a_file(user);
    } else if (event < 19) {
      users_[user].list.reset();
      change_a_board(random.below(users_.size()));
      open_a_list(user);
    } else {
      change_a_board(user);
    }
    const std::uint64_t pause = random.below(16);
    world.run_for(pause == 0
                      ? table::kIdleBeforeUnload
                      : std::chrono::microseconds(random.below(pause < 4 ? 800'000 : 20'000)));
  }

  void change_a_board(std::size_t user) {
    simulation::SeededRandom& random = world.random();
    const std::string url = "comm://sim/boards/" + std::to_string(random.below(kBoards));
    const char* const access = random.below(3) == 0 ? "private" : "open";
    const auto ignore = [](const auto&) {};
    const std::uint64_t change = random.below(10);
    if (change < 3)
      return syncer(user).copies().create(url, {{"title", 0}}, {.access = access}, ignore);
    if (change < 4) return syncer(user).copies().remove(url, ignore);
    if (change < 5) return syncer(user).calls().set_access(url, access, 0, ignore);
    syncer(user).calls().edit(
        url, {},
        {{.op = "set", .pointer = change < 8 ? "/title" : "/other", .value = random.below(1000)}},
        ignore);
  }

  void upload(std::size_t user) {
    const SharedBytes content = share(Bytes(world.random().below(3 * bus::kFilePartBytes),
                                            static_cast<std::uint8_t>(++uploads_)));
    ++open_uploads_;
    const auto read = [content,
                       rest = ByteView(*content)](std::size_t count) mutable -> Result<Bytes> {
      const ByteView part = rest.first(std::min(count, rest.size()));
      rest = rest.subspan(part.size());
      return Bytes(part.begin(), part.end());
    };
    const sync::Transfers::Id id =
        syncer(user).transfers().start({.url = kAlbum,
                                        .size = uploads_ % 3 == 0 ? 0 : content->size(),
                                        .read = read,
                                        .done = [this, content](const Result<Value>& file) {
                                          --open_uploads_;
                                          if (file.ok())
                                            files_.emplace((*file)["file"].string(), content);
                                        }});
    if (world.random().below(5) > 0) return;
    world.run_for(std::chrono::microseconds(world.random().below(30'000)));
    syncer(user).transfers().cancel(id);
  }

  void remove_a_file(std::size_t user) {
    if (files_.empty()) return;
    const std::string file = files_.extract(files_.begin()).key();
    syncer(user).transfers().remove(kAlbum, file, [this, file](const Result<void>& removed) {
      if (removed.ok()) removed_.insert(file);
    });
  }

  void check_files() {
    // This comes first, since a request for a file would make its room tidy up.
    const auto keys = await<std::vector<storage::ListEntry>>([&](auto done) {
                        hub(0).parts[0].storage().list("~files/**", {}, 100'000, done);
                      }).take_or_throw();
    std::set<std::string> listed;
    for (const Value& file : await<std::vector<Value>>([&](auto done) {
                               syncer(0).transfers().list(kAlbum, {}, done);
                             }).take_or_throw())
      listed.insert(file["file"].string());
    for (const storage::ListEntry& key : keys)
      EXPECT_TRUE(key.head.empty() || listed.contains(stored::FileKey::parse(key.object).file))
          << key.object << " is left over";
    for (const std::string& file : removed_) EXPECT_FALSE(listed.contains(file));
    for (const auto& [file, content] : files_) EXPECT_TRUE(listed.contains(file));
    for (const std::string& file : listed) {
      Bytes bytes;
      const auto write = [&bytes](ByteView part) -> Result<void> {
        bytes.insert(bytes.end(), part.begin(), part.end());
        return {};
      };
      const Result<Value> about = await<Value>([&](auto done) {
        syncer(1).transfers().start({.url = kAlbum, .file = file, .write = write, .done = done});
      });
      ASSERT_TRUE(about.ok()) << about.error().message();
      EXPECT_TRUE(!files_.contains(file) || bytes == *files_.at(file));
    }
  }

  std::array<User, 3> users_;
  /// The acknowledged files, unless their deletion was asked for.
  std::map<std::string, SharedBytes> files_;
  std::set<std::string> removed_;
  int uploads_ = 0;
  int open_uploads_ = 0;
};

TEST(ApplicationsSimulation, FilesAreWholeOrGoneAndListsAreCurrent) {
  test::for_each_sim_seed({.seconds = 8, .cost = 10},
                          [](std::uint64_t seed) { Studio(seed).play(); });
}

TEST(ApplicationsSimulation, AListFollowsRulesThatNameATime) {
  for (const bool durable : {true, false}) Studio(test::unit_seed()).follow_the_clock(durable);
}

TEST(ApplicationsSimulation, AListIsResizedAcrossAReconnection) {
  Studio(test::unit_seed()).resize_while_offline();
}

TEST(ApplicationsSimulation, AnEntryNeverStepsBackToTheHubsOlderValue) {
  Studio(test::unit_seed()).count_between_own_edits();
}

TEST(ApplicationsSimulation, AListKeepsNoRoomAndOutlastsAnUpgrade) {
  Studio(test::unit_seed()).watch_an_idle_object();
}

}  // namespace
}  // namespace syncline::sim

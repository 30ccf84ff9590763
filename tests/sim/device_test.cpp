// Compares the lists, counts and searches of a device with the hub's answers, through edits,
// offline periods, deletions, changes of rights and kills.
#include <algorithm>
#include <list>

#include "sim/offline.hpp"
#include "support/seeds.hpp"

namespace syncline::sim {
namespace {

constexpr const char* kIssues = "comm://sim/issues/*";
constexpr std::size_t kFirstIssues = 10;

/// Rules that allow each user all actions, and deny Bob those in `denied`.
Value rights_without(const char* denied) {
  Value rights = Value::parse(R"({"rules": [{"effect": "allow", "who": "*",
      "actions": ["read", "subscribe", "write", "delete", "administer"]}]})");
  if (denied == nullptr) return rights;
  Value rule = Value::parse(denied);
  rule.set("effect", "deny");
  rule.set("who", kBob);
  rights["rules"].items().push_back(std::move(rule));
  return rights;
}

Value summary_of(const ListResult& list) {
  Value::Array all{list.more, list.total.value_or(0)};
  for (const ListEntry& entry : list.entries) {
    const Value* const version = entry.about.find("version");
    all.push_back(Value::array({entry.url, entry.value, version != nullptr ? *version : Value()}));
  }
  return all;
}

std::string describe(const WatchListOptions& options) {
  return Value::array({options.only, options.where, options.order, options.search, options.limit,
                       options.keep})
      .to_json();
}

/// Bob has the device. The witness has his rights and no data file, so it gets the hub's answers.
class DeviceRun : OfflineTest {
 public:
  explicit DeviceRun(std::uint64_t seed)
      : OfflineTest(seed),
        keeps_(seed % 4 > 0),
        alice_(machine(kAlice, nullptr, false)),
        witness_(machine(kBob, nullptr, false)),
        bob_(machine(kBob)) {
    start_hub();
  }

  void TestBody() override {
    while (urls_.size() < kFirstIssues) create(alice_);
    open_lists();
    audit();
    for (int step = 0; step < 60 && !HasFailure(); ++step) {
      act(pick(urls_));
      world_.run_for(milliseconds(world_.random().below(pick<std::uint64_t>({1, 50, 5000}))));
      for (const Watched& one : lists_)
        EXPECT_EQ(summary_of({.entries = one.mirror}),
                  summary_of({.entries = one.list->result.entries}));
    }
    audit();
  }

 private:
  struct Watched {
    WatchListOptions options;
    std::shared_ptr<sync::WatchedList> list;
    /// Built from the steps alone.
    std::vector<ListEntry> mirror;
  };

  template <typename T>
  T pick(const std::vector<T>& all) {
    return all[world_.random().below(all.size())];
  }

  template <typename T, typename Start>
  T await(Start start) {
    const auto answer = std::make_shared<std::optional<T>>();
    start([answer](T result) { answer->emplace(std::move(result)); });
    until([&] { return answer->has_value(); });
    return std::move(answer->value());
  }

  /// Another step may have deleted the object, or withdrawn it.
  template <typename T>
  static void expect_done_or_refused(const Result<T>& result) {
    using enum Code;
    const std::set<Code> refusals{kDenied, kNotFound, kConflict, kGone, kUnavailable};
    EXPECT_TRUE(result.ok() || refusals.contains(result.error().code()))
        << result.error().message();
  }

  void note(const std::string& step) {
    world_.trace([&] { return "==== " + step; });
  }

  void act(const std::string& url) {
    const std::vector<std::tuple<std::uint64_t, std::string, std::function<void()>>> steps{
        {4, "edit", [&] { change({url, pick(urls_)}); }},
        {2, "create", [&] { create(bob_); }},
        {1, "remove", [&] { remove(url); }},
        {2, "hold", [&] { hold(url); }},
        {1, "release", [&] { holds_.resize(holds_.size() / 2); }},
        {3, "watch", [&] { watch(draw_query()); }},
        {1, "unwatch", [&] { lists_.resize(std::max<std::size_t>(2, lists_.size()) - 1); }},
        {4, "edit at the hub", [&] { edit_at_hub(url); }},
        {1, "edit all at the hub", [&] { edit_all_at_hub(); }},
        {1, "create at the hub", [&] { create(alice_); }},
        {1, "remove at the hub", [&] { remove_by(alice_, url); }},
        {3, "set rights", [&] { set_rights(url); }},
        {3, "switch the network", [&] { set_online(!is_online_); }},
        {2, "kill", [&] { kill(); }},
        {2, "audit", [&] { audit(); }},
        {keeps_ ? 1 : 0, "work offline", [&] { work_offline(url); }}};
    std::vector<std::size_t> weighted;
    for (std::size_t at = 0; at < steps.size(); ++at)
      weighted.insert(weighted.end(), std::get<0>(steps[at]), at);
    const auto& [weight, name, perform] = steps[pick(weighted)];
    note(name + " " + url);
    perform();
  }

  Value draw(const std::string& key) {
    if (key == "title")
      return pick<Value>({"Roof leaks", "Café door", "roof tiles", "東京都", "Wall"});
    return key == "status" ? pick<Value>({"open", "done"}) : Value(world_.random().below(6));
  }

  WatchListOptions draw_query() {
    using Texts = std::vector<std::string>;
    return {.only = pick<Texts>({{}, {"/title"}, Texts{"/n", "/secret"}}),
            .limit = pick<std::uint64_t>({2, 4, 100}),
            .where = Value::parse(
                pick<std::string>({"{}", R"({"/status": "open"})", R"({"/n": {"less_than": 3}})",
                                   R"({"/secret": {"exists": false}})"})),
            .order = pick<Texts>({{}, {"/title"}, {"-/n"}, {"-created_ms"}}),
            .search = pick<std::string>({"", "", "roo", "cafe", "京都"}),
            .count = true};
  }

  // ---- the device

  void open_lists() {
    if (keeps_) watch({.only = {"/title"}, .keep = true});
    watch(draw_query());
  }

  void watch(const WatchListOptions& options) {
    note("  " + describe(options));
    const auto list = await<Result<std::shared_ptr<sync::WatchedList>>>([&](auto done) {
                        bob_->syncer->lists().open(kIssues, options, done);
                      }).take_or_throw();
    Watched& watched = lists_.emplace_back(Watched{options, list, list->result.entries});
    list->on_change = [&watched] {
      const auto at = [&](std::size_t index) {
        return watched.mirror.begin() + static_cast<std::ptrdiff_t>(index);
      };
      for (const EntryChange& step : watched.list->steps) {
        if (step.from) watched.mirror.erase(at(*step.from));
        if (step.to) watched.mirror.insert(at(*step.to), step.entry);
      }
    };
  }

  /// Returns how many it has changed.
  std::size_t change(const std::vector<std::string>& urls) {
    std::size_t count = 0;
    for (const Result<sync::Held>& held : await<std::vector<Result<sync::Held>>>(
             [&](auto done) { bob_->syncer->holds().hold_all(urls, done); })) {
      expect_done_or_refused(held);
      if (!held.ok()) continue;
      const auto key = pick<std::string>({"title", "status", "n"});
      try {
        DataObject(held->object)[key] = draw(key);
        ++count;
      } catch (const Error& error) {
        expect_done_or_refused(Result<void>(error));
      }
    }
    save(bob_);
    return count;
  }

  void hold(const std::string& url) {
    if (!is_online_) return;
    const Value only = pick<Value>({Value(), Value::array({"/title"})});
    const auto held =
        await<Result<sync::Held>>([&](auto done) { bob_->syncer->holds().hold(url, only, done); });
    expect_done_or_refused(held);
    if (held.ok()) holds_.push_back(*held);
  }

  /// Offline, only an object that the hub has listed can be deleted.
  void remove(const std::string& url) {
    const auto lists_it = [&](const Watched& one) {
      return std::ranges::count(one.mirror, url, &ListEntry::url) > 0;
    };
    if (std::count(urls_.begin(), urls_.begin() + kFirstIssues, url) > 0 &&
        std::ranges::any_of(lists_, lists_it))
      remove_by(bob_, url);
  }

  void set_online(bool is_online) {
    is_online_ = is_online;
    is_online ? network_.heal() : network_.part({bob_.node}, simulation::Partition::kBreak);
    EXPECT_TRUE(until([&] { return bob_->syncer->connected() == is_online; }));
  }

  void kill() {
    bob_.node->crash();
    lists_.clear();
    holds_.clear();
    bob_.node->restart();
    open_lists();
  }

  // ---- both users

  void create(Machine& user) {
    const std::string url = urls_.emplace_back("comm://sim/issues/" + std::to_string(urls_.size()));
    Value issue = Value::object();
    for (const char* const key : {"title", "status", "n", "secret"}) issue.set(key, draw(key));
    EXPECT_TRUE(await<Result<sync::Object>>([&](auto done) {
                  user->syncer->copies().create(url, issue, {.access = rights_without(nullptr)},
                                                done);
                }).ok());
    save(user);
  }

  void remove_by(Machine& user, const std::string& url) {
    expect_done_or_refused(
        await<Result<void>>([&](auto done) { user->syncer->copies().remove(url, done); }));
  }

  void edit_at_hub(const std::string& url) {
    const auto key = pick<std::string>({"title", "status", "n", "secret"});
    expect_done_or_refused(await<Result<bus::Edited>>([&](auto done) {
      alice_->syncer->calls().edit(url, {},
                                   {{.op = "set", .pointer = "/" + key, .value = draw(key)}}, done);
    }));
  }

  /// Many rows change, and expire, in one turn.
  void edit_all_at_hub() {
    for (const std::string& url : urls_)
      for (const char* const key : {"status", "n"})
        alice_->syncer->calls().edit(
            url, {}, {{.op = "set", .pointer = std::string("/") + key, .value = draw(key)}},
            expect_done_or_refused<bus::Edited>);
  }

  void set_rights(const std::string& url) {
    const Value rights =
        rights_without(pick<const char*>({nullptr, R"({"actions": ["read"], "path": "/secret"})",
                                          R"({"actions": ["read", "subscribe"]})"}));
    note("  " + rights.to_json());
    expect_done_or_refused(await<Result<void>>(
        [&](auto done) { alice_->syncer->calls().set_access(url, rights, 0, done); }));
  }

  // ---- checks

  Value read_list(Machine& user, WatchListOptions options) {
    options.versions = std::exchange(options.keep, false);
    return summary_of(await<Result<ListResult>>([&](auto done) {
                        user->syncer->lists().read(kIssues, options, done);
                      }).take_or_throw());
  }

  void audit() {
    set_online(true);
    expect_done_or_refused(await<Result<void>>([&](auto done) { bob_->syncer->flush(done); }));
    world_.run_for(seconds(30));
    for (const auto& [options, list, mirror] : lists_) {
      SCOPED_TRACE(describe(options));
      EXPECT_EQ(summary_of(list->result), read_list(witness_, options));
      EXPECT_TRUE(list->is_complete && list->is_confirmed);
      EXPECT_EQ(list->kept, options.keep ? mirror.size() : 0);
    }
  }

  /// While only this user works, each new query must already show what the hub will answer.
  void work_offline(const std::string& url) {
    audit();
    save(bob_);
    set_online(false);
    std::vector<std::string> edited;
    for (const ListEntry& entry : lists_.front().mirror)
      if (world_.random().chance(0.3)) edited.push_back(entry.url);
    EXPECT_EQ(change(edited), edited.size());
    create(bob_);
    remove(url);
    if (world_.random().chance(0.5)) kill();
    std::vector<std::pair<WatchListOptions, Value>> shown;
    while (shown.size() < 4) {
      const WatchListOptions options = draw_query();
      shown.emplace_back(options, read_list(bob_, options));
    }
    audit();
    for (const auto& [options, offline] : shown)
      EXPECT_EQ(offline, read_list(witness_, options)) << describe(options);
  }

  const bool keeps_;
  Machine& alice_;
  Machine& witness_;
  Machine& bob_;
  bool is_online_ = true;
  std::vector<std::string> urls_;
  std::list<Watched> lists_;
  std::vector<sync::Held> holds_;
};

TEST(DeviceSimulation, ListsCountsAndSearchesEqualTheHubsAnswers) {
  test::for_each_sim_seed({.seconds = 5, .cost = 1},
                          [](std::uint64_t seed) { DeviceRun(seed).TestBody(); });
}

}  // namespace
}  // namespace syncline::sim

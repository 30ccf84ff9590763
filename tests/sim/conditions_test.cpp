// Conditional writes on three hubs, with crashes, takeovers and broken connections. Clients swap
// unique tokens into one register. The history must be linearizable, and no ticket that update()
// draws may be drawn twice.
#include <map>
#include <set>

#include "sim/hubs.hpp"
#include "sync/value_updates.hpp"

namespace syncline::sim {
namespace {

constexpr const char* kDesk = "comm://sim/desk";

/// A read of `expected`, or an attempt to swap it for `token`.
struct Call {
  enum class Outcome { kRead, kSwapped, kTestFailed, kNotApplied, kUnknown };

  Outcome outcome = Outcome::kUnknown;
  std::string expected = {};
  std::string token = {};
  Duration start{};
  Duration end = Duration::max();
  /// What a swap was told about the number of swaps so far.
  std::size_t count = 0;
};
using Outcome = Call::Outcome;

/// Returns why no order of `calls` explains them, or nothing. The register begins empty.
///
/// Tokens are unique, so the last one names the whole chain of swaps. What remains is to give each
/// swap a time that agrees with all calls.
std::string find_violation(const std::deque<Call>& calls, const std::string& last) {
  std::map<std::string, const Call*> by_token;
  for (const Call& call : calls)
    if (!call.token.empty()) by_token.emplace(call.token, &call);
  std::deque<const Call*> chain;
  for (std::string token = last; !token.empty(); token = chain.front()->expected)
    chain.push_front(by_token.at(token));
  std::map<std::string, std::size_t> versions{{"", 0}};
  for (const Call* const swap : chain) versions.emplace(swap->token, versions.size());

  // For each version, when the swap that makes it can have happened.
  std::vector<Duration> earliest(chain.size() + 2, Duration::min());
  std::vector<Duration> latest(chain.size() + 2, Duration::max());
  for (const Call& call : calls) {
    const bool is_applied = !call.token.empty() && versions.contains(call.token);
    if (call.outcome != Outcome::kUnknown && is_applied != (call.outcome == Outcome::kSwapped))
      return "the swap of " + call.token + " was told the wrong outcome";
    if (!versions.contains(call.expected)) return call.expected + " was read, and is lost";
    const std::size_t seen = versions.at(call.expected);
    if (call.outcome == Outcome::kRead || is_applied)
      earliest[seen + 1] = std::max(earliest[seen + 1], call.start);
    if (call.outcome == Outcome::kRead) latest[seen] = std::min(latest[seen], call.end);
    if (call.outcome == Outcome::kSwapped || call.outcome == Outcome::kTestFailed)
      latest[seen + 1] = std::min(latest[seen + 1], call.end);
    if (call.outcome == Outcome::kSwapped && call.count != seen + 1)
      return "the swap of " + call.token + " has a wrong count";
  }
  if (latest.back() != Duration::max()) return "a test failed for the last value";
  Duration time = Duration::min();
  for (std::size_t version = 1; version <= chain.size(); ++version) {
    time = std::max(time, earliest[version]);
    if (time > latest[version]) return "no time fits the swap of " + chain[version - 1]->token;
  }
  return {};
}

enum class Fault { kNone, kNoTest, kRepeatsUnknown };

class Desk : SimulatedHubs {
 public:
  Desk(std::uint64_t seed, Fault fault) : SimulatedHubs(seed), fault_(fault) {}
  ~Desk() {
    for (const auto& node : world.nodes()) node->crash();
  }

  /// Returns the violation, if any.
  std::string play() {
    for (std::size_t i = 0; i < clerks_.size(); ++i) start(i);
    clerks_[0]->syncer.copies().create(kDesk, Value::parse(R"({"token": "", "count": 0})"),
                                       {.access = "open"}, [](const auto&) {});
    world.run_for(std::chrono::seconds(3));
    for (Clerk& clerk : clerks_) clerk->syncer.copies().subscribe(kDesk, [](const auto&) {});
    for (int step = 0; step < 120; ++step) act();
    network.heal();
    world.run_for(std::chrono::seconds(120));
    EXPECT_EQ(open_updates_, 0);
    std::optional<Result<Value>> stored;
    clerks_[0]->syncer.calls().read(kDesk, {},
                                    [&](Result<Value> read) { stored.emplace(std::move(read)); });
    world.run_until([&] { return stored.has_value(); }, std::chrono::minutes(2));
    const Value desk = std::move(stored.value()).take_or_throw();
    const std::size_t drawn = desk.find("next") != nullptr ? desk["next"].as<std::size_t>() : 0;
    EXPECT_GE(drawn, tickets_.size());
    EXPECT_LE(drawn, tickets_.size() + unknown_tickets_);
    return find_violation(calls_, desk["token"].string());
  }

 private:
  struct Process {
    Process(simulation::Node& node, simulation::Network& network, const std::string& hub)
        : connector(network.connector(node)),
          syncer(node, node, node.random(), *connector,
                 {.link = {.url = hub, .identity = "hyperty://sim/" + node.name(), .token = {}}}),
          updates(syncer, node, node, node.random()) {}
    std::unique_ptr<transport::Connector> connector;
    sync::Syncer syncer;
    sync::ValueUpdates updates;
  };
  struct Clerk {
    Process* operator->() const { return process.lock().get(); }
    simulation::Node* node = nullptr;
    std::weak_ptr<Process> process;
  };

  void start(std::size_t index) {
    Clerk& clerk = clerks_[index];
    clerk.node = &world.add_node("clerk" + std::to_string(index));
    clerk.node->start([this, &clerk, index](simulation::Node& node) {
      const std::string hub = "ws://hub" + std::to_string(index % kHubs) + ":1/sync";
      const auto process = std::make_shared<Process>(node, network, hub);
      clerk.process = process;
      return process;
    });
  }

  void act() {
    simulation::SeededRandom& random = world.random();
    Clerk& clerk = clerks_[random.below(clerks_.size())];
    const std::uint64_t event = random.below(40);
    if (event < 1) {
      simulation::Node& hub = *nodes[random.below(kHubs)];
      hub.crash();
      hub.restart();
      world.run_for(random.below(2) == 0 ? kTakeover : Duration(std::chrono::seconds(1)));
    } else if (event < 3) {
      move_objects(random.below(kHubs), random.below(kHubs));
    } else if (event < 6) {
      network.part({clerk.node}, simulation::Partition::kBreak);
      world.run_for(std::chrono::milliseconds(50));
      network.heal();
    } else if (event < 14) {
      draw_ticket(clerk);
    } else {
      read_and_swap(clerk);
    }
    world.run_for(std::chrono::microseconds(random.below(random.below(8) == 0 ? 800'000 : 20'000)));
  }

  /// A count of events, which orders them even within one instant.
  Duration tick() { return Duration(++ticks_); }

  void read_and_swap(Clerk& clerk) {
    clerk->syncer.calls().edit(
        kDesk, {}, {{.op = "get", .pointer = "/token"}},
        [this, &clerk, start = tick()](const Result<bus::Edited>& read) {
          if (!read.ok()) return;
          const std::string seen = read->result.results[0].string();
          calls_.push_back({Outcome::kRead, seen, "", start, tick()});
          const std::string token = "t" + std::to_string(calls_.size());
          swap(clerk, calls_.emplace_back(Call{Outcome::kUnknown, seen, token, tick()}));
        });
  }

  void swap(Clerk& clerk, Call& call) {
    std::vector<bus::EditOp> ops{{.op = "increment", .pointer = "/count"},
                                 {.op = "test", .pointer = "/token", .value = call.expected},
                                 {.op = "set", .pointer = "/token", .value = call.token}};
    if (fault_ == Fault::kNoTest) ops.erase(ops.begin() + 1);
    clerk->syncer.calls().edit(
        kDesk, {}, ops, [this, &clerk, &call](const Result<bus::Edited>& edited) {
          const std::string_view reason = edited.ok() ? "" : edited.error().reason();
          if (reason == bus::kUnknownOutcome) {
            if (fault_ == Fault::kRepeatsUnknown && !clerk.process.expired()) swap(clerk, call);
            return;
          }
          call.end = tick();
          call.outcome = reason == bus::kTestFailed ? Outcome::kTestFailed : Outcome::kNotApplied;
          if (!edited.ok()) return;
          call.outcome = Outcome::kSwapped;
          call.count = edited->result.results[0].as<std::size_t>();
        });
  }

  void draw_ticket(Clerk& clerk) {
    ++open_updates_;
    clerk->updates.add(
        {kDesk, "/next",
         [](const std::optional<Value>& next) { return Value(next ? next->number() + 1 : 1); },
         std::chrono::seconds(20),
         [this](const Result<Value>& ticket) {
           --open_updates_;
           if (ticket.ok()) {
             EXPECT_TRUE(tickets_.insert(ticket->number()).second) << "drawn twice: " << *ticket;
           } else if (ticket.error().reason() == bus::kUnknownOutcome) {
             ++unknown_tickets_;
           }
         }});
  }

  const Fault fault_;
  std::array<Clerk, 5> clerks_;
  std::deque<Call> calls_;
  std::set<double> tickets_;
  std::size_t unknown_tickets_ = 0;
  int open_updates_ = 0;
  std::int64_t ticks_ = 0;
};

TEST(ConditionsSimulation, HistoriesAreLinearizable) {
  test::for_each_sim_seed({.seconds = 8, .cost = 5}, [](std::uint64_t seed) {
    EXPECT_EQ(Desk(seed, Fault::kNone).play(), "");
  });
}

TEST(ConditionsSimulation, TheCheckerFindsPlantedFaults) {
  for (const Fault fault : {Fault::kNoTest, Fault::kRepeatsUnknown}) {
    std::uint64_t seed = 1;
    while (seed <= 50 && Desk(seed, fault).play().empty()) ++seed;
    EXPECT_LE(seed, 50U) << "fault " << static_cast<int>(fault);
  }
}

TEST(ConditionsSimulation, TheCheckerFindsAStaleRead) {
  const auto read_at = [](int time) {
    return find_violation({{Outcome::kSwapped, "", "a", Duration(1), Duration(4), 1},
                           {Outcome::kRead, "", "", Duration(time), Duration(9)}},
                          "a");
  };
  EXPECT_EQ(read_at(3), "");
  EXPECT_EQ(read_at(5), "no time fits the swap of a");
}

}  // namespace
}  // namespace syncline::sim

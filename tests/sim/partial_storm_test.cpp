// Partial readers on three hubs, with changing rules and selections, offline edits, compactions and
// takeovers. Every edit writes a unique token. The test checks that no hidden token is in any frame
// that a player receives, that no token is lost, and that each copy is the hub's content without
// what is hidden.
#include <map>
#include <set>

#include "sim/hubs.hpp"
#include "sim/tap.hpp"
#include "simulation/disk.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sim {
namespace {

constexpr const char* kGame = "comm://sim/game";
/// Seat 0 is the dealer, who owns the game.
constexpr std::size_t kSeats = 4;

std::string seat_identity(std::size_t seat) { return "hyperty://sim/p" + std::to_string(seat); }

/// The kinds of content that the rules can hide, as bits.
enum Secret : unsigned { kPublic = 0, kHands = 1, kSalaries = 2, kNotes = 4, kJournal = 8 };
constexpr unsigned kAllSecrets = 15;

/// Only the rules for reading vary, so that no write is denied because of a change.
Value game_rules(unsigned hidden) {
  Value::Array rules;
  const auto add = [&](const char* effect, const char* action, const char* who, const char* path,
                       const char* root = "data") {
    rules.push_back(
        Value::object({{"effect", effect}, {"actions", action}, {"who", who}, {"root", root}}));
    if (*path != '\0') rules.back().set("path", path);
  };
  rules.push_back(Value::parse(R"({"effect": "allow", "who": "owner",
                                   "actions": ["read", "subscribe", "write", "administer"]})"));
  add("allow", "write", "self", "/hands/*");
  add("deny", "write", "*", "/hands/*");
  add("deny", "write", "*", "/staff/*/salary");
  if ((hidden & kHands) != 0) {
    add("allow", "read", "self", "/hands/*");
    add("deny", "read", "*", "/hands/*");
  }
  if ((hidden & kSalaries) != 0) add("deny", "read", "*", "/staff/*/salary");
  if ((hidden & kNotes) != 0) {
    add("allow", "read", "creator", "/notes/*");
    add("deny", "read", "*", "/notes/*");
  }
  if ((hidden & kJournal) != 0) add("deny", "read", "*", "", "journal");
  rules.push_back(Value::parse(R"({"effect": "allow", "who": "*",
                                   "actions": ["read", "subscribe", "write"]})"));
  return Value::object({{"combine", "first-applicable"}, {"rules", std::move(rules)}});
}

Value selection_number(std::uint64_t number) {
  if (number > 1) return {};
  return Value::array(
      {"/table", "/hands", "/staff", "/notes", number == 0 ? "/rooms/a" : "/rooms/b"});
}

Value& member_of(Value& object, const std::string& key) {
  return std::ranges::find(object.members(), key, &Value::Member::first)->second;
}

/// The oracle, on JSON alone. The key of a note begins with its creator's seat.
Value visible_to(Value content, std::size_t seat, unsigned hidden, const Value& only) {
  const auto keep = [&](const char* map, const auto& is_kept) {
    std::erase_if(member_of(content, map).members(),
                  [&](const auto& one) { return !is_kept(one.first); });
  };
  if ((hidden & kHands) != 0)
    keep("hands", [&](const auto& key) { return key == seat_identity(seat); });
  if ((hidden & kNotes) != 0)
    keep("notes", [&](const auto& key) { return key.starts_with(std::to_string(seat)); });
  if (!only.is_null())
    keep("rooms", [&](const auto& key) { return only.items().back() == "/rooms/" + key; });
  if ((hidden & kSalaries) != 0)
    for (Value& record : member_of(content, "staff").items())
      std::erase_if(record.members(), [](const auto& one) { return one.first == "salary"; });
  return content;
}

/// What outlives a player's process.
struct Seat final : Tap {
  struct Process {
    std::unique_ptr<storage::Storage> storage;
    std::unique_ptr<transport::Connector> connector;
    std::unique_ptr<sync::Syncer> syncer;
    std::optional<DataObject> game;
  };

  void opened() override {}
  void sent(const bus::Body&) override {}
  bool heard(bus::Body&, ByteView frame) override {
    for (const auto& [token, kind] : forbidden)
      EXPECT_EQ(text_of(frame).find(token), std::string_view::npos)
          << node->name() << " got " << token;
    return false;
  }
  Process* operator->() const { return process.lock().get(); }

  simulation::Node* node = nullptr;
  std::weak_ptr<Process> process;
  Value only;
  /// The tokens that this player may not have been able to read at any time.
  std::map<std::string, Secret> forbidden;
  std::vector<std::string> written;
  std::vector<std::string> removed;
};

Value journal_of(const Seat& seat) {
  const auto journal = seat->game->root("journal");
  return journal.keys().empty() ? Value::object() : journal.get();
}

class PartialStorm : SimulatedHubs {
 public:
  explicit PartialStorm(std::uint64_t seed) : SimulatedHubs(seed) {}
  ~PartialStorm() {
    for (const auto& node : world.nodes()) node->crash();
  }

  void play() {
    begin();
    for (int step = 0; step < 70 && !::testing::Test::HasFailure(); ++step) act();
    network.heal();
    world.run_for(std::chrono::seconds(90));
    audit();
  }

 private:
  void begin() {
    Value hands = Value::object();
    for (std::size_t seat = 0; seat < kSeats; ++seat) {
      hands.set(seat_identity(seat), Value::array());
      start(seat);
    }
    Value initial =
        Value::parse(R"({"table": [], "staff": [], "notes": {}, "rooms": {"a": [], "b": []}})");
    initial.set("hands", std::move(hands));
    seats_[0]->syncer->copies().create(kGame, initial, {.access = game_rules(hidden_)},
                                       [](const auto&) {});
    world.run_for(std::chrono::seconds(3));
    for (std::size_t index = 1; index < seats_.size(); ++index)
      seats_[index].only = selection_number(index % 2);
    for (Seat& seat : seats_) open(seat);
  }

  void start(std::size_t index) {
    Seat& seat = seats_[index];
    seat.node = &world.add_node("p" + std::to_string(index));
    simulation::Disk& disk = world.add<simulation::Disk>(*seat.node);
    seat.node->start([this, &seat, &disk, index](simulation::Node& node) {
      const auto process = std::make_shared<Seat::Process>();
      process->storage = disk.open();
      process->connector = tapped(network.connector(node), seat);
      sync::Options options{.link = {.url = "ws://hub" + std::to_string(index % kHubs) + ":1/sync",
                                     .identity = seat_identity(index),
                                     .token = {}}};
      options.strict_lists = false;
      options.storage = process->storage.get();
      process->syncer = std::make_unique<sync::Syncer>(node, node, node.random(),
                                                       *process->connector, std::move(options));
      seat.process = process;
      return process;
    });
  }

  void open(Seat& seat) {
    seat->syncer->copies().subscribe(
        kGame,
        [&seat](const Result<sync::Object>& copy) {
          if (copy.ok() && !seat.process.expired()) seat->game.emplace(*copy);
        },
        seat.only);
    ASSERT_TRUE(world.run_until([&] { return seat->game.has_value(); }, std::chrono::minutes(2)));
  }

  /// Waits for `start` to call back, and returns whether it succeeded.
  bool succeeds(const std::function<void(sync::Done<void>)>& start) {
    const auto outcome = std::make_shared<std::optional<bool>>();
    start([outcome](const Result<void>& result) { *outcome = result.ok(); });
    world.run_until([&] { return outcome->has_value(); }, std::chrono::minutes(2));
    return outcome->value_or(false);
  }

  void change_rules(unsigned hidden) {
    for (Seat& seat : seats_)
      std::erase_if(seat.forbidden, [&](const auto& one) { return (hidden & one.second) == 0; });
    // A request that failed may still take effect, so the same one follows.
    while (!succeeds([&](auto done) {
      seats_[0]->syncer->calls().set_access(kGame, game_rules(hidden), 0, done);
    }))
      world.run_for(std::chrono::seconds(30));
    hidden_ = hidden;
  }

  void act() {
    simulation::SeededRandom& random = world.random();
    const std::size_t index = random.below(kSeats);
    Seat& seat = seats_[index];
    const std::uint64_t event = random.below(40);
    if (event < 4) {
      change_rules(static_cast<unsigned>(random.below(kAllSecrets + 1)));
    } else if (event < 6) {
      seats_[0]->syncer->calls().compact(kGame, [](const auto&) {});
    } else if (event < 9 && index != 0) {
      network.part({seat.node}, simulation::Partition::kBreak);
    } else if (event < 11) {
      network.heal();
      world.run_for(std::chrono::seconds(2));
    } else if (event < 12) {
      simulation::Node& hub = *nodes[random.below(kHubs)];
      hub.crash();
      hub.restart();
      world.run_for(random.below(2) == 0 ? kTakeover : Duration(std::chrono::seconds(1)));
    } else if (event < 13) {
      move_objects(random.below(kHubs), random.below(kHubs));
    } else if (event < 15) {
      ASSERT_TRUE(succeeds([&](auto done) { seat->syncer->copies().save(done); }));
      seat.node->crash();
      seat.node->restart();
      open(seat);
    } else if (event < 18 && !seat.only.is_null()) {
      // A whole stored copy stays whole, so that choice is rare.
      seat.only = selection_number(random.below(12) == 0 ? 2 : random.below(2));
      open(seat);
    } else if (event < 21) {
      remove_own_token(seat);
    } else {
      write(index);
    }
    world.run_for(std::chrono::microseconds(random.below(random.below(4) == 0 ? 400'000 : 8'000)));
  }

  static void remove_own_token(Seat& seat) {
    for (const auto& [name, room] : (*seat->game)["rooms"].items()) {
      for (std::size_t i = 0; i < room.size(); ++i) {
        const std::string token = room[i].get().string();
        if (std::erase(seat.written, token) == 0) continue;
        seat.removed.push_back(token);
        return room[i].remove();
      }
    }
  }

  void write(std::size_t index) {
    simulation::SeededRandom& random = world.random();
    const DataObject& game = *seats_[index]->game;
    const std::string token = "<token " + std::to_string(++tokens_) + ">";
    const std::size_t holder = index == 0 ? random.below(kSeats) : index;
    const std::string hand = seat_identity(holder);
    const std::string name = std::to_string(index) + "-" + std::to_string(tokens_);
    Secret kind = kPublic;
    switch (random.below(index == 0 ? 8 : 6)) {
      case 0:
        game["table"].push_back(token);
        break;
      case 1:
        kind = kHands;
        game["hands"][hand].push_back(token);
        break;
      case 2: {
        kind = kHands;
        Value hands = game["hands"].get();
        member_of(hands, hand).items().emplace_back(token);
        game["hands"] = hands;
        break;
      }
      case 3:
        kind = kNotes;
        game["notes"][name] = Value::object({{"text", token}});
        break;
      case 4: {
        const Value rooms = game["rooms"].get();
        game["rooms"][rooms.members()[random.below(rooms.members().size())].first].push_back(token);
        break;
      }
      case 5: {
        Value staff = game["staff"].get();
        if (staff.items().empty()) return;
        staff.items()[random.below(staff.items().size())].set(name, token);
        game["staff"] = staff;
        break;
      }
      case 6:
        kind = kSalaries;
        game["staff"].push_back(Value::object({{"id", name}, {"salary", token}}));
        break;
      default:
        kind = kJournal;
        game.root("journal")[name] = token;
    }
    seats_[index].written.push_back(token);
    for (std::size_t other = 1; other < kSeats; ++other)
      if ((hidden_ & kind) != 0 && other != (kind == kHands ? holder : index))
        seats_[other].forbidden.emplace(token, kind);
  }

  void audit() {
    std::optional<Result<Value>> stored;
    seats_[0]->syncer->calls().read(kGame, {},
                                    [&](Result<Value> value) { stored.emplace(std::move(value)); });
    ASSERT_TRUE(world.run_until([&] { return stored.has_value(); }, std::chrono::minutes(2)));
    const Value content = std::move(*stored).take_or_throw();
    const Value journal = journal_of(seats_[0]);
    const std::string all = content.to_json() + journal.to_json();
    for (std::size_t index = 0; index < kSeats; ++index) {
      const Seat& seat = seats_[index];
      const unsigned hidden = index == 0 ? 0 : hidden_;
      EXPECT_EQ(seat->game->unacknowledged(), 0U) << "seat " << index;
      EXPECT_EQ(seat->game->get(), visible_to(content, index, hidden, seat.only))
          << "seat " << index;
      const bool has_journal = (hidden & kJournal) == 0 && seat.only.is_null();
      EXPECT_EQ(journal_of(seat), has_journal ? journal : Value::object());
      // An edit is parked only if its place has left the copy, and a compaction or a crash follows.
      std::string reported;
      for (const RejectedEdit& parked : seat->syncer->rejected_work().list()) {
        EXPECT_TRUE(parked.why.reason() == "compacted" || parked.why.reason() == "view_changed")
            << parked.why.message();
        for (const Change& change : parked.changes) reported += to_value(change).to_json();
      }
      for (const std::string& token : seat.written) {
        const std::size_t first = all.find(token);
        EXPECT_TRUE(first != std::string::npos || reported.find(token) != std::string::npos)
            << token << " of seat " << index << " is lost";
        EXPECT_EQ(first, all.rfind(token)) << token << " is there twice";
      }
      for (const std::string& token : seat.removed)
        EXPECT_TRUE(all.find(token) == std::string::npos ||
                    reported.find(token) != std::string::npos)
            << "the removal of " << token << " by seat " << index << " is lost";
    }
  }

  std::array<Seat, kSeats> seats_;
  unsigned hidden_ = kAllSecrets;
  int tokens_ = 0;
};

TEST(PartialSimulation, NothingHiddenLeavesTheHubsAndNoEditIsLost) {
  test::for_each_sim_seed({.seconds = 8, .cost = 5},
                          [](std::uint64_t seed) { PartialStorm(seed).play(); });
}

}  // namespace
}  // namespace syncline::sim

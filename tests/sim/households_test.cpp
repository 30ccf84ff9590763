// Households with partitions, crashes, full disks, restored backups, concurrent removals and
// recoveries, while their writers create children.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <set>

#include "support/seeds.hpp"
#include "support/simulated_peers.hpp"

namespace syncline::sim {
namespace {

using namespace std::chrono_literals;
using peer::Role;
using test::SimulatedPeer;

/// Every value that a peer writes starts with this.
constexpr const char* kSecret = "confidential ";

class HouseholdScenario {
 public:
  explicit HouseholdScenario(std::uint64_t seed) : net_(seed) {
    // Role::kNone is a relay.
    constexpr Role kRoles[] = {Role::kOwner, Role::kWriter, Role::kWriter, Role::kReader,
                               Role::kNone};
    const std::size_t size = 4 + random_.below(4);
    for (std::size_t i = 0; i < size; ++i) {
      const Role role = i == 0 ? Role::kOwner : kRoles[random_.below(std::size(kRoles))];
      SimulatedPeer& peer = net_.add("peer" + std::to_string(i));
      peer.store = {.relay = role == Role::kNone, .checkpoint_entries = 3 + random_.below(20)};
      actors_.push_back({peer, role, i > 0 && role != Role::kNone && random_.chance(0.5)});
      if (i == 0) continue;
      // The peers that are never removed stay connected among themselves.
      Actor* anchor = &actors_[random_.below(i)];
      while (anchor->is_expendable) anchor = &actors_[random_.below(i)];
      connect(actors_[i], *anchor);
      if (random_.chance(0.6)) connect(actors_[i], actors_[random_.below(i)]);
    }
  }

  void run() {
    try {
      play();
    } catch (const Error& error) {
      ADD_FAILURE() << error.message();
    }
    if (::testing::Test::HasFailure() && std::getenv("SYNCLINE_SIM_SEED")) std::cout << net_.lines;
  }

 private:
  /// A URL and a member of that object.
  using Write = std::pair<std::string, std::string>;
  struct Actor {
    SimulatedPeer& peer;
    Role role;
    bool is_expendable = false;
    /// An owner has tried to take a right from it, or to give it one again.
    bool was_revoked = false;
    bool was_invited_again = false;
    std::set<Write> acknowledged = {};
    storage::Contents backup = {};
    std::set<Write> acknowledged_in_backup = {};
  };

  void play() {
    set_up();
    for (std::size_t steps = 110; steps > 0; --steps) {
      step();
      record_safe_keys();
      net_.world.run_for(random_.between(0ms, random_.chance(0.1) ? 3s : 150ms));
    }
    heal();
    check_agreement();
    check_edits();
    check_secrecy();
  }

  static void connect(Actor& one, Actor& other) {
    one.peer.connect.push_back(other.peer.address());
    other.peer.connect.push_back(one.peer.address());
  }
  Actor& any() { return actors_[random_.below(actors_.size())]; }
  SimulatedPeer& owner() { return actors_.front().peer; }
  const peer::Membership& membership() { return owner().object(home_)->membership(); }
  static void note(const Actor& actor, const std::string& event) {
    log::info("test", "--- " + actor.peer.node.name() + " " + event);
  }
  static void send(const Actor& actor, const char* method, Value parameters) {
    actor.peer.client().calls().execute(std::string(peer::kCommandUrl), method,
                                        std::move(parameters), [](const Result<Value>&) {});
  }
  /// The household and its children on `peer`.
  std::set<std::string> urls_at(const SimulatedPeer& peer) const {
    std::set<std::string> urls;
    for (const auto& [id, object] : peer.process->core.objects().all())
      if (object->membership().household() == home_) urls.insert(object->url());
    return urls;
  }

  void set_up() {
    Value owners = Value::array();
    for (Actor& actor : actors_) {
      actor.peer.start();
      if (actor.role == Role::kOwner) owners.items().emplace_back(actor.peer.identity());
    }
    const Value founded =
        owner()
            .command("found", {{"path", "home"}, {"household", true}, {"owners", owners}})
            .value();
    home_ = founded["url"].string();
    code_ = founded["code"].string();
    for (Actor& actor : actors_)
      if (actor.role == Role::kReader || actor.role == Role::kWriter)
        owner().invite(home_, actor.peer, name(actor.role).data()).value();
    for (Actor& actor : actors_) {
      if (actor.role != Role::kNone) actor.peer.get(home_).take_or_throw();
      back_up(actor);
    }
  }

  void step() {
    Actor& actor = any();
    const std::uint64_t roll = random_.below(100);
    if (!actor.peer.running()) {
      if (roll < 60 && actor.peer.process == nullptr) actor.peer.start();
    } else if (roll < 12) {
      create(actor);
    } else if (roll < 54) {
      write(actor);
    } else if (roll < 66) {
      if (actor.is_expendable) change_role(actor);
    } else if (roll < 71) {
      note(actor, "crashes");
      actor.peer.crash();
    } else if (roll < 79) {
      partition();
    } else if (roll < 88) {
      note(actor, "heals all");
      net_.network.heal();
      for (Actor& each : actors_) each.peer.disk.set_full(false);
    } else if (roll < 91) {
      note(actor, "has a full disk");
      actor.peer.disk.set_full(true);
    } else if (roll < 96) {
      back_up(actor);
    } else {
      note(actor, "is restored");
      actor.peer.crash();
      actor.peer.disk.restore(actor.backup);
      actor.acknowledged = actor.acknowledged_in_backup;
      actor.peer.start();
    }
  }

  void back_up(Actor& actor) {
    actor.backup = actor.peer.disk.durable();
    actor.acknowledged_in_backup = actor.acknowledged;
  }

  void partition() {
    std::vector<const simulation::Node*> side;
    std::string names;
    for (Actor& actor : actors_) {
      if (!random_.chance(0.4)) continue;
      side.push_back(&actor.peer.node);
      names += " " + actor.peer.node.name();
    }
    log::info("test", "--- partition" + names);
    net_.network.part(
        side, random_.chance(0.8) ? simulation::Partition::kBreak : simulation::Partition::kStall);
  }

  /// Two writers may choose the same path.
  void create(Actor& actor) {
    const Write made{home_ + "/album" + std::to_string(random_.below(6)),
                     "w" + std::to_string(++writes_)};
    note(actor, "creates " + made.first + " with " + made.second);
    actor.peer.client().copies().create(made.first,
                                        Value::object({{made.second, kSecret + made.second}}), {},
                                        [&actor, made](const Result<sync::Object>& created) {
                                          if (created.ok()) actor.acknowledged.insert(made);
                                        });
  }

  void write(Actor& actor) {
    const std::set<std::string> urls = urls_at(actor.peer);
    if (urls.empty() || actor.role == Role::kNone) return;
    const Write made{*std::next(urls.begin(), static_cast<int>(random_.below(urls.size()))),
                     "w" + std::to_string(++writes_)};
    note(actor, "writes " + made.second + " in " + made.first);
    actor.peer.client().calls().edit(made.first, {},
                                     {{"set", "/" + made.second, kSecret + made.second}},
                                     [&actor, made](const auto& written) {
                                       if (written.ok()) actor.acknowledged.insert(made);
                                     });
  }

  /// An owner kicks, demotes or invites `member`, or any lasting member removes it with the code.
  void change_role(Actor& member) {
    const std::uint64_t roll = random_.below(10);
    const bool recovers = roll < (member.role == Role::kOwner ? 7U : 2U);
    Actor* by = &any();
    if (recovers ? by->is_expendable || by->role == Role::kNone : by->role != Role::kOwner)
      by = &actors_.front();
    if (!by->peer.running()) return;
    const std::string identity = member.peer.identity();
    member.was_revoked = true;
    if (recovers) {
      note(*by, "recovers without " + member.peer.node.name());
      return send(
          *by, "recover",
          {{"url", home_}, {"code", code_}, {"remove", Value::array({identity})}, {"force", true}});
    }
    if (roll < 6) {
      note(*by, "kicks " + member.peer.node.name());
      return by->peer.client().calls().kick(home_, identity, "", [](const Result<void>&) {});
    }
    const char* const role = roll < 8 ? "reader" : "writer";
    note(*by, "makes " + member.peer.node.name() + " a " + role);
    member.was_invited_again = true;
    send(*by, "invite", {{"url", home_}, {"identity", identity}, {"role", role}});
  }

  /// Notes the key that each peer would use in each object, and the members that it knows to be
  /// removed from the household.
  void record_safe_keys() {
    for (const Actor& writer : actors_) {
      const peer::Object* const home = writer.peer.running() ? writer.peer.object(home_) : nullptr;
      if (home == nullptr) continue;
      for (const std::string& url : urls_at(writer.peer)) {
        const peer::Object& object = *writer.peer.object(url);
        const auto key = object.author().safe_key(object.membership());
        for (const Actor& other : actors_)
          if (key && object.membership().is_former(other.peer.keys.public_key))
            withheld_.emplace(*key, other.peer.keys.public_key);
      }
    }
  }

  void heal() {
    log::info("test", "--- the end");
    net_.network.heal();
    for (Actor& actor : actors_) {
      actor.peer.disk.set_full(false);
      if (actor.peer.process == nullptr) actor.peer.start();
    }
    // Long enough for stalled connections to time out, and for payloads to be evicted.
    net_.world.run_for(130s);
  }

  /// All members have the owner's members and content, in every object, also after a restart.
  void check_agreement() {
    for (const std::string& url : urls_at(owner()))
      content_[url] = owner().get(url).take_or_throw();
    for (Actor& actor : actors_) {
      const bool is_member = membership().role_of(actor.peer.keys.public_key) != Role::kNone;
      if (!is_member && actor.role != Role::kNone) continue;
      SCOPED_TRACE(actor.peer.node.name());
      for (const bool restarts : {false, true}) {
        if (restarts) {
          actor.peer.crash();
          actor.peer.start();
          net_.world.run_until([&] { return actor.peer.running(); }, 10s);
        }
        for (const auto& [url, expected] : content_) {
          SCOPED_TRACE(url);
          ASSERT_TRUE(urls_at(actor.peer).contains(url));
          EXPECT_EQ(actor.peer.object(url)->membership().members(), membership().members());
          if (is_member) {
            EXPECT_EQ(actor.peer.get(url).take_or_throw(), expected);
          }
        }
      }
      // A child that only a removed member had attested may stay behind, without content.
      for (const std::string& url : urls_at(actor.peer))
        if (is_member && !content_.contains(url)) {
          EXPECT_EQ(actor.peer.get(url).take_or_throw(), Value::object()) << url;
        }
    }
  }

  /// An acknowledged edit is in the object. If its author was revoked, it may have it alone.
  void check_edits() {
    // A restarted peer asks again for the receipts that a full disk did not take.
    net_.world.run_for(15s);
    for (Actor& actor : actors_) {
      SCOPED_TRACE(actor.peer.node.name());
      for (const auto& [url, member] : actor.acknowledged) {
        if (content_.contains(url) && content_.at(url).find(member) != nullptr) continue;
        ASSERT_TRUE(actor.was_revoked) << member << " in " << url << " is lost";
        EXPECT_NE(actor.peer.exported(url).find(member), nullptr)
            << member << " is lost in silence";
      }
      if (actor.was_revoked || actor.role == Role::kNone) continue;
      for (const auto& [url, content] : content_) {
        EXPECT_EQ(actor.peer.status_of(url)["rejected_edits"], Value(0)) << url;
        EXPECT_EQ(actor.peer.status_of(url)["unsent"], Value(0)) << url;
      }
    }
  }

  /// A removed device learns of no new edit, key or child, and a relay of no content.
  void check_secrecy() {
    for (const auto& [url, content] : content_) owner().set(url, "news", kSecret).or_throw();
    const std::string fresh = home_ + "/fresh";
    owner().create_at(fresh, {{"news", kSecret}}).or_throw();
    net_.world.run_for(20s);
    const bool are_all_removals_valid =
        std::cmp_equal(membership().removals().size(),
                       std::ranges::count_if(
                           owner().object(home_)->ledger().entries(), [](const peer::Entry* entry) {
                             return entry->as<peer::Revoke>() != nullptr && !entry->keys.empty();
                           }));
    for (Actor& actor : actors_) {
      SCOPED_TRACE(actor.peer.node.name());
      const peer::PublicKey& key = actor.peer.keys.public_key;
      if (actor.role == Role::kNone) {
        EXPECT_FALSE(actor.peer.disk_contains(kSecret));
        EXPECT_TRUE(actor.peer.disk_contains(fresh));
      } else if (membership().role_of(key) != Role::kNone) {
        EXPECT_EQ(actor.peer.get(fresh).take_or_throw()["news"], Value(kSecret));
      } else {
        EXPECT_FALSE(actor.peer.disk_contains(fresh));
        for (const std::string& url : urls_at(actor.peer))
          EXPECT_EQ(actor.peer.exported(url).find("news"), nullptr) << url;
        if (actor.was_invited_again || !are_all_removals_valid) continue;
        for (const auto& [id, outsider] : withheld_)
          EXPECT_FALSE(outsider == key && membership().holds(key, id)) << "it has a later key";
      }
    }
  }

  /// First, because the peers' last callbacks refer to it.
  std::deque<Actor> actors_;
  test::PeerWorld net_;
  simulation::SeededRandom& random_ = net_.world.random();
  std::string home_;
  std::string code_;
  std::size_t writes_ = 0;
  std::map<std::string, Value> content_;
  std::set<std::pair<peer::KeyId, peer::PublicKey>> withheld_;
};

TEST(HouseholdSimulation, AllPeersAgreeAndARemovedDeviceReadsNothingNew) {
  test::for_each_sim_seed({.seconds = 8, .cost = 10},
                          [](std::uint64_t seed) { HouseholdScenario(seed).run(); });
}

}  // namespace
}  // namespace syncline::sim

// Meshes of peers with partitions, crashes, full disks, restored backups, a copied directory,
// co-owners, revocations and a liar.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <set>

#include "support/seeds.hpp"
#include "support/simulated_peers.hpp"

namespace syncline::sim {
namespace {

using namespace std::chrono_literals;
using test::SimulatedPeer;

/// Every value that a peer writes starts with this.
constexpr const char* kPlaintext = "confidential ";

class PeerScenario {
 public:
  PeerScenario(std::uint64_t seed, std::size_t size_min, std::size_t size_max) : net_(seed) {
    const std::size_t size = size_min + random_.below(size_max - size_min + 1);
    for (std::size_t i = 0; i < size; ++i) add_actor(i, size);
    for (std::size_t i = 1; i < size; ++i) {
      // The peers that are never revoked stay connected among themselves.
      Actor* anchor = &actors_[random_.below(i)];
      while (anchor->expendable) anchor = &actors_[random_.below(i)];
      connect(actors_[i], *anchor);
      if (random_.chance(0.6)) connect(actors_[i], any());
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
  void play() {
    set_up();
    for (std::size_t steps = 60 + 4 * actors_.size(); steps > 0; --steps) {
      step();
      record_safe_keys();
      net_.world.run_for(random_.between(0ms, random_.chance(0.1) ? 3s : 150ms));
    }
    heal();
    check_members();
    check_relays();
    check_resumed();
  }

  enum class Part { kOwner, kCoOwner, kWriter, kReader, kRelay, kLiar };
  struct Actor {
    SimulatedPeer& peer;
    Part part;
    /// It may be revoked.
    bool expendable = false;
    /// An owner has tried to take a right from it, or to give it one again.
    bool revoked = false;
    bool invited_again = false;
    /// The members that it wrote and was told are durable.
    std::set<std::string> acknowledged = {};
    storage::Contents backup = {};
    std::set<std::string> acknowledged_in_backup = {};
  };

  void add_actor(std::size_t index, std::size_t size) {
    constexpr Part kParts[] = {Part::kWriter, Part::kWriter, Part::kCoOwner, Part::kReader,
                               Part::kRelay};
    Part part = index == 0 ? Part::kOwner : kParts[random_.below(std::size(kParts))];
    if (index == size - 1 && random_.chance(0.7)) part = Part::kLiar;
    SimulatedPeer& peer = net_.add("peer" + std::to_string(index));
    peer.store = {.relay = part == Part::kRelay, .checkpoint_entries = 5 + random_.below(60)};
    const bool member = part != Part::kOwner && part != Part::kRelay;
    actors_.push_back({peer, part, part == Part::kLiar || (member && random_.chance(0.35))});
  }

  static void connect(Actor& one, Actor& other) {
    if (&one == &other) return;
    one.peer.connect.push_back(other.peer.address());
    other.peer.connect.push_back(one.peer.address());
  }

  static const char* role_of(const Actor& actor) {
    return actor.part == Part::kReader    ? "reader"
           : actor.part == Part::kCoOwner ? "owner"
                                          : "writer";
  }

  Actor& any() { return actors_[random_.below(actors_.size())]; }
  SimulatedPeer& owner() { return actors_.front().peer; }
  void note(const std::string& event) { log::info("test", "--- " + event); }

  void start(Actor& actor) {
    actor.peer.start();
    if (actor.part != Part::kRelay) return;
    actor.peer.process->core.links().watch(
        {.on_message = [](const peer::PublicKey&, const peer::Message& message) {
          EXPECT_EQ(text_of(peer::encode_message(message)).find(kPlaintext), std::string::npos);
        }});
  }

  void set_up() {
    for (Actor& actor : actors_) start(actor);
    url_ = owner().create("board", Value::object({{"list", Value::array()}}));
    for (Actor& actor : actors_)
      if (actor.part != Part::kOwner && actor.part != Part::kRelay)
        owner().invite(url_, actor.peer, role_of(actor)).value();
    for (Actor& actor : actors_) {
      if (actor.part != Part::kRelay) actor.peer.process->copy = actor.peer.subscribe(url_);
      back_up(actor);
    }
  }

  void step() {
    Actor& actor = any();
    const std::uint64_t roll = random_.below(100);
    if (!actor.peer.running()) {
      if (roll < 60 && actor.peer.process == nullptr) start(actor);
    } else if (roll < 8 && actor.invited_again) {
      resume(actor);
    } else if (roll < 54) {
      actor.part == Part::kLiar&& roll < 36 ? lie(actor) : write(actor);
    } else if (roll < 63) {
      if (actor.expendable) change_role(actor);
    } else if (roll < 64) {
      start_copy(actor);
    } else if (roll < 70) {
      note(actor.peer.node.name() + " crashes");
      actor.peer.crash();
    } else if (roll < 78) {
      partition();
    } else if (roll < 85) {
      note("heal");
      net_.network.heal();
      for (Actor& each : actors_) each.peer.disk.set_full(false);
    } else if (roll < 87) {
      note(actor.peer.node.name() + " has a full disk");
      actor.peer.disk.set_full(true);
    } else if (roll < 91) {
      back_up(actor);
    } else if (roll < 95) {
      restore(actor);
    } else if (actor.expendable) {
      change_role(actor);
    }
  }

  /// One of the owners kicks, demotes or invites `member`, whether it may or not.
  void change_role(Actor& member) {
    Actor* by = &any();
    if (by->part != Part::kCoOwner) by = &actors_.front();
    if (!by->peer.running()) return;
    const std::uint64_t roll = random_.below(10);
    const char* const role = roll < 5 ? nullptr : roll < 7 ? "reader" : role_of(member);
    note(by->peer.node.name() + " makes " + member.peer.node.name() + " " +
         (role ? role : "leave"));
    member.revoked = true;
    const std::string identity = member.peer.identity();
    if (role == nullptr)
      return by->peer.client().calls().kick(url_, identity, "", [](const Result<void>&) {});
    member.invited_again = true;
    by->peer.client().calls().execute(
        std::string(peer::kCommandUrl), "invite",
        Value::object({{"url", url_}, {"identity", identity}, {"role", role}}),
        [](const Result<Value>&) {});
  }

  void resume(Actor& actor) {
    note(actor.peer.node.name() + " resumes its rejected edits");
    actor.peer.client().calls().execute(std::string(peer::kCommandUrl), "rejected",
                                        Value::object({{"url", url_}, {"action", "resume"}}),
                                        [](const Result<Value>&) {});
  }

  void start_copy(Actor& original) {
    const bool has_neighbour = std::ranges::any_of(
        actors_, [&](const Actor& other) { return &other != &original && !other.expendable; });
    if (copy_ != nullptr || original.expendable || original.part == Part::kRelay || !has_neighbour)
      return;
    note(original.peer.node.name() + " is copied");
    original_ = &original;
    copy_ = &actors_.emplace_back(Actor{net_.copy(original.peer), original.part});
    back_up(*copy_);
    start(*copy_);
  }

  /// Notes the key that each writer would use, and the members that it knows to be removed.
  void record_safe_keys() {
    for (const Actor& writer : actors_) {
      const peer::Object* const object = writer.peer.running() ? writer.peer.object(url_) : nullptr;
      const auto key = object ? object->author().safe_key(object->membership()) : std::nullopt;
      if (!key) continue;
      for (const Actor& other : actors_)
        if (object->membership().is_former(other.peer.keys.public_key))
          withheld_.emplace(*key, other.peer.keys.public_key);
    }
  }

  void partition() {
    std::vector<const simulation::Node*> side;
    for (Actor& actor : actors_)
      if (random_.chance(0.4)) side.push_back(&actor.peer.node);
    note("partition");
    net_.network.part(
        side, random_.chance(0.8) ? simulation::Partition::kBreak : simulation::Partition::kStall);
  }

  void back_up(Actor& actor) {
    actor.backup = actor.peer.disk.durable();
    actor.acknowledged_in_backup = actor.acknowledged;
  }

  /// The writes since the backup may have reached no other peer.
  void restore(Actor& actor) {
    note(actor.peer.node.name() + " is restored");
    actor.peer.crash();
    actor.peer.disk.restore(actor.backup);
    actor.acknowledged = actor.acknowledged_in_backup;
    start(actor);
  }

  void follow(Actor& actor) {
    SimulatedPeer::Process* const process = actor.peer.process;
    if (process->copy || std::exchange(process->subscribing, true)) return;
    actor.peer.client().copies().subscribe(url_, [&actor, process](Result<sync::Object> live) {
      if (actor.peer.process != process) return;
      process->subscribing = false;
      if (live.ok()) process->copy.emplace(*live);
    });
  }

  /// Sets a new member through the room, and edits shared content through the client's copy.
  void write(Actor& actor) {
    if (actor.part == Part::kRelay) return;
    follow(actor);
    const std::string member = "w" + std::to_string(++writes_);
    const std::string text = kPlaintext + member;
    note(actor.peer.node.name() + " writes " + member);
    actor.peer.client().calls().edit(url_, {}, {{"set", "/" + member, text}},
                                     [&actor, member](const auto& written) {
                                       if (written.ok()) actor.acknowledged.insert(member);
                                     });
    actor.peer.client().calls().send_event(url_, "wrote", text, [](const Result<void>&) {});
    if (!actor.peer.process->copy) return;
    try {
      const DataObject& copy = *actor.peer.process->copy;
      copy["last"] = text;
      copy["list"].push_back(text + std::string(random_.chance(0.2) ? 400 : 0, '.'));
    } catch (const Error&) {
      // Readers, and writers that know of their revocation.
    }
  }

  void lie(Actor& liar) {
    peer::Links& links = liar.peer.process->core.links();
    const peer::Object* const object = liar.peer.object(url_);
    if (object == nullptr) return;
    ssb::Crypto& crypto = *liar.peer.crypto;
    test::Forger forger(crypto, liar.peer.keys, *object);
    if (!forger.author.can_write(forger.ledger)) return;
    const auto sealed = [&](const std::string& member) {
      return forger.author.write(forger.ledger,
                                 test::update_setting(member, kPlaintext, random_.below(1U << 31)));
    };
    const peer::Data position = *sealed("unused").as<peer::Data>();
    const std::string branch = "fork" + std::to_string(++writes_);
    note("the liar sends " + branch);
    for (const peer::PublicKey& neighbour : links.neighbours()) {
      // Another entry at the same position for each neighbour.
      const peer::Entry content = sealed(branch + "-" + std::to_string(neighbour[0]));
      links.send(neighbour,
                 test::message_with(url_, peer::sign_entry(crypto, liar.peer.keys, {position},
                                                           content.payload())));
      peer::Data impostor = position;
      impostor.log.grant =
          object->membership().grants_of(owner().keys.public_key, peer::Role::kOwner).front();
      links.send(neighbour,
                 test::message_with(url_, peer::sign_entry(crypto, liar.peer.keys, {impostor},
                                                           sealed("forged").payload())));
      links.send(neighbour, test::message_with(url_, peer::sign_entry(crypto, liar.peer.keys,
                                                                      {peer::Delete{}, url_})));
      links.send(neighbour, peer::Have{url_, true, {crypto.random<peer::Hash>()}, {content.hash}});
      links.send(neighbour, peer::Entries{url_, {1, 2, 3}});
    }
  }

  void heal() {
    note("the end");
    net_.network.heal();
    for (Actor& actor : actors_) {
      actor.peer.disk.set_full(false);
      if (actor.peer.process == nullptr) start(actor);
    }
    if (copy_ != nullptr) retire_copy();
    net_.world.run_for(1s);
    for (Actor& actor : actors_)
      if (actor.part != Part::kRelay && &actor != copy_) follow(actor);
    // Long enough for stalled connections to time out, and for payloads to be evicted.
    net_.world.run_for(130s);
  }

  /// The copy gets the connections to itself until its edits have left it.
  void retire_copy() {
    original_->peer.crash();
    net_.world.run_for(90s);
    EXPECT_EQ(copy_->peer.status_of(url_)["unsent"], Value(0)) << "the copy";
    copy_->peer.crash();
    original_->acknowledged.merge(copy_->acknowledged);
    start(*original_);
  }

  /// A revoked member's edit is in the object, or its author can get at it.
  void check_revoked(Actor& actor, const Value& expected) {
    const peer::Membership& membership = owner().object(url_)->membership();
    const peer::PublicKey& key = actor.peer.keys.public_key;
    const Value own = actor.peer.exported(url_);
    for (const std::string& member : actor.acknowledged)
      EXPECT_TRUE(expected.find(member) || own.find(member))
          << member << " is lost in silence: " << actor.peer.status_of(url_);
    if (membership.role_of(key) != peer::Role::kNone) {
      EXPECT_EQ(actor.peer.get(url_).take_or_throw(), expected) << "its room";
    } else if (!actor.invited_again && membership.removals().size() == removals_held()) {
      for (const auto& [id, outsider] : withheld_)
        EXPECT_FALSE(outsider == key && membership.holds(key, id)) << "it has a later key";
    }
  }

  /// More than the valid ones if a removed co-owner has made some, which then count for nothing.
  std::size_t removals_held() {
    return static_cast<std::size_t>(std::ranges::count_if(
        owner().object(url_)->ledger().entries(), [](const peer::Entry* entry) {
          return entry->as<peer::Revoke>() != nullptr && !entry->keys.empty();
        }));
  }

  void check_members() {
    const Result<Value> expected = owner().get(url_);
    ASSERT_TRUE(expected.ok()) << expected.error().message();
    EXPECT_EQ(expected->find("forged"), nullptr);
    for (Actor& actor : actors_) {
      const peer::Role role =
          owner().object(url_)->membership().role_of(actor.peer.keys.public_key);
      if (actor.part == Part::kRelay || actor.part == Part::kLiar || &actor == copy_) continue;
      SCOPED_TRACE(actor.peer.node.name());
      if (actor.revoked) {
        check_revoked(actor, *expected);
        continue;
      }
      EXPECT_EQ(actor.peer.object(url_)->membership().members(),
                owner().object(url_)->membership().members());
      EXPECT_EQ(actor.peer.status_of(url_)["rejected_edits"], Value(0));
      for (const std::string& member : actor.acknowledged)
        EXPECT_NE(expected->find(member), nullptr) << "the acknowledged " << member << " is lost";
      EXPECT_TRUE(role != peer::Role::kReader || actor.acknowledged.empty());
      EXPECT_EQ(actor.peer.get(url_).take_or_throw(), *expected) << "its room";
      ASSERT_TRUE(actor.peer.process->copy);
      EXPECT_EQ(actor.peer.process->copy->get(), *expected) << "its client";
      if (role >= peer::Role::kWriter && actor.part != Part::kOwner) {
        const Value about = actor.peer
                                .request<Value>([&](sync::Syncer& client, auto done) {
                                  client.calls().describe(url_, done);
                                })
                                .take_or_throw();
        EXPECT_EQ(*about.find("incarnation"), Value("peer")) << "a remaining writer has rebuilt";
      }
      // The same entries give the same state when they are merged in one go.
      actor.peer.crash();
      start(actor);
      EXPECT_EQ(actor.peer.get(url_).take_or_throw(), *expected) << "its store";
    }
  }

  /// A revoked member that may write again brings all its acknowledged edits back.
  void check_resumed() {
    std::vector<Actor*> revoked;
    for (Actor& actor : actors_)
      if (actor.revoked && actor.part != Part::kLiar) revoked.push_back(&actor);
    if (revoked.empty()) return;
    for (Actor* actor : revoked) owner().invite(url_, actor->peer, "writer").value();
    net_.world.run_for(40s);
    for (Actor* actor : revoked) resume(*actor);
    net_.world.run_for(20s);
    const Value content = owner().get(url_).take_or_throw();
    for (const Actor* actor : revoked)
      for (const std::string& member : actor->acknowledged)
        EXPECT_NE(content.find(member), nullptr) << member << " was not resumed";
    std::set<std::string> elements;
    for (const Value& element : content["list"].items())
      EXPECT_TRUE(elements.insert(element.string()).second) << element << " is there twice";
  }

  void check_relays() {
    for (Actor& actor : actors_) {
      if (actor.part != Part::kRelay) continue;
      EXPECT_TRUE(actor.peer.disk_contains(url_)) << actor.peer.node.name() << " relayed nothing";
      EXPECT_FALSE(actor.peer.disk_contains(kPlaintext)) << actor.peer.node.name();
    }
  }

  /// First, because the peers' last callbacks refer to it.
  std::deque<Actor> actors_;
  test::PeerWorld net_;
  simulation::SeededRandom& random_ = net_.world.random();
  std::string url_;
  std::size_t writes_ = 0;
  Actor* original_ = nullptr;
  Actor* copy_ = nullptr;
  std::set<std::pair<peer::KeyId, peer::PublicKey>> withheld_;
};

TEST(PeerSimulation, ThreeToSevenPeersConverge) {
  test::for_each_sim_seed({.seconds = 10, .cost = 6},
                          [](std::uint64_t seed) { PeerScenario(seed, 3, 7).run(); });
}

TEST(PeerSimulation, EightToTwentyPeersConverge) {
  test::for_each_sim_seed({.seconds = 5, .cost = 30},
                          [](std::uint64_t seed) { PeerScenario(seed, 8, 20).run(); });
}

}  // namespace
}  // namespace syncline::sim

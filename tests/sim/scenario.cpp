#include "sim/scenario.hpp"

#include <gtest/gtest.h>

#include <string>

#include "bus/codec.hpp"
#include "host/tuning.hpp"
#include "sim/attacker.hpp"
#include "sim/heap.hpp"
#include "stored/object_state.hpp"

namespace syncline::sim {
namespace {

using simulation::Node;
using simulation::Partition;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// What a hub and a syncer may hold once nobody follows anything, however long they ran.
/// Up to 43 kB were seen: a hub has 6 kB for each thread, and 3 kB for each connection.
constexpr std::int64_t kAtRestBytes = 48 * 1024;
/// What a process may hold when it crashes. Up to 325 kB were seen.
constexpr std::int64_t kProcessBytes = 2048 * 1024;

/// An acknowledgement covers what was refused, and relies on that having been said before.
bool answers_an_update(ByteView message) {
  const Result<bus::Body> body = bus::decode(message);
  return body.ok() && (std::holds_alternative<bus::Ack>(*body) ||
                       std::holds_alternative<bus::UpdateRefused>(*body));
}

}  // namespace

Plan Scenario::draw_plan(simulation::SeededRandom& random) {
  Plan plan;
  plan.participants = 2 + random.below(4);
  plan.liar = random.below(plan.participants + 2);
  if (random.chance(0.4)) plan.attacker = random.below(plan.participants + 1);
  plan.steals_ids = plan.attacker && random.chance(0.5);
  plan.echoes = plan.attacker && random.chance(0.3);
  const std::uint64_t objects = 1 + random.below(3);
  for (std::uint64_t i = 0; i < objects; ++i) {
    const char* const rules[] = {"owner", "open", "open", "private", "paths"};
    PlannedObject object{.url = "comm://sim/o" + std::to_string(i),
                         .rules = rules[random.below(5)],
                         .has_schema = random.chance(0.3),
                         .owner = random.below(plan.participants),
                         .invited = {}};
    object.closes = object.rules == "open" && random.chance(0.4);
    const std::size_t heir =
        (object.owner + 1 + random.below(plan.participants - 1)) % plan.participants;
    // What an heir forged while it was none would be taken once it is.
    if ((object.rules == "owner" || object.rules == "paths") && heir != plan.liar &&
        heir != plan.attacker && random.chance(0.5))
      object.heir = heir;
    for (std::size_t one = 0; one < plan.participants; ++one)
      if (one != object.owner && random.chance(0.4)) object.invited.push_back(one);
    plan.objects.push_back(std::move(object));
  }
  for (std::size_t one = 0; one < plan.participants; ++one) {
    if (!random.chance(0.5)) continue;
    plan.keepers.insert(one);
    if (random.chance(0.5)) plan.deciders.insert(one);
  }
  return plan;
}

Scenario::Scenario(std::uint64_t seed, ScenarioOptions options)
    : options_(options),
      world_(seed, {.trace = options.trace}),
      plan_(draw_plan(world_.random())),
      oracle_(plan_),
      network_(world_.add<simulation::Network>(world_)),
      hub_(world_.add_node("hub")),
      disk_(world_.add<simulation::Disk>(hub_)),
      recording_(world_.random().fork("recording")),
      shared_{.plan = plan_,
              .network = network_,
              .oracle = oracle_,
              .hub = kHub,
              .disorderly = options.disorderly,
              .recording = plan_.attacker ? &recording_ : nullptr} {
  if (options.lasting) {
    plan_.objects.clear();
    plan_.attacker.reset();
  }
  if (options.lives) begin_chronicles();
  world_.trace([&] { return describe(plan_); });
  start_hub();
  participants_.resize(plan_.participants);
  for (std::size_t i = 0; i < plan_.participants; ++i) {
    nodes_.push_back(&world_.add_node("p" + std::to_string(i)));
    disks_.push_back(plan_.keepers.contains(i) ? &world_.add<simulation::Disk>(*nodes_[i])
                                               : nullptr);
    if (world_.random().chance(0.3)) change_clock(*nodes_[i]);
    start_participant(i);
  }
  if (!plan_.attacker) return;
  attacker_ = &world_.add_node("attacker");
  attacker_->start([this](Node& node) { return std::make_shared<Attacker>(node, shared_); });
}

Scenario::~Scenario() {
  for (const auto& node : world_.nodes()) node->crash();
}

void Scenario::begin_chronicles() {
  for (std::uint64_t i = 1 + world_.random().below(2); i > 0; --i) {
    const std::string url = "comm://sim/v" + std::to_string(i);
    oracle_.chronicles().emplace(url, url);
  }
  disk_.watch([this](std::span<const storage::Record> records) {
    for (auto& [url, chronicle] : oracle_.chronicles()) chronicle.stored(records);
  });
}

void Scenario::start_hub() {
  hub_.start([this](Node& node) {
    const auto process = std::make_shared<HubProcess>(node, disk_, network_);
    hub_process_ = process;
    return process;
  });
}

void Scenario::start_participant(std::size_t index) {
  nodes_[index]->start([this, index](Node& node) {
    const auto participant = std::make_shared<Participant>(
        node, shared_, index, disks_[index] != nullptr ? disks_[index]->open() : nullptr);
    participants_[index] = participant;
    return participant;
  });
}

void Scenario::run() {
  change_links();
  const Duration end =
      world_.now() +
      (options_.lasting ? seconds(400) : world_.random().between(seconds(5), seconds(40)));
  while (world_.now() < end && !::testing::Test::HasFailure()) {
    world_.run_for(world_.random().between(milliseconds(50), seconds(3)));
    one_fault();
  }
  make_peace();
  // Longer than what finds dead connections, and than any backoff.
  const Duration deadline = world_.now() + std::chrono::minutes(5);
  std::string differences = "not looked yet";
  while (!differences.empty() && world_.now() < deadline && !::testing::Test::HasFailure()) {
    world_.run_for(milliseconds(500));
    differences = this->differences();
  }
  EXPECT_EQ(differences, "") << "5 minutes after the last fault";
  check_silence();
  if (!options_.lives) hub_.stop();
  check_disk();
  if (options_.lives && !::testing::Test::HasFailure()) check_rest();
}

// ---- faults -------------------------------------------------------------------------------------

void Scenario::one_fault() {
  auto& random = world_.random();
  Node& someone = *nodes_[random.below(nodes_.size())];
  switch (random.below(17)) {
    case 0:
    case 1:
      crash(hub_);
      break;
    case 2:
      crash(someone);
      break;
    case 3:
      network_.part({&hub_}, Partition::kStall);
      break;
    case 4:
      network_.part({&hub_}, Partition::kBreak);
      break;
    case 5:
      network_.part(hub_, someone, random.chance(0.5) ? Partition::kStall : Partition::kBreak);
      break;
    case 6:
    case 7:
      network_.heal();
      break;
    case 8:
      network_.break_connections(hub_, someone);
      break;
    case 9:
      disk_.set_full(random.chance(0.5));
      break;
    case 10:
      change_links();
      break;
    case 11:
      if (simulation::Disk* const disk = disks_[someone.index() - nodes_[0]->index()])
        disk->set_full(random.chance(0.5));
      break;
    case 12:
      put_back_a_backup(random.below(nodes_.size()));
      break;
    case 13:
      put_back_the_hubs_backup();
      break;
    case 14:
      change_clock(someone);
      break;
    default:
      break;  // A quiet time.
  }
}

/// Clocks have no say: they are up to a year off, and jump.
void Scenario::change_clock(Node& node) {
  const std::int64_t year_ms = std::int64_t{365} * 24 * 3600 * 1000;
  const auto two_years = static_cast<std::uint64_t>(2 * year_ms);
  node.set_wall_skew_ms(static_cast<std::int64_t>(world_.random().below(two_years)) - year_ms);
}

void Scenario::crash(Node& node) {
  if (!node.alive() || options_.lasting) return;
  ++crashes_;
  EXPECT_LE(bytes_freed_by([&] { node.crash(); }), kProcessBytes) << node.name();
  // Whatever anybody saw or was promised survived.
  if (&node == &hub_) oracle_.check(disk_.durable());
  world_.after(world_.random().between(Duration{0}, seconds(4)), [&node] {
    if (!node.alive()) node.restart();
  });
}

/// Takes a backup of a participant's disk; the next time, puts it back under a new process.
void Scenario::put_back_a_backup(std::size_t index) {
  simulation::Disk* const disk = disks_[index];
  if (disk == nullptr || options_.lasting) return;
  const auto backup = backups_.find(index);
  if (backup == backups_.end()) {
    backups_.emplace(index, disk->durable());
    return;
  }
  world_.trace([&] { return nodes_[index]->name() + ": an old backup is put back"; });
  if (nodes_[index]->alive()) nodes_[index]->crash();
  disk->restore(std::move(backup->second));
  backups_.erase(backup);
  oracle_.forget_kept(index);
  oracle_.brings_again(index);
  nodes_[index]->restart();
}

/// The same with the hub's disk. What came after the backup is lost there, and comes back from
/// those who have it.
void Scenario::put_back_the_hubs_backup() {
  if (plan_.steals_ids || options_.lasting) return;
  if (!hub_backup_) {
    for (const PlannedObject& planned : plan_.objects)
      if (!disk_.durable().load(planned.url)) return;
    world_.trace([] { return std::string("hub: a backup is made"); });
    hub_backup_ = HubBackup{disk_.durable(), oracle_.promised()};
    return;
  }
  if (!hub_.alive()) return;
  hub_.crash();
  oracle_.check(disk_.durable());
  // What it said last arrives first: those are promises that this breaks.
  network_.heal();
  world_.run_for(seconds(5));
  world_.trace([] { return std::string("hub: an old backup is put back"); });
  disk_.restore(std::move(hub_backup_->contents));
  oracle_.went_back(std::move(hub_backup_->promised));
  for (auto& [url, chronicle] : oracle_.chronicles()) chronicle.went_back(disk_.durable());
  hub_backup_.reset();
  held_.clear();
  ++shared_.restores;
  for (const PlannedObject& planned : plan_.objects) {
    // Where not everybody may write everything, some of it waits for others to bring theirs; and
    // who brings back theirs tells of what was refused: its name, as that of something deleted.
    if (planned.rules == "paths") oracle_.pardon(planned.url, shared_.marks);
    // Perhaps its rules are those of before.
    if (shared_.closed.erase(planned.url) + shared_.inherited.erase(planned.url) > 0)
      oracle_.pardon(planned.url, shared_.marks);
    for (std::size_t i = 0; i < participants_.size(); ++i) {
      const auto participant = participants_[i].lock();
      const auto copy = participant ? participant->settled(planned.url) : std::nullopt;
      if (!copy) continue;
      participant->forget_refusals();
      Held held{i, nodes_[i]->incarnation(), planned.url, members(copy->get(), "marks")};
      // Others bring back theirs, where not everybody may write everything.
      const std::string own = "p" + std::to_string(i) + "-";
      if (planned.rules != "open" || planned.closes)
        std::erase_if(held.marks, [&](const std::string& mark) { return !mark.starts_with(own); });
      held_.push_back(std::move(held));
    }
  }
  hub_.restart();
}

void Scenario::change_links() {
  auto& random = world_.random();
  for (Node* node : nodes_) {
    simulation::Link link;
    link.delay_max =
        random.between(milliseconds(1), random.chance(0.3) ? seconds(1) : milliseconds(50));
    if (random.chance(0.2)) link.bytes_per_second = 2000 + random.below(50'000);
    // What is under way when a connection breaks is lost.
    if (random.chance(0.4)) link.break_chance = 0.03;
    if (options_.disorderly) {
      link.duplication = random.chance(0.5) ? 0.1 : 0;
      link.reordering = random.chance(0.5) ? 0.1 : 0;
      link.spared = answers_an_update;
    }
    network_.set_link(hub_, *node, link);
  }
}

void Scenario::make_peace() {
  world_.trace([] { return std::string("---- peace ----"); });
  disk_.set_full(false);
  for (simulation::Disk* const disk : disks_)
    if (disk != nullptr) disk->set_full(false);
  network_.heal();
  shared_.quiet = true;
  for (Node* node : nodes_) {
    network_.set_link(hub_, *node, {});
    if (!node->alive()) node->restart();
    // A message that came too early, like a subscription's end, may have been the last.
    if (options_.disorderly) network_.break_connections(hub_, *node);
  }
  if (!hub_.alive()) hub_.restart();
}

// ---- checks -------------------------------------------------------------------------------------

std::string Scenario::differences() const {
  for (std::size_t i = 0; i < participants_.size(); ++i) {
    const auto participant = participants_[i].lock();
    if (!participant) return identity_of(i) + " does not run";
    if (participant->waiting() > 0) return identity_of(i) + " waits for an answer";
  }
  for (const PlannedObject& planned : plan_.objects) {
    std::optional<DataObject> first;
    for (std::size_t i = 0; i < participants_.size(); ++i) {
      const auto participant = participants_[i].lock();
      if (!planned.may_read(i)) {
        if (!participant->shut_out(planned.url))
          return identity_of(i) + " does not know that it may not read " + planned.url;
        continue;
      }
      const std::optional<DataObject> copy = participant->settled(planned.url);
      if (!copy) return identity_of(i) + " is not in step with " + planned.url;
      if (!first) first = copy;
      if (copy->get() != first->get())
        return planned.url + " at " + identity_of(i) + ": " + copy->get().to_json() + " and not " +
               first->get().to_json();
      if (copy->live()->doc().state_vector() != first->live()->doc().state_vector())
        return planned.url + ": the state vector at " + identity_of(i) + " differs";
    }
  }
  for (const auto& participant : participants_)
    for (const auto& [url, visitor] : participant.lock()->visitors())
      if (std::string found = visitor.differences(disk_.durable()); !found.empty()) return found;
  return {};
}

/// What is known already is not passed on: else what somebody sends back would go round for ever.
void Scenario::check_silence() {
  const auto updates = [&] {
    std::vector<std::uint64_t> newest;
    for (const PlannedObject& planned : plan_.objects)
      if (const auto stored = disk_.durable().load(planned.url))
        newest.push_back(stored::last_seq(*stored));
    return newest;
  };
  world_.run_for(seconds(1));
  const auto before = updates();
  world_.run_for(seconds(2));
  EXPECT_EQ(updates(), before) << "updates, and nobody writes";
}

void Scenario::check_disk() {
  const Oracle::Documents documents = oracle_.check(disk_.durable());
  const Oracle::Marks there = Oracle::marks_in(documents);
  for (std::size_t i = 0; i < participants_.size(); ++i)
    if (const auto participant = participants_[i].lock())
      oracle_.check_kept(i, there, participant->rejected());
  for (const Held& held : held_)
    if (nodes_[held.participant]->incarnation() == held.incarnation)
      check_brought_back(held, there);
  EXPECT_LE(network_.most_queued_bytes(), host::tuning::kQueuedBytesMax);
  for (const PlannedObject& planned : plan_.objects) {
    const auto found = documents.find(planned.url);
    const auto owner = participants_[planned.owner].lock();
    ASSERT_TRUE(found != documents.end() && owner);
    const auto& doc = found->second;
    const std::optional<DataObject> copy = owner->copy(planned.url);
    ASSERT_TRUE(copy);
    EXPECT_EQ((*doc->root("data", crdt::TypeKind::kMap))->to_json(), copy->get());
    EXPECT_EQ(doc->state_vector(), copy->live()->doc().state_vector());
    // Whoever may write can write something again. What the hub took and lost, whoever was refused
    // something before it makes anew (docs/internals/recovery.md), and others bring back the
    // first of it.
    const bool attacked = plan_.attacker && planned.may_write(*plan_.attacker);
    const bool made_anew = shared_.restores > 0 && shared_.refusals > 0;
    if (!attacked && !made_anew && !oracle_.may_be_twice()) check_nothing_is_twice(copy->get());
  }
}

/// Once everybody has left every object, nothing stays of all that happened.
void Scenario::check_rest() {
  world_.trace([] { return std::string("---- everybody leaves ----"); });
  if (attacker_ != nullptr) attacker_->stop();
  for (const auto& participant : participants_) participant.lock()->leave();
  // Until dead connections are found, and then idle rooms unloaded.
  world_.run_for(seconds(130));
  for (const auto& participant : participants_) participant.lock()->discard_rejected();
  world_.run_for(seconds(1));
  EXPECT_EQ(hub_process_.lock()->sessions(), participants_.size());
  EXPECT_EQ(hub_process_.lock()->objects_loaded(), 0U);
  // Healing frees connections that have ended, which would count as the hub's.
  network_.part({&hub_}, Partition::kStall);
  network_.heal();
  EXPECT_LE(bytes_freed_by([this] { hub_.crash(); }), kAtRestBytes);
  for (const auto& participant : participants_)
    EXPECT_LE(participant.lock()->weigh_syncer(), kAtRestBytes);
}

/// The hub has again what a copy held, or whoever has the copy was told that it is undone.
void Scenario::check_brought_back(const Held& held, const Oracle::Marks& there) const {
  const auto participant = participants_[held.participant].lock();
  if (plan_.keepers.contains(held.participant)) {
    const std::string parked = participant->rejected();
    for (const std::string& mark : held.marks)
      EXPECT_TRUE(there.at(held.url).contains(mark) ||
                  parked.find('"' + mark + '"') != std::string::npos)
          << mark << " of " << held.url << " was not brought back by " << participant->identity();
  } else if (!participant->heard_refusal(held.url)) {
    for (const std::string& mark : held.marks)
      EXPECT_TRUE(there.at(held.url).contains(mark))
          << mark << " of " << held.url << " was not brought back by " << participant->identity();
  }
}

void Scenario::check_nothing_is_twice(const Value& tree) {
  const Value* const list = tree.find("list");
  std::set<std::string> seen;
  if (list == nullptr || !list->is_array()) return;
  for (const Value& element : list->items())
    EXPECT_TRUE(seen.insert(element.to_json()).second) << element.to_json() << " is there twice";
}

}  // namespace syncline::sim

// Who may delete an object, in each state that it can be in: one table for a hub and a cluster.
#include <gtest/gtest.h>

#include <tuple>

#include "bus/maintenance.hpp"
#include "sim/hub_process.hpp"
#include "sim/hubs.hpp"
#include "stored/memory/budget.hpp"
#include "stored/stored_codec.hpp"

namespace syncline::sim::deletion {
namespace {

enum class Site { kHub, kCluster };
enum class Kind { kObject, kSubdocument };
enum class State { kHealthy, kDamaged, kTooLarge, kRestoring };

struct Caller {
  const char* identity;
  access::Role grant;
  bool may_delete;
};

constexpr Caller kOwner{room::testing::kBob, access::Role::kWriter, true};
constexpr Caller kFormerOwner{room::testing::kAlice, access::Role::kWriter, false};
constexpr Caller kAdmin{"hyperty://example.org/root", access::Role::kAdmin, true};
constexpr Caller kStranger{room::testing::kCarol, access::Role::kWriter, false};

constexpr const char* kBook = "comm://example.org/book";
constexpr const char* kPage = "yjs://local/page";
constexpr const char* kDone = "done";
constexpr const char* kGone = "410 gone";

/// A hub with a disk, or three hubs on NATS.
class Deployment {
 public:
  explicit Deployment(Site site) {
    if (site == Site::kCluster) {
      cluster_.emplace();
      return;
    }
    simulation::World& world = world_.emplace(test::unit_seed());
    simulation::Node& node = world.add_node("hub");
    node.start([this, &disk = world.add<simulation::Disk>(node),
                &network = world.add<simulation::Network>(world)](simulation::Node& self) {
      const auto process = std::make_shared<HubProcess>(self, disk, network, memory());
      hub_ = process.get();
      return process;
    });
  }
  ~Deployment() {
    sessions_.clear();
    for (const auto& node : world().nodes()) node->crash();
  }

  simulation::World& world() { return cluster_ ? cluster_->world : *world_; }
  void run() { world().run_for(std::chrono::seconds(2)); }
  /// Ends all sessions, and leaves no object in memory.
  void restart() {
    sessions_.clear();
    if (cluster_) cluster_->memory = memory();
    for (const auto& node : world().nodes()) node->crash();
    for (const auto& node : world().nodes()) node->restart();
    world().run_for(kTakeover);
  }
  void restart_with_memory(std::uint64_t bytes) {
    memory_.emplace([bytes] { return bytes; }, [] { return Handle(); });
    restart();
  }

  /// Each session of a cluster is on the next hub.
  BusClient& connect(const Caller& caller) {
    ++clients_;
    bus_ = &(cluster_ ? cluster_->hub(clients_ % kHubs).hosts.back() : hub_->hosts.back()).bus();
    return sessions_.emplace_back(*bus_, bus_->local_address("test", clients_), caller.identity,
                                  clients_);
  }
  /// Sends the requests at once, from a new session. Returns "done" or the error for each.
  std::vector<std::string> ask_all(const Caller& caller, const std::string& url,
                                   std::vector<bus::Body> requests) {
    const BusClient& session = connect(caller);
    const auto token = std::make_shared<access::Token>();
    token->grants.push_back({"**", caller.grant});
    for (bus::RequestId id = 0; bus::Body & request : requests) {
      bus::set_request(request, ++id);
      bus_->send({.from = session.address(),
                  .to = url,
                  .identity = caller.identity,
                  .token = token,
                  .body = std::move(request)});
    }
    run();
    std::vector<std::string> answers(requests.size(), "no answer");
    for (const bus::Message& answer : session.inbox) {
      const auto* const error = std::get_if<bus::Refused>(&answer.body);
      if (const bus::RequestId id = bus::request_of(answer.body); id != 0)
        answers.at(id - 1) =
            error ? std::to_string(static_cast<int>(error->code)) + " " + error->reason : kDone;
    }
    return answers;
  }
  std::string ask(const Caller& caller, const std::string& url, bus::Body request) {
    return ask_all(caller, url, {std::move(request)}).front();
  }

  /// Reads the storage past the hubs. REQUIRES: no hub has used `url` since it started.
  storage::Stored load(const std::string& url) {
    storage::Stored stored;
    storage().load(url, [&](auto found) { stored = std::move(found).value().value(); });
    run();
    return stored;
  }
  void append(storage::Record record) {
    storage().append({std::move(record)}, [](const auto& done) { EXPECT_TRUE(done.ok()); });
    run();
  }

 private:
  storage::Storage& storage() {
    return cluster_ ? cluster_->hub(0).parts[0].storage() : *hub_->storage;
  }
  stored::MemoryBudget* memory() { return memory_ ? &*memory_ : nullptr; }

  std::optional<stored::MemoryBudget> memory_;
  std::optional<SimulatedHubs> cluster_;
  std::optional<simulation::World> world_;
  HubProcess* hub_ = nullptr;
  /// Of the newest session.
  bus::Bus* bus_ = nullptr;
  std::deque<BusClient> sessions_;
  std::uint64_t clients_ = 0;
};

/// Alice writes a book with a page, and gives it to Bob. The page's stored head still names her.
class Deletion : public ::testing::TestWithParam<std::tuple<Site, Kind, State>> {
 protected:
  void SetUp() override {
    BusClient& alice = site_.connect(kFormerOwner);
    alice.send(kBook, bus::Create{.request = 1, .url = kBook, .access = "private"});
    site_.run();
    alice.update(alice.make([](crdt::Map data) { data.set("p", crdt::Subdoc{.guid = "page"}); }),
                 false, kBook);
    site_.run();
    BusClient& writer = site_.connect(kFormerOwner);
    writer_id_ = writer.doc().client();
    writer.subscribe(url_);
    site_.run();
    writer.set("text", random_text(state_ == State::kTooLarge ? 3 << 20 : 10), url_);
    site_.run();
    ASSERT_TRUE(writer.has<bus::Ack>()) << writer.names();
    site_.restart();
    const bus::Transfer gift{.url = kBook, .to = kOwner.identity, .at_once = true, .leave = true};
    ASSERT_EQ(site_.ask(kAdmin, kBook, gift), kDone);
    site_.restart();
    enter_state();
  }
  void TearDown() override {
    if (HasFailure()) std::cout << "SYNCLINE_SEED=" << site_.world().seed() << '\n';
  }

  std::string random_text(std::size_t size) {
    std::string text(size, ' ');
    for (char& one : text) one = static_cast<char>('0' + site_.world().random().below(64));
    return text;
  }

  void enter_state() {
    if (state_ == State::kTooLarge) return site_.restart_with_memory(4 << 20);
    const storage::Stored stored = site_.load(url_);
    if (state_ == State::kDamaged)
      site_.append({.object = url_, .seq = stored::last_seq(stored) + 1, .bytes = {9, 9, 9}});
    site_.restart();
    if (state_ != State::kRestoring) return;
    stored::Head other = stored::Head::decode(stored.head).value();
    other.incarnation = "other";
    const bus::Maintain begin{
        .url = url_,
        .op = bus::maintenance_op::kRestoreBegin,
        .arguments = Value::parse(R"({"files": [], "replace": true})"),
        .bytes =
            share(stored::encode_stored({.head = other.encode(), .snapshot = {}, .tail = {}}))};
    ASSERT_EQ(site_.ask(kAdmin, url_, begin), kDone);
  }

  /// What a read gets before the deletion.
  std::string unread() const {
    return std::array{kDone, "500 storage", "503 memory", "503 restoring"}.at(
        static_cast<std::size_t>(state_));
  }
  std::string expected_for(const Caller& caller) const {
    if (state_ == State::kRestoring) return caller.grant == access::Role::kAdmin ? kDone : unread();
    return caller.may_delete ? kDone : "403 denied";
  }

  void check_deletion_by(const Caller& caller) {
    const bus::Read read{.url = url_};
    EXPECT_EQ(site_.ask(kAdmin, url_, read), unread());
    const std::string expected = expected_for(caller);
    EXPECT_EQ(site_.ask(caller, url_, bus::Delete{.url = url_}), expected);
    site_.restart();
    EXPECT_EQ(site_.ask(kAdmin, url_, read), expected == kDone ? kGone : unread());
  }

  Deployment site_{std::get<Site>(GetParam())};
  const std::string url_ = std::get<Kind>(GetParam()) == Kind::kObject ? kBook : kPage;
  const State state_ = std::get<State>(GetParam());
  crdt::ClientId writer_id_ = 0;
};

TEST_P(Deletion, ByTheOwner) { check_deletion_by(kOwner); }
TEST_P(Deletion, ByAFormerOwner) { check_deletion_by(kFormerOwner); }
TEST_P(Deletion, ByAnAdmin) { check_deletion_by(kAdmin); }
TEST_P(Deletion, ByAStranger) { check_deletion_by(kStranger); }

TEST_P(Deletion, KeepsItsPlaceAmongTheWaitingRequests) {
  const bus::Read read{.url = url_};
  const bus::Delete remove{.url = url_};
  EXPECT_EQ(site_.ask_all(kAdmin, url_, {read, remove, read, remove, bus::Create{.url = url_}}),
            (std::vector<std::string>{unread(), kDone, kGone, kGone, kDone}));
}

// The clients of a damaged object may have its only whole copies, so they can fill its successor.
TEST_P(Deletion, RemembersTheWritersOfContentThatItCanRead) {
  ASSERT_EQ(site_.ask(kAdmin, url_, bus::Delete{.url = url_}), kDone);
  site_.restart();
  const storage::Stored stored = site_.load(url_);
  const stored::Head tombstone = stored::Head::decode(stored.head).value();
  EXPECT_EQ(tombstone.buried.get(writer_id_) > 0,
            state_ == State::kHealthy || state_ == State::kRestoring);
  EXPECT_TRUE(stored.snapshot.empty() && stored.tail.empty());
}

std::string name_of(const ::testing::TestParamInfo<Deletion::ParamType>& row) {
  const auto pick = [](auto value, std::initializer_list<const char*> names) {
    return std::string(std::data(names)[static_cast<std::size_t>(value)]);
  };
  const auto [site, kind, state] = row.param;
  return pick(state, {"Healthy", "Damaged", "TooLarge", "Restoring"}) +
         pick(kind, {"Object", "Subdocument"}) + pick(site, {"OnAHub", "InACluster"});
}

INSTANTIATE_TEST_SUITE_P(Table, Deletion,
                         ::testing::Combine(::testing::Values(Site::kHub, Site::kCluster),
                                            ::testing::Values(Kind::kObject, Kind::kSubdocument),
                                            ::testing::Values(State::kHealthy, State::kDamaged,
                                                              State::kTooLarge, State::kRestoring)),
                         name_of);

}  // namespace
}  // namespace syncline::sim::deletion

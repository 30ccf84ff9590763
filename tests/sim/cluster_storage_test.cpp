// The cluster's storage on simulated NATS: fencing, unknown outcomes and damage.
#include "cluster/cluster_storage.hpp"

#include <deque>

#include "sim/nats.hpp"
#include "unit/storage/storage_suite.hpp"

namespace syncline::storage {
namespace {

using cluster::ClusterStorage;

constexpr Duration kSimulatedDeadline = std::chrono::minutes(10);
constexpr const char* kObject = "comm://a/x";

class SimulatedCluster : public Backend {
 public:
  explicit SimulatedCluster(double loss) { nats.loss = loss; }

  /// Each storage has another owner's name, and takes objects over at once.
  std::unique_ptr<Storage> open() override {
    const std::string name = "hub" + std::to_string(brokers_.size());
    brokers_.push_back(nats.connect(node_, name));
    auto storage = std::make_unique<ClusterStorage>(
        streams_.emplace_back(node_, node_, *brokers_.back(), name),
        ClusterStorage::Hooks{.is_alive = [](const auto&, auto done) { done(false); }});
    storage->set_self({name, 0});
    return storage;
  }
  bool run_until(const std::function<bool()>& done) override {
    return world.run_until(done, kSimulatedDeadline);
  }
  void settle() override { world.run_for(kSimulatedDeadline); }
  void fail_appends(bool failing) override {
    nats.full = failing;
    // After a lost attempt, the outcome of a rejected append would be unknown.
    nats.loss = 0;
  }
  cluster::ObjectTopics topics() { return streams_.front().topics_of(kObject); }

  simulation::World world{test::unit_seed()};
  sim::Nats& nats = world.add<sim::Nats>(world);

 private:
  simulation::Node& node_ = world.add_node("hubs");
  std::vector<std::unique_ptr<cluster::Broker>> brokers_;
  std::deque<cluster::Streams> streams_;
};

INSTANTIATE_TEST_SUITE_P(Cluster, StorageSuite,
                         ::testing::Values(BackendCase{"LossyNats", [] {
                                                         return std::make_unique<SimulatedCluster>(
                                                             0.02);
                                                       }}));

class ClusterLog : public StorageSuite {
 protected:
  void SetUp() override {
    backend_ = std::make_unique<SimulatedCluster>(0);
    storage_ = backend_->open();
    other_ = backend_->open();
    ASSERT_TRUE(append({update(kObject, 1), head(kObject, 1, "first")}).ok());
  }
  void TearDown() override {
    other_.reset();
    StorageSuite::TearDown();
  }

  SimulatedCluster& cluster() { return static_cast<SimulatedCluster&>(*backend_); }
  sim::Nats& nats() { return cluster().nats; }
  /// From here on the calls go to the other hub.
  void switch_hub() { std::swap(storage_, other_); }
  void expect_unknown(const Result<Ticket>& result) {
    ASSERT_FALSE(result.ok());
    EXPECT_EQ(result.error().code(), Code::kUnavailable);
    EXPECT_EQ(result.error().reason(), kClusterFault);
  }
  Bytes listed_head() {
    std::optional<Bytes> found;
    storage_->list("", "", 1, [&](auto entries) { found = entries->at(0).head; });
    EXPECT_TRUE(backend_->run_until([&] { return found.has_value(); }));
    return *found;
  }

  std::unique_ptr<Storage> other_;
};

using Seqs = std::vector<std::uint64_t>;

TEST_F(ClusterLog, AFormerOwnerCannotAppendOrFoldUntilItLoadsAgain) {
  switch_hub();
  ASSERT_TRUE(append({update(kObject, 2, "new owner")}).ok());
  switch_hub();
  expect_unknown(append({update(kObject, 2, "former owner")}));
  expect_unknown(append({update(kObject, 3)}));
  EXPECT_FALSE(fold(kObject, 1, "stale", 1).ok());
  EXPECT_EQ(stored(kObject).tail.back(), update(kObject, 2, "new owner"));
  EXPECT_TRUE(append({update(kObject, 3)}).ok());
}

TEST_F(ClusterLog, ALoadSeesWhatAnotherHubHasWrittenSinceItsOwnClaim) {
  for (const std::string key : {"~history/a/0", "~files/record/a/f", kObject}) {
    // A reset purges the earlier entries, and a head leaves them.
    for (const RecordKind kind : {RecordKind::kHead, RecordKind::kReset}) {
      ASSERT_TRUE(append({head(key, 0, "before")}).ok());
      switch_hub();
      ASSERT_TRUE(load(key).ok());
      Record record = head(key, 0, "after");
      record.kind = kind;
      ASSERT_TRUE(append({record}).ok());
      backend_->settle();
      switch_hub();
      const auto loaded = load(key);
      ASSERT_TRUE(loaded.ok()) << loaded.error().message();
      EXPECT_EQ((*loaded)->head, record.bytes) << key;
    }
  }
}

TEST_F(ClusterLog, AnotherHubStopsListingErasedFilesHoweverManyItMissed) {
  for (const std::size_t files : {std::size_t{2}, 2 * cluster::kErasuresKept}) {
    std::vector<Record> records;
    for (std::size_t i = files; i < 2 * files; ++i)
      records.push_back(head("~files/record/a/" + std::to_string(i), 0, "file"));
    ASSERT_TRUE(append(records).ok());
    EXPECT_EQ(list("~files/**", "", files).size(), files);
    switch_hub();
    for (const Record& record : records) ASSERT_TRUE(append({erasure(record.object)}).ok());
    switch_hub();
    EXPECT_EQ(list("", "", 9), std::vector<std::string>{kObject});
  }
  EXPECT_LT(nats().entries(cluster::erasure_journal()).size(), 2 * cluster::kErasuresKept);
}

TEST_F(ClusterLog, AFormerOwnerCannotCompleteAnErasedFile) {
  const std::string record = "~files/record/a/f";
  ASSERT_TRUE(append({head(record, 0, "begun")}).ok());
  switch_hub();
  ASSERT_TRUE(append({erasure(record)}).ok());
  switch_hub();
  expect_unknown(append({head(record, 0, "complete")}));
  EXPECT_FALSE(load(record).value().has_value());
}

TEST_F(ClusterLog, AnAppendThatArrivesAfterATakeoverIsFenced) {
  nats().holds = [](const auto&) { return true; };
  expect_unknown(append({update(kObject, 2)}));
  nats().holds = nullptr;
  switch_hub();
  EXPECT_EQ(seqs(stored(kObject).tail), Seqs{1});
  nats().release_held();
  EXPECT_TRUE(append({update(kObject, 5)}).ok());
  EXPECT_EQ(seqs(stored(kObject).tail), (Seqs{1, 5}));
}

TEST_F(ClusterLog, AnAppendThatTimedOutIsStoredOnceAndSeenByTheNextLoad) {
  nats().holds = [](const auto&) { return true; };
  expect_unknown(append({update(kObject, 2)}));
  nats().release_held();
  EXPECT_EQ(seqs(stored(kObject).tail), (Seqs{1, 2}));
}

TEST_F(ClusterLog, ACreatorThatLoadedTheObjectAsMissingIsFenced) {
  ASSERT_FALSE(load("comm://a/new")->has_value());
  switch_hub();
  ASSERT_TRUE(append({update("comm://a/new", 1, "winner")}).ok());
  ASSERT_TRUE(fold("comm://a/new", 1, "", 1).ok());
  backend_->settle();
  switch_hub();
  expect_unknown(append({update("comm://a/new", 1, "loser")}));
}

TEST_F(ClusterLog, ACommitWithoutItsLastChunkDoesNotCount) {
  nats().holds = [chunks = 0](const auto&) mutable { return ++chunks > 2; };
  expect_unknown(append({update(kObject, 2, std::string(3 * cluster::kChunkBytes, 'x'))}));
  nats().holds = nullptr;
  switch_hub();
  ASSERT_TRUE(append({update(kObject, 3)}).ok());
  EXPECT_EQ(seqs(stored(kObject).tail), (Seqs{1, 3}));
}

TEST_F(ClusterLog, ANewOwnerRepairsTheIndexAndAFormerOneCannotUndoThat) {
  nats().holds = [](const cluster::Topic& topic) { return topic.stream == cluster::kIndexStream; };
  expect_unknown(append({head(kObject, 1, "second")}));
  nats().holds = nullptr;
  switch_hub();
  EXPECT_EQ(stored(kObject).head, bytes_of("second"));
  EXPECT_EQ(listed_head(), bytes_of("second"));
  ASSERT_TRUE(append({head(kObject, 1, "third")}).ok());
  nats().release_held();
  EXPECT_EQ(listed_head(), bytes_of("third"));
}

TEST_F(ClusterLog, FoldsLeaveOneSnapshotAndTheKeptTail) {
  for (std::uint64_t seq = 2; seq <= 20; ++seq) {
    ASSERT_TRUE(append({update(kObject, seq)}).ok());
    ASSERT_TRUE(fold(kObject, seq, "state " + std::to_string(seq), seq - 2).ok());
  }
  backend_->settle();
  EXPECT_EQ(nats().entries(cluster().topics().snapshots).size(), 1U);
  EXPECT_EQ(nats().entries(cluster().topics().log).size(), 4U);
  switch_hub();
  EXPECT_EQ(stored(kObject), (Stored{bytes_of("first"),
                                     bytes_of("state 20"),
                                     20,
                                     {update(kObject, 19), update(kObject, 20)}}));
}

TEST_F(ClusterLog, AMissingEntryIsReportedAsDamageAndAResetClearsIt) {
  ASSERT_TRUE(append({update(kObject, 2)}).ok());
  sim::Nats::Entries& log = nats().entries(cluster().topics().log);
  log.erase(log.begin());
  switch_hub();
  EXPECT_EQ(load(kObject).error().reason(), kDamaged);
  Record reset = head(kObject, 0, "tombstone");
  reset.kind = RecordKind::kReset;
  ASSERT_TRUE(append({reset}).ok());
  EXPECT_EQ(stored(kObject).head, reset.bytes);
}

TEST_F(ClusterLog, AnEntryOfANewerFormatIsLeftAlone) {
  sim::Nats::Entries& log = nats().entries(cluster().topics().log);
  log.rbegin()->second[0] = cluster::kFormat + 1;
  switch_hub();
  EXPECT_NE(load(kObject).error().message().find("newer version"), std::string::npos);
  EXPECT_EQ(log.size(), 1U);
}

}  // namespace
}  // namespace syncline::storage

// The cluster's storage on real NATS servers, which tests/e2e/cluster/cluster_storage.mjs starts.
#include <gtest/gtest.h>

#include <cstdlib>
#include <thread>

#include "adapters/asio/executor.hpp"
#include "adapters/nats/nats_broker.hpp"
#include "cluster/cluster_storage.hpp"
#include "unit/storage/storage_suite.hpp"

namespace syncline::storage {
namespace {

using adapters::jetstream::Reply;
using cluster::ClusterStorage;

constexpr Duration kDeadline = std::chrono::seconds(60);

/// One connection, on an executor of its own.
struct Connection {
  Connection(const std::string& cluster_name, std::string its_name)
      : name(std::move(its_name)), broker(executor, executor, options_of(cluster_name), name) {
    EXPECT_TRUE(executor.run_until([this] { return broker.status().ok(); }, kDeadline));
  }

  static adapters::NatsOptions options_of(const std::string& cluster_name) {
    const char* const urls = std::getenv("SYNCLINE_TEST_NATS");
    SYNCLINE_CHECK(urls != nullptr, "run this with tests/e2e/cluster/cluster_storage.mjs");
    return {.servers = adapters::parse_nats_servers(urls).take_or_throw(),
            .cluster_name = cluster_name};
  }

  template <typename T, typename Start>
  Result<T> await(Start start) {
    std::optional<Result<T>> result;
    start([&result](Result<T> answer) { result.emplace(std::move(answer)); });
    SYNCLINE_CHECK(executor.run_until([&] { return result.has_value(); }, kDeadline), "no answer");
    return *std::move(result);
  }

  /// Retries a request of the stream API until it succeeds, and returns the stream's configuration.
  Value call(const std::string& operation, const std::string& stream, const Value& body = {}) {
    for (int attempts_left = 100;; --attempts_left) {
      Result<Value> config = await<Value>([&](auto done) {
        broker.call(operation, stream, body, [done](const Reply& reply) {
          reply.outcome().ok() ? done(reply.at("config")) : done(reply.outcome().error());
        });
      });
      if (config.ok() || attempts_left == 0) return std::move(config).take_or_throw();
      std::this_thread::sleep_for(cluster::kRetryDelay);
    }
  }

  /// Takes objects over from any other storage at once.
  std::unique_ptr<ClusterStorage> open_storage() {
    auto storage = std::make_unique<ClusterStorage>(
        streams, ClusterStorage::Hooks{.is_alive = [](const auto&, auto done) { done(false); }});
    storage->set_self({name, 0});
    return storage;
  }

  const std::string name;
  adapters::PollExecutor executor;
  adapters::NatsBroker broker;
  cluster::Streams streams{executor, executor, broker, name};
};

/// The tests share their streams, which are slow to create, and empty them afterwards.
class NatsBackend : public Backend {
 public:
  NatsBackend() {
    const auto prepare = [this](auto done) { admin_.broker.prepare(cluster::all_streams(), done); };
    for (int attempts_left = 100; !admin_.await<void>(prepare).ok(); --attempts_left) {
      SYNCLINE_CHECK(attempts_left > 0, "cannot create the streams");
      std::this_thread::sleep_for(cluster::kRetryDelay);
    }
  }
  ~NatsBackend() override {
    settle();
    if (failing_) fail_appends(false);
    for (const cluster::StreamSpec& stream : cluster::all_streams())
      admin_.call("PURGE", stream.name);
  }

  Connection& connect() { return others_.emplace_back("suite", unique_name()); }

  std::unique_ptr<Storage> open() override { return own_.open_storage(); }
  bool run_until(const std::function<bool()>& done) override {
    return own_.executor.run_until(done, kDeadline);
  }
  void settle() override {
    own_.executor.poll();
    EXPECT_TRUE(run_until([this] { return own_.streams.idle(); }));
  }
  void fail_appends(bool failing) override {
    failing_ = failing;
    for (const cluster::StreamSpec& stream : cluster::all_streams()) {
      Value config = admin_.call("INFO", stream.name);
      config.set("max_msg_size", failing ? 1 : -1);
      admin_.call("UPDATE", stream.name, config);
    }
  }

 private:
  static std::string unique_name() {
    static int names = 0;
    return "test" + std::to_string(++names);
  }

  Connection admin_{"suite", unique_name()};
  Connection own_{"suite", unique_name()};
  std::deque<Connection> others_;
  bool failing_ = false;
};

INSTANTIATE_TEST_SUITE_P(Nats, StorageSuite,
                         ::testing::Values(BackendCase{
                             "JetStream", [] { return std::make_unique<NatsBackend>(); }}));

// ---- what the design assumes of NATS ----

TEST(NatsBroker, OfTwoWritersThatExpectTheSameSequenceOneWins) {
  NatsBackend backend;
  Connection& one = backend.connect();
  Connection& other = backend.connect();
  const cluster::Topic topic{"log0", "race"};
  // The first round expects an empty subject.
  for (std::uint64_t round = 0, last = 0; round < 100; ++round) {
    std::vector<Result<std::uint64_t>> results;
    for (Connection* const writer : {&one, &other})
      writer->streams.append(topic, {1}, last, cluster::IfFull::kReject,
                             [&](auto result) { results.push_back(result); });
    ASSERT_TRUE(one.executor.run_until([&] { return one.streams.idle(); }, kDeadline));
    ASSERT_TRUE(other.executor.run_until([&] { return other.streams.idle(); }, kDeadline));
    ASSERT_NE(results[0].ok(), results[1].ok());
    EXPECT_EQ(results[results[0].ok() ? 1 : 0].error().code(), Code::kConflict);
    last = *results[results[0].ok() ? 0 : 1];
  }
}

TEST(NatsBroker, ARepeatedAppendIsStoredOnceAndPassesItsOutdatedExpectation) {
  NatsBackend backend;
  Connection& writer = backend.connect();
  const cluster::Topic topic{"log0", "repeat"};
  const auto append = [&](auto done) {
    writer.broker.append(topic, Bytes{1}, {.expected = 0, .id = writer.name}, done);
  };
  const std::uint64_t first = writer.await<std::uint64_t>(append).take_or_throw();
  EXPECT_EQ(writer.await<std::uint64_t>(append).take_or_throw(), first);
  const auto entries = writer.await<std::vector<cluster::StreamEntry>>(
      [&](auto done) { writer.streams.read(topic, 1, first, done); });
  EXPECT_EQ(entries->size(), 1U);
}

TEST(NatsStorage, ANewOwnerLoadsLargeRecordsAndFencesTheFormerOne) {
  NatsBackend backend;
  Connection& first = backend.connect();
  Connection& second = backend.connect();
  const auto former = first.open_storage();
  const auto next = second.open_storage();
  const std::string url = "comm://a/large";
  const Stored expected{.head = bytes_of(std::string(700'000, 'h')),
                        .snapshot = bytes_of(std::string(5'000'000, 's')),
                        .upto = 1,
                        .tail = {update(url, 2, std::string(3'000'000, 'u'))}};
  const auto append = [&](const std::vector<Record>& records) {
    return first.await<Ticket>([&](auto done) { former->append(records, done); });
  };
  ASSERT_TRUE(append({update(url, 1), head(url, 1, std::string(700'000, 'h'))}).ok());
  ASSERT_TRUE(append(expected.tail).ok());
  ASSERT_TRUE(
      first.await<void>([&](auto done) { former->fold(url, 1, expected.snapshot, 1, done); }).ok());

  const auto load = [&](auto done) { next->load(url, done); };
  EXPECT_TRUE(second.await<std::optional<Stored>>(load).take_or_throw() == expected);
  const Result<Ticket> fenced = append({update(url, 3)});
  ASSERT_FALSE(fenced.ok());
  EXPECT_EQ(fenced.error().reason(), kClusterFault);
  EXPECT_TRUE(second.await<std::optional<Stored>>(load).take_or_throw() == expected);
  const auto listed =
      second.await<std::vector<ListEntry>>([&](auto done) { next->list("", "", 10, done); });
  EXPECT_TRUE(*listed == (std::vector<ListEntry>{{url, expected.head}}));
}

}  // namespace
}  // namespace syncline::storage

// What a start with load_on_demand reads of a data file, and that it misses nothing.
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "cable.hpp"
#include "hyperties.hpp"
#include "storage/copy_index_key.hpp"

namespace syncline::sync {
namespace {

using Urls = std::set<std::string>;

/// Records the objects that are read. While `is_dead`, it drops all writes, as after a kill.
class WatchedFile final : public storage::MemoryStorage {
 public:
  using MemoryStorage::MemoryStorage;
  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> done) override {
    return is_dead ? 0 : MemoryStorage::append(std::move(records), std::move(done));
  }
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override {
    if (!is_dead) MemoryStorage::fold(object, upto, std::move(snapshot), keep_from, done);
  }
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override {
    if (object.starts_with("comm:")) read.insert(object);
    MemoryStorage::load(object, std::move(done));
  }

  Urls read;
  bool is_dead = false;
};

class CopyIndexTest : public HypertiesTest {
 protected:
  enum class End { kClose, kKill };

  static std::string report(std::size_t number) {
    return "comm://example.org/report" + std::to_string(number);
  }
  void stop(End end = End::kClose) {
    settle();
    file_.is_dead = end == End::kKill;
    bob_.reset();
    settle();
    file_.is_dead = false;
    file_.read.clear();
  }
  void start(bool on_demand = true) {
    bob_ = hyperty(kBob, {.storage = &file_, .load_on_demand = on_demand}, &cable_);
  }
  void restart(End end = End::kClose, bool on_demand = true) {
    stop(end);
    start(on_demand);
  }
  Result<Object> try_open(const std::string& url) {
    return ask<Object>([&](auto then) { bob_->syncer->copies().open(url, {{"n", 0}}, {}, then); });
  }
  DataObject open(const std::string& url) { return DataObject(try_open(url).take_or_throw()); }
  Result<void> forget(const std::string& url) {
    return done([&](auto then) { bob_->syncer->copies().forget(url, then); });
  }
  void store_reports(bool on_demand = true) {
    start(on_demand);
    for (std::size_t number = 0; number < 3; ++number) open(report(number));
  }
  Value at_hub(const std::string& url) {
    const auto desk = hyperty(kBob);
    return ask<Value>([&](auto then) { desk->syncer->calls().read(url, {.pointer = "/n"}, then); })
        .value();
  }
  void overwrite_head(const std::string& object, Bytes head) {
    file_.append({{.object = object, .kind = storage::RecordKind::kHead, .bytes = std::move(head)}},
                 [](const Result<storage::Ticket>&) {});
  }

  Cable cable_{executor_, connector_};
  WatchedFile file_{executor_};
  std::unique_ptr<Hyperty> bob_;
};

TEST_F(CopyIndexTest, AStartReadsOnlyWhatItShows) {
  store_reports();
  restart();
  EXPECT_EQ(bob_->syncer->copies().urls(), (std::vector{report(0), report(1), report(2)}));
  EXPECT_EQ(open(report(1))["n"], 0);
  EXPECT_EQ(file_.read, Urls{report(1)});
}

TEST_F(CopyIndexTest, AFileWithoutAnIndexIsReadOnce) {
  store_reports(false);
  restart();
  EXPECT_EQ(file_.read.size(), 3U);
  restart(End::kKill);
  EXPECT_TRUE(file_.read.empty());
  EXPECT_EQ(bob_->syncer->copies().urls().size(), 3U);
}

TEST_F(CopyIndexTest, AKillCostsOneReadOfWhatThatRunWrote) {
  store_reports();
  restart();
  open(report(2))["n"] = 1;
  restart(End::kKill);
  EXPECT_EQ(file_.read, Urls{report(2)});
  restart(End::kKill);
  EXPECT_TRUE(file_.read.empty());
}

TEST_F(CopyIndexTest, ARunWithoutTheOptionKeepsTheIndexRight) {
  store_reports();
  cable_.unplug();
  restart(End::kClose, false);
  open(report(0))["n"] = 1;
  cable_.plug();
  restart(End::kKill);
  EXPECT_EQ(at_hub(report(0)), 1);
}

TEST_F(CopyIndexTest, AForgottenObjectIsNotReadAndCanBeStoredAgain) {
  store_reports();
  open(report(0))["n"] = 1;
  forget(report(0)).or_throw();
  restart();
  EXPECT_TRUE(file_.read.empty());
  open(report(0))["n"] = 2;
  cable_.unplug();
  restart();
  EXPECT_EQ(open(report(0))["n"], 2);
}

TEST_F(CopyIndexTest, DamageIsFoundWhenTheCopyIsUsed) {
  store_reports();
  stop();
  for (const std::size_t number : {0U, 1U}) overwrite_head(report(number), {0xff});
  start();
  EXPECT_NE(try_open(report(0)).error().message().find("forget("), std::string::npos);
  for (const std::size_t number : {0U, 1U}) EXPECT_TRUE(forget(report(number)).ok());
  restart();
  EXPECT_EQ(bob_->syncer->copies().urls(), std::vector{report(2)});
  EXPECT_EQ(open(report(1))["n"], 0);
}

TEST_F(CopyIndexTest, ADamagedIndexIsBuiltAgainAndANewerOneIsRefused) {
  store_reports();
  stop();
  overwrite_head(storage::kCopyIndexKey, {0});
  start();
  EXPECT_EQ(bob_->syncer->copies().urls().size(), 3U);
  restart();
  EXPECT_TRUE(file_.read.empty());
  stop();
  overwrite_head(storage::kCopyIndexKey, {101});
  start();
  EXPECT_EQ(try_open(report(0)).error().code(), Code::kUnavailable);
}

TEST_F(CopyIndexTest, AStartFindsWhatAReadOfTheWholeFileFinds) {
  const auto findings = [this](bool on_demand) {
    cable_.unplug();
    start(on_demand);
    auto found =
        std::tuple(bob_->syncer->copies().urls(), bob_->syncer->sign_out().take_losses().unsent,
                   bob_->syncer->rejected_work().list().size());
    stop(End::kKill);
    return found;
  };
  start();
  std::mt19937 random(1);
  for (int step = 0; step < 3000; ++step) {
    SCOPED_TRACE("step " + std::to_string(step));
    const std::string url = report(random() % 5);
    const auto ignore = [](const auto&) {};
    const auto action = random() % 16;
    if (action < 5)
      bob_->syncer->copies().open(url, {{"n", 0}}, {}, [step](const Result<Object>& object) {
        if (object.ok()) DataObject{*object}["n"] = step;
      });
    if (action == 5) bob_->syncer->copies().close(url, ignore);
    if (action == 6) bob_->syncer->copies().forget(url, ignore);
    if (action == 7) bob_->syncer->copies().unsubscribe(url, ignore);
    if (action == 8)
      for (const RejectedEdit& edit : bob_->syncer->rejected_work().list())
        bob_->syncer->rejected_work().discard(edit.url, edit.id, ignore);
    if (action == 9) cable_.unplug();
    if (action == 10) cable_.plug();
    if (action == 11) file_.fail_appends(Error(Code::kInternal, "storage", "the disk is full"));
    if (action == 12 || action == 13) file_.fail_appends({});
    executor_.advance(std::chrono::milliseconds(1 + random() % 500));
    if (action < 14) continue;
    stop(action == 14 ? End::kClose : End::kKill);
    const auto by_index = findings(true);
    ASSERT_EQ(by_index, findings(false));
    if (random() % 2 == 0) cable_.plug();
    start(random() % 4 != 0);
  }
}

}  // namespace
}  // namespace syncline::sync

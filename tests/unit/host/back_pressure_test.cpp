// The host stops reading from a connection whose writes wait for the disk.
#include <gtest/gtest.h>

#include "host/tuning.hpp"
#include "unit/sync/y_client.hpp"

namespace syncline::host {

using namespace sync;  // the fixtures

namespace {

/// Reports appends only when the test says so.
class StalledDisk final : public storage::MemoryStorage {
 public:
  using MemoryStorage::MemoryStorage;

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override {
    return MemoryStorage::append(std::move(records), [this, on_durable = std::move(on_durable)](
                                                         const Result<storage::Ticket>& result) {
      reports_.emplace_back([on_durable, result] { on_durable(result); });
    });
  }
  void catch_up() {
    for (const auto& report : std::exchange(reports_, {})) report();
  }

 private:
  std::vector<std::function<void()>> reports_;
};

class BackPressureTest : public YSessionTest {
 protected:
  std::unique_ptr<YClient> join(const std::string& room) {
    auto one = std::make_unique<YClient>(executor_, stalled_host_,
                                         YRequest{.url = "yjs://local/" + room, .create = true});
    one->sync();
    return one;
  }
  /// Writes 1 MiB at a time until the host pauses the connection. Returns the bytes written.
  static std::size_t flood(YClient& writer) {
    constexpr std::size_t kBytes = std::size_t{1} << 20;
    std::size_t updates = 0;
    while (!writer.link->paused && updates < 20)
      writer.update(entry(++updates, "frame", std::string(kBytes, 'x')));
    return updates * kBytes;
  }

  StalledDisk disk_{executor_};
  Host stalled_host_{executor_, executor_, random_, disk_};
};

TEST_F(BackPressureTest, PausesAFloodUntilTheDiskCatchesUpButNoTypist) {
  const auto writer = join("flood");
  const auto typist = join("notes");
  EXPECT_EQ(flood(*writer), room::kBacklogBytes);
  for (crdt::ClientId key = 1; key <= 10; ++key) typist->update(entry(key, "k"));
  EXPECT_FALSE(typist->link->paused);
  disk_.catch_up();
  EXPECT_FALSE(writer->link->paused);
}

TEST_F(BackPressureTest, WritesCountAfterTheirConnectionHasEnded) {
  const auto first = join("one");
  flood(*first);
  first->hang_up();
  const auto second = join("two");
  EXPECT_EQ(flood(*second), std::size_t{1} << 20);
  disk_.catch_up();
  EXPECT_FALSE(second->link->paused);
}

TEST_F(BackPressureTest, AFailedDiskResumesReading) {
  const auto writer = join("flood");
  disk_.fail_appends(Error(Code::kInternal, "storage", "the disk is full"));
  flood(*writer);
  disk_.catch_up();
  EXPECT_FALSE(writer->link->paused);
  EXPECT_EQ(closed(*writer), transport::kCloseTryLater);
}

}  // namespace
}  // namespace syncline::host

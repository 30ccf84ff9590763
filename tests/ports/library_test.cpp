// The public API where it meets the operating system: threads, poll mode, data files and peers.
#ifdef _WIN32
#include <windows.h>
#else
#include <poll.h>
#endif

#include <gtest/gtest.h>

#include <syncline/syncline.hpp>

#include "support/temporary_directory.hpp"

namespace syncline {
namespace {

constexpr const char* kAnn = "hyperty://example.org/ann";
constexpr const char* kBob = "hyperty://example.org/bob";
constexpr const char* kUrl = "comm://example.org/board";

bool is_ready(NativeHandle handle, int timeout_ms) {
#ifdef _WIN32
  return ::WaitForSingleObject(handle, static_cast<DWORD>(timeout_ms)) == WAIT_OBJECT_0;
#else
  pollfd readable{.fd = handle, .events = POLLIN, .revents = 0};
  return ::poll(&readable, 1, timeout_ms) == 1;
#endif
}

class Library : public ::testing::Test {
 protected:
  std::string hub() { return ann_.address(); }

  const test::TemporaryDirectory directory_;
  Syncer ann_{{.identity = kAnn, .listen = "127.0.0.1:0"}};
  const DataObject board_ = ann_.create(kUrl, {{"n", 0}}, {.access = "open"}).get();
};

TEST_F(Library, ThePollHandleIsReadyOnlyWhileThereIsWork) {
  Syncer bob({.identity = kBob, .hub = hub(), .poll = true});
  const NativeHandle handle = bob.descriptor();
  const auto run_until = [&](const std::function<bool()>& done) {
    while (!done() && is_ready(handle, 30'000)) bob.poll();
    return done();
  };
  DataObject copy;
  bob.subscribe(kUrl).then([&](const DataObject& opened) { copy = opened; });
  ASSERT_TRUE(run_until([&] { return static_cast<bool>(copy); }));
  board_["n"] = 1;
  EXPECT_TRUE(run_until([&] { return copy["n"] == 1; }));
  copy["mine"] = true;
  EXPECT_TRUE(run_until([&] { return copy.unacknowledged() == 0; }));
  ann_.catch_up(kUrl).get();
  EXPECT_EQ(board_["mine"], true);
  int wakeups = 0;
  for (; wakeups < 100 && is_ready(handle, 20); ++wakeups) bob.poll();
  EXPECT_LT(wakeups, 100);
}

TEST_F(Library, OfflineEditsSurviveARestartInAFileWithAnyName) {
  const std::string data = directory_.file("\u00c5sa \u65e5\u672c.db");
  Syncer({.identity = kBob, .hub = hub(), .data = data}).subscribe(kUrl).get();
  {
    Syncer offline({.hub = "ws://127.0.0.1:1", .data = data});
    offline.subscribe(kUrl).get()["bob"] = "offline";
    offline.save().get();
    try {
      const Syncer second({.hub = hub(), .data = data});
      FAIL() << "the file was opened twice";
    } catch (const Error& error) {
      EXPECT_EQ(error.reason(), "in_use");
    }
  }
  board_["ann"] = "meanwhile";
  Syncer bob({.hub = hub(), .data = data});
  const DataObject copy = bob.subscribe(kUrl).get();
  for (Syncer* const syncer : {&ann_, &bob, &ann_}) syncer->catch_up(kUrl).get();
  for (const DataObject& object : {board_, copy}) {
    EXPECT_EQ(object["ann"], "meanwhile");
    EXPECT_EQ(object["bob"], "offline");
  }
}

TEST_F(Library, APeerKeepsItsKeyInADirectoryWithAnyName) {
  const SyncerOptions options{.data = directory_.file("\u043f\u0438\u0440"), .peer = PeerOptions{}};
  const std::string identity = Syncer(options).identity();
  EXPECT_EQ(Syncer(options).identity(), identity);
}

TEST_F(Library, TheDeepestValueFitsEveryStack) {
  Value deep = 1;
  for (int level = 0; level < 990; ++level) deep = Value::object({{"a", std::move(deep)}});
  Syncer bob({.identity = kBob, .hub = hub()});
  bob.subscribe(kUrl).get()["deep"] = deep;
  bob.flush().get();
  ann_.catch_up(kUrl).get();
  EXPECT_TRUE(board_["deep"] == deep);
}

TEST(Numbers, AreReadAlikeByEveryStandardLibrary) {
  EXPECT_EQ(Value::parse("[0.1,1e21,5e-324,1e-400,-2.5E+3,9007199254740991]"),
            Value::array({0.1, 1e21, 5e-324, 0, -2500, 9007199254740991.0}));
  EXPECT_THROW(Value::parse("1e400"), Error);
}

}  // namespace
}  // namespace syncline

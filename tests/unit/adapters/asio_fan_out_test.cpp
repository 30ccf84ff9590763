// A fan-out over real sockets, with io_uring and where the system forbids it.
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <thread>

#include "adapters/asio/network.hpp"
#include "adapters/asio/send_ring.hpp"
#include "adapters/asio/tuning.hpp"

namespace syncline::adapters {
namespace {

struct FanOutEnd final : transport::StreamEvents {
  explicit FanOutEnd(std::unique_ptr<transport::Stream> its_stream)
      : stream(std::move(its_stream)) {
    stream->set_events(this);
  }
  void on_bytes(ByteView bytes) override { received += text_of(bytes); }
  void on_drained() override {}
  void on_closed(const std::string& /*why*/) override { closed = true; }

  std::unique_ptr<transport::Stream> stream;
  std::string received;
  bool closed = false;
};

/// Each receiver must get exactly its own bytes, although one is slow and one is gone.
void check_fan_out() {
  constexpr std::size_t kPairs = tuning::kRingSendsMax + 20;
  constexpr Duration kPatience = std::chrono::seconds(60);
  PollExecutor executor;
  AsioNetwork network(executor);
  std::vector<std::unique_ptr<FanOutEnd>> senders;
  std::vector<std::unique_ptr<FanOutEnd>> receivers;
  const auto listener =
      network.listen("127.0.0.1:0", [&](std::unique_ptr<transport::Stream> stream) {
        senders.push_back(std::make_unique<FanOutEnd>(std::move(stream)));
      });
  for (std::size_t count = 1; count <= kPairs; ++count) {
    const Handle attempt = network.connect((*listener)->address(), [&](auto stream) {
      receivers.push_back(std::make_unique<FanOutEnd>(std::move(stream).take_or_throw()));
    });
    ASSERT_TRUE(executor.run_until(
        [&] { return senders.size() == count && receivers.size() == count; }, kPatience));
  }

  constexpr std::size_t kGone = 0;
  constexpr std::size_t kSlow = 1;
  senders[kGone]->stream->pause(true);
  receivers[kGone]->stream.reset();
  receivers[kSlow]->stream->pause(true);
  std::vector<std::string> sent(kPairs);
  for (int round = 0; round < 20; ++round) {
    for (std::size_t i = 0; i < kPairs; ++i) {
      std::string text = std::to_string(i) + "/" + std::to_string(round) + " ";
      while (i == kSlow && text.size() < 1'000'000) text += std::to_string(text.size());
      senders[i]->stream->write(view_of(text));
      sent[i] += text;
    }
    ASSERT_TRUE(
        executor.run_until([&] { return receivers.back()->received == sent.back(); }, kPatience));
  }
  EXPECT_GT(senders[kSlow]->stream->queued_bytes(), 0U);
  receivers[kSlow]->stream->pause(false);
  EXPECT_TRUE(executor.run_until(
      [&] { return receivers[kSlow]->received.size() >= sent[kSlow].size(); }, kPatience));
  for (std::size_t i = kSlow; i < kPairs; ++i) EXPECT_TRUE(receivers[i]->received == sent[i]) << i;
  EXPECT_TRUE(senders[kGone]->closed);
}

/// Makes one system call fail on this thread, as a container's filter does.
bool forbid_system_call(unsigned number, unsigned action = SECCOMP_RET_ERRNO | EPERM) {
  std::array<sock_filter, 4> rules{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                                    {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, number},
                                    {BPF_RET | BPF_K, 0, 0, action},
                                    {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
  const sock_fprog filter{.len = rules.size(), .filter = rules.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

TEST(AsioFanOut, EveryReceiverGetsItsBytes) { check_fan_out(); }

TEST(AsioFanOut, TheSameWhereIoUringIsForbidden) {
  for (const int call : {SYS_io_uring_setup, SYS_io_uring_enter}) {
    std::thread([call] {
      if (!forbid_system_call(static_cast<unsigned>(call))) GTEST_SKIP() << "no seccomp filters";
      EXPECT_TRUE(call != SYS_io_uring_setup || SendRing::open() == nullptr);
      check_fan_out();
    }).join();
  }
}

TEST(AsioFanOut, AVariableKeepsItFromAskingForIoUring) {
  ::setenv("SYNCLINE_NO_IO_URING", "1", 1);
  std::thread([] {
    if (!forbid_system_call(SYS_io_uring_setup, SECCOMP_RET_KILL_PROCESS))
      GTEST_SKIP() << "no seccomp filters";
    check_fan_out();
  }).join();
  ::unsetenv("SYNCLINE_NO_IO_URING");
}

}  // namespace
}  // namespace syncline::adapters

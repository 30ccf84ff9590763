// WorkerPool on real threads.
#include "adapters/asio/worker_pool.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <thread>

#include "support/test_executor.hpp"

namespace syncline::adapters {
namespace {

TEST(WorkerPool, RunsTheJobOnAnotherThreadAndDoneOnTheExecutor) {
  test::TestExecutor executor;
  WorkerPool pool;
  std::thread::id job_thread;
  std::thread::id done_thread;
  const Handle job = pool.run(
      executor, [&] { job_thread = std::this_thread::get_id(); },
      [&] { done_thread = std::this_thread::get_id(); });
  ASSERT_TRUE(executor.run_until([&] { return done_thread != std::thread::id(); }));
  EXPECT_NE(job_thread, done_thread);
  EXPECT_EQ(done_thread, std::this_thread::get_id());
}

TEST(WorkerPool, ALongJobDoesNotHoldUpTheNextOne) {
  test::TestExecutor executor;
  WorkerPool pool(2);
  std::latch second_ran(1);
  bool first_done = false;
  const Handle first = pool.run(executor, [&] { second_ran.wait(); }, [&] { first_done = true; });
  const Handle second = pool.run(executor, [&] { second_ran.count_down(); }, {});
  EXPECT_TRUE(executor.run_until([&] { return first_done; }));
}

TEST(WorkerPool, EndingAHandleCancelsAQueuedJobAndWaitsForARunningOne) {
  test::TestExecutor executor;
  std::latch started(1);
  std::latch may_finish(1);
  std::atomic<bool> finished = false;
  const auto unexpected = [] { ADD_FAILURE() << "it was cancelled"; };
  {
    WorkerPool pool(1);
    const auto long_job = [&] {
      started.count_down();
      may_finish.wait();
      finished = true;
    };
    Handle running = pool.run(executor, long_job, unexpected);
    Handle queued = pool.run(executor, unexpected, unexpected);
    started.wait();
    queued.reset();
    may_finish.count_down();
    running.reset();
    EXPECT_TRUE(finished);
  }
  executor.run();
}

}  // namespace
}  // namespace syncline::adapters

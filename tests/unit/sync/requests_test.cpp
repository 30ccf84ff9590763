// The timeout of a request across connections.
#include "sync/requests.hpp"

#include <gtest/gtest.h>

#include "support/test_executor.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

TEST(Requests, AnAnswerThatOutlastsEachConnectionEndsWithATimeout) {
  test::TestExecutor executor;
  Requests requests(executor, executor, [](const bus::Body&) {}, [] { return true; });
  std::optional<Code> code;
  requests.add(bus::Read{}, Repeat::kYes,
               [&code](const Result<Answer>& answer) { code = answer.error().code(); });
  for (int connection = 0; connection < 2; ++connection) {
    requests.on_up();
    executor.advance(2 * tuning::kRequestTimeout);
    EXPECT_FALSE(code);
    requests.on_down({Code::kUnavailable, "closed"});
  }
  EXPECT_EQ(code, Code::kTimeout);
}

}  // namespace
}  // namespace syncline::sync

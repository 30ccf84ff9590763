#include "base/log.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace syncline::log {
namespace {

[[noreturn]] void log_before_and_after_silencing() {
  info("sync", "ordinary");
  warning("sync", "first");
  error("sync", "second");
  install({});
  warning("sync", "third");
  std::_Exit(0);
}

TEST(Log, PrintsWarningsUntilTheProgramChoosesASink) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(log_before_and_after_silencing(), ::testing::ExitedWithCode(0),
              "^syncline: first\nsyncline: second\n$");
}

}  // namespace
}  // namespace syncline::log

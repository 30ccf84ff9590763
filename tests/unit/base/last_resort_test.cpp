#include "base/last_resort.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

#include "base/log.hpp"

namespace syncline::log {
namespace {

[[noreturn]] void warn_before_and_after_silencing() {
  warning("sync", "ordinary");
  warn_anyway("sync", "first");
  install({});
  warn_anyway("sync", "second");
  std::_Exit(0);
}

TEST(LastResort, PrintsUntilTheProgramChoosesASink) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(warn_before_and_after_silencing(), ::testing::ExitedWithCode(0),
              "^syncline: first\n$");
}

}  // namespace
}  // namespace syncline::log

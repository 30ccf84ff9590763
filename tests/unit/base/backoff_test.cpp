#include "base/backoff.hpp"

#include <gtest/gtest.h>

namespace syncline {
namespace {

TEST(Backoff, DoublesUpToItsLimitAndStartsAgainAfterAReset) {
  Backoff backoff(Duration(100), Duration(500));
  for (const int expected : {100, 200, 400, 500, 500})
    EXPECT_EQ(backoff.next(), Duration(expected));
  backoff.reset();
  EXPECT_EQ(backoff.next(), Duration(100));
  EXPECT_EQ(backoff_delay(4'000'000'000, Duration(100), Duration(500)), Duration(500));
}

}  // namespace
}  // namespace syncline

#include "encoding/packed_values.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <random>
#include <string>
#include <vector>

namespace syncline::encoding {
namespace {

constexpr const char* kHalf = "\xed\xa0\xbd";

/// Of every kind, some of many bytes.
Value any_value(std::mt19937& random, int depth = 0) {
  switch (random() % (depth < 3 ? 10 : 8)) {
    case 0:
      return nullptr;
    case 1:
      return Value::Undefined{};
    case 2:
      return random() % 2 == 0;
    case 3:
      return static_cast<double>(random()) * (random() % 2 == 0 ? 1 : -0.25);
    case 4:
      return Value::BigInt{std::numeric_limits<std::int64_t>::min() +
                           static_cast<std::int64_t>(random())};
    case 5:
      return std::string(random() % 300, 'x') + (random() % 8 == 0 ? kHalf : "é");
    case 6:
      return Value::Binary(random() % 40, 7);
    case 7:
      return -0.0;
    case 8: {
      Value::Array items;
      for (auto left = random() % 5; left > 0; --left) {
        items.push_back(any_value(random, depth + 1));
      }
      return items;
    }
    default: {
      Value object = Value::object();
      for (auto left = random() % 5; left > 0; --left) {
        object.set(std::to_string(random() % 9), any_value(random, depth + 1));
      }
      return object;
    }
  }
}

Bytes written(const std::vector<Value>& values, std::size_t first, std::size_t count) {
  Writer out;
  for (std::size_t i = first; i < first + count; ++i) out.any(values[i]);
  return out.take();
}

TEST(PackedValues, HoldWhatAVectorWould) {
  for (std::uint32_t seed = 0; seed < 40; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937 random(seed);
    PackedValues packed;
    std::vector<Value> plain;
    for (int step = 0; step < 200; ++step) {
      const std::size_t first = plain.empty() ? 0 : random() % plain.size();
      const std::size_t count = random() % (plain.size() - first + 1) % 8;
      switch (random() % 8) {
        case 0:
          if (plain.empty()) break;
          packed.pop_back();
          plain.pop_back();
          break;
        case 1:
          packed.append(packed, first, count);
          for (std::size_t i = first; i < first + count; ++i) plain.push_back(Value(plain[i]));
          break;
        case 2:
          packed.shrink_to_fit();
          break;
        default:
          plain.push_back(any_value(random));
          packed.push_back(plain.back());
      }
      ASSERT_EQ(packed.size(), plain.size());
      if (first >= plain.size()) continue;
      ASSERT_EQ(packed[first], plain[first]);
      const std::size_t left = std::min(count, plain.size() - first);
      Writer out;
      packed.write(out, first, left);
      ASSERT_EQ(out.take(), written(plain, first, left));
    }
    std::size_t at = 0;
    packed.each(0, packed.size(), [&](const Value& value) { ASSERT_EQ(value, plain[at++]); });
    ASSERT_EQ(at, plain.size());
    for (std::size_t i = 0; i < plain.size(); ++i) {
      const Value& other = plain[random() % plain.size()];
      ASSERT_EQ(packed.has_at(i, other), plain[i] == other);
      ASSERT_TRUE(packed.has_at(i, plain[i]));
    }
    ASSERT_EQ(packed.bytes(0, packed.size()), packed.bytes());
  }
}

TEST(PackedValues, KeepHalvesOfPairsThatOthersDoNotGet) {
  PackedValues packed;
  packed.push_back(kHalf);
  EXPECT_EQ(packed[0], Value(kHalf));
  Writer out;
  packed.write(out, 0, 1);
  EXPECT_EQ(Reader(out.bytes()).any(), Value("\uFFFD"));
}

TEST(PackedValues, KeepWhatNestsDeeperThanOthersMayWrite) {
  Value deep;
  for (int depth = 0; depth < 3000; ++depth) {
    Value::Array around;
    around.push_back(std::move(deep));
    deep = std::move(around);
  }
  PackedValues packed;
  packed.push_back(deep);
  packed.push_back(1);
  EXPECT_EQ(packed[0], deep);
  EXPECT_EQ(packed[1], Value(1));
}

TEST(PackedValues, TakeLittleMoreThanTheirBytes) {
  PackedValues packed;
  for (int i = 0; i < 10'000; ++i) packed.push_back(i % 50);
  EXPECT_EQ(packed.bytes(), 20'000U);
  EXPECT_EQ(packed[9'999], Value(49));
}

}  // namespace
}  // namespace syncline::encoding

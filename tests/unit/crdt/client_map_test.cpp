// ClientMap and HashIndex, compared with the standard containers.
#include "crdt/client_map.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "crdt/hash_index.hpp"

namespace syncline::crdt {
namespace {

using OrderedClients = std::map<ClientId, int, std::greater<>>;

void expect_same_clients(const ClientMap<int>& map, const OrderedClients& model) {
  using Entries = std::vector<std::pair<ClientId, int>>;
  EXPECT_EQ(Entries(map.begin(), map.end()), Entries(model.begin(), model.end()));
  EXPECT_EQ(map.size(), model.size());
  EXPECT_EQ(map.empty(), model.empty());
}

TEST(ClientMap, MatchesAnOrderedMapAcrossManyBlocks) {
  constexpr ClientId kClients = 5000;
  std::mt19937_64 random(1);
  ClientMap<int> map;
  OrderedClients model;
  for (int step = 0; step < 12'000; ++step) {
    const ClientId client = random() % kClients;
    ASSERT_EQ(map.contains(client), model.contains(client));
    if (step % 5 == 0) {
      map.erase(client);
      model.erase(client);
    } else {
      ASSERT_EQ(map[client] += step, model[client] += step);
    }
  }
  expect_same_clients(map, model);

  const auto in_middle = [](const auto& entry) { return entry.first > 500 && entry.first < 4000; };
  map.erase_if(in_middle);
  std::erase_if(model, in_middle);
  expect_same_clients(map, model);

  for (const auto& [client, value] : model) map.erase(client);
  expect_same_clients(map, {});
  map[7] = 1;
  expect_same_clients(map, {{7, 1}});
}

TEST(ClientMap, EqualityIgnoresTheOrderOfInsertion) {
  constexpr ClientId kClients = 3000;
  ClientMap<int> ascending;
  ClientMap<int> descending;
  for (ClientId client = 0; client < kClients; ++client) {
    ascending[client] = 1;
    descending[kClients - 1 - client] = 1;
  }
  EXPECT_TRUE(ascending == descending);
  descending.at(1500) = 2;
  EXPECT_FALSE(ascending == descending);
}

TEST(HashIndex, KeysThatAllCollideCostFewComparisons) {
  // Multiples of the inverse of the hash multiplier all have the first slot as their home.
  constexpr std::uint64_t kInverse = 0xf1de83e19937733d;
  static_assert(kInverse * 0x9e3779b97f4a7c15 == 1);
  constexpr std::uint32_t kKeys = 2000;
  std::size_t reads = 0;
  const auto key_at = [&reads](std::uint32_t position) {
    ++reads;
    return position * kInverse;
  };
  HashIndex<std::uint64_t> index;
  for (std::uint32_t size = 1; size <= kKeys; ++size) index.extend(size, key_at);
  for (std::uint32_t position = 0; position < kKeys; ++position)
    ASSERT_EQ(index.find(position * kInverse, key_at), position);
  EXPECT_EQ(index.find(kKeys * kInverse, key_at), index.kAbsent);
  EXPECT_LT(reads, 12 * kKeys);
}

}  // namespace
}  // namespace syncline::crdt

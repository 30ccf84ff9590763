// Many items at one place: they find their places by an index, and stand where they would without.
#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {
namespace {

/// Structs that clients may have made who heard of each other now and then.
class Crowd {
 public:
  explicit Crowd(std::uint32_t seed) : dice_(seed) {}

  /// Puts something between two units that can have been neighbours, or, forged, between any.
  void put(std::string_view root, bool forged = false) {
    const std::optional<std::size_t> left = any();
    std::optional<std::size_t> right = any();
    while (!forged && right && !is_below(left, units_[*right].above)) right = any();
    const ClientId client = 1 + dice_() % 12;
    Struct one{
        .id = {client, clocks_[client]}, .length = 1 + dice_() % 3, .kind = StructKind::kAny};
    if (left) one.origin = units_[*left].id;
    if (right) one.right_origin = units_[*right].id;
    if (!left && !right) one.set_root(root);
    std::optional<std::size_t> above = left;
    std::vector<Value> values;
    for (std::uint64_t i = 0; i < one.length; ++i) {
      values.emplace_back(static_cast<double>(units_.size()));
      units_.push_back({{client, clocks_[client]++}, above});
      above = units_.size() - 1;
    }
    one.set_values(values);
    made_.push_back(std::move(one));
  }
  const std::vector<Struct>& made() const { return made_; }

 private:
  struct Known {
    ID id;
    std::optional<std::size_t> above;
  };
  std::optional<std::size_t> any() {
    const std::size_t at = dice_() % (units_.size() + 1);
    return at == units_.size() ? std::nullopt : std::optional(at);
  }
  bool is_below(std::optional<std::size_t> unit, std::optional<std::size_t> above) const {
    while (unit != above && unit) unit = units_[*unit].above;
    return unit == above;
  }

  std::mt19937 dice_;
  std::vector<Known> units_;
  std::map<ClientId, Clock> clocks_;
  std::vector<Struct> made_;
};

/// Items at the front of a list, one by one, and as many of another client that each pass more of
/// them.
void add_rush(Update& update, std::size_t count) {
  update.structs[1001] = {};
  update.structs[1000] = {};
  std::vector<Struct>& first = update.structs.at(1001);
  std::vector<Struct>& second = update.structs.at(1000);
  for (Clock clock = 0; clock < count; ++clock) {
    Struct one{.id = {1001, clock}, .length = 1, .kind = StructKind::kAny};
    one.set_values({Value(static_cast<double>(clock))});
    if (clock > 0) one.right_origin = ID{1001, clock - 1};
    if (clock == 0) one.set_root("rush");
    first.push_back(one);
    one.id.client = 1000;
    one.right_origin = ID{1001, count - 1 - clock};
    one.set_root(std::nullopt);
    second.push_back(one);
  }
}

std::string list_of(Doc& doc) {
  return doc.root("list", TypeKind::kArray).value()->to_json().to_json();
}

TEST(Conflicts, ItemsStandWhereTheyWouldWithoutAnIndex) {
  for (std::uint32_t seed = 1; seed <= 60; ++seed) {
    Crowd crowd(seed);
    for (std::size_t i = 0; i < 20 * seed; ++i) crowd.put("list");
    Doc one_by_one({.client = 99});
    Update all;
    add_rush(all, 500);
    for (const Struct& one : crowd.made()) {
      one_by_one.apply({.structs = {{one.id.client, {one}}}, .deletes = {}});
      all.structs[one.id.client].push_back(one);
    }
    Doc at_once({.client = 99});
    at_once.apply(all);
    ASSERT_EQ(list_of(at_once), list_of(one_by_one)) << seed;
    Doc loaded({.client = 99});
    ASSERT_TRUE(loaded.apply_update_v1(encode_update_v1(all)).ok());
    ASSERT_EQ(list_of(loaded), list_of(one_by_one)) << seed;
  }
}

// The first forged item of a list once stood in another place wherever the list had an index.
TEST(Conflicts, ForgedItemsStandWhereTheyWouldWithoutAnIndex) {
  for (std::uint32_t seed = 1; seed <= 200; ++seed) {
    Crowd crowd(seed);
    for (std::size_t i = 0; i < 100 + seed; ++i) crowd.put("list", i > 80 && i % 20 == 0);
    Update calm;
    for (const Struct& one : crowd.made()) calm.structs[one.id.client].push_back(one);
    Update all = calm;
    add_rush(all, 500);
    Doc without({.client = 99});
    without.apply(calm);
    Doc with({.client = 99});
    with.apply(all);
    ASSERT_EQ(list_of(with), list_of(without)) << seed;
  }
}

TEST(Conflicts, ManyThatPassManyTakeNoSquareOfThem) {
  constexpr std::size_t kMany = 40'000;
  Update update;
  add_rush(update, kMany);
  Doc doc({.client = 99});
  doc.apply(update);
  const Value all = doc.root("rush", TypeKind::kArray).value()->to_json();
  ASSERT_EQ(all.items().size(), 2 * kMany);
  for (std::size_t i = 0; i < kMany; ++i) {
    ASSERT_EQ(all.items()[i], Value(static_cast<double>(kMany - 1 - i)));
    ASSERT_EQ(all.items()[kMany + i], all.items()[i]);
  }
}

}  // namespace
}  // namespace syncline::crdt

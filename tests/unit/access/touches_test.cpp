// What is left of an update when part of it is refused.
#include "access/touches.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace syncline::access {
namespace {

class NoAuthors final : public Authors {
 public:
  std::optional<std::string_view> author_of(crdt::ID /*unit*/) const override { return {}; }
};

TEST(Touches, WhatDependsOnARefusedKeyIsRefusedHoweverLongTheChain) {
  // Of each key a first value, then, last key first, a second one beside the first of the key
  // before: each key is found to be refused only after the one before it.
  constexpr crdt::Clock kKeys = 20'000;
  std::vector<crdt::Struct> structs;
  const auto value = [&] {
    crdt::Struct one{.id = {1, structs.size()}, .length = 1, .kind = crdt::StructKind::kAny};
    one.set_values({Value(1)});
    return one;
  };
  for (crdt::Clock key = 0; key <= kKeys; ++key) {
    crdt::Struct first = value();
    first.set_root("data");
    first.set_key(std::to_string(key));
    structs.push_back(std::move(first));
  }
  for (crdt::Clock key = kKeys; key > 0; --key) {
    crdt::Struct second = value();
    second.origin = crdt::ID{1, key};
    second.right_origin = crdt::ID{1, key - 1};
    structs.push_back(std::move(second));
  }
  const crdt::Update update{.structs = {{1, structs}}, .deletes = {}};
  const crdt::Doc doc({.client = 2});
  const Touches touches = trace(update, doc, NoAuthors());
  std::vector<bool> refuse(touches.touches.size());
  EXPECT_TRUE(without(update, touches, refuse, {}).refused.empty());
  refuse[kKeys] = true;
  EXPECT_EQ(without(update, touches, refuse, {}).refused.ranges().at(1).front().length, 2U);
  refuse[0] = true;
  EXPECT_EQ(without(update, touches, refuse, {}).refused.ranges().at(1).front().length,
            2 * kKeys + 1);
}

}  // namespace
}  // namespace syncline::access

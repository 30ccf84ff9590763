// What a syncer knows of its rights at the moment that it is told they have changed.
#include <gtest/gtest.h>

#include "hyperties.hpp"

namespace syncline::sync {
namespace {

class RightsTest : public HypertiesTest {
 protected:
  /// Whether the object may be written by whoever hears that a request is done.
  bool writable_after(const DataObject& object, const std::function<void(Done<void>)>& request) {
    return ask<bool>([&](auto answer) {
             request([&object, answer](const Result<void>& result) {
               EXPECT_TRUE(result.ok());
               answer(object.may_write());
             });
           })
        .take_or_throw();
  }

  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  std::unique_ptr<Hyperty> bob_ = hyperty(kBob);
  DataObject hers_ = create(*alice_, Value::object());
  DataObject his_ = subscribe(*bob_);
};

// The room says `done` before `changed`: a write in the next line met the old rules, and threw.
TEST_F(RightsTest, WhoHasTakenAnObjectOverWritesAtOnce) {
  ASSERT_TRUE(
      done([&](auto then) { alice_->syncer->calls().transfer(kBoard, kBob, {}, then); }).ok());
  EXPECT_TRUE(
      writable_after(his_, [&](auto then) { bob_->syncer->calls().take_over(kBoard, then); }));
}

TEST_F(RightsTest, WhoHasSetRulesIsHeldToThemAtOnce) {
  const Value frozen = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "administer"], "who": ["*"]}]})");
  EXPECT_FALSE(writable_after(
      hers_, [&](auto then) { alice_->syncer->calls().set_access(kBoard, frozen, 0, then); }));
  EXPECT_TRUE(writable_after(
      hers_, [&](auto then) { alice_->syncer->calls().set_access(kBoard, "owner", 0, then); }));
}

}  // namespace
}  // namespace syncline::sync

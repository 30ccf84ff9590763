// The public Syncer's set_schema and app_version.
#include <gtest/gtest.h>

#include <atomic>

#include "people.hpp"
#include "support/temporary_directory.hpp"

namespace syncline {
namespace {

class NewVersion : public ::testing::Test {
 protected:
  SyncerOptions device(std::uint64_t version, bool is_online = true) const {
    return {.identity = kBob,
            .hub = is_online ? "ws://" + hub_.address() : "ws://127.0.0.1:1",
            .data = directory_.file("bob.db"),
            .app_version = version};
  }

  const Value first_ = Value::parse(R"({"required": ["title"]})");
  const Value second_ = Value::parse(R"({"required": ["name"], "properties": {"title": false}})");
  const std::vector<EditOperation> rename_{{.op = "move", .pointer = "/name", .from = "/title"}};
  const Value initial_ = Value::parse(R"({"title": "Plan", "todos": [{"id": 1}]})");
  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{{.identity = kAlice, .hub = "ws://" + hub_.address(), .app_version = 2}};
  const DataObject board_ =
      alice_.open(kBoard, initial_, {.access = "open", .schema = first_}).get();
};

TEST_F(NewVersion, AnOpenCopyGetsTheSchemaBeforeTheContent) {
  std::atomic<int> violations = 0;
  const Handle counting =
      alice_.on_violation([&](const std::string&, const Error&) { ++violations; });
  EXPECT_TRUE(alice_.set_schema(kBoard, second_, {.operations = rename_}).get().changed);
  EXPECT_EQ(board_["name"], "Plan");
  EXPECT_EQ(violations, 0);
  EXPECT_EQ(reason([&] { board_["title"] = "Old"; }), "schema");
  EXPECT_FALSE(alice_.set_schema(kBoard, second_).get().changed);
  alice_.set_schema(kBoard, nullptr).get();
  EXPECT_EQ(reason([&] { board_["title"] = "Free"; }), "none");
}

TEST_F(NewVersion, AFailureOrADryRunChangesNothing) {
  const auto attempt = [&](const Value& schema, const SetSchemaOptions& options) {
    return reason([&] { alice_.set_schema(kBoard, schema, options).get(); });
  };
  EXPECT_EQ(attempt(second_, {.min_app_version = 2}), "schema");
  EXPECT_EQ(attempt(first_, {.operations = rename_}), "schema");
  EXPECT_EQ(attempt(Value::parse(R"({"type": 7})"), {.operations = rename_}), "malformed");
  EXPECT_EQ(attempt(second_, {.operations = rename_, .if_epoch = 9}), "epoch");
  EXPECT_EQ(attempt(second_, {.operations = rename_, .min_app_version = 2, .dry_run = true}),
            "none");
  Syncer bob(device(0));
  EXPECT_EQ(reason([&] { bob.set_schema(kBoard, nullptr).get(); }), "denied");
  const DataObject copy = bob.subscribe(kBoard).get();
  EXPECT_EQ(copy.get(), initial_);
  EXPECT_EQ(copy.schema(), first_);
}

TEST_F(NewVersion, WarnsOnceOfARemovedContainer) {
  const SetSchemaOptions removal{.operations = {{.op = "delete", .pointer = "/todos"}}};
  const SetSchemaResult result = alice_.set_schema(kBoard, first_, removal).get();
  ASSERT_EQ(result.warnings.size(), 1U);
  EXPECT_NE(result.warnings[0].find("/todos:"), std::string::npos);
}

TEST_F(NewVersion, TheUpgradedProgramSendsWhatTheOldOneCouldNot) {
  {
    Syncer bob(device(1, false));
    const DataObject copy = bob.open(kBoard, initial_).get();
    copy["title"] = "Plan B";
    copy["done"] = true;
    bob.save().get();
  }
  alice_.set_schema(kBoard, second_, {.operations = rename_, .min_app_version = 2}).get();
  for (int start = 0; start < 2; ++start) {
    Syncer bob(device(1));
    EXPECT_EQ(reason([&] { bob.flush().get(); }), "upgrade_required");
    EXPECT_EQ(reason([&] { bob.open(kBoard, initial_).get(); }), "upgrade_required");
    EXPECT_TRUE(bob.rejected().empty());
  }
  Syncer bob(device(2));
  bob.flush().get();
  alice_.catch_up(kBoard).get();
  EXPECT_EQ(board_["done"], true);
  EXPECT_FALSE(board_["title"].exists());
  EXPECT_EQ(bob.rejected().size(), 1U);
}

TEST_F(NewVersion, ACreatorBelowItsOwnMinimumCreatesAndKeepsNothing) {
  Syncer bob(device(1));
  const std::string url = "comm://example.org/other";
  EXPECT_EQ(reason([&] { bob.create(url, initial_, {.min_app_version = 2}).get(); }),
            "upgrade_required");
  EXPECT_EQ(reason([&] { bob.create(url, initial_, {.min_app_version = 1}).get(); }), "none");
}

}  // namespace
}  // namespace syncline

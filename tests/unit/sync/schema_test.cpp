// Objects with a schema between syncers: who learns it, who is stopped where, and what becomes of
// two changes that keep to it alone and break it together.
#include "hyperties.hpp"

namespace syncline::sync {
namespace {

struct SchemaSyncTest : HypertiesTest {
  static Value schema() {
    return Value::parse(R"({"type": "object", "maxProperties": 2,
        "properties": {"title": {"type": "string"}}, "required": ["title"]})");
  }
  Result<Object> create(Hyperty& who, const Value& initial, Value with) {
    return try_create(who, initial, {.access = "open", .schema = std::move(with)});
  }
  template <typename Write>
  static Code code_of(const Write& write) {
    try {
      write();
    } catch (const Error& error) {
      return error.code();
    }
    return Code{};
  }
};

TEST_F(SchemaSyncTest, CreatorAndSubscriberAreStoppedAtTheirLine) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  EXPECT_EQ(create(*alice, Value::object(), schema()).error().code(), Code::kSchema);
  EXPECT_EQ(create(*alice, Value::object(), {{"type", "none"}}).error().code(), Code::kMalformed);
  const DataObject mine(create(*alice, {{"title", "Plan"}}, schema()).take_or_throw());
  const DataObject theirs = subscribe(*bob);
  EXPECT_EQ(theirs.schema(), schema());
  EXPECT_EQ(code_of([&] { mine["title"] = 1; }), Code::kSchema);
  EXPECT_EQ(code_of([&] { theirs["title"].remove(); }), Code::kSchema);
  theirs["title"] = "Plan B";
  settle();
  EXPECT_EQ(mine.get(), Value::object({{"title", "Plan B"}}));
  EXPECT_EQ(theirs.unacknowledged(), 0U);
  EXPECT_TRUE(alice->refused.empty());
  EXPECT_TRUE(bob->refused.empty());
}

TEST_F(SchemaSyncTest, OfTwoThatBreakItTogetherTheLaterIsRefused) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject mine(create(*alice, {{"title", "Plan"}}, schema()).take_or_throw());
  const DataObject theirs = subscribe(*bob);
  mine["a"] = 1;
  theirs["b"] = 2;  // Neither knows of the other.
  settle();
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(mine.get(), theirs.get());
  EXPECT_EQ(mine.keys().size(), 2U);
  EXPECT_EQ(alice->refused.size() + bob->refused.size(), 1U);
  const Hyperty& refused = alice->refused.empty() ? *bob : *alice;
  EXPECT_EQ(refused.refused, std::vector<std::string>{"schema"});
  // The one who was refused may have seen both for a moment, and said so.
  for (const std::string& said : refused.violations)
    EXPECT_EQ(said, std::string(kBoard) + ": schema");
  theirs["title"] = "on it goes";
  settle();
  EXPECT_EQ(mine["title"].as<std::string>(), "on it goes");
}

TEST_F(SchemaSyncTest, ItIsKeptInTheDataFile) {
  storage::MemoryStorage kept(executor_);
  const auto alice = hyperty(kAlice);
  ASSERT_TRUE(create(*alice, {{"title", "Plan"}}, schema()).ok());
  {
    const auto bob = hyperty(kBob, {.storage = &kept});
    (void)subscribe(*bob);
    executor_.advance(std::chrono::seconds(1));
  }
  line_.down = true;
  const auto bob = hyperty(kBob, {.storage = &kept});
  executor_.advance(std::chrono::seconds(1));
  const DataObject theirs = subscribe(*bob);
  EXPECT_EQ(theirs.schema(), schema());
  EXPECT_EQ(code_of([&] { theirs["title"] = 1; }), Code::kSchema);
  theirs["title"] = "written offline";
}

TEST_F(SchemaSyncTest, AnObjectBornOfflineTakesItsSchemaToTheRoom) {
  storage::MemoryStorage kept(executor_);
  line_.down = true;
  const auto bob = hyperty(kBob, {.storage = &kept});
  const DataObject mine(create(*bob, {{"title", "Plan"}}, schema()).take_or_throw());
  EXPECT_EQ(code_of([&] { mine["title"] = 1; }), Code::kSchema);
  line_.down = false;
  executor_.advance(std::chrono::minutes(2));
  const auto alice = hyperty(kAlice);
  EXPECT_EQ(subscribe(*alice).schema(), schema());
}

}  // namespace
}  // namespace syncline::sync

// One rebuild rejects all queued edits that a new schema forbids, as the hub would one by one.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <regex>
#include <set>

#include "cable.hpp"
#include "hyperties.hpp"
#include "syncline/ordered_list.hpp"

namespace syncline::sync {
namespace {

class ForeseenViolationsTest : public HypertiesTest {
 protected:
  struct Outcome {
    Value content;
    /// The message of each report, and what it writes where.
    std::vector<std::multiset<std::string>> reports;
    std::ptrdiff_t rebuilds = 0;
  };

  /// Bob makes `edit` offline, while Alice forbids the member "colour" everywhere. With `by_hub`,
  /// a rule that only the hub can apply turns his foresight off.
  Outcome run(const std::function<void(const DataObject&)>& edit, bool by_hub = false) {
    bob_.reset();
    if (hers_) done([&](auto then) { alice_->syncer->copies().remove(kBoard, then); }).or_throw();
    const Value rules = Value::parse(R"({"version": 2, "rules": [
        {"effect": "allow", "who": "*", "actions": ["read", "subscribe", "write", "administer", "delete"]},
        {"effect": "deny", "who": "*", "actions": "write", "path": "/other", "when": {"at:/closed": true}}]})");
    hers_.emplace(create(*alice_, Value::parse(R"({"shapes": {"s": {"x": 0}}, "ordered": {},
        "rows": [{"id": 0, "x": 0}, {"id": 1, "x": 0}], "sizes": [1, 2]})"),
                         {.access = by_hub ? rules : Value("open")}));
    file_ = std::make_unique<storage::MemoryStorage>(executor_);
    bob_ = hyperty(kBob, {.storage = file_.get()}, &cable_);
    const DataObject his = subscribe(*bob_);
    cable_.unplug();
    settle();
    edit(his);
    set_schema(
        Value::parse(R"({"$defs": {"plain": {"properties": {"colour": false}}}, "properties": {
        "shapes": {"additionalProperties": {"$ref": "#/$defs/plain"}},
        "rows": {"items": {"$ref": "#/$defs/plain"}},
        "ordered": {"additionalProperties": {"properties": {"value": {"$ref": "#/$defs/plain"}}}},
        "sizes": {"items": {"maximum": 100}, "maxItems": 12}}})"));
    Outcome outcome;
    const Handle counting = his.observe(
        [&](const Changes& changes) { outcome.rebuilds += changes[0].cause == "refused"; });
    cable_.plug();
    executor_.advance(std::chrono::minutes(5));
    EXPECT_EQ(his.get(), hers_->get());
    outcome.content = hers_->get();
    static const std::regex row_index("^/rows/\\d+");
    for (const RejectedEdit& parked : bob_->syncer->rejected_work().list()) {
      std::multiset<std::string>& report = outcome.reports.emplace_back();
      report.insert(parked.why.message());
      for (const Change& change : parked.changes) {
        // After a stop of the rehearsal, an index may count the elements of another report.
        const std::string path = std::regex_replace(to_pointer(change.path), row_index, "/rows/*");
        const Value values = change.new_value ? Value::array({*change.new_value}) : change.inserted;
        for (const Value& value : values.items()) report.insert(path + " " + value.to_json());
      }
    }
    return outcome;
  }

  void set_schema(const Value& schema) {
    ask<SetSchemaResult>([&](auto then) {
      alice_->syncer->calls().set_schema({.url = kBoard, .schema = schema}, then);
    }).take_or_throw();
  }

  static Value row(int id, bool is_valid) {
    return Value::object({{"id", id}, {is_valid ? "x" : "colour", 1}});
  }

  Cable cable_{executor_, connector_};
  std::unique_ptr<storage::MemoryStorage> file_;
  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  std::unique_ptr<Hyperty> bob_;
  std::optional<DataObject> hers_;
};

TEST_F(ForeseenViolationsTest, RejectedShapesAndRowsBetweenValidOnesTakeOneRebuild) {
  const Outcome outcome = run([](const DataObject& board) {
    const OrderedList ordered(board["ordered"]);
    for (int n = 2; n < 102; ++n) {
      const bool is_valid = n % 2 == 0;
      board["shapes"][std::to_string(n)] = row(n, is_valid);
      board["shapes"][std::to_string(n)]["y"] = 1;
      board["rows"].push_back(row(n, is_valid));
      ordered.push_back(row(n, is_valid));
    }
  });
  EXPECT_EQ(outcome.rebuilds, 1);
  EXPECT_EQ(outcome.reports.size(), 150U);
  EXPECT_EQ(outcome.content["shapes"].members().size(), 51U);
  EXPECT_EQ(outcome.content["rows"].items().size(), 52U);
  EXPECT_EQ(outcome.content["ordered"].members().size(), 50U);

  set_schema({});
  for (const RejectedEdit& parked : bob_->syncer->rejected_work().list())
    EXPECT_TRUE(done([&](auto then) {
                  bob_->syncer->rejected_work().resume(kBoard, parked.id, then);
                }).ok());
  settle();
  EXPECT_EQ(hers_->at("/shapes/3").get(), Value::parse(R"({"id": 3, "colour": 1, "y": 1})"));
  EXPECT_EQ((*hers_)["rows"].size(), 102U);
  EXPECT_EQ(OrderedList((*hers_)["ordered"]).size(), 100U);
}

TEST_F(ForeseenViolationsTest, ARejectedElementLeavesRoomForAValidOne) {
  const Outcome outcome = run([](const DataObject& board) {
    for (int n = 0; n < 22; ++n) board["sizes"].push_back(n % 2 == 0 ? 1000 + n : n);
  });
  EXPECT_EQ(outcome.content["sizes"], Value::array({1, 2, 1, 3, 5, 7, 9, 11, 13, 15, 17, 19}));
  EXPECT_EQ(outcome.reports.size(), 12U);
  // An index leaves out the elements of earlier reports.
  EXPECT_EQ(bob_->syncer->rejected_work().list().at(3).changes.at(0).index, 5U);
  EXPECT_EQ(outcome.rebuilds, 1);
}

TEST_F(ForeseenViolationsTest, RandomEditsHaveTheResultsOfTheHubsVerdicts) {
  for (std::uint32_t seed = 0; seed < 150; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const auto edit = [seed](const DataObject& board) {
      std::mt19937 random(seed);
      const auto below = [&](std::size_t end) { return random() % end; };
      const auto write = [&](int n, std::size_t kinds) {
        const bool is_valid = below(3) > 0;
        const Node rows = board["rows"];
        const std::vector<std::string> shapes = board["shapes"].keys();
        const Node record = below(2) == 0 ? rows[below(rows.size())]
                                          : board["shapes"][shapes[below(shapes.size())]];
        switch (below(kinds)) {
          case 0:
            board["shapes"][std::to_string(n)] = row(n, is_valid);
            break;
          case 1:
            rows.insert(below(rows.size() + 1), row(n, is_valid));
            break;
          case 2:
            board["sizes"].push_back(is_valid ? n : 1000 + n);
            break;
          default:
            record[is_valid ? "x" : "colour"] = n;
        }
      };
      // Fewer than a batch, which the hub would judge as one.
      for (int n = 2; n < 42; n += 2)
        board.transact([&] {
          write(n, 5);
          // An edit in two rejected records could join the report of either.
          if (below(8) == 0) write(n + 1, 3);
        });
    };
    const Outcome foreseen = run(edit);
    const Outcome judged = run(edit, true);
    ASSERT_EQ(foreseen.content, judged.content);
    EXPECT_LE(foreseen.rebuilds, judged.rebuilds);
    ASSERT_EQ(foreseen.reports, judged.reports);
  }
}

}  // namespace
}  // namespace syncline::sync

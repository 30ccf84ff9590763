// Two clients create the same container, or replace the same element, without seeing each other.
#include <gtest/gtest.h>

#include <algorithm>

#include "hyperties.hpp"
#include "syncline/counter.hpp"

namespace syncline::sync {
namespace {

/// How Bob's write reaches the hub after Alice's.
enum class Delay { kInFlight, kOffline, kRestarted, kCompacted };

class TentativeTest : public HypertiesTest, public ::testing::WithParamInterface<Delay> {
 protected:
  using Write = std::function<void(const DataObject&)>;

  /// Returns the object after both writes. Neither client may be told of a rejection.
  Value race(std::string_view initial, const Write& alice_writes, const Write& bob_writes) {
    const auto alice = hyperty(kAlice);
    const DataObject hers = create(*alice, Value::parse(initial), {.access = "open"});
    start_bob();
    line_.down = GetParam() != Delay::kInFlight;
    if (line_.down) start_bob();
    alice_writes(hers);
    bob_writes(*his_);
    settle();
    if (GetParam() == Delay::kRestarted) start_bob();
    if (GetParam() == Delay::kCompacted)
      ask<Value>([&](auto then) { alice->syncer->calls().compact(kBoard, then); }).take_or_throw();
    line_.down = false;
    executor_.advance(std::chrono::minutes(1));

    EXPECT_EQ(his_->get(), hers.get());
    EXPECT_EQ(bob_->refused, std::vector<std::string>());
    EXPECT_EQ(alice->refused, std::vector<std::string>());
    EXPECT_TRUE(bob_->syncer->rejected_work().list().empty());
    return hers.get();
  }

  static Value sorted(Value list) {
    std::ranges::sort(list.items(), {}, [](const Value& item) { return item.to_json(); });
    return list;
  }

 private:
  void start_bob() {
    bob_.reset();
    bob_ = hyperty(kBob, {.storage = &bobs_});
    his_.emplace(subscribe(*bob_));
    settle();
  }

  storage::MemoryStorage bobs_{executor_};
  std::unique_ptr<Hyperty> bob_;
  std::optional<DataObject> his_;
};

TEST_P(TentativeTest, BothAppendToAMissingList) {
  const Value merged = race(
      "{}", [](auto& board) { board["tags"].push_back("a"); },
      [](auto& board) {
        board["tags"].push_back("b");
        board["tags"].push_back("c");
        board["other"] = 1;
      });
  EXPECT_EQ(sorted(merged["tags"]).to_json(), R"(["a","b","c"])");
  EXPECT_EQ(merged["other"], 1);
}

TEST_P(TentativeTest, BothAppendTheSameValue) {
  const auto append = [](auto& board) { board["rolls"].push_back(6); };
  EXPECT_EQ(race("{}", append, append).to_json(), R"({"rolls":[6,6]})");
}

TEST_P(TentativeTest, BothWriteTheSameDefaults) {
  const auto write = [](const char* name) {
    return [name](auto& board) {
      board["prefs"] = Value::parse(R"({"columns": ["todo"], "people": {}, "size": 1})");
      board["prefs"]["people"][name] = true;
    };
  };
  EXPECT_EQ(race(R"({"prefs": null})", write("alice"), write("bob"))["prefs"], Value::parse(R"(
      {"columns": ["todo"], "people": {"alice": true, "bob": true}, "size": 1})"));
}

TEST_P(TentativeTest, RecordsWithDifferentIdsDoNotMerge) {
  const auto merged = race(
      "{}", [](auto& board) { board["current"] = Value::parse(R"({"id": 1, "a": 1})"); },
      [](auto& board) { board["current"] = Value::parse(R"({"id": 2, "b": 2})"); });
  EXPECT_EQ(merged["current"].to_json(), R"({"id":2,"b":2})");
}

TEST_P(TentativeTest, BothCountInAMissingCounter) {
  const auto count = [](auto& board) { Counter(board["votes"]).add(2); };
  EXPECT_EQ(Counter(DataObject::local(race("{}", count, count))["votes"]).value(), 4);
}

TEST_P(TentativeTest, BothEditAStringAsAText) {
  const auto merged = race(
      R"({"notes": "one two three"})",
      [](auto& board) {
        board["notes"].text().erase(0, 4);
        board["notes"].text().insert(9, "!");
      },
      [](auto& board) {
        board["notes"].text().insert(7, " and");
        board["notes"].text().erase(4, 1);
      });
  EXPECT_EQ(merged["notes"], "wo and three!");
}

TEST_P(TentativeTest, AnErasedCharacterGoesFromAWordThatTheOtherTypedIn) {
  const auto merged = race(
      R"({"code": "456"})",
      [](auto& board) {
        board["code"].text().insert(0, "x");
        board["code"].text().insert(4, "y");
      },
      [](auto& board) { board["code"].text().erase(1, 1); });
  EXPECT_EQ(merged["code"], "x46y");
}

TEST_P(TentativeTest, BothEditAStringInAList) {
  const auto merged = race(
      R"({"lines": ["one", "two"]})", [](auto& board) { board["lines"][0].text().insert(0, "<"); },
      [](auto& board) { board["lines"][0].text().insert(3, ">"); });
  EXPECT_EQ(merged["lines"].to_json(), R"(["<one>","two"])");
}

TEST_P(TentativeTest, BothReplaceAnElement) {
  const auto merged = race(
      R"({"cells": ["-", "-", "-"]})", [](auto& board) { board["cells"][0] = "X"; },
      [](auto& board) {
        board["cells"][0] = "O";
        board["cells"][1] = "O";
      });
  EXPECT_EQ(merged["cells"].to_json(), R"(["X","O","-"])");
}

TEST_P(TentativeTest, BothReplaceTheLastElementAndOneHasAppended) {
  const auto merged = race(
      R"({"cells": ["-", "-"]})", [](auto& board) { board["cells"][1] = "X"; },
      [](auto& board) {
        board["cells"].push_back("+");
        board["cells"][1] = "O";
      });
  EXPECT_EQ(sorted(merged["cells"]).to_json(), R"(["+","-","X"])");
}

TEST_P(TentativeTest, BothReplaceAnElementSeveralTimes) {
  const auto write = [](int first) {
    return [first](auto& board) {
      for (int i = 0; i < 3; ++i) board["cells"][1] = first + i;
    };
  };
  EXPECT_EQ(race(R"({"cells": [0, 0, 0]})", write(10), write(20))["cells"].to_json(), "[0,12,0]");
}

TEST_P(TentativeTest, SeveralReplacementsYieldToOneAfterAppends) {
  const auto merged = race(
      R"({"cells": [0]})",
      [](auto& board) {
        board["cells"].push_back(1);
        board["cells"].push_back(2);
        board["cells"][0] = 10;
      },
      [](auto& board) {
        for (int i = 0; i < 3; ++i) board["cells"][0] = 20 + i;
      });
  EXPECT_EQ(merged["cells"].to_json(), "[10,1,2]");
}

TEST_P(TentativeTest, AppendingBehindARemovedElementIsNoReplacement) {
  const auto rotate = [](const char* line) {
    return [line](auto& board) {
      board["log"].push_back(line);
      board["log"].erase(0);
    };
  };
  EXPECT_EQ(sorted(race(R"({"log": ["old"]})", rotate("a"), rotate("b"))["log"]).to_json(),
            R"(["a","b"])");
}

INSTANTIATE_TEST_SUITE_P(Delays, TentativeTest,
                         ::testing::Values(Delay::kInFlight, Delay::kOffline, Delay::kRestarted,
                                           Delay::kCompacted));

using AssignUnderRules = HypertiesTest;

TEST_F(AssignUnderRules, AValueIsReplacedWhereOnlyThatIsAllowed) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const Value rules = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "administer"], "who": "*"},
      {"effect": "allow", "actions": "change", "who": "*", "path": "/tags"}]})");
  const DataObject hers = create(*alice, {{"tags", Value::array({"a"})}}, {.access = rules});
  subscribe(*bob)["tags"] = Value::array({"a", "b"});
  settle();
  EXPECT_EQ(hers["tags"].get().to_json(), R"(["a","b"])");

  const bus::EditOp set{"set", "/tags", Value::array({"c"})};
  EXPECT_TRUE(ask<bus::Edited>([&](auto then) {
                bob->syncer->calls().edit(kBoard, {}, {set}, then);
              }).ok());
  EXPECT_EQ(hers["tags"].get().to_json(), R"(["c"])");
}

}  // namespace
}  // namespace syncline::sync

// Edits with tests, increments and moves, for an owner and for a writer with hidden paths.
#include "bus/edit_operations.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "room/request_copy.hpp"
#include "support/seeds.hpp"
#include "unit/room/support.hpp"

namespace syncline::room::testing {
namespace {

class ConditionsTest : public RoomTest {
 protected:
  void begin(const Value& content) {
    create(Value::parse(R"({"version": 2, "combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": ["add", "change"], "who": "hyperty://example.org/carol"},
      {"effect": "deny", "actions": ["read", "subscribe"], "who": "hyperty://example.org/carol"},
      {"effect": "allow", "actions": "read", "who": "creator", "path": "/drafts/*"},
      {"effect": "deny", "actions": "read", "who": "*", "path": ["/pin", "/staff/*/pay", "/drafts/*"]},
      {"effect": "allow", "actions": "change", "who": "creator", "path": "/posts/*"},
      {"effect": "deny", "actions": "change", "who": "*", "path": ["/posts/*", "/locked"]},
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"}]})"));
    EXPECT_EQ(edit(alice_, {{.op = "set", .value = content}}), Value::array({nullptr}));
  }
  void begin(const char* content) { begin(Value::parse(content)); }

  /// Returns the results, or the reason and the message of the error.
  Value edit(Session& by, std::vector<bus::EditOp> ops) {
    const std::size_t count = ops.size();
    by.inbox.clear();
    by.send(kBoard, bus::Edit{.request = 5, .url = kBoard, .ops = std::move(ops)});
    run();
    const bus::Body reply = std::exchange(by.inbox, {}).back().body;
    if (const auto* const refused = std::get_if<bus::Refused>(&reply))
      return refused->reason + ": " + refused->message;
    return bus::read_edit_reply(reply, count).value().result.results;
  }
  Value edit(Session& by, const char* ops) {
    return edit(by, bus::read_operations(Value::parse(ops)).take_or_throw());
  }
  std::string reason(Session& by, const char* ops) {
    const Value answer = edit(by, ops);
    return answer.is_string() ? answer.string().substr(0, answer.string().find(':')) : "ok";
  }

  Session carol_{bus_, "session:3", kCarol, 3};
};

TEST_F(ConditionsTest, AFailedTestNamesItsOperationAndChangesNothing) {
  begin(R"({"log": [], "n": 1, "jobs": [{"worker": "x"}, {"worker": "ann"}]})");
  const Value before = read(alice_);
  for (Session* const by : {&alice_, &bob_}) {
    EXPECT_EQ(edit(*by, R"([{"op": "add", "pointer": "/log/-", "value": 1},
                            {"op": "increment", "pointer": "/n"},
                            {"op": "test", "pointer": "/jobs/1/worker", "value": null}])"),
              "test_failed: operation 3 of 3: test failed: /jobs/1/worker has another value");
    EXPECT_EQ(read(alice_), before);
  }
  EXPECT_EQ(edit(alice_, R"([{"op": "increment", "pointer": "/n", "value": 2.5}])"),
            Value::array({3.5}));
  EXPECT_EQ(Value::parse(alice_.json()), read(alice_));
  restart();
  EXPECT_EQ(read(alice_, "/n"), 3.5);
}

TEST_F(ConditionsTest, AbsenceIsNotNull) {
  begin(R"({"a": null, "s": "x"})");
  EXPECT_EQ(reason(alice_, R"([{"op": "test", "pointer": "/a"}])"), "test_failed");
  EXPECT_EQ(reason(alice_, R"([{"op": "test", "pointer": "/b", "value": null}])"), "test_failed");
  EXPECT_EQ(
      reason(alice_, R"([{"op": "test", "pointer": "/b/c"}, {"op": "test", "pointer": "/s/c"}])"),
      "ok");
}

TEST_F(ConditionsTest, IncrementTakesOnlyExactNumbers) {
  begin(R"({"s": "1", "big": 9007199254740991})");
  EXPECT_EQ(
      edit(bob_, R"([{"op": "increment", "pointer": "/n"}, {"op": "increment", "pointer": "/n"}])"),
      Value::array({1, 2}));
  EXPECT_EQ(reason(bob_, R"([{"op": "increment", "pointer": "/s"}])"), "schema");
  EXPECT_EQ(reason(bob_, R"([{"op": "increment", "pointer": "/big"}])"), "schema");
  EXPECT_EQ(reason(bob_, R"([{"op": "increment", "pointer": "/n", "value": "1"}])"), "malformed");
}

TEST_F(ConditionsTest, AMoveKeepsKindsAndTheCreator) {
  begin(R"({"old": 1, "plain": {"$type": "value", "value": {}}, "posts": []})");
  edit(
      bob_,
      R"([{"op": "add", "pointer": "/posts/-", "value": {"note": {"$type": "text", "text": "hi"}}}])");
  edit(alice_, R"([{"op": "add", "pointer": "/posts/-", "value": {"n": 0}}])");
  EXPECT_EQ(reason(bob_, R"([{"op": "test", "pointer": "/old", "value": 1},
                             {"op": "move", "from": "/posts/1", "pointer": "/posts/0"}])"),
            "ok");
  EXPECT_EQ(reason(bob_, R"([{"op": "increment", "pointer": "/posts/0/n"}])"), "denied");
  EXPECT_EQ(reason(alice_, R"([{"op": "move", "from": "/posts/1", "pointer": "/posts/0"}])"), "ok");
  EXPECT_EQ(reason(bob_, R"([{"op": "increment", "pointer": "/posts/0/n"}])"), "ok");

  EXPECT_EQ(reason(alice_, R"([{"op": "move", "from": "/posts/0", "pointer": "/plain/x"}])"),
            "schema");
  EXPECT_EQ(reason(alice_, R"([{"op": "move", "from": "/posts/0", "pointer": "/old"}])"), "ok");
  const crdt::Map data(*alice_.doc().root("data", crdt::TypeKind::kMap).value());
  EXPECT_EQ(crdt::Map(*data.type_at("old")).type_at("note")->kind(), crdt::TypeKind::kText);
}

TEST_F(ConditionsTest, NoAnswerDependsOnAHiddenValue) {
  begin("{}");
  const auto answers = [&](const char* content) {
    edit(alice_, {{.op = "set", .value = Value::parse(content)}});
    Value::Array all;
    for (const char* const ops :
         {R"([{"op": "test", "pointer": "/pin", "value": 7}])",
          R"([{"op": "test", "pointer": "/pin"}])", R"([{"op": "get", "pointer": "/staff/0/pay"}])",
          R"([{"op": "increment", "pointer": "/pin"}])",
          R"([{"op": "copy", "from": "/pin", "pointer": "/x"}])",
          R"([{"op": "move", "from": "/staff/0", "pointer": "/x"}])",
          R"([{"op": "merge", "pointer": "", "value": {"pin": null}}])",
          R"([{"op": "set", "pointer": "/pin", "base": 7, "value": 8}])"}) {
      EXPECT_EQ(reason(bob_, ops), "denied") << ops;
      all.push_back(edit(bob_, ops));
    }
    all.push_back(edit(bob_, R"([{"op": "test", "pointer": "/staff/0", "value": {"name": "A"}},
                                 {"op": "test", "pointer": "/drafts/a"}, {"op": "get", "pointer": ""}])"));
    EXPECT_TRUE(all.back().is_array()) << all.back();
    return Value(all);
  };
  EXPECT_EQ(answers(R"({"pin": 7, "staff": [{"name": "A", "pay": 1}], "drafts": {"a": 1}})"),
            answers(R"({"staff": [{"name": "A"}], "drafts": {}})"));
  EXPECT_EQ(
      edit(
          bob_,
          R"([{"op": "increment", "pointer": "/drafts/b"}, {"op": "get", "pointer": "/drafts/b"}])"),
      Value::array({1, 1}));
}

TEST_F(ConditionsTest, ReadingNeedsTheRightToReadAndWritingItsOwn) {
  begin(R"({"n": 1, "locked": 1})");
  EXPECT_EQ(reason(carol_, R"([{"op": "increment", "pointer": "/n"}])"), "denied");
  EXPECT_EQ(reason(carol_, R"([{"op": "add", "pointer": "/x", "value": 1}])"), "ok");
  EXPECT_EQ(
      reason(
          bob_,
          R"([{"op": "increment", "pointer": "/n"}, {"op": "increment", "pointer": "/locked"}])"),
      "denied");
  EXPECT_EQ(read(alice_), Value::parse(R"({"n": 1, "locked": 1, "x": 1})"));
}

TEST_F(ConditionsTest, CopiesThatDoubleEndWith413) {
  begin(R"({"a": [1]})");
  const std::vector<bus::EditOp> bomb(60, {.op = "copy", .pointer = "/a/-", .from = "/a"});
  EXPECT_NE(edit(alice_, bomb).string().find("split it into several edits"), std::string::npos);
  EXPECT_EQ(read(alice_), Value::parse(R"({"a": [1]})"));
}

TEST_F(ConditionsTest, AMergeBelowAVeryLongKeyEndsWith413) {
  const std::string key(200'000, 'k');
  begin(Value::object({{key, Value::object()}}));
  Value::Object removals;
  for (int i = 0; i < 1000; ++i) removals.emplace_back(std::to_string(i), nullptr);
  const Value answer = edit(alice_, {{.op = "merge", .pointer = "/" + key, .value = removals}});
  EXPECT_TRUE(answer.string().starts_with("conversion_too_large"));
}

TEST_F(ConditionsTest, AFullObjectTakesOnlyWhatFreesAsMuchAsItAdds) {
  object_bytes_ = 1'000'000;
  restart();
  begin(R"({"m": {}})");
  const auto member = [](int n, Value value) {
    return Value::object({{std::to_string(n), std::move(value)}});
  };
  const auto add = [&](int n) {
    return edit(alice_, {{.op = "set",
                          .pointer = "/m",
                          .value = member(n, std::string(300'000, 'x')),
                          .base = Value::object()}});
  };
  for (int n = 0; n < 3; ++n) EXPECT_TRUE(add(n).is_array());
  EXPECT_TRUE(add(3).string().starts_with("object_full"));
  EXPECT_EQ(reason(alice_, R"([{"op": "copy", "from": "/m/0", "pointer": "/x"}])"), "object_full");
  for (const Value& value : {Value(std::string(299'000, 'y')), Value()})
    EXPECT_TRUE(
        edit(alice_, {{.op = "merge", .pointer = "/m", .value = member(0, value)}}).is_array());
  EXPECT_TRUE(add(3).is_array());
}

/// The room tries Bob's edits in a copy of their paths, and Alice's in the object itself.
class ConditionsRun : ConditionsTest {
 public:
  explicit ConditionsRun(std::uint64_t seed) : dice_(seed) {}
  void TestBody() override {
    Value half =
        Value::parse(R"({"l": [{"n": 1, "l": [1, 2]}, {"n": 2, "l": []}, 3], "n": 0, "long": []})");
    if (dice_.below(2) == 0)
      half["l"][1] = Value::object({{"$type", "value"}, {"value", half["l"][1]}});
    for (int n = 0; n < 100; ++n) half["long"].items().push_back(half["l"][n % 3]);
    begin(Value::object(
        {{"alice", half}, {"bob", half}, {"staff", Value::parse(R"([{"n": 0, "pay": 1}])")}}));
    for (int step = 0; step < 60 && !HasFailure(); ++step) {
      std::vector<bus::EditOp> ops(1 + dice_.below(3));
      is_in_long_list_ = step >= 30;
      for (bus::EditOp& op : ops) op = draw();
      // With hidden content in the copy, the room applies the update that it has made there.
      const bool is_masked = dice_.below(2) == 0;
      const Value expected = edit(alice_, below("/alice", ops, is_masked));
      const Value answer = edit(bob_, below("/bob", ops, is_masked));
      EXPECT_TRUE(expected.is_string() ? answer.is_string() : answer == expected)
          << answer << expected;
      const Value stored = read(alice_);
      EXPECT_EQ(stored["bob"], stored["alice"]);
      EXPECT_EQ(Value::parse(alice_.json()), stored);
    }
  }

 private:
  static std::vector<bus::EditOp> below(const std::string& top, std::vector<bus::EditOp> ops,
                                        bool is_masked) {
    for (bus::EditOp& op : ops) {
      op.pointer = top + op.pointer;
      op.from = top + op.from;
    }
    if (is_masked)
      ops.insert(ops.begin(),
                 {.op = "test", .pointer = "/staff/0", .value = Value::object({{"n", 0}})});
    if (is_masked && top == "/alice") ops[0].value.set("pay", 1);
    return ops;
  }
  bus::EditOp draw() {
    const auto pick = [&](std::initializer_list<const char*> all) {
      return all.begin()[dice_.below(all.size())];
    };
    const auto pointer = [&] {
      if (is_in_long_list_)
        return pick({"/long/0", "/long/1/n", "/long/48/n", "/long/48/l/-", "/long/49", "/long/50",
                     "/long/99", "/long/100", "/long/-"});
      return pick({"/n", "/l/0", "/l/1", "/l/1", "/l/2", "/l/-", "/l/0/n", "/l/1/n", "/l/1/n",
                   "/l/0/l/0", "/l/1/l/-", "/x"});
    };
    bus::EditOp op{.op = pick({"set", "add", "add", "delete", "increment", "get", "move", "copy"}),
                   .pointer = pointer(),
                   .value = ++values_,
                   .from = pointer()};
    if (op.op != "increment" && dice_.below(3) == 0)
      op.value = Value::object({{"n", values_}, {"l", Value::array()}});
    return op;
  }

  simulation::SeededRandom dice_;
  int values_ = 10;
  bool is_in_long_list_ = false;
};

TEST(Conditions, ACopyOfThePathsGivesWhatTheObjectGives) {
  test::for_each_seed(2, [](std::uint64_t seed) { ConditionsRun(seed).TestBody(); });
}

TEST(Conditions, ACopyForTwoRecordsDoesNotGrowWithTheirList) {
  const Value record = Value::object({{"n", 1}});
  const auto items_copied = [&](std::size_t records, const char* first, const Value& value) {
    simulation::SeededRandom random(1);
    const ObjectState state = make_state({}, random);
    content::Tree(*state.doc->root("data", crdt::TypeKind::kMap).value())
        .set({"l"}, Value::Array(records, record))
        .or_throw();
    const std::vector<PathCopy::Visit> visits{{first, true, &value}, {"/l/100/n", true, &value}};
    const PathCopy copy = PathCopy::of(state, nullptr, {"data", "", ""}, visits).value();
    EXPECT_TRUE(copy.has_all_models());
    return crdt::items_in(copy.doc());
  };
  for (const char* const first : {"/l/0/n", "/l/50", "/l/-"})
    for (const Value& value : {Value(2), record})
      EXPECT_EQ(items_copied(2000, first, value), items_copied(200, first, value)) << first;
}

}  // namespace
}  // namespace syncline::room::testing

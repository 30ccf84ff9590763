// The three-way merge of a write that names its base.
#include <gtest/gtest.h>

#include <random>

#include "content/node_merge.hpp"
#include "content/tree.hpp"
#include "content/typed_form.hpp"
#include "content/value_merge.hpp"
#include "support/seeds.hpp"

namespace syncline::content {
namespace {

/// Returns the merge, or the error's message. A member "text" is a live text.
Value merged(const Value& base, const Value& ours, const Value& theirs) {
  crdt::Doc doc({.client = 1});
  Tree tree(*doc.root("data", TypeKind::kMap).value());
  tree.set({"v"}, theirs).or_throw();
  if (theirs.is_object() && theirs.find("text") != nullptr)
    tree.make_text({"v", "text"}).or_throw();
  const Result<Value> result = merge_json(base, ours, theirs, tree.find({"v"}).element, "/v");
  if (result.ok()) return *result;
  EXPECT_EQ(result.error().reason(), kBaseConflict);
  const std::string& message = result.error().message();
  return message.substr(message.find('/'), message.find(':') - message.find('/'));
}

TEST(JsonMerge, KeepsBothSidesOrNamesTheConflict) {
  // The base, ours, theirs, and the result.
  const Value cases = Value::parse(R"([
    [{"a": 1, "b": 1}, {"a": 2, "b": 1}, {"a": 1, "b": 2, "c": 3}, {"a": 2, "b": 2, "c": 3}],
    [{"a": 1, "b": 1}, {"b": 1}, {"a": 1}, {}],
    [{"a": 1, "b": 1}, {"a": 2, "b": 1}, {"a": 2, "b": 2}, {"a": 2, "b": 2}],
    [{"a": 1}, {"a": 2}, {"a": 3}, "/v/a"],
    [{"a": 1}, {}, {"a": 3}, "/v/a"],
    [{"a": {"b": 1}}, {"a": {"b": 2}}, {}, "/v/a"],
    [{}, {"a": 1}, {"a": 2}, "/v/a"],
    [{"s": "to do"}, {"s": "to do now"}, {"s": "not to do"}, "/v/s"],
    [{"id": 1, "n": 0}, {"id": 1, "n": 1}, {"id": 2, "n": 0}, "/v"],
    [["a"], ["a", "ours"], ["a", "theirs"], ["a", "theirs", "ours"]],
    [["a", "b", "c"], ["x", "a", "c"], ["a", "b", "c", "y"], ["x", "a", "c", "y"]],
    [[0, 0, 0], [1, 0, 0], [0, 0, 2], [1, 0, 2]],
    [[{"id": 1}, {"id": 2}], [{"id": 1, "n": 1}, {"id": 2}], [{"id": 3}, {"id": 2}, {"id": 1}],
     [{"id": 3}, {"id": 2}, {"id": 1, "n": 1}]],
    [[{"id": 1}, {"id": 2}, {"id": 3}], [{"id": 3}, {"id": 1}, {"id": 2}],
     [{"id": 1}, {"id": 2}, {"id": 3, "n": 1}], [{"id": 3, "n": 1}, {"id": 1}, {"id": 2}]],
    [[{"id": 1}, {"id": 2}], [{"id": 1, "n": 1}, {"id": 2}], [{"id": 2}], "/v/0"],
    [[{"id": 1}, {"id": 2}], [{"id": 2}], [{"id": 1, "n": 1}, {"id": 2}], "/v/0"],
    [[], [{"id": 1}], [{"id": 2}, {"id": 1}], [{"id": 2}, {"id": 1}]],
    [[], [{"id": 1, "n": 1}], [{"id": 1, "n": 2}], "/v"],
    [{"text": "Plan: saw"}, {"text": "Fence: saw"}, {"text": "Plan: saw it"}, {"text": "Fence: saw it"}],
    [{"text": "a"}, {"text": "a\nours"}, {"text": "a b"}, {"text": "a b\nours"}],
    [{"text": "a b c d"}, {"text": "a d"}, {"text": "a b d!"}, {"text": "a d!"}],
    [{"text": "teh x"}, {"text": "the x"}, {"text": "the x y"}, {"text": "the x y"}],
    [{"text": "room 1234"}, {"text": "room 1235"}, {"text": "room 2234"}, "/v/text"],
    [{"text": "a. Call Bob"}, {"text": "a."}, {"text": "a. Call Bob today"}, "/v/text"],
    [{"text": "a. Call Bob"}, {"text": "a. Call Bob today"}, {"text": "a."}, "/v/text"],
    [[{"who": "bob", "n": 1}], [{"by": "joe"}], [{"who": "bob", "n": 1, "done": true}], "/v/0"],
    [{"text": "😀aaa0q ébbb1q wccc2q"}, {"text": "ébbb1q 😀aaa0q wccc2q éddd3q"},
     {"text": "ébbb1q 😀aaa0q wccc2q"}, {"text": "ébbb1q 😀aaa0q wccc2q éddd3q"}],
    [{"text": "Plan"}, {"text": "Fence"}, {"text": "Plans"}, "/v/text"],
    [{"text": "one two three"}, {"text": "three"}, {"text": "one new two three"}, "/v/text"],
    [{"text": "日本語😀"}, {"text": "日語😀"}, {"text": "日本語😀😁"}, {"text": "日語😀😁"}]
  ])");
  for (const Value& one : cases.items()) EXPECT_EQ(merged(one[0], one[1], one[2]), one[3]) << one;
}

TEST(NodeMerge, MergesFormatsWithText) {
  const auto merge = [](const char* base, const char* ours, const char* theirs) -> Value {
    const auto node = [](const char* delta) { return from_delta(Value::parse(delta)).value(); };
    const auto result = merge_children(node(base), node(ours), node(theirs), Likeness::kJson);
    return result ? to_delta(*result) : "conflict";
  };
  const char* const base = R"([{"insert": "a b"}])";
  const char* const red = R"([{"insert": "a", "attributes": {"color": "red"}}, {"insert": " b"}])";
  EXPECT_EQ(
      merge(base, red, R"([{"insert": "a", "attributes": {"bold": true}}, {"insert": " b c"}])"),
      Value::parse(R"([{"insert": "a", "attributes": {"bold": true, "color": "red"}},
                             {"insert": " b c"}])"));
  EXPECT_EQ(merge(base, red, R"([{"insert": "b"}])"), "conflict");
  EXPECT_EQ(merge(base, red, R"([{"insert": "a b", "attributes": {"color": "blue"}}])"),
            "conflict");
}

/// Both sides add and remove unique words, in a text, a list of strings and a list of records.
TEST(JsonMerge, NeverLosesAChangeOfEitherSide) {
  int merges = 0;
  test::for_each_seed(1, [&](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    using Words = std::vector<std::string>;
    int count = 0;
    const auto edited = [&](Words words, std::uint64_t edits) {
      for (; edits > 0; --edits) {
        const auto at = words.begin() + static_cast<std::ptrdiff_t>(random() % (words.size() + 1));
        if (at != words.end() && random() % 3 == 0) {
          words.erase(at);
        } else {
          words.insert(at, "w" + std::to_string(++count * 7919 % 1000));
        }
      }
      return words;
    };
    const auto forms = [](const Words& words) {
      Value::Array records;
      std::string text;
      for (const std::string& word : words) {
        records.push_back(Value::object({{"id", word}}));
        text += word + " ";
      }
      return std::array<Value, 3>{Value::object({{"text", text}}), Value(words), records};
    };
    const Words base = edited({}, 20);
    const Words ours = edited(base, 2);
    const Words theirs = edited(base, 2);
    for (std::size_t form = 0; form < 3; ++form) {
      const Value result = merged(forms(base)[form], forms(ours)[form], forms(theirs)[form]);
      if (result.is_string()) continue;
      ++merges;
      const std::string json = result.to_json();
      std::size_t expected = 0;
      for (int n = 1; n <= count; ++n) {
        const std::string word = "w" + std::to_string(n * 7919 % 1000);
        const auto has = [&](const Words& words) { return std::ranges::count(words, word) > 0; };
        const bool stays = has(base) ? has(ours) && has(theirs) : has(ours) || has(theirs);
        expected += stays ? 1 : 0;
        EXPECT_EQ(json.find(word + (form == 0 ? " " : "\"")) != std::string::npos, stays)
            << word << " in " << json << "\n"
            << forms(base)[form] << "\n"
            << forms(ours)[form] << "\n"
            << forms(theirs)[form];
      }
      EXPECT_EQ(static_cast<std::size_t>(std::ranges::count(json, 'w')), expected) << json;
    }
  });
  EXPECT_GT(merges, 0);
}

}  // namespace
}  // namespace syncline::content

// The stored form of a report's context, and reports that version 0.6 has stored.
#include <gtest/gtest.h>

#include "object/resume/context.hpp"
#include "object/resume/resume.hpp"
#include "object_support.hpp"

namespace syncline::test {
namespace {

Change stored_splice(std::size_t index, const char* removed, const char* inserted) {
  Change change;
  change.type = Change::Type::kSplice;
  change.path = {"steps"};
  change.index = index;
  change.removed = Value::parse(removed);
  change.inserted = Value::parse(inserted);
  return change;
}

TEST(ResumeContext, WritingWhatWasReadKeepsEveryByte) {
  for (const char* const json : {
           R"({"content":[1],"ids":[7,1,7,2],"seen":[7,0,7,1],"twins":[0,1],"size":4})",
           R"({"after":{"item":{"client":7,"clock":3},"assoc":-1},)"
           R"("right":{"tname":"text","assoc":0},"bound":"end","base":{"up":0,"content":"a"}})",
           R"({"anchor":{"item":{"client":7,"clock":3},"assoc":0},"formatted":"ab","last":true,)"
           R"("bound":{"item":{"client":7,"clock":9},"assoc":0}})",
           R"({"records":[{"depth":2,"client":7,"clock":1,"outline":{"id":1},"key":1,)"
           R"("identity":"id:1","names":["id"],"others":0,"gone":true,"holds":["id:2"],)"
           R"("value":{"id":1},"content":{"$type":"map"}}],"group":"7:1"})",
           R"({"sequences":[{"depth":1,"client":7,"clock":0,"gone":true}],)"
           R"("replaced":[{"client":7,"clock":2,"outdated":true}],)"
           R"("outdated_move":true,"replaces":true,"move_source":true,"part":3})",
       })
    EXPECT_EQ(object::write_context(object::read_context(Value::parse(json))).to_json(), json);
  EXPECT_TRUE(object::write_context(object::read_context({})).is_null());
}

TEST(ResumeContext, ADamagedOneFailsAndKeepsTheReport) {
  const Replica alice("alice", 1);
  Changes report{stored_splice(0, "[]", "[1]")};
  report[0].context = Value::parse(R"({"records":[{"depth":"deep"}]})");
  const object::Resumed resumed = object::resume_report(*alice.live, report, {});
  EXPECT_TRUE(resumed.error.has_value());
  EXPECT_EQ(resumed.left.size(), 1U);
}

TEST(ResumeContext, AReplacementWithoutNotesIsOneStep) {
  const Changes report{stored_splice(1, R"([{"id":"paint"}])", "[]"),
                       stored_splice(1, "[]", R"([{"id":"oil"}])")};
  const auto resumed = [&](const char* steps) {
    Replica alice("alice", 1);
    alice.object["steps"] = Value::parse(steps);
    const bool fails = object::resume_report(*alice.live, report, {}).error.has_value();
    return (fails ? "failed: " : "") + alice.object["steps"].get().to_json();
  };
  EXPECT_EQ(resumed(R"([1,2,{"id":"paint"}])"), R"([1,2,{"id":"oil"}])");
  EXPECT_EQ(resumed(R"([1,{"id":"wax"}])"), R"(failed: [1,{"id":"wax"}])");
}

}  // namespace
}  // namespace syncline::test

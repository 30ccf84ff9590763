// Objects read and written as described structs.
#include "syncline/described.hpp"

#include <gtest/gtest.h>

#include <map>

#include "object_support.hpp"

namespace syncline {
namespace {

using test::Calls;
using test::code_of;
using test::message_of;
using test::Transcript;

enum class Mood { calm, urgent };
BOOST_DESCRIBE_ENUM(Mood, calm, urgent)

struct Task {
  std::string title;
  bool done = false;
  bool operator==(const Task&) const = default;
};
BOOST_DESCRIBE_STRUCT(Task, (), (title, done))

struct Named {
  std::string title;
  bool operator==(const Named&) const = default;
};
BOOST_DESCRIBE_STRUCT(Named, (), (title))

struct Plan : Named {
  std::vector<Task> steps;
  std::optional<double> cost;
  std::map<std::string, int> votes;
  Mood mood = Mood::calm;
  bool operator==(const Plan&) const = default;
};
BOOST_DESCRIBE_STRUCT(Plan, (Named), (steps, cost, votes, mood))

Plan fence() {
  return {{"Fence"}, {{"buy timber", true}, {"saw"}}, std::nullopt, {{"ann", 2}}, Mood::urgent};
}

struct Tags {
  std::string title;
  std::vector<std::int64_t> ids;
  Mood mood = Mood::calm;
};
BOOST_DESCRIBE_STRUCT(Tags, (), (title, ids, mood))

struct Pose {
  std::vector<double> position;
  std::vector<Mood> moods;
  std::vector<std::string> names;
};
BOOST_DESCRIBE_STRUCT(Pose, (), (position, moods, names))

struct Described : testing::Test {
  const DataObject board = DataObject::local({{"other", 1}, {"plan", to_value(fence())}});
};

TEST_F(Described, AnObjectIsReadAsAStruct) {
  EXPECT_EQ(board["plan"].get(),
            Value::parse(R"({"title":"Fence","steps":[{"title":"buy timber","done":true},
                             {"title":"saw","done":false}],"votes":{"ann":2},"mood":"urgent"})"));
  EXPECT_EQ(board["plan"].as<Plan>(), fence());
  EXPECT_EQ(view<Plan>(board["plan"]).get(), fence());
  EXPECT_EQ(board["plan"]["steps"].as<std::vector<Task>>().size(), 2U);
  EXPECT_EQ(board["plan"]["cost"].value_or(1.5), 1.5);
}

TEST_F(Described, AssigningWritesOnlyWhatDiffersInOneChange) {
  Transcript heard(board);
  Plan plan = fence();
  board["plan"] = plan;
  EXPECT_EQ(heard.take(), Calls{});
  plan.cost = 12;
  plan.mood = Mood::calm;
  plan.votes = {{"bea", 1}, {"ann", 2}};
  plan.steps[1].done = true;
  board["plan"] = plan;
  EXPECT_EQ(heard.take(),
            (Calls{{"update /plan/steps/1/done false -> true", "add /plan/cost 12",
                    "add /plan/votes/bea 1", R"(update /plan/mood "urgent" -> "calm")"}}));
  plan.cost.reset();
  plan.votes.clear();
  board["plan"] = plan;
  EXPECT_EQ(heard.take(), (Calls{{"delete /plan/cost (was 12)", "delete /plan/votes/ann (was 2)",
                                  "delete /plan/votes/bea (was 1)"}}));
}

TEST_F(Described, ListsKeepWhatTheyBeginAndEndWith) {
  Transcript heard(board);
  auto steps = view<Plan>(board["plan"])[&Plan::steps];
  steps = std::vector<Task>{{"buy timber", true}, {"measure"}, {"saw"}};
  EXPECT_EQ(heard.take(),
            (Calls{{R"(splice /plan/steps at 1: [] -> [{"title":"measure","done":false}])"}}));
  steps = std::vector<Task>{{"measure"}, {"saw"}};
  steps = std::vector<Task>{{"measure twice"}, {"saw"}};
  steps = std::vector<Task>{};
  EXPECT_EQ(heard.take().size(), 3U);
  EXPECT_EQ(steps.get().size(), 0U);
}

TEST_F(Described, MembersThatTheStructDoesNotKnowStay) {
  board["plan"]["note"] = "mine";
  board["plan"] = fence();
  EXPECT_EQ(board["plan"]["note"].as<std::string>(), "mine");
  board["copy"] = fence();
  EXPECT_EQ(board["copy"].as<Plan>(), fence());
}

TEST_F(Described, MembersThatTheStructDoesNotKnowStayWithTheirElement) {
  const auto steps = view<Plan>(board["plan"])[&Plan::steps];
  steps[0].node()["by"] = "ann";
  steps[1].node()["by"] = "bea";
  Transcript heard(board);
  std::vector<Task> next = steps;
  next.insert(next.begin(), Task{"measure"});
  steps = next;
  EXPECT_EQ(heard.take(),
            (Calls{{R"(splice /plan/steps at 0: [] -> [{"title":"measure","done":false}])"}}));
  EXPECT_FALSE(steps[0].node()["by"].exists());
  EXPECT_EQ(steps[1].node()["by"].as<std::string>(), "ann");
  next.erase(next.begin(), next.begin() + 2);
  steps = next;
  EXPECT_EQ(steps.get(), next);
  EXPECT_EQ(steps[0].node()["by"].as<std::string>(), "bea");
}

TEST_F(Described, ElementsThatMayBeMissingKeepTheirPlacesAndMembers) {
  board["jobs"] = Value::parse(R"([{"title":"saw","done":false,"by":"ann"},null,null])");
  board["jobs"] = std::vector<std::optional<Task>>{Task{"saw", true}, std::nullopt, Task{"paint"}};
  EXPECT_EQ(board["jobs"].get(), Value::parse(R"([{"title":"saw","done":true,"by":"ann"},null,
                             {"title":"paint","done":false}])"));
  board["jobs"] = std::vector<std::optional<Task>>{std::nullopt, std::nullopt, Task{"paint"}};
  EXPECT_EQ(board["jobs"].size(), 3U);
  EXPECT_TRUE(board["jobs"][0].get().is_null());
}

TEST_F(Described, AMismatchNamesPlaceExpectedAndFound) {
  const auto error = [&] { return message_of([&] { (void)board["plan"].as<Plan>(); }); };
  board["plan"]["steps"][1]["done"] = "yes";
  EXPECT_EQ(error(), R"(/plan/steps/1/done: expected a bool, found the string "yes")");
  board["plan"]["steps"] = 5;
  EXPECT_EQ(error(), "/plan/steps: expected an array, found the number 5");
  board["plan"]["steps"] = Value::array();
  board["plan"]["mood"] = "angry";
  EXPECT_EQ(error(), R"(/plan/mood: expected one of calm, urgent, found the string "angry")");
  board["plan"]["title"].remove();
  EXPECT_EQ(error(), "/plan/title: expected a string, found nothing");
  EXPECT_EQ(code_of([&] { (void)board["plan"].as<Plan>(); }), Code::kSchema);
  EXPECT_EQ(code_of([&] { (void)board["nothing"].as<Plan>(); }), Code::kNotFound);
}

TEST_F(Described, AViewLeadsToTypedMembers) {
  const auto plan = view<Plan>(board["plan"]);
  plan[&Plan::title] = "Garden fence";
  plan[&Plan::steps][1][&Task::done] = true;
  plan[&Plan::votes]["ann"] = 3;
  plan[&Plan::cost] = 4.5;
  EXPECT_EQ(plan[&Plan::cost].get(), 4.5);
  plan[&Plan::cost] = std::nullopt;
  EXPECT_EQ(plan[&Plan::cost].get(), std::nullopt);
  const Plan now = plan;
  EXPECT_EQ(now.title, "Garden fence");
  EXPECT_TRUE(now.steps[1].done);
  EXPECT_EQ(now.votes.at("ann"), 3);
}

struct Holder {
  std::optional<Task> next;
  std::optional<std::vector<Task>> later;
  Value::Binary bytes;
  std::int64_t id = 0;
};
BOOST_DESCRIBE_STRUCT(Holder, (), (next, later, bytes, id))

TEST_F(Described, AViewLeadsThroughWhatMayBeMissing) {
  const auto holder = view<Holder>(board["holder"]);
  holder = Holder{Task{"saw"}, std::vector<Task>{{"paint"}}, {1, 2}, 1234567890123456789};
  holder[&Holder::next][&Task::done] = true;
  EXPECT_TRUE(holder[&Holder::later][0][&Task::title].get() == "paint");
  const Holder now = holder;
  EXPECT_TRUE(now.next->done);
  EXPECT_EQ(now.bytes, (Value::Binary{1, 2}));
  EXPECT_EQ(now.id, 1234567890123456789);
}

TEST_F(Described, PlacesReadWhateverTheyAreAssigned) {
  EXPECT_EQ(board["none"].value_or(Task{"saw"}), Task{"saw"});
  EXPECT_EQ(board["plan"]["mood"].value_or(Mood::calm), Mood::urgent);
  EXPECT_EQ(board["none"].as<std::optional<Mood>>(), std::nullopt);
  EXPECT_EQ(board["plan"]["mood"].as<std::optional<Mood>>(), Mood::urgent);
}

TEST_F(Described, AValueThatItsEnumDoesNotNameIsNotWritten) {
  const Value before = board.get();
  EXPECT_EQ(message_of([&] { board["plan"]["mood"] = static_cast<Mood>(7); }),
            "7 has no name in its enum: expected one of calm, urgent");
  EXPECT_EQ(board.get(), before);
}

TEST_F(Described, AStructThatCannotBeStoredIsNotWrittenInPart) {
  const DataObject tags = DataObject::local(to_value(Tags{"old", {1, 2}}));
  const Value before = tags.get();
  const std::int64_t big = std::int64_t{1} << 60;
  EXPECT_EQ(code_of([&] { view<Tags>(tags) = Tags{"new", {1, big}}; }), Code::kSchema);
  EXPECT_EQ(tags.get(), before);
  EXPECT_EQ(code_of([&] { view<Tags>(tags) = Tags{"new", {}, static_cast<Mood>(7)}; }),
            Code::kSchema);
  EXPECT_EQ(tags.get(), before);
}

/// Both write at once, then hear of each other.
Pose written_at_once(const Pose& before, const Pose& one, const Pose& other) {
  test::Replica a("hyperty://example.org/a", 1);
  test::Replica b("hyperty://example.org/b", 2);
  a.object.at("") = to_value(before);
  ship(a, b);
  view<Pose>(a.object) = one;
  view<Pose>(b.object) = other;
  const std::vector<SharedBytes> from_b = b.take();
  ship(a, b);
  for (const SharedBytes& update : from_b) bring(a, {{b.identity, update}});
  EXPECT_EQ(a.object.get(), b.object.get());
  return view<Pose>(a.object);
}

TEST_F(Described, OfTwoPositionsWrittenAtOnceOneStands) {
  const Pose one{{1, 2, 3}, {Mood::urgent}, {"a", "b"}};
  const Pose other{{4, 5, 6}, {Mood::urgent}, {"c", "d"}};
  const Pose both = written_at_once({{0, 0, 0}, {Mood::calm}, {"x", "y"}}, one, other);
  EXPECT_TRUE(both.position == one.position || both.position == other.position)
      << Value(to_value(both));
  EXPECT_EQ(both.moods, one.moods);
  EXPECT_EQ(both.names.size(), 4U) << "element by element";
}

TEST_F(Described, CellsOfAShortVectorMerge) {
  const Pose both = written_at_once({{0, 0, 0, 0}}, {{1, 1, 0, 0}}, {{0, 0, 0, 2}});
  EXPECT_EQ(both.position, (std::vector<double>{1, 1, 0, 2}));
}

TEST_F(Described, LongListsOfNumbersChangeElementByElement) {
  const std::vector<double> zeros(17, 0);
  std::vector<double> first = zeros;
  first.front() = 1;
  std::vector<double> last = zeros;
  last.back() = 2;
  const std::vector<double> both = written_at_once({zeros}, {first}, {last}).position;
  EXPECT_EQ(both.front(), 1);
  EXPECT_EQ(both.back(), 2);
}

TEST_F(Described, ATypedFieldIsObserved) {
  const auto plan = view<Plan>(board["plan"]);
  std::vector<std::string> titles;
  std::vector<std::string> errors;
  const Handle watching =
      plan[&Plan::title].observe([&](const std::string& title) { titles.push_back(title); });
  const Handle failing = board.on_observer_error([&](std::exception_ptr thrown) {
    errors.push_back(message_of([&] { std::rethrow_exception(thrown); }));
  });
  plan[&Plan::mood] = Mood::calm;
  plan[&Plan::title] = "Gate";
  board["plan"]["title"] = 5;
  EXPECT_EQ(titles, std::vector<std::string>{"Gate"});
  EXPECT_EQ(errors, std::vector<std::string>{"/plan/title: expected a string, found the number 5"});
}

TEST(DescribedObject, IsItsTopAsAStruct) {
  const DataObject object = DataObject::local(to_value(fence()));
  auto plan = view<Plan>(object);
  EXPECT_EQ(plan.get(), fence());
  plan = Plan{{"Gate"}, {}, 3, {}, Mood::calm};
  EXPECT_EQ(object["title"].as<std::string>(), "Gate");
  EXPECT_EQ(plan.get().cost, 3);
}

}  // namespace
}  // namespace syncline

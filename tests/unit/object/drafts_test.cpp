// View::set() and drafts, while another client writes.
#include <gtest/gtest.h>

#include <thread>

#include "object_support.hpp"
#include "syncline/described.hpp"

namespace syncline::test {
namespace {

struct Task {
  std::string title;
  int cost = 0;
};
BOOST_DESCRIBE_STRUCT(Task, (), (title, cost))

struct Project {
  std::string name;
  std::vector<Task> tasks;
};
BOOST_DESCRIBE_STRUCT(Project, (), (name, tasks))

class Drafts : public ::testing::Test {
 protected:
  Drafts() {
    ours_.set(first_);
    ship(alice_, bob_);
  }
  /// Exchanges all changes, and returns the name and each task's title and cost.
  std::string merged() {
    ship(alice_, bob_);
    ship(bob_, alice_);
    EXPECT_EQ(alice_.object.get(), bob_.object.get());
    const auto project = theirs_.as<Project>();
    std::string text = project.name + ":";
    for (const Task& task : project.tasks) text += " " + task.title + std::to_string(task.cost);
    return text;
  }

  const Project first_{"Fence", {{"buy"}, {"saw"}, {"paint"}}};
  Replica alice_{"alice", 1};
  Replica bob_{"bob", 2};
  const View<Project> ours_{alice_.object["project"]};
  const Node theirs_ = bob_.object["project"];
};

TEST_F(Drafts, SetOverwritesWhatChangedSinceTheLastRead) {
  const Project read = ours_.get();
  theirs_["name"] = "Gate";
  theirs_["tasks"].erase(0);
  ship(bob_, alice_);
  ours_.set(read);
  EXPECT_EQ(merged(), "Fence: buy0 saw0 paint0");
}

TEST_F(Drafts, SetKeepsAConcurrentEditOfWhatItLeavesAlone) {
  Project next = first_;
  next.name = "Gate";
  ours_.set(next);
  theirs_["tasks"][1]["cost"] = 5;
  EXPECT_EQ(merged(), "Gate: buy0 saw5 paint0");
}

TEST_F(Drafts, ACommitFromAnotherThreadKeepsAllOtherChanges) {
  Draft<Project> draft = ours_.draft();
  theirs_["tasks"].erase(0);
  theirs_["tasks"][0]["cost"] = 5;
  ship(bob_, alice_);
  ours_[&Project::name] = "Gate";
  alice_.object["project"]["tasks"].push_back({{"title", "rest"}, {"cost", 0}});
  std::thread([moved = std::move(draft)]() mutable {
    moved->tasks[2].cost = 7;
    moved.commit();
  }).join();
  EXPECT_EQ(merged(), "Gate: saw5 paint7 rest0");
}

TEST_F(Drafts, TwoDraftsWriteOnlyTheirOwnChanges) {
  Draft<Project> first = ours_.draft();
  Draft<Project> second = ours_.draft();
  first->name = "Gate";
  first->tasks.pop_back();
  second->tasks[0].cost = 2;
  first.commit();
  second.commit();
  EXPECT_EQ(merged(), "Gate: buy2 saw0");
}

TEST_F(Drafts, ASecondCommitRepeatsNothing) {
  Draft<Project> draft = ours_.draft();
  draft->name = "Gate";
  draft->tasks.push_back({"rest"});
  draft.commit();
  EXPECT_EQ(merged(), "Gate: buy0 saw0 paint0 rest0");
  theirs_["name"] = "Wall";
  theirs_["tasks"].erase(0);
  ship(bob_, alice_);
  draft.commit();
  draft->tasks.back().cost = 1;
  draft.commit();
  EXPECT_EQ(merged(), "Wall: saw0 paint0 rest1");
}

TEST_F(Drafts, ADraftStaysWithItsRecord) {
  Draft<Task> draft = view<Task>(alice_.object["project"]["tasks"][1]).draft();
  theirs_["tasks"].erase(0);
  ship(bob_, alice_);
  draft->cost = 3;
  draft.commit();
  EXPECT_EQ(merged(), "Fence: saw3 paint0");

  theirs_["tasks"].erase(0);
  ship(bob_, alice_);
  draft->cost = 4;
  try {
    draft.commit();
    FAIL() << "the commit of a removed record did not throw";
  } catch (const Error& error) {
    EXPECT_EQ(error.reason(), "removed");
  }
  EXPECT_EQ(draft->cost, 4);
  EXPECT_EQ(merged(), "Fence: paint0");
}

TEST_F(Drafts, APlainValueMergesByMember) {
  const Node plain = alice_.object["plain"];
  plain = Value::object({{"$type", "value"}, {"value", {{"title", "buy"}, {"cost", 0}}}});
  Draft<Task> draft = view<Task>(plain).draft();
  plain["cost"] = 5;
  draft->title = "order";
  draft.commit();
  EXPECT_EQ(plain.get(), Value::object({{"title", "order"}, {"cost", 5}}));
}

TEST_F(Drafts, AnOptionalIsMadeAndRemoved) {
  const Node place = alice_.object["next"];
  Draft<std::optional<Task>> draft = view<std::optional<Task>>(place).draft();
  *draft = Task{"rest", 1};
  draft.commit();
  EXPECT_EQ(place["cost"].as<int>(), 1);
  draft->reset();
  draft.commit();
  EXPECT_FALSE(place.exists());
}

TEST_F(Drafts, AValueThatNamesAKindConvertsThePlainValueThatItReplaces) {
  const Node plain = alice_.object["plain"];
  plain = Value::object({{"$type", "value"}, {"value", {{"note", "a"}}}});
  plain = Value::object({{"note", {{"$type", "text"}, {"text", "b"}}}});
  EXPECT_TRUE(plain["note"].is_text());
}

TEST_F(Drafts, ANewColumnKeepsACellThatChangedSinceTheRead) {
  using Rows = std::vector<std::vector<std::string>>;
  const View<Rows> rows(alice_.object["rows"]);
  rows.set({{"Mon", "saw"}, {"Tue", "dig"}});
  ship(alice_, bob_);
  Draft<Rows> draft = rows.draft();
  bob_.object["rows"][1][1] = "drill";
  ship(bob_, alice_);
  for (auto& row : *draft) row.emplace_back();
  draft.commit();
  EXPECT_EQ(rows.get(), (Rows{{"Mon", "saw", ""}, {"Tue", "drill", ""}}));
}

struct Corner {
  int x = 0;
  int y = 0;
};
BOOST_DESCRIBE_STRUCT(Corner, (), (x, y))

TEST_F(Drafts, DraggedPointsKeepTheMembersThatTheirStructLacks) {
  const Node line = alice_.object["line"];
  line = Value::parse(R"([{"x": 0, "y": 0, "label": "start"}, {"x": 1, "y": 4}])");
  View<std::vector<Corner>>(line).set({{5, 5}, {6, 9}});
  EXPECT_EQ(line.get(), Value::parse(R"([{"x": 5, "y": 5, "label": "start"}, {"x": 6, "y": 9}])"));
}

}  // namespace
}  // namespace syncline::test

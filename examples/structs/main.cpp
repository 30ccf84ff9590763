// Reads and writes a shared object as a C++ struct.
#include <iostream>
#include <syncline/described.hpp>
#include <syncline/syncline.hpp>

struct Task {
  std::string title;
  bool done = false;
};
BOOST_DESCRIBE_STRUCT(Task, (), (title, done))

struct Plan {
  std::string title;
  std::vector<Task> tasks;
  std::optional<double> budget;
};
BOOST_DESCRIBE_STRUCT(Plan, (), (title, tasks, budget))

int main() try {
  const std::string url = "comm://example.org/plan";
  const Plan initial{"Fence", {{"buy timber"}, {"dig holes"}}, std::nullopt};

  syncline::Syncer alice{{.identity = "hyperty://example.org/alice", .listen = "127.0.0.1:0"}};
  const auto alices_plan = syncline::view<Plan>(
      alice.create(url, syncline::to_value(initial), {.access = "open"}).get());

  syncline::Syncer bob{{.identity = "hyperty://example.org/bob", .hub = alice.address()}};
  const auto bobs_plan = syncline::view<Plan>(bob.subscribe(url).get());

  // A draft writes only what was changed in it: here, the budget.
  auto draft = alices_plan.draft();
  draft->budget = 120;
  draft.commit();

  // A member pointer selects one field. Bob's edit merges with Alice's.
  bobs_plan[&Plan::tasks][0][&Task::done] = true;

  alice.flush().get();
  bob.catch_up(url).get();

  const Plan merged = bobs_plan;
  std::cout << merged.title << ", budget " << merged.budget.value_or(0) << '\n';
  for (const Task& task : merged.tasks)
    std::cout << (task.done ? "[x] " : "[ ] ") << task.title << '\n';
} catch (const syncline::Error& error) {
  std::cerr << "structs: " << error.message() << '\n';
  return 1;
}

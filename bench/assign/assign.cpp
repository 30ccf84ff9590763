// assign HUB ROUNDS SIZE...: the C++ side of run.ts. Prints one JSON object, which has
// each job's median CPU time in milliseconds at each size.
#include <algorithm>
#include <ctime>
#include <iostream>
#include <string>
#include <syncline/described.hpp>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

using syncline::Node;
using syncline::Value;

struct Card {
  int id = 0;
  std::string title;
  int cost = 0;
};
BOOST_DESCRIBE_STRUCT(Card, (), (id, title, cost))

struct Job {
  const char* title;
  bool has_ids;
  bool uses_structs;
};

Value cards(int count, bool has_ids) {
  Value::Array list;
  for (int n = 0; n < count; ++n) {
    Value& card =
        list.emplace_back(Value::object({{"title", "card " + std::to_string(n)}, {"cost", 0}}));
    if (has_ids) card.set("id", n);
  }
  return list;
}

/// Milliseconds for one assignment, until the hub has acknowledged it.
template <typename Place, typename List>
double time_assignment(syncline::Syncer& syncer, const Place& place, const List& list) {
  const std::clock_t start = std::clock();
  place = list;
  syncer.flush().get();
  return 1000.0 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

double measure(syncline::Syncer& syncer, const Job& job, const Node& list, int cost) {
  const std::size_t index = list.size() / 2;
  if (job.uses_structs) {
    const syncline::View<std::vector<Card>> view(list);
    std::vector<Card> copy = view;
    copy[index].cost = cost;
    return time_assignment(syncer, view, copy);
  }
  Value copy = list.get();
  copy.items()[index]["cost"] = cost;
  return time_assignment(syncer, list, copy);
}

double median_time(syncline::Syncer& syncer, const Job& job, int size, int rounds) {
  const std::string url = "comm://bench/cpp";
  const syncline::DataObject object =
      syncer.create(url, {{"list", cards(size, job.has_ids)}}, {.durable = false}).get();
  measure(syncer, job, object["list"], -1);  // Warms up.
  std::vector<double> times;
  for (int round = 1; round <= rounds; ++round)
    times.push_back(measure(syncer, job, object["list"], round));
  syncer.remove(url).get();
  std::ranges::sort(times);
  return times.at(times.size() / 2);
}

}  // namespace

int main(int count, char** values) try {
  const std::vector<std::string> arguments(values + 1, values + count);
  syncline::Syncer syncer({.identity = "hyperty://bench/cpp", .hub = arguments.at(0)});
  Value figures = Value::object();
  for (const Job& job :
       {Job{"C++, structs from a view", true, true}, Job{"C++, a Value with an id", true, false},
        Job{"C++, a Value without an id", false, false}}) {
    Value::Array times;
    for (std::size_t i = 2; i < arguments.size(); ++i)
      times.emplace_back(
          median_time(syncer, job, std::stoi(arguments[i]), std::stoi(arguments[1])));
    figures.set(job.title, times);
  }
  std::cout << figures.to_json() << '\n';
} catch (const std::exception& error) {
  std::cerr << "assign: " << error.what() << '\n';
  return 1;
}

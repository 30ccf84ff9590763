#include "table/queries/scan_turns.hpp"

#include <utility>

namespace syncline::table {

Handle ScanTurns::take(const std::string& identity, std::function<void()> run) {
  const auto entry = queues_.try_emplace(identity).first;
  const auto place = entry->second.insert(entry->second.end(), std::move(run));
  if (entry->second.size() == 1) executor_.post(*place);
  return Handle([this, entry, place] {
    auto& queue = entry->second;
    const bool had_turn = place == queue.begin();
    queue.erase(place);
    if (queue.empty())
      queues_.erase(entry);
    else if (had_turn)
      executor_.post(queue.front());
  });
}

}  // namespace syncline::table

#include "cluster/balancer.hpp"

#include <algorithm>
#include <iterator>

#include "bus/bus.hpp"
#include "cluster/tuning.hpp"

namespace syncline::cluster {

std::optional<MoveBatch> next_move_batch(const View& view, std::size_t load) {
  if (view.self.empty() || view.loads.size() != view.hubs.size()) return std::nullopt;
  std::size_t total = load;
  const std::pair<const std::string, HubLoad>* least = nullptr;
  for (const auto& other : view.loads) {
    total += other.second.objects;
    if (other.second.is_new && (least == nullptr || other.second.objects < least->second.objects))
      least = &other;
  }
  const std::size_t others = view.loads.size();
  const std::size_t share = total / (others + 1);
  // A move interrupts an object's clients, so a small difference is not worth one.
  const std::size_t tolerance = 1 + share / 10;
  if (least == nullptr || load <= share || least->second.objects + tolerance >= share)
    return std::nullopt;
  const std::size_t surplus = load - share;
  const std::size_t pace =
      std::max(kMoveBatchMin, std::max(share / others, surplus) / kMoveBatches + 1);
  return MoveBatch{least->first, std::min({pace, surplus, share - least->second.objects})};
}

std::optional<Endpoint> other_hub_for(const View& view, const std::string& url) {
  if (view.self.empty()) return std::nullopt;
  // The URL's own hash selects the thread, so it would leave some threads without objects.
  const std::size_t index = std::hash<std::string>{}(url + "#hub") % (view.hubs.size() + 1);
  if (index == view.hubs.size()) return std::nullopt;
  const auto& [hub, threads] = *std::next(view.hubs.begin(), static_cast<std::ptrdiff_t>(index));
  if (threads == 0) return std::nullopt;
  return Endpoint{hub, bus::shard_of_object(url, threads)};
}

}  // namespace syncline::cluster

#include "object/places.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace syncline::object {
namespace {

std::string text_of(const Step& step) {
  const auto* index = std::get_if<std::size_t>(&step);
  return index != nullptr ? std::to_string(*index) : std::get<std::string>(step);
}

std::optional<std::size_t> index_of(std::string_view name) {
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), index);
  if (error != std::errc() || end != name.data() + name.size()) return std::nullopt;
  return index;
}

const Value* child(const Value* of, std::string_view name) {
  if (of == nullptr || !of->is_array()) return of != nullptr ? of->find(name) : nullptr;
  const std::optional<std::size_t> index = index_of(name);
  return index && *index < of->items().size() ? &of->items()[*index] : nullptr;
}

}  // namespace

void Places::add(const std::shared_ptr<Observation>& observation) {
  Places* at = this;
  for (const Step& step : observation->place) {
    std::unique_ptr<Places>& next = at->below_[text_of(step)];
    if (next == nullptr) next = std::make_unique<Places>();
    at = next.get();
  }
  at->observers_.emplace(observation->number, observation);
}

void Places::remove(const std::shared_ptr<Observation>& observation) {
  std::vector<Places*> way{this};
  for (const Step& step : observation->place)
    way.push_back(way.back()->below_.find(text_of(step))->second.get());
  way.back()->observers_.erase(observation->number);
  for (std::size_t depth = way.size() - 1; depth > 0 && way[depth]->empty(); --depth)
    way[depth - 1]->below_.erase(text_of(observation->place[depth - 1]));
}

void Places::concerned(const Change& change, Tell tell) const {
  const Places* at = this;
  for (const Step& step : change.path) {
    at->tell_here(tell);
    if (at->below_.empty()) return;
    const auto next = at->below_.find(text_of(step));
    if (next == at->below_.end()) return;
    at = next->second.get();
  }
  at->tell_here(tell);
  if (at->below_.empty()) return;
  if (change.type == Change::Type::kSplice) return at->tell_moved(change, tell);
  at->tell_difference(change.old_value ? &*change.old_value : nullptr,
                      change.new_value ? &*change.new_value : nullptr, tell);
}

void Places::tell_here(const Tell& tell) const {
  for (const auto& [number, observation] : observers_) tell(observation);
}

void Places::tell_all(const Tell& tell) const {
  tell_here(tell);
  for (const auto& [name, place] : below_) place->tell_all(tell);
}

/// Those below whose values differ.
void Places::tell_difference(const Value* before, const Value* after, const Tell& tell) const {
  for (const auto& [name, place] : below_) {
    const Value* const was = child(before, name);
    const Value* const is = child(after, name);
    if (was == nullptr && is == nullptr) continue;
    if (was != nullptr && is != nullptr && *was == *is) continue;
    place->tell_here(tell);
    place->tell_difference(was, is, tell);
  }
}

/// Elements of a list from the splice on; as many in as out move nothing behind them.
void Places::tell_moved(const Change& splice, const Tell& tell) const {
  if (!splice.inserted.is_array() || !splice.removed.is_array()) return;
  const std::size_t in = splice.inserted.items().size();
  const std::size_t out = splice.removed.items().size();
  const auto end = in == out ? below_.lower_bound(std::to_string(splice.index + in)) : below_.end();
  for (auto at = below_.lower_bound(std::to_string(splice.index)); at != end; ++at)
    if (index_of(at->first) >= splice.index) at->second->tell_all(tell);
}

}  // namespace syncline::object

// Calling observers: in order, to quiescence, whatever they do.
#include "object/delivery.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "base/log.hpp"
#include "object/tuning.hpp"

namespace syncline::object {
namespace {

/// Returns the new path of a followed element if `change` is a splice before it in its list.
std::optional<Path> shifted_by(const Change& change, const Observation& observation) {
  const std::size_t depth = change.path.size();
  if (change.type != Change::Type::kSplice || depth >= observation.followed_steps ||
      !change.inserted.is_array() || !change.removed.is_array())
    return std::nullopt;
  Path path = observation.place;
  auto* const index = std::get_if<std::size_t>(&path[depth]);
  const std::size_t removed = change.removed.items().size();
  if (index == nullptr || *index < change.index + removed) return std::nullopt;
  *index = *index - removed + change.inserted.items().size();
  return path;
}

}  // namespace

std::shared_ptr<Observation> Delivery::add(Observation observation) {
  observation.number = observed_++;
  observation.first_batch = open_number_;
  observation.skip = open_.size();
  const auto added = std::make_shared<Observation>(std::move(observation));
  place(added, added->place);
  if (added->follow) following_.insert(added);
  return added;
}

void Delivery::end(const std::shared_ptr<Observation>& observation) {
  observation->ended = true;
  following_.erase(observation);
  unsure_.erase(observation);
  place(observation, std::nullopt);
}

void Delivery::end_all() {
  Observations all = following_;
  const auto add = [&all](const std::shared_ptr<Observation>& one) { all.insert(one); };
  places_.tell_all(add);
  for (const auto& [root, places] : other_roots_) places.tell_all(add);
  for (const std::shared_ptr<Observation>& observation : all) {
    end(observation);
    std::exchange(observation->callback, nullptr);
  }
}

void Delivery::place(const std::shared_ptr<Observation>& observation, std::optional<Path> path) {
  if (observation->is_placed && observation->place == path) return;
  const std::string& root = observation->root;
  Places& places = root == kDataRoot ? places_ : other_roots_[root];
  if (observation->is_placed) places.remove(observation);
  observation->is_placed = path.has_value();
  if (path) {
    observation->place = *std::move(path);
    places.add(observation);
  }
  if (places.empty()) other_roots_.erase(root);
}

void Delivery::relocate() {
  for (const std::shared_ptr<Observation>& observation : std::exchange(unsure_, {})) {
    place(observation, observation->follow());
    if (observation->is_placed || removals_deferred_) continue;
    following_.erase(observation);
    if (observation->awaits_removal) removed_.push_back(observation);
  }
  std::ranges::sort(removed_, {}, [](const auto& observation) { return observation->number; });
}

std::vector<std::string> Delivery::roots() const {
  std::vector<std::string> names;
  if (wanted()) names.emplace_back(kDataRoot);
  for (const auto& [name, places] : other_roots_) names.push_back(name);
  return names;
}

void Delivery::close() {
  if (open_.empty()) return;
  Batch& batch = closed_.emplace_back();
  batch.number = open_number_++;
  batch.changes.swap(open_);
  open_.swap(spare_);
}

void Delivery::discard() {
  open_.clear();
  ++open_number_;
}

void Delivery::deliver_all() {
  delivering_ = true;
  std::size_t next = 0;
  for (std::size_t done = 0; next < closed_.size() || !unsure_.empty() || !removed_.empty();
       ++done) {
    if (next == closed_.size()) {
      relocate();
      for (const auto& observation : std::exchange(removed_, {}))
        if (!observation->ended) call(*observation, {});
      continue;
    }
    if (done == kBatchesBeforeWarning)
      log::warning("object", "observers of " + subject_ +
                                 " keep changing it: " + std::to_string(done) +
                                 " batches in one delivery so far; check them for a loop");
    Batch batch = std::move(closed_[next++]);
    if (next == closed_.size()) {
      closed_.clear();
      next = 0;
    }
    deliver(batch);
    if (batch.changes.capacity() > kRecordsKept) continue;
    batch.changes.clear();
    spare_.swap(batch.changes);
  }
  delivering_ = false;
}

std::vector<Delivery::Heard> Delivery::select(const Batch& batch) {
  std::vector<Heard> heard;
  std::vector<std::pair<std::shared_ptr<Observation>, Path>> shifted;
  for (std::size_t i = 0; i < batch.changes.size(); ++i) {
    const Change& change = batch.changes[i];
    if (!wanted(change.root)) continue;
    const Places& places =
        change.root == kDataRoot ? places_ : other_roots_.find(change.root)->second;
    places.concerned(change, [&](const std::shared_ptr<Observation>& observation) {
      const Observation& its = *observation;
      if (its.first_batch > batch.number || (its.first_batch == batch.number && i < its.skip))
        return;
      if (its.follow) unsure_.insert(observation);
      if (std::optional<Path> path = shifted_by(change, its)) {
        shifted.emplace_back(observation, *std::move(path));
      } else if (!its.awaits_removal && (its.rich || !change.rich) &&
                 (its.types.empty() || std::ranges::count(its.types, change.type) > 0)) {
        heard.push_back({observation, i});
      }
    });
    for (auto& [observation, path] : std::exchange(shifted, {}))
      place(observation, std::move(path));
  }
  return heard;
}

void Delivery::deliver(const Batch& batch) {
  // Mostly one observes all.
  if (const std::shared_ptr<Observation> only = places_.only();
      only != nullptr && only->first_batch < batch.number &&
      std::ranges::none_of(
          batch.changes,
          [](const Change& change) {
            return change.rich || change.root != std::string_view(kDataRoot);
          })) {
    return call(*only, batch.changes);
  }
  // Found out before anybody is called: observers come and go in callbacks.
  std::vector<Heard> heard = select(batch);
  if (closed_.empty()) relocate();
  std::ranges::stable_sort(heard, {}, [](const Heard& it) { return it.by->number; });
  for (auto from = heard.begin(); from != heard.end();) {
    const auto to =
        std::find_if(from, heard.end(), [&](const Heard& it) { return it.by != from->by; });
    if (from->by->ended) {
      // Nothing arrives after the end of an observation.
    } else if (static_cast<std::size_t>(to - from) == batch.changes.size()) {
      call(*from->by, batch.changes);
    } else {
      Changes its;
      std::transform(from, to, std::back_inserter(its),
                     [&](const Heard& it) { return batch.changes[it.record]; });
      call(*from->by, its);
    }
    from = to;
  }
}

void Delivery::call(const Observation& observation, const Changes& changes) const {
  if (is_muted_) return;
  try {
    observation.callback(changes);
  } catch (const std::exception& thrown) {
    tell_thrown(std::current_exception(), std::string(": ") + thrown.what());
  } catch (...) {
    tell_thrown(std::current_exception(), " an exception of unknown type");
  }
}

void Delivery::tell_thrown(std::exception_ptr thrown, const std::string& what) const {
  log::error("object", "an observer of " + subject_ + " threw" + what);
  std::exception_ptr again;
  throw_listeners_.each(
      [&](const auto& listener) { crdt::guarded(again, [&] { listener(thrown); }); });
  if (again) log::error("object", "the error handler threw too");
}

}  // namespace syncline::object

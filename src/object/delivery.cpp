// Calling observers: in order, to quiescence, whatever they do.
#include "object/delivery.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "base/log.hpp"
#include "object/tuning.hpp"

namespace syncline::object {

std::shared_ptr<Observation> Delivery::add(Observation observation) {
  observation.number = observed_++;
  observation.first_batch = open_number_;
  observation.skip = open_.size();
  const auto added = std::make_shared<Observation>(std::move(observation));
  (added->root == kDataRoot ? places_ : other_roots_[added->root]).add(added);
  return added;
}

void Delivery::end(const std::shared_ptr<Observation>& observation) {
  observation->ended = true;
  if (observation->root == kDataRoot) return places_.remove(observation);
  const auto root = other_roots_.find(observation->root);
  root->second.remove(observation);
  if (root->second.empty()) other_roots_.erase(root);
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

void Delivery::deliver() {
  if (delivering_) return;
  delivering_ = true;
  std::size_t next = 0;
  for (std::size_t done = 0; next < closed_.size(); ++done) {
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
  struct Heard {
    std::shared_ptr<Observation> by;
    std::size_t record;
  };
  std::vector<Heard> heard;
  for (std::size_t i = 0; i < batch.changes.size(); ++i) {
    const std::string& root = batch.changes[i].root;
    if (!wanted(root)) continue;
    const Places& places = root == kDataRoot ? places_ : other_roots_.find(root)->second;
    places.concerned(batch.changes[i], [&](const std::shared_ptr<Observation>& observation) {
      const Observation& its = *observation;
      if (batch.changes[i].rich && !its.rich) return;
      if (its.first_batch > batch.number || (its.first_batch == batch.number && i < its.skip))
        return;
      if (!its.types.empty() && std::ranges::count(its.types, batch.changes[i].type) == 0) return;
      heard.push_back({observation, i});
    });
  }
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

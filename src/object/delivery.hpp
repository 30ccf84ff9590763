// Delivery: who observes one object, and the change records on their way to them.
//
// Records gather in an open batch; of a closed batch every observer gets what it asked for, in
// order of registration, one call each. What observers change meanwhile makes further batches,
// delivered after the current one, until none is left.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "crdt/listeners.hpp"
#include "object/places.hpp"
#include "object/roots.hpp"
#include "syncline/changes.hpp"

namespace syncline::object {

/// Identity. Thread: the object's executor.
class Delivery {
 public:
  /// `subject`: what log lines call the observed object.
  explicit Delivery(std::string subject) : subject_(std::move(subject)) {}

  /// Hears of every record from now on: of what is in the open batch so far, nothing.
  std::shared_ptr<Observation> add(Observation observation);
  /// Takes effect at once, also inside a callback.
  void end(const std::shared_ptr<Observation>& observation);
  /// Ends all observations, and destroys their callbacks. REQUIRES: !is_delivering().
  void end_all();
  /// Whether anybody observes: without observers nobody needs to make records.
  bool wanted(std::string_view root = kDataRoot) const {
    return root == kDataRoot ? !places_.empty() : other_roots_.contains(root);
  }
  /// The next delivery looks up where all following observations are now.
  void relocate_all() { unsure_ = following_; }
  /// While this is set, no removal is reported.
  void defer_removals(bool deferred) { removals_deferred_ = deferred; }
  /// Calls no observer from now on.
  void mute() { is_muted_ = true; }
  bool has_observers() const {
    return !places_.empty() || !other_roots_.empty() || !following_.empty();
  }
  bool is_delivering() const { return delivering_; }
  /// The roots that have observers.
  std::vector<std::string> roots() const;
  /// Hears of what observers throw.
  Handle on_throw(std::function<void(std::exception_ptr)> listener) {
    return throw_listeners_.add(std::move(listener));
  }

  /// The records so far of the batch that is open, to be added to.
  Changes& open() { return open_; }
  /// What is recorded from here on is another batch.
  void close();
  /// Nobody hears of what was recorded since the last batch: it did not happen.
  void discard();
  /// Delivers the closed batches until nothing is left; inside a callback does nothing, since the
  /// delivery that is under way will come to them. What an observer throws is logged, too.
  void deliver() {
    if (!delivering_ && (!closed_.empty() || !unsure_.empty())) deliver_all();
  }

 private:
  struct Batch {
    std::uint64_t number = 0;
    Changes changes;
  };
  using Observations = std::set<std::shared_ptr<Observation>>;
  struct Heard {
    std::shared_ptr<Observation> by;
    std::size_t record;
  };

  void deliver_all();
  void deliver(const Batch& batch);
  /// Returns who receives which record of `batch`, and moves the observations that it shifts.
  std::vector<Heard> select(const Batch& batch);
  /// Moves an observation to `path`, or takes it off the Places.
  void place(const std::shared_ptr<Observation>& observation, std::optional<Path> path);
  /// Asks the `unsure_` where they are. REQUIRES: no closed batch waits.
  void relocate();
  void call(const Observation& observation, const Changes& changes) const;
  void tell_thrown(std::exception_ptr thrown, const std::string& what) const;

  std::string subject_;
  Places places_;
  std::map<std::string, Places, std::less<>> other_roots_;
  std::uint64_t observed_ = 0;
  crdt::Listeners<std::exception_ptr> throw_listeners_;
  Changes open_;
  /// Empty: room for the next batch.
  Changes spare_;
  std::uint64_t open_number_ = 0;
  std::vector<Batch> closed_;
  bool delivering_ = false;
  bool is_muted_ = false;
  /// Those with Observation::follow, and those of them that a record has concerned since they were
  /// last asked.
  Observations following_;
  Observations unsure_;
  /// Those that are still to be told of their removal.
  std::vector<std::shared_ptr<Observation>> removed_;
  bool removals_deferred_ = false;
};

}  // namespace syncline::object

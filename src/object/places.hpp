// Places: who observes which part of an object, found by what changed there, so that a change costs
// nothing for those who observe something else.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/function_ref.hpp"
#include "syncline/changes.hpp"

namespace syncline::object {

/// Somebody who observes a place.
struct Observation {
  std::function<void(const Changes&)> callback;
  Path place = {};
  /// Of changes to hear of; empty: all.
  std::vector<Change::Type> types = {};
  std::string root = "data";
  /// Whether it receives records with Change::rich.
  bool rich = false;
  /// If set, returns what `place` is now, or nullopt if it was removed. `place` then moves with the
  /// list elements on its first `followed_steps`.
  std::function<std::optional<Path>()> follow = {};
  std::size_t followed_steps = 0;
  /// It receives no records. `callback` is called once, when `follow` reports the removal.
  bool awaits_removal = false;
  /// Whether it is among the Places.
  bool is_placed = false;
  /// Counts observations of an object: the order in which they are called.
  std::uint64_t number = 0;
  /// Hears of the batches from this number on; of that very batch, of the records after `skip`.
  std::uint64_t first_batch = 0;
  std::size_t skip = 0;
  bool ended = false;
};

/// A tree of the places that are observed. Steps are told apart by their text: "3" is an element of
/// a list as well as a member of a map.
class Places {
 public:
  using Tell = FunctionRef<void(const std::shared_ptr<Observation>&)>;

  bool empty() const { return observers_.empty() && below_.empty(); }
  /// Who observes everything, of all types, where nobody else observes anything.
  std::shared_ptr<Observation> only() const {
    if (observers_.size() != 1 || !below_.empty()) return nullptr;
    const std::shared_ptr<Observation>& one = observers_.begin()->second;
    return one->types.empty() && !one->follow ? one : nullptr;
  }
  void add(const std::shared_ptr<Observation>& observation);
  void remove(const std::shared_ptr<Observation>& observation);

  /// Calls `tell` with who observes what a record changed: its place, one above it, or one below it
  /// whose value is another now (in lists: an element that may have moved).
  void concerned(const Change& change, Tell tell) const;
  void tell_all(const Tell& tell) const;

 private:
  void tell_here(const Tell& tell) const;
  void tell_difference(const Value* before, const Value* after, const Tell& tell) const;
  void tell_moved(const Change& splice, const Tell& tell) const;

  /// Orders indexes as numbers.
  struct ShorterFirst {
    bool operator()(const std::string& a, const std::string& b) const {
      return a.size() != b.size() ? a.size() < b.size() : a < b;
    }
  };

  /// By their numbers.
  std::map<std::uint64_t, std::shared_ptr<Observation>> observers_;
  std::map<std::string, std::unique_ptr<Places>, ShorterFirst> below_;
};

}  // namespace syncline::object

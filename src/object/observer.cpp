// Observer: a queue behind ordinary observations.
#include "syncline/observer.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "base/callbacks.hpp"

namespace syncline {

/// The queue is a stack without a lock: each object adds from its own executor, deliver() takes all
/// at once.
struct Observer::State {
  /// What one observation heard in one call.
  struct Heard {
    std::shared_ptr<const bool> ended;
    Reports reports;
    Heard* earlier = nullptr;
  };

  explicit State(std::function<void(const Reports&)> call) : callback(std::move(call)) {}
  ~State() { const auto undelivered = take(); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  void add(std::unique_ptr<Heard> heard) {
    Heard* const added = heard.release();
    added->earlier = latest.load(std::memory_order_relaxed);
    while (!latest.compare_exchange_weak(added->earlier, added, std::memory_order_release,
                                         std::memory_order_relaxed)) {
    }
  }

  /// In the order in which it was added.
  std::vector<std::unique_ptr<Heard>> take() {
    std::vector<std::unique_ptr<Heard>> all;
    Heard* next = latest.exchange(nullptr, std::memory_order_acquire);
    while (next != nullptr) next = all.emplace_back(next)->earlier;
    std::ranges::reverse(all);
    return all;
  }

  std::function<void(const Reports&)> callback;
  std::atomic<Heard*> latest = nullptr;
  bool delivering = false;
};

Observer::Observer(Callback<void(const Reports&)> callback)
    : state_(std::make_shared<State>(std::move(callback))) {}

Observer::~Observer() = default;

Handle Observer::observe(const DataObject& object, std::vector<Change::Type> types) {
  return observe(object.at(""), std::move(types));
}

Handle Observer::observe(const Node& place, std::vector<Change::Type> types) {
  const auto ended = std::make_shared<bool>(false);
  // An object keeps alive neither itself nor who observes it.
  const auto watching = nest(place.observe(
      [ended, to = std::weak_ptr(state_),
       of = std::weak_ptr(place.object().live())](const Changes& changes) {
        const auto state = to.lock();
        const auto object = of.lock();
        if (state == nullptr || object == nullptr) return;
        auto heard = std::make_unique<State::Heard>(ended);
        for (const Change& change : changes) heard->reports.push_back({DataObject(object), change});
        state->add(std::move(heard));
      },
      std::move(types)));
  return Handle([ended, watching] {
    *ended = true;
    watching->reset();
  });
}

bool Observer::deliver() {
  const auto state = state_;  // The callback may destroy this.
  if (std::exchange(state->delivering, true)) return false;
  const auto done = std::shared_ptr<void>(nullptr, [&](void*) { state->delivering = false; });
  for (bool any = false;; any = true) {
    Reports reports;
    for (const auto& heard : state->take())
      if (!*heard->ended) std::ranges::move(heard->reports, std::back_inserter(reports));
    if (reports.empty()) return any;
    state->callback(reports);
  }
}

}  // namespace syncline

#include "syncline/live_list.hpp"

#include <utility>

#include "syncline/follow_list.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {

class LiveList::State : public std::enable_shared_from_this<State> {
 public:
  State(std::shared_ptr<Runtime> runtime, std::shared_ptr<sync::WatchedList> list)
      : runtime_(std::move(runtime)), list_(std::move(list)) {
    list_->on_change = [this] {
      // An observer may drop the last copy of the list. So may another thread, which then waits.
      const auto self = weak_from_this().lock();
      if (!self) return;
      step_observers_.call();
      observers_.call(list_->result.entries);
    };
  }
  ~State() { close(); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  template <typename Read>
  auto read(Read read) const {
    const Executor::Guard guard = runtime_->enter();
    if (runtime_->is_wiped()) list_->wipe();
    return read(*list_);
  }

  std::vector<ListEntry> entries() const {
    return read([](const sync::WatchedList& list) { return list.result.entries; });
  }

  Pending<Unit> set_limit(std::uint64_t limit) const {
    return ask<Unit>(runtime_, [&](auto done) {
      if (!list_->watching) return done(sync::closed_list_error());
      list_->set_limit(limit, [done](const Result<void>& resized) {
        resized.ok() ? done(Unit()) : done(resized.error());
      });
    });
  }

  Pending<Unit> forget() {
    return ask<Unit>(runtime_, [&](auto done) {
      close();
      list_->forget(unit(std::move(done)));
    });
  }

  Handle observe(Callback<void(const std::vector<ListEntry>&)> observer) {
    const Executor::Guard guard = runtime_->enter();
    return observers_.add(
        runtime_, [list = list_.get(), observer = std::move(observer)](const auto& entries) {
          if (list->watching) observer(entries);
        });
  }

  Handle observe_diff(Callback<void(const std::vector<EntryChange>&)> observer) {
    const Executor::Guard guard = runtime_->enter();
    struct Observer {
      Callback<void(const std::vector<EntryChange>&)> call;
      bool has_joined = false;
    };
    const auto its = std::make_shared<Observer>(Observer{std::move(observer)});
    // A change may come before the turn that is posted for the first call.
    const auto join = [list = list_.get()](Observer& joining) {
      if (std::exchange(joining.has_joined, true)) return false;
      if (list->watching) joining.call(list->additions());
      return true;
    };
    const auto ended = std::make_shared<bool>(false);
    runtime_->post([join, ended, weak = weak_from_this(), weak_observer = std::weak_ptr(its)] {
      const auto self = weak.lock();
      const auto joining = weak_observer.lock();
      if (self && joining && !*ended && !self->runtime_->abandoned())
        call_contained([&] { join(*joining); });
    });
    Handle observing = step_observers_.add(runtime_, [join, its, list = list_.get()] {
      if (!join(*its) && list->watching && !list->steps.empty()) its->call(list->steps);
    });
    return Handle([runtime = runtime_, ended, held = nest(std::move(observing))] {
      const Executor::Guard inside = runtime->enter();
      *ended = true;
      held->reset();
    });
  }

  void close() {
    const Executor::Guard guard = runtime_->enter();
    list_->watching.reset();
    list_->error = sync::closed_list_error();
  }

 private:
  const std::shared_ptr<Runtime> runtime_;
  const std::shared_ptr<sync::WatchedList> list_;
  Callbacks<> step_observers_;
  Callbacks<const std::vector<ListEntry>&> observers_;
};

std::vector<ListEntry> LiveList::entries() const { return state_->entries(); }

bool LiveList::more() const {
  return state_->read([](const sync::WatchedList& list) { return list.result.more; });
}

std::optional<std::uint64_t> LiveList::total() const {
  return state_->read([](const sync::WatchedList& list) { return list.result.total; });
}

bool LiveList::confirmed() const {
  return state_->read([](const sync::WatchedList& list) { return list.is_confirmed; });
}

bool LiveList::complete() const {
  return state_->read([](const sync::WatchedList& list) { return list.is_complete; });
}

std::size_t LiveList::kept() const {
  return state_->read([](const sync::WatchedList& list) { return list.kept; });
}

Pending<Unit> LiveList::forget() const { return state_->forget(); }

Pending<Unit> LiveList::set_limit(std::uint64_t limit) const { return state_->set_limit(limit); }

std::optional<Error> LiveList::error() const {
  return state_->read([](const sync::WatchedList& list) { return list.error; });
}

Handle LiveList::observe(Callback<void(const std::vector<ListEntry>&)> observer) const {
  return state_->observe(std::move(observer));
}

Handle LiveList::observe_diff(Callback<void(const std::vector<EntryChange>&)> observer) const {
  return state_->observe_diff(std::move(observer));
}

void LiveList::close() const { state_->close(); }

Pending<LiveList> Syncer::watch_list(const std::string& glob, const WatchListOptions& options) {
  return impl_->ask<LiveList>([&](auto done) {
    impl_->syncer->lists().open(
        glob, options,
        [done, runtime = impl_->runtime.get()](Result<std::shared_ptr<sync::WatchedList>> list) {
          if (!list.ok()) return done(list.error());
          done(LiveList(
              std::make_shared<LiveList::State>(runtime->shared_from_this(), *std::move(list))));
        });
  });
}

Pending<ListResult> Syncer::read_list(const std::string& glob, const WatchListOptions& options) {
  return impl_->ask<ListResult>(
      [&](auto done) { impl_->syncer->lists().read(glob, options, done); });
}

Pending<Unit> Syncer::forget_list(const std::string& glob, const WatchListOptions& options) {
  return impl_->ask<Unit>(
      [&](auto done) { impl_->syncer->lists().forget(glob, options, unit(std::move(done))); });
}

Handle follow_list(Syncer& syncer, const std::string& glob, const WatchListOptions& options,
                   std::function<void(const detail::ListState&)> observer) {
  const std::shared_ptr<Runtime> runtime = syncer.impl_->runtime;
  const Executor::Guard guard = runtime->enter();
  syncer.impl_->require_open();
  auto list = syncer.impl_->syncer->lists().follow(glob, options).take_or_throw();
  const auto show = [&shown = *list, has_begun = std::make_shared<bool>(false),
                     observer = std::move(observer)] {
    const auto steps = [&shown, is_first = !std::exchange(*has_begun, true)] {
      return is_first ? shown.additions() : shown.steps;
    };
    call_contained([&] {
      observer(
          {shown.result, shown.error, shown.is_confirmed, shown.is_complete, shown.kept, steps});
    });
  };
  list->on_change = unless_abandoned(*runtime, show);
  Handle wiping = syncer.impl_->wipes.add(runtime, [weak = std::weak_ptr(list)] {
    const auto shown = weak.lock();
    if (!shown) return;
    shown->wipe();
    shown->on_change();
  });
  return Handle([runtime, list = std::move(list), wiping = nest(std::move(wiping))]() mutable {
    const Executor::Guard ending = runtime->enter();
    wiping->reset();
    list.reset();
  });
}

}  // namespace syncline

#include "syncline/live_list.hpp"

#include <utility>

#include "syncline/syncer_impl.hpp"

namespace syncline {

class LiveList::State : public std::enable_shared_from_this<State> {
 public:
  State(std::shared_ptr<Runtime> runtime, std::shared_ptr<sync::WatchedList> list)
      : runtime_(std::move(runtime)), list_(std::move(list)) {
    list_->on_change = [this] {
      // An observer may drop the last copy of the list. So may another thread, which then waits.
      const auto self = weak_from_this().lock();
      if (self && !observers_.empty()) observers_.call(entries());
    };
  }
  ~State() { close(); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  template <typename Read>
  auto read(Read read) const {
    const Executor::Guard guard = runtime_->enter();
    return read(*list_);
  }

  std::vector<ListEntry> entries() const {
    return read([](const sync::WatchedList& list) {
      std::vector<ListEntry> entries;
      entries.reserve(list.entries.size());
      for (const auto& [url, entry] : list.entries) entries.push_back(entry);
      return entries;
    });
  }

  Handle observe(Callback<void(const std::vector<ListEntry>&)> observer) {
    const Executor::Guard guard = runtime_->enter();
    return observers_.add(
        runtime_, [list = list_.get(), observer = std::move(observer)](const auto& entries) {
          if (list->watching) observer(entries);
        });
  }

  void close() {
    const Executor::Guard guard = runtime_->enter();
    list_->watching.reset();
    list_->error = Error(Code::kUnavailable, "closed", "the list was closed");
  }

 private:
  const std::shared_ptr<Runtime> runtime_;
  const std::shared_ptr<sync::WatchedList> list_;
  Callbacks<const std::vector<ListEntry>&> observers_;
};

std::vector<ListEntry> LiveList::entries() const { return state_->entries(); }

bool LiveList::more() const {
  return state_->read([](const sync::WatchedList& list) { return list.more; });
}

std::optional<Error> LiveList::error() const {
  return state_->read([](const sync::WatchedList& list) { return list.error; });
}

Handle LiveList::observe(Callback<void(const std::vector<ListEntry>&)> observer) const {
  return state_->observe(std::move(observer));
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

}  // namespace syncline

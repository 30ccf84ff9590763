#include "room/eviction.hpp"

#include <utility>

#include "stored/memory/budget.hpp"

namespace syncline::room {
namespace {

/// Polls, because the other threads may end before this one.
void await_eviction(Executor& executor, const std::weak_ptr<void>& eviction, Handle& timer,
                    std::function<void()> next) {
  if (eviction.expired()) return next();
  timer = executor.after(kEvictionPoll,
                         [&executor, eviction, &timer, next = std::move(next)]() mutable {
                           const Handle fired = std::exchange(timer, {});
                           await_eviction(executor, eviction, timer, std::move(next));
                         });
}

}  // namespace

void after_eviction(const Ports& ports, std::string_view url, std::uint64_t bytes, Handle& timer,
                    std::function<void()> next) {
  if (ports.memory == nullptr) return next();
  await_eviction(ports.executor, ports.memory->evict_for(bytes, ports.tenant_of(url).get()), timer,
                 std::move(next));
}

}  // namespace syncline::room

#include "table/memory_watch.hpp"

#include <memory>
#include <utility>

#include "stored/memory/budget.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

MemoryWatch::MemoryWatch(const room::Ports& ports, UnloadIdle unload_idle) : ports_(ports) {
  if (ports.memory == nullptr) return;
  evictor_ = ports.memory->add_evictor(
      [&executor = ports.executor, unload = scope_.bind(std::move(unload_idle))](
          std::shared_ptr<void> round, std::shared_ptr<const stored::Tenant> tenant) {
        executor.post([unload, tenant = std::move(tenant), round = std::move(round)]() mutable {
          unload(tenant.get());
          round.reset();
        });
      });
}

Handle MemoryWatch::count_idle_room() const {
  return ports_.memory != nullptr ? ports_.memory->count_idle_room() : Handle();
}

void MemoryWatch::check_soon() {
  if (ports_.memory == nullptr) return;
  checks_again_ = static_cast<bool>(check_);
  if (checks_again_) return;
  check_ = ports_.executor.after(kMemoryCheckPause, [this] {
    const Handle fired = std::exchange(check_, {});
    check_ = run_job(
        ports_.workers, ports_.executor, [memory = ports_.memory] { memory->tidy(); },
        [this] {
          check_.reset();
          ports_.memory->evict_for(0);
          if (checks_again_) check_soon();
        });
  });
}

}  // namespace syncline::table

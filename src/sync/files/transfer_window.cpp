#include "sync/files/transfer_window.hpp"

#include <utility>

#include "sync/tuning.hpp"

namespace syncline::sync {

void TransferWindow::enter(std::size_t weight, Start start) {
  waiting_.push_back({weight, std::move(start)});
  admit_later();
}

void TransferWindow::admit_later() {
  if (waiting_.empty()) return;
  executor_.post([this, alive = scope_.watch()] {
    while (!alive.expired() && !waiting_.empty() && used_ + waiting_.front().weight <= limit_) {
      const Waiting next = waiting_.pop_front();
      next.start(occupy(next.weight));
    }
  });
}

std::shared_ptr<TransferWindow::Slot> TransferWindow::occupy(std::size_t weight) {
  used_ += weight;
  auto slot = std::make_shared<Slot>();
  slot->timer = executor_.after(tuning::kQuickPart, scope_.bind([this, own = slot.get()] {
    own->is_slow = true;
    limit_ = limits_.narrow;
  }));
  slot->release = Handle(scope_.bind([this, weight, own = slot.get()] {
    used_ -= weight;
    if (own->is_answered && !own->is_slow && 4 * weight >= limits_.narrow) limit_ = limits_.wide;
    admit_later();
  }));
  return slot;
}

}  // namespace syncline::sync

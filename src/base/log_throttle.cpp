#include "base/log_throttle.hpp"

#include <utility>

#include "base/log.hpp"

namespace syncline::log {

void Throttle::warning(std::string_view cause, std::string_view line) {
  if (causes_.empty()) period_ = executor_.after(kPeriod, [this] { end_period(); });
  if (causes_.size() >= kLinesMax || !causes_.emplace(cause).second) {
    ++omitted_;
    return;
  }
  log::warning(part_, line);
}

void Throttle::end_period() {
  causes_.clear();
  if (omitted_ == 0) return;
  log::warning(part_, "rejections not logged in the last minute: " +
                          std::to_string(std::exchange(omitted_, 0)));
}

}  // namespace syncline::log

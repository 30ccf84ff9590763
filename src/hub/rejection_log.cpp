#include "hub/rejection_log.hpp"

#include <utility>

#include "base/log.hpp"
#include "hub/responses.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {

void RejectionLog::add(const transport::Request& request, const Error& why) {
  if (causes_.empty())
    period_ = executor_.after(tuning::kRejectionLogPeriod, [this] { end_period(); });
  const std::string cause = printable(why.message(), 400);
  if (causes_.size() >= tuning::kRejectionLogLinesMax || !causes_.insert(cause).second) {
    ++omitted_;
    return;
  }
  log::warning("hub", "rejected " + printable(request.method + " " + request.path, 120) + " from " +
                          request.peer + ": " + cause);
}

void RejectionLog::end_period() {
  causes_.clear();
  if (omitted_ == 0) return;
  log::warning("hub", "rejected requests not logged in the last minute: " +
                          std::to_string(std::exchange(omitted_, 0)));
}

}  // namespace syncline::hub

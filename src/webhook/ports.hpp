// What the webhooks of one thread are built on, and what they report.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/executor.hpp"
#include "base/result.hpp"
#include "stored/event_outbox.hpp"

namespace syncline::webhook {

/// The outboxes of the objects.
class Outboxes {
 public:
  /// As table::RoomTable::edit_outbox(). An object that another hub owns has an empty outbox.
  virtual void edit(const std::string& url, const stored::OutboxEdit& change,
                    const std::function<void(Result<void>)>& done) = 0;

 protected:
  ~Outboxes() = default;
};

/// All must outlive the dispatcher.
struct Ports {
  Executor& executor;
  Clock& clock;
  Random& random;
  Outboxes& outboxes;
  /// Calls Dispatcher::pause() on the hub's other threads; may be null.
  std::function<void(stored::ReceiverId, Duration until)> share_pause = {};
};

/// The figures of one receiver on one thread.
struct Counters {
  std::string name = {};
  std::uint64_t deliveries = 0;
  std::uint64_t failures = 0;
  /// Objects with undelivered events.
  std::uint64_t backlog = 0;
};

}  // namespace syncline::webhook

// Dispatcher: turns the decisions of one thread's rooms into events for the configured receivers.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "webhook/sender.hpp"

namespace syncline::webhook {

/// Identity. Thread: its executor.
class Dispatcher final : public stored::EventRecorder {
 public:
  explicit Dispatcher(Ports ports) : ports_(ports) {}

  /// Replaces the receivers. One that keeps its id keeps its backlog. The events of a removed one
  /// stay in the outboxes.
  void configure(const std::vector<Receiver>& receivers, Outlet outlet);
  bool enabled() const { return !senders_.empty(); }

  bool record(const std::string& url, stored::EventKind kind, const std::string& author,
              stored::EventOutbox& outbox) override;

  /// Whether `outbox` has events for a receiver that does not have `url` in its backlog.
  bool misses(const std::string& url, const stored::EventOutbox& outbox) const;
  /// Adds `url` to the backlog of these receivers.
  void adopt(const std::string& url, const stored::EventOutbox& outbox) override;
  /// Starts no delivery to the receiver before `until`.
  void pause(stored::ReceiverId receiver, Duration until);

  /// One for each receiver.
  std::vector<Counters> counters() const;

 private:
  const Ports ports_;
  std::vector<std::unique_ptr<Sender>> senders_;
};

}  // namespace syncline::webhook

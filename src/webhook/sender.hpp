// Sender: delivers the events of one thread's objects to one receiver.
//
// A delivery has three steps: seal the object's oldest event and wait until that is durable, post
// it, and remove it from the outbox. A crash between any two steps repeats the same event.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/callback_scope.hpp"
#include "base/log_throttle.hpp"
#include "webhook/ports.hpp"
#include "webhook/request.hpp"
#include "webhook/schedule.hpp"

namespace syncline::webhook {

/// How requests leave.
struct Outlet {
  /// Must outlive the sender.
  transport::HttpClient* http = nullptr;
  HmacSha256 hmac = nullptr;
  /// Deliveries in progress at a time.
  std::size_t concurrency = kDeliveriesPerHub;
};

/// Identity; destroying it cancels its requests. Thread: its executor.
class Sender {
 public:
  /// REQUIRES: configure() is called next.
  explicit Sender(const Ports& ports) : ports_(ports), log_(ports.executor, "webhook") {}

  /// Also ends all back-off, since the operator may have fixed the cause.
  void configure(Receiver receiver, Outlet outlet);
  const Receiver& receiver() const { return receiver_; }

  /// Schedules an event that was added to the object's outbox. Calls no port but the clock and the
  /// timers.
  void add(const std::string& url, stored::EventKind kind);
  /// Schedules the events that an earlier owner left in the object's outbox.
  void adopt(const std::string& url);
  /// Starts no delivery before `until`.
  void pause(Duration until) { paused_until_ = std::max(paused_until_, until); }
  bool knows(const std::string& url) const { return schedule_.contains(url); }
  Counters counters() const { return {receiver_.name, deliveries_, failures_, schedule_.size()}; }

 private:
  struct Delivery {
    std::optional<stored::OutboxEvent> event;
    Handle request;
  };
  using Step = void (Sender::*)(const std::string& url);

  bool has_capacity() const { return active_.size() < outlet_.concurrency; }
  /// Retries get at most half of the capacity, so that they cannot keep healthy objects waiting.
  bool has_retry_capacity() const;
  void set_timer();
  void start_due();
  /// Edits the object's outbox, then goes on with `next`, or retries the delivery later.
  void edit_outbox(const std::string& url, const stored::OutboxEdit& edit, Step next);

  void seal(const std::string& url);
  void post(const std::string& url);
  void on_response(const std::string& url, const Result<transport::Response>& response);
  void remove_event(const std::string& url);
  void finish(const std::string& url);
  void retry(const std::string& url);

  /// Pauses the receiver if it asks for that, and its retries if it seems to be down.
  void slow_down(const std::string& url, const Result<transport::Response>& response);
  Duration back_off(unsigned failures, Duration most);

  const Ports ports_;
  log::Throttle log_;
  Receiver receiver_;
  Outlet outlet_;
  Schedule schedule_;
  std::unordered_map<std::string, Delivery> active_;
  /// Since the last success: the objects that began to fail, and the pauses that followed.
  unsigned failed_objects_ = 0;
  unsigned pauses_ = 0;
  Duration retries_from_{0};
  /// What the receiver has asked for.
  Duration paused_until_{0};
  Handle timer_;
  Duration timer_at_{0};
  std::uint64_t deliveries_ = 0;
  std::uint64_t failures_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::webhook

// QuotaGate: applies the quotas of identities and tenants to what one session sends to rooms.
//
// A request over the limit is refused with 429, since its caller waits for an answer. An update is
// never refused: Yjs clients cannot send it again, and released sync-api clients would undo it. It
// waits here instead, followed by the later messages for the same object. The parts of uploads
// wait in a queue of their own, so that they hold up nothing else.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/fifo.hpp"
#include "host/intake.hpp"
#include "host/quotas.hpp"
#include "host/session.hpp"

namespace syncline::host {

/// Identity. Thread: the session's executor.
class QuotaGate {
 public:
  /// `notify` tells the client that its updates wait. The references must outlive the gate.
  QuotaGate(const SessionPorts& ports, Intake& intake, std::function<void(const Error&)> notify)
      : ports_(ports), intake_(intake), notify_(std::move(notify)) {}

  /// Sends `message` on the bus, now or later, or refuses it.
  void send(bus::Message message);
  /// Whether the next update with content also counts as a create.
  void set_creating(bool creating) { creating_ = creating; }
  /// Keeps the result of Quotas::connect() until the session ends.
  void keep(Handle connection) { connection_ = std::move(connection); }

  /// Tells the client why its work waits, unless it was told recently.
  void notify(const Error& error, const char* consequence);

  /// For a connection that has ended and whose client may not return: sends all waiting messages.
  void flush();
  /// For one whose client resends unacknowledged updates: returns them instead.
  std::vector<bus::Message> abandon();

 private:
  struct Held {
    bus::Message message;
    Cost cost;
  };
  /// Exists only while messages wait.
  struct Queue {
    Fifo<Held> messages;
    /// The number of messages for each object.
    std::map<bus::Address, std::size_t> objects;
    std::size_t bytes = 0;
    Handle timer;
  };

  /// Exists only while parts wait. The `finish` of an upload waits behind its parts.
  struct Parts {
    std::list<bus::Message> messages;
    std::size_t bytes = 0;
    Handle timer;
  };

  Cost cost_of(const bus::Body& body);
  std::optional<QuotaExceeded> spend(const bus::Message& message, const Cost& cost);
  std::optional<QuotaExceeded> spend_upload(const bus::Message& part);
  void push(Held held);
  Held pop();
  void wait(const QuotaExceeded& exceeded);
  void release_due();
  void send_part(bus::Message message);
  /// Sends the parts that the quota allows, and waits for the next.
  void release_parts();
  /// Whether `message` is a part, or has to stay behind one.
  bool goes_with_parts(const bus::Message& message) const;
  /// Rejects the waiting parts of the uploads that `message` aborts, if it is an `abort`.
  void drop_aborted_parts(const bus::Message& message);
  void count(const QuotaExceeded& exceeded);
  void throttle();

  const SessionPorts& ports_;
  Intake& intake_;
  const std::function<void(const Error&)> notify_;
  std::unique_ptr<Queue> queue_;
  std::unique_ptr<Parts> parts_;
  Handle connection_;
  Duration notify_from_{0};
  bool creating_ = false;
};

}  // namespace syncline::host

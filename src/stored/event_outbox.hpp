// EventOutbox: the webhook events of one object that have not been delivered yet.
//
// The outbox is part of the object's metadata, so an event is stored in the same append as the
// decision that caused it. See docs/internals/decisions/0068-webhook-outbox.md.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/executor.hpp"
#include "encoding/lib0.hpp"

namespace syncline::stored {

/// The values are stored.
enum class EventKind : std::uint8_t { kCreated = 0, kChanged = 1, kDeleted = 2 };

/// Identifies a receiver across restarts and hubs. Below 2^53.
using ReceiverId = std::uint64_t;

struct OutboxEvent {
  ReceiverId receiver = 0;
  EventKind kind = EventKind::kChanged;
  /// Empty while the event is open. An event with an id is sealed: it never changes again.
  std::string id = {};
  /// Of the newest decision that the event covers.
  std::int64_t time_ms = 0;
  /// At most kEventAuthors.
  std::vector<std::string> authors = {};

  /// Whether further changes are merged into it. Only a receiver's newest event can be open.
  bool open() const { return id.empty(); }

  friend bool operator==(const OutboxEvent&, const OutboxEvent&) = default;
};

/// Value type. Each method that returns a bool returns whether the outbox must be stored again.
class EventOutbox {
 public:
  /// Of all receivers, oldest first.
  const std::vector<OutboxEvent>& events() const { return events_; }
  bool empty() const { return events_.empty(); }
  /// The oldest event for `receiver`, or null.
  const OutboxEvent* front(ReceiverId receiver) const;

  /// Adds an event, or merges a change into the open one. A later time alone is not worth storing:
  /// see extend_to().
  bool add(ReceiverId receiver, EventKind kind, const std::string& author, std::int64_t time_ms,
           Random& random);
  bool seal_front(ReceiverId receiver, Random& random);
  bool remove(const std::string& id);
  void rename(const std::string& from, const std::string& to);
  /// After a load: gives the open events the time of the log's newest update.
  void extend_to(std::int64_t time_ms);

  void write(encoding::Writer& writer) const;
  /// Fails the reader on malformed input.
  static EventOutbox read(encoding::Reader& reader);

  friend bool operator==(const EventOutbox&, const EventOutbox&) = default;

 private:
  std::vector<OutboxEvent> events_;
};

/// Returns whether it changed the outbox.
using OutboxEdit = std::function<bool(EventOutbox&)>;

/// Decides who is notified of a decision. Thread: the rooms' executor.
class EventRecorder {
 public:
  /// Called before the decision is appended; must not call the room. Returns whether `outbox` has
  /// to be stored with the decision.
  virtual bool record(const std::string& url, EventKind kind, const std::string& author,
                      EventOutbox& outbox) = 0;
  /// Called for each object that is loaded, since its former owner may have left events.
  virtual void adopt(const std::string& url, const EventOutbox& outbox) = 0;

 protected:
  ~EventRecorder() = default;
};

}  // namespace syncline::stored

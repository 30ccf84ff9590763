// Schedule: the objects that have events for one receiver, and when each is due.
//
// It has one entry per object, whatever happens to the object. The caller passes the time in.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "stored/event_outbox.hpp"

namespace syncline::webhook {

/// An object waits for its time, is ready, or has been taken for a delivery. Not copyable.
class Schedule {
 public:
  Schedule() = default;
  Schedule(const Schedule&) = delete;
  Schedule& operator=(const Schedule&) = delete;

  std::size_t size() const { return items_.size(); }
  bool contains(const std::string& url) const { return items_.contains(url); }

  /// A change is due `debounce` after the last one, but at most `max_wait` after the first.
  void set_debounce(Duration debounce, Duration max_wait);
  void add_change(const std::string& url, Duration now);
  /// Adds an event that is due at once.
  void add_sealed(const std::string& url);
  /// Ends all waits for a retry.
  void retry_now();

  /// Whether objects whose last attempt failed are included.
  enum class Retries { kNo, kYes };
  /// When take() may next return an object; nullopt if it never would.
  std::optional<Duration> next_due(Retries retries) const;
  /// Takes an object that is due. Objects that have failed less often come first, so that events
  /// which a receiver always rejects do not delay the others.
  std::optional<std::string> take(Duration now, Retries retries);

  // Each of these REQUIRES that the object is taken.
  unsigned failures(const std::string& url) const { return items_.at(url).failures; }
  /// The open event was sealed, so the next change starts a new wait.
  void sealed(const std::string& url) { items_.at(url).changes.reset(); }
  /// Tells what the object's outbox has next; null for nothing.
  void set_next(const std::string& url, const stored::OutboxEvent* next);
  /// Schedules the object's next event, or forgets the object.
  void finish(const std::string& url);
  void retry(const std::string& url, Duration at);

 private:
  struct Changes {
    Duration first;
    Duration last;
  };
  using WaitKey = std::pair<Duration, std::uint64_t>;
  struct Item {
    /// Those of the open event.
    std::optional<Changes> changes;
    /// An event needs no debouncing.
    bool urgent = false;
    unsigned failures = 0;
    Duration retry_at{0};
    /// Set while it is in `waiting_`. Later changes do not move it: take() looks again.
    std::optional<WaitKey> waits;
  };
  using Entry = std::pair<const std::string, Item>;

  bool has_ready(Retries retries) const;
  Duration due(const Item& item) const;
  void enqueue(Entry& entry);

  Duration debounce_{0};
  Duration max_wait_{0};
  std::unordered_map<std::string, Item> items_;
  std::map<WaitKey, Entry*> waiting_;
  /// By failures, then by arrival.
  std::map<std::pair<unsigned, std::uint64_t>, Entry*> ready_;
  std::uint64_t arrivals_ = 0;
};

}  // namespace syncline::webhook

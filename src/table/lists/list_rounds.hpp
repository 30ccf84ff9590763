// ListRounds: what plain lists and queries share. It decides when a list reads again, and sends
// the caller what differs.
//
// A list works in rounds. A round reads the objects that may have changed, fills the page, and
// publishes it. All its requests are the caller's, so they pass the same gates as the caller's own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "bus/list_hashes.hpp"
#include "room/ports.hpp"
#include "table/lists/audience.hpp"
#include "table/lists/list_space.hpp"

namespace syncline::table {

/// The memory that all lists of one session take.
struct SessionBytes {
  std::size_t entries = 0;
  std::size_t rankings = 0;
};

/// Whether a failed read says that the caller's lists do not have the object.
bool means_unlisted(const Error& error);
/// Whether it may succeed later.
bool may_pass(const Error& error);

/// Identity. Thread: the executor of its ports.
class ListRounds {
 public:
  using OnReply = std::function<void(Result<bus::Body>)>;
  struct Hooks {
    /// Sends a request, whose `from` and request ID it fills in. Calls back in a later turn.
    std::function<void(bus::Message request, OnReply on_reply)> ask;
    /// Destroys the list. The caller is told the error, if there is one.
    std::function<void(const Result<void>&)> on_ended;
    std::shared_ptr<SessionBytes> session_bytes;
    /// Must outlive the list.
    ListSpace& space;
  };

  /// `watch` has a valid WatchList with a canonical glob. `ports` must outlive the list. The first
  /// round starts in a later turn.
  ListRounds(const room::Ports& ports, bus::Message watch, Hooks hooks);
  virtual ~ListRounds() = default;
  ListRounds(const ListRounds&) = delete;
  ListRounds& operator=(const ListRounds&) = delete;

  const bus::WatchList& request() const { return std::get<bus::WatchList>(watch_.body); }
  ListCaller caller() const { return {watch_.identity, watch_.token.get(), ports_.policy}; }
  const std::shared_ptr<SessionBytes>& session_bytes() const { return hooks_.session_bytes; }

  /// The object at `url` may have changed. Without a URL, any may have.
  void touch(const std::string& url);
  /// Reads the page again at each full minute, from now on.
  void watch_clock();
  /// No round starts while the caller's connection is congested.
  void set_congested(bool congested);
  /// Sends each entry's hash, and leaves out of the first answer the buckets that the caller has.
  /// REQUIRES: no round has started.
  void compare_with(bus::BucketSums have) { have_ = std::move(have); }
  /// The next round has the limit of `resize`, and answers it. Error: kTooFast.
  Result<void> resize(const bus::WatchList& resize);
  /// Tells the caller why the list ends. If it has closed the list itself, only pending requests
  /// are answered.
  void end(const Error& why, bool was_closed) const;

  /// Sends a request as the caller. `on_reply` is dropped with the list.
  void ask(bus::Address to, bus::Body body, OnReply on_reply);
  /// A message with the caller's identity and token.
  const bus::Message& watch() const { return watch_; }

 protected:
  /// If `is_all`, anything may have changed. The round ends with finish_round() or stop().
  virtual void start_round(std::set<std::string> touched, bool is_all) = 0;
  /// The next round starts after `pause` at the earliest, unless it is for a resize.
  void finish_round(Duration pause);
  /// Destroys this list.
  void stop(const Result<void>& why) const;

  std::size_t limit() const { return limit_; }
  bool is_answered() const { return is_answered_; }
  ListSpace& space() const { return hooks_.space; }
  /// Encodes an entry, and counts it while it is kept. One that does not fit the connection's limit
  /// becomes an error. If it does not fit the memory, the list publishes no more and soon stops.
  SharedBytes keep(const std::string& url, Value about);
  /// What the caller has.
  const std::map<std::string, SharedBytes>& sent() const { return sent_; }
  /// Adds an entry to the next message, unless the caller has it. Null removes it.
  void show(const std::string& url, const SharedBytes& about);
  /// Sends that message, unless nothing differs. `total` is null if it is not counted.
  void publish(bool more, const Value& total = {});

 private:
  void wake();
  /// Stops the list in a later turn, unless `taken` is ok.
  bool check_memory(const Result<void>& taken);
  /// Adds the hashes to `change`, whose summary is an object.
  void add_hashes(bus::ListChanged& change);
  void send(bus::Body body) const;

  const room::Ports& ports_;
  const bus::Message watch_;
  const Hooks hooks_;

  ListBytes own_bytes_{hooks_.space};
  std::optional<Error> lack_of_memory_;

  std::size_t limit_;
  std::map<std::string, SharedBytes> sent_;
  bool sent_more_ = false;
  Value sent_total_;
  bus::ListChanged change_;
  /// Set if the caller wants hashes. It has no buckets after the first answer.
  std::optional<bus::BucketSums> have_;
  bool is_answered_ = false;
  /// The requests that the next message answers.
  std::vector<bus::RequestId> unanswered_;

  // For the next round.
  std::set<std::string> touched_;
  ListBytes touched_bytes_{hooks_.space};
  bool all_touched_ = true;
  std::vector<bus::RequestId> resizes_;
  std::size_t next_limit_;

  bool is_in_round_ = false;
  bool is_congested_ = false;
  Handle pause_;
  Handle next_minute_;
  CallbackScope scope_;
};

}  // namespace syncline::table

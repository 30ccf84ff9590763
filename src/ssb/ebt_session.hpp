// The replication stream to one neighbour: what it is known to have, and what to send it next.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>

#include "ssb/clock_summary.hpp"
#include "ssb/ebt.hpp"

namespace syncline::ssb {

struct LogLength {
  Sequence held = 0;      ///< accepted by the store
  Sequence readable = 0;  ///< durable, and so at most `held`
};
/// Entries are never erased, so their ids and lengths can be referred to.
using LogLengths = std::map<LogId, LogLength, std::less<>>;

/// The state of one log between this peer and one neighbour.
struct Link {
  /// The length of the neighbour's copy. Empty if it is unknown or the log was declined.
  std::optional<Sequence> remote;
  /// The length of our copy, as far as the neighbour knows.
  std::optional<Sequence> told;

  // Sending.
  Sequence sent = 0;
  bool pushing = false;   ///< the neighbour asked for the entries after `sent`
  bool queued = false;    ///< in the queue of logs to push
  bool declined = false;  ///< the neighbour does not replicate the log

  // Receiving.
  bool pulling = false;       ///< the neighbour is our source
  bool rejected = false;      ///< the store did not accept its entries
  bool stalled = false;       ///< it announced entries and did not deliver them
  bool replaced = false;      ///< it was the source and fell behind
  bool gap_expected = false;  ///< entries that we cannot use may still be under way
};

/// Only flush() and on_summary() send. Thread: the node's executor.
class EbtSession {
 public:
  /// Shared by the sessions of one Ebt.
  struct Context {
    Node& node;
    Logs& logs;
    const EbtFormat& format;
    const LogLengths& lengths;
    EbtCounters& counters;
  };

  EbtSession(const Context& context, Connection& connection, std::unique_ptr<Channel> channel,
             bool opened_here);

  Connection& connection() const { return connection_; }
  const PublicKey& peer() const { return connection_.peer(); }
  bool opened_here() const { return opened_here_; }

  Link* find(const LogId& log);
  /// Finds or adds the link. Null if the neighbour has named too many unknown logs.
  Link* link(const LogId& log);
  std::map<LogId, Link, std::less<>>& links() { return links_; }

  void on_notes(const Notes& notes);
  /// Error: kMalformed, after too many rounds.
  Result<void> on_summary(const Summary& summary);

  /// Pushes or announces the log's new entries, if the neighbour lacks them and may have them.
  void offer(const LogId& log);
  /// Sends a note with our length and Link::pulling, whether or not the neighbour knows them.
  void restate(const LogId& log) { restated_.insert(log); }
  /// Sends what is due, as far as the connection takes it.
  void flush();

  /// Counts one kStallPeriod, and silent_periods() those in a row in which little arrived.
  void count_period();
  int silent_periods() const { return silent_periods_; }

 private:
  bool compact() const { return context_.format.traits().compact; }
  bool open();
  ClockSummary summarize() const;
  bool needs_note(const LogId& log);
  void add_note(const LogId& log, Notes& notes);
  void send_first_notes();
  void send_delayed_notes();
  void send_notes(Notes notes);
  void push();
  bool push_batch(const LogId& log, Link& state);
  void send(const EbtMessage& message);

  const Context context_;
  Connection& connection_;
  const std::unique_ptr<Channel> channel_;
  const bool opened_here_;
  bool open_ = false;
  bool notes_received_ = false;
  unsigned summaries_received_ = 0;

  std::map<LogId, Link, std::less<>> links_;
  std::set<LogId> restated_;
  /// The logs offered since the last flush, and those whose note waits for `delay_`.
  std::set<LogId> offered_;
  std::set<LogId> delayed_;
  Handle delay_;
  std::deque<LogId> to_push_;

  std::uint64_t bytes_at_period_ = 0;
  int silent_periods_ = 0;
};

}  // namespace syncline::ssb

// ListPage: keeps one live list current, and sends its caller what differs.
//
// It works in rounds. A round reads the objects that may have changed, fills the page from the
// directory, and sends the difference. All its requests are the caller's, so they pass the same
// gates as the caller's own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"
#include "table/lists/audience.hpp"

namespace syncline::table {

/// Identity. Thread: the executor of its ports.
class ListPage {
 public:
  using OnReply = std::function<void(Result<bus::Body>)>;
  struct Hooks {
    /// Sends a request, whose `from` and request ID it fills in. Calls back in a later turn.
    std::function<void(bus::Message request, OnReply on_reply)> ask;
    /// The list has failed before its first answer, and must be ended.
    std::function<void(const Error&)> on_failed;
    /// The bytes of the entries of all lists of the caller's session.
    std::shared_ptr<std::size_t> session_bytes;
  };

  /// `watch` has a valid WatchList with a canonical glob. `ports` must outlive the page. The first
  /// round starts in a later turn.
  ListPage(const room::Ports& ports, bus::Message watch, Hooks hooks);

  /// The object at `url` may have changed. Without a URL, any may have.
  void touch(const std::string& url);
  /// Reads the page again at each full minute, from now on.
  void watch_clock();
  ListCaller caller() const { return {watch_.identity, watch_.token.get(), ports_.policy}; }
  const std::shared_ptr<std::size_t>& session_bytes() const { return hooks_.session_bytes; }
  /// No round starts while the caller's connection is congested.
  void set_congested(bool congested);
  /// Tells the caller why the list ends. If it has closed the list itself, only a pending request
  /// is answered.
  void end(const Error& why, bool was_closed) const;

 private:
  const bus::WatchList& query() const { return std::get<bus::WatchList>(watch_.body); }
  bool covers(const std::string& url) const { return is_complete_ || url <= known_upto_; }
  void ask(bus::Address to, bus::Body body, OnReply on_reply);

  /// Encodes an entry, and counts it while it is kept. One that does not fit becomes an error.
  SharedBytes keep(const Value& about) const;

  void wake();
  void start_round();
  void continue_round();
  void finish_round();
  void read_entry(const std::string& url);
  void entry_read(const std::string& url, const Result<bus::Body>& reply);
  void list_more();
  void listed(std::uint64_t wanted, Result<bus::Body> reply);
  void publish();

  const room::Ports& ports_;
  const bus::Message watch_;
  const Hooks hooks_;

  /// The objects that the caller may read, up to `known_upto_` or, if `is_complete_`, to the end.
  /// It has at most one more than the limit, which shows that more follow.
  std::map<std::string, SharedBytes> entries_;
  std::string known_upto_;
  bool is_complete_ = false;
  /// What the caller has.
  std::map<std::string, SharedBytes> sent_;
  bool sent_more_ = false;
  bool is_answered_ = false;

  /// For the next round.
  std::set<std::string> touched_;
  bool all_touched_ = true;
  /// What this round has yet to read, and its open requests.
  std::set<std::string> due_;
  std::size_t open_ = 0;
  bool has_failed_ = false;
  /// A round, or the pause after it, is in progress.
  bool is_busy_ = false;
  bool is_congested_ = false;
  Handle pause_;
  Handle next_minute_;
  CallbackScope scope_;
};

}  // namespace syncline::table

// Commands: what local programs ask of the peer itself, as methods of the address kCommandUrl.
// docs/reference/entries.md lists the methods with their parameters and results.
#pragma once

#include <functional>
#include <list>
#include <string>

#include "peer/parts.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Commands {
 public:
  /// The parts must outlive it.
  explicit Commands(const Parts& parts) : peer_(parts) {}

  /// `done` may run before the call returns.
  void execute(const std::string& method, const Value& parameters, const Done<Value>& done);

 private:
  Result<std::string> url_in(const Value& parameters) const;
  /// Errors: kMalformed, kNotFound, kUnavailable.
  Result<Object*> object_in(const Value& parameters) const;
  /// The same, but kDenied for an object of another founder that is not here.
  Result<Object*> owned_object_in(const Value& parameters) const;

  // The methods. If one returns an error, it does not call `done`.
  Result<void> status(const Value& parameters, const Done<Value>& done);
  Result<void> invite(const Value& parameters, const Done<Value>& done);
  Result<void> issue_ticket(const Value& parameters, const Done<Value>& done);
  Result<void> list_tickets(const Value& parameters, const Done<Value>& done);
  Result<void> cancel_ticket(const Value& parameters, const Done<Value>& done);
  Result<void> join(const Value& parameters, const Done<Value>& done);
  Result<void> found(const Value& parameters, const Done<Value>& done);
  Result<void> recover(const Value& parameters, const Done<Value>& done);
  Result<void> shared_url(const Value& parameters, const Done<Value>& done);
  Result<void> drop_copy(const Value& parameters, const Done<Value>& done);
  Result<void> wait(const Value& parameters, const Done<Value>& done);
  Result<void> wait_received(const Value& parameters, const Done<Value>& done);
  Result<void> rejected(const Value& parameters, const Done<Value>& done);
  Result<void> lost(const Value& parameters, const Done<Value>& done);
  Result<void> export_copy(const Value& parameters, const Done<Value>& done);
  Result<void> publish(const Value& parameters, const Done<Value>& done);
  Result<void> read_feed(const Value& parameters, const Done<Value>& done);
  Result<void> reset_feed(const Value& parameters, const Done<Value>& done);

  /// Waits for the relays that are still connecting, so that the ticket names them.
  Result<void> issue_when_connected(const Value& parameters, Duration started,
                                    const Done<Value>& done);
  /// Adds what is known of the cause to the timeout of a wait for receipts.
  Error explain_unsent(const Object& object, const Error& timeout) const;
  /// Error: kConflict "unsent_edits".
  Result<void> check_all_sent(const Object& object) const;
  void discard_copy(Object& object, bool is_forced, const Done<>& done);
  void fetch_joined(const std::string& url, const Done<>& done);
  void remember(const Ticket& ticket, const Joiner::Route& route);
  Result<void> join_pub(const std::string& text, const Done<Value>& done);
  /// Waits for the pubs to send the newer messages of the own feed.
  void publish_when_current(const Value& content, Duration started, const Done<Value>& done);
  /// Runs `retry` after a short pause.
  void retry_later(std::function<void()> retry);

  const Parts& peer_;
  /// The handles of the commands in progress.
  std::list<Handle> pending_;
};

}  // namespace syncline::peer

// Commands: what local programs ask of the peer itself, as methods of the address kCommandUrl.
// docs/guides/peers.md lists the methods with their parameters and results.
#pragma once

#include <list>
#include <optional>
#include <string>
#include <vector>

#include "peer/feed_carrier.hpp"
#include "peer/fetcher.hpp"
#include "peer/ticket_office.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Commands {
 public:
  /// All must outlive the commands.
  struct Parts {
    Context& context;
    Objects& objects;
    Settings& settings;
    ssb::Node& node;
    ssb::Classic& classic;
    Links& links;
    Dialer& dialer;
    FeedCarrier& carrier;
    Fetcher& fetcher;
    TicketOffice& tickets;
    /// The addresses at which other peers can reach this one.
    const std::vector<ssb::Address>& addresses;
  };

  explicit Commands(Parts parts) : peer_(parts) {}

  /// `done` may run before the call returns.
  void execute(const std::string& method, const Value& parameters, const Done<Value>& done);
  Value status() const;

 private:
  Result<Object*> owned_object(const Value& parameters) const;
  // If these return an error, they do not call `done`.
  Result<void> invite(const Value& parameters, const Done<Value>& done);
  Result<void> issue_ticket(const Value& parameters, const Done<Value>& done);
  Result<void> join(const Value& parameters, const Done<Value>& done);
  Result<void> join_pub(const std::string& text, const Done<Value>& done);
  Result<void> read_feed(const Value& parameters, const Done<Value>& done);
  /// Waits until `deadline` for a pub to send the newer messages of the own feed.
  void publish(const Value& content, Duration deadline, const Done<Value>& done);

  const Parts peer_;
  /// The handles of the commands in progress.
  std::list<Handle> pending_;
};

}  // namespace syncline::peer

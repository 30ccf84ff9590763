// SubdocumentGrants: asks the application's backend about the subdocuments that a message adds.
//
// A room accepts a new subdocument only if its author may write the subdocument's room. So the
// message waits, with all later ones to the same object, until the backend has answered.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "bus/bus.hpp"
#include "host/authorization_backend.hpp"

namespace syncline::host {

/// Identity. Thread: the executor of its bus.
class SubdocumentGrants {
 public:
  /// The references must outlive it.
  SubdocumentGrants(bus::Bus& bus, AuthorizationBackend& backend) : bus_(bus), backend_(backend) {}

  /// Returns true if it has taken the message. REQUIRES: the message has a token.
  bool hold(bus::Message& message);
  /// Returns true, once, while it sends a message that it has held.
  bool take_release() { return std::exchange(releasing_, false); }

 private:
  /// A sender's address, and an object's URL.
  using Key = std::pair<bus::Address, std::string>;
  struct Held {
    bus::Message message;
    /// The rooms that the backend has yet to answer for.
    std::vector<std::string> rooms;
  };

  void advance(const Key& key);
  void renew_token(bus::Message update);
  void fail(bus::Message message, const Error& error);
  void release(bus::Message message);

  bus::Bus& bus_;
  AuthorizationBackend& backend_;
  std::map<Key, std::deque<Held>> held_;
  bool releasing_ = false;
};

}  // namespace syncline::host

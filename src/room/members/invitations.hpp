// Invitations: who was asked to come to an object, or to own it, and has not answered yet; who
// asked, and has not heard of the no; and which sessions would like to know.
//
// What is durable is in the objects' heads; this is the index over them that a hello is answered
// from.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "bus/message.hpp"

namespace syncline::stored {
struct Head;
}

namespace syncline::room {

/// What somebody is asked, or answered, as they are told.
using Notice = std::variant<bus::Invitation, bus::Offer, bus::Declined>;

/// In place of an identity: a notice for all sessions. On a peer, they all act as that peer.
inline constexpr std::string_view kEverySession = "*";

/// The notice as a message.
bus::Body body_of(const Notice& notice);
/// The object it is about.
const std::string& url_of(const Notice& notice);
/// The notices that `head` records, each with the identity that it is for.
std::vector<std::pair<std::string, Notice>> notices_of(const stored::Head& head);

/// Value type.
class Invitations {
 public:
  /// A session is there for an identity, until it ends.
  void session_began(const bus::Message& hello);
  void session_ended(const bus::Message& farewell);
  /// Those for which the object exists.
  std::vector<bus::Address> sessions_of(const std::string& identity, const std::string& url) const;

  /// Returns whether the notice is new.
  bool add(const std::string& identity, const Notice& notice);
  /// It was answered, taken back, or taken note of.
  void remove(const std::string& identity, const Notice& notice);

  /// Without the offers that have ended, and at most kNoticesOfOne from each identity.
  std::vector<Notice> waiting_for(const std::string& identity, std::int64_t now_ms) const;

 private:
  using Key = std::tuple<std::string, std::size_t, std::string>;
  static Key key(const Notice& notice);

  /// By identity; with their tokens.
  std::map<std::string, std::map<bus::Address, std::shared_ptr<const access::Token>>> sessions_;
  /// By identity, then object, kind of notice, and whose no it is.
  std::map<std::string, std::map<Key, Notice>> waiting_;
};

}  // namespace syncline::room

// HocuspocusSocket: the host's side of one connection of Hocuspocus' provider, versions 2 to 4.
//
// It carries many documents. Each becomes a YSession of its own, as if it had come over `/y/ROOM`;
// here its frames get the document's name in front, and what Hocuspocus says beside y-protocols:
//
//     NAME 02 00 <token> 02 01 <reason> denied, 02 02 <scope> authenticated
//     NAME 05 <text>     to the document's other clients
//     NAME 07 <reason>   the document ends, the connection does not
//     NAME 08 00|01      an update was refused, or taken and stored
//     09, 0a             ping and pong
//
// Providers may send frames ahead of their token, and version 2 sends no token if it has none. A
// document therefore opens with its first sync frame if the connection's own credentials suffice.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "host/session.hpp"
#include "host/y_session.hpp"

namespace syncline::host {

class HocuspocusSocket final : public Session, private transport::ConnectionEvents {
 public:
  /// Opens a session for a document; null where it was refused, and its connection closed.
  using Open = std::function<YSession*(std::unique_ptr<transport::Connection>, YRequest)>;

  /// `outside`: what is known of the other side before it shows a token.
  HocuspocusSocket(const SessionPorts& ports, access::Claim outside,
                   std::unique_ptr<transport::Connection> connection, Open open,
                   std::function<void()> on_ended);
  ~HocuspocusSocket() override;

  void close(std::uint16_t code, const std::string& reason) override;
  /// Nobody: each document has a token of its own.
  const access::Verified& who() const override;

 private:
  struct Document;
  class Line;
  /// A document that the host has closed or denied.
  struct Closed {
    /// The frame that told the client, and when it was last sent.
    Bytes notice;
    Duration told{0};
  };

  void on_message(ByteView message) override;
  void on_part() override;
  void on_drained() override;
  void on_closed(const transport::Close& close) override;

  /// Calls take_token(), after pausing the connection if the token's key has to be fetched.
  void wait_for_key(const std::string& name, const std::string& token);
  void take_token(const std::string& name, std::string token);
  void take_close(const std::string& name);
  void take_unopened(const std::string& name, ByteView frame);
  void take_closed(const std::string& name, Closed& closed, ByteView frame);
  /// `sent_token`: the client sent an Auth frame for the document.
  void open(const std::string& name, std::string token, bool sent_token);
  std::vector<Bytes> take_waiting(const std::string& name);
  void deny_waiting();
  void deny(const std::string& name, const std::string& why);
  /// Sends `notice`, which ends a document, and remembers it for later frames.
  void tell_closed(const std::string& name, Bytes notice);
  /// Sends a frame that no session accounts for; sessions watch their own congestion.
  void answer(const std::string& name, ByteView frame);
  void send(const Bytes& message);
  void log_rejection(const std::string& name, const std::string& what);
  /// A session ends its document.
  void end(const Document& document, std::uint16_t code, const std::string& reason);

  const SessionPorts& ports_;
  const access::Claim outside_;
  const Open open_;
  const std::function<void()> on_ended_;
  std::unique_ptr<transport::Connection> connection_;
  std::map<std::string, std::shared_ptr<Document>> documents_;
  std::map<std::string, Closed> closed_;
  /// Frames of documents whose token has not come yet.
  std::map<std::string, std::vector<Bytes>> waiting_;
  std::size_t waiting_bytes_ = 0;
  Handle waiting_timer_;
  Handle key_wait_;
  /// The number of documents that have paused the connection.
  std::size_t pauses_ = 0;
  std::size_t answered_bytes_ = 0;  ///< since the connection drained
  bool let_in_ = false;             ///< somebody was
  bool denied_ = false;             ///< and somebody was not, before
  /// Runs until somebody is let in.
  Handle first_timer_;
};

}  // namespace syncline::host

// The socket calls that differ between systems. Child processes do not inherit these sockets,
// which Asio's own calls do not ensure.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <functional>

namespace syncline::adapters {

using NativeSocket = boost::asio::detail::socket_type;

NativeSocket open_native_socket(int family, int type, int protocol,
                                boost::system::error_code& error);
void close_native_socket(NativeSocket socket);

/// `socket` may be an acceptor.
template <typename Socket, typename Protocol>
boost::system::error_code open_socket(Socket& socket, const Protocol& protocol) {
  boost::system::error_code error;
  const NativeSocket native =
      open_native_socket(protocol.family(), protocol.type(), protocol.protocol(), error);
  if (error) return error;
  socket.assign(protocol, native, error);
  if (error) close_native_socket(native);
  return error;
}

/// Lets `acceptor` bind a port that the closed connections of an earlier process still use, but not
/// one that another process listens on.
boost::system::error_code allow_restart(boost::asio::ip::tcp::acceptor& acceptor);

/// Calls `ready` when accept_socket() with the same `next` has a result. REQUIRES: `next` is
/// closed, and is not used until then.
void await_connection(boost::asio::ip::tcp::acceptor& acceptor, boost::asio::ip::tcp::socket& next,
                      std::function<void(const boost::system::error_code&)> ready);

/// REQUIRES: `acceptor` is non-blocking.
boost::system::error_code accept_socket(boost::asio::ip::tcp::acceptor& acceptor,
                                        const boost::asio::ip::tcp& protocol,
                                        boost::asio::ip::tcp::socket& next);

}  // namespace syncline::adapters

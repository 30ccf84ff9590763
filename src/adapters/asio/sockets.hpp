// Opens and accepts sockets that child processes do not inherit. Asio's own calls do not set
// close-on-exec, and setting it afterwards would race with a fork on another thread.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <cerrno>

namespace syncline::adapters {

/// Gives `socket` the result of a system call that returns a descriptor.
template <typename Socket, typename Protocol>
boost::system::error_code adopt_descriptor(Socket& socket, const Protocol& protocol,
                                           int descriptor) {
  if (descriptor < 0) return {errno, boost::system::system_category()};
  boost::system::error_code error;
  socket.assign(protocol, descriptor, error);
  if (error) ::close(descriptor);
  return error;
}

/// `socket` may be an acceptor.
template <typename Socket, typename Protocol>
boost::system::error_code open_socket(Socket& socket, const Protocol& protocol) {
  return adopt_descriptor(
      socket, protocol,
      ::socket(protocol.family(), protocol.type() | SOCK_CLOEXEC, protocol.protocol()));
}

/// REQUIRES: `acceptor` is non-blocking.
inline boost::system::error_code accept_socket(boost::asio::ip::tcp::acceptor& acceptor,
                                               const boost::asio::ip::tcp& protocol,
                                               boost::asio::ip::tcp::socket& accepted) {
  return adopt_descriptor(accepted, protocol,
                          ::accept4(acceptor.native_handle(), nullptr, nullptr, SOCK_CLOEXEC));
}

}  // namespace syncline::adapters

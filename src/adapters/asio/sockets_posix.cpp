#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "adapters/asio/sockets.hpp"

namespace syncline::adapters {
namespace {

// Setting close-on-exec afterwards races with a fork on another thread, but macOS has no other way.
#ifdef SOCK_CLOEXEC
int new_socket(int family, int type, int protocol) {
  return ::socket(family, type | SOCK_CLOEXEC, protocol);
}

int next_connection(int listener) { return ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC); }
#else
int prepared(int socket) {
  if (socket < 0) return socket;
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  const int on = 1;
  ::setsockopt(socket, SOL_SOCKET, SO_NOSIGPIPE, &on, sizeof(on));
  return socket;
}

int new_socket(int family, int type, int protocol) {
  return prepared(::socket(family, type, protocol));
}

int next_connection(int listener) { return prepared(::accept(listener, nullptr, nullptr)); }
#endif

}  // namespace

NativeSocket open_native_socket(int family, int type, int protocol,
                                boost::system::error_code& error) {
  const int socket = new_socket(family, type, protocol);
  if (socket < 0) error.assign(errno, boost::system::system_category());
  return socket;
}

void close_native_socket(NativeSocket socket) { ::close(socket); }

boost::system::error_code allow_restart(boost::asio::ip::tcp::acceptor& acceptor) {
  boost::system::error_code error;
  acceptor.set_option(boost::asio::socket_base::reuse_address(true), error);
  return error;
}

void await_connection(boost::asio::ip::tcp::acceptor& acceptor,
                      boost::asio::ip::tcp::socket& /*next*/,
                      std::function<void(const boost::system::error_code&)> ready) {
  acceptor.async_wait(boost::asio::socket_base::wait_read, std::move(ready));
}

boost::system::error_code accept_socket(boost::asio::ip::tcp::acceptor& acceptor,
                                        const boost::asio::ip::tcp& protocol,
                                        boost::asio::ip::tcp::socket& next) {
  const int socket = next_connection(acceptor.native_handle());
  if (socket < 0) return {errno, boost::system::system_category()};
  boost::system::error_code error;
  next.assign(protocol, socket, error);
  if (error) ::close(socket);
  return error;
}

}  // namespace syncline::adapters

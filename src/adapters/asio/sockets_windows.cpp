#include <bit>

#include "adapters/asio/sockets.hpp"

namespace syncline::adapters {

NativeSocket open_native_socket(int family, int type, int protocol,
                                boost::system::error_code& error) {
  const SOCKET socket = ::WSASocketW(family, type, protocol, nullptr, 0,
                                     WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
  if (socket == INVALID_SOCKET) {
    error.assign(::WSAGetLastError(), boost::system::system_category());
  } else if (family == AF_INET6) {
    // As on other systems, [::] also accepts IPv4.
    const DWORD off = 0;
    ::setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, reinterpret_cast<const char*>(&off),
                 sizeof(off));
  }
  return socket;
}

void close_native_socket(NativeSocket socket) { ::closesocket(socket); }

// Windows allows it by default. SO_REUSEADDR would let two hubs listen on one port.
boost::system::error_code allow_restart(boost::asio::ip::tcp::acceptor& /*acceptor*/) { return {}; }

// A completion port cannot wait for a connection without accepting it.
void await_connection(boost::asio::ip::tcp::acceptor& acceptor, boost::asio::ip::tcp::socket& next,
                      std::function<void(const boost::system::error_code&)> ready) {
  acceptor.async_accept(next, std::move(ready));
}

boost::system::error_code accept_socket(boost::asio::ip::tcp::acceptor& acceptor,
                                        const boost::asio::ip::tcp& /*protocol*/,
                                        boost::asio::ip::tcp::socket& next) {
  boost::system::error_code error;
  if (!next.is_open()) acceptor.accept(next, error);
  if (error) return error;
  const SOCKET socket = next.native_handle();
  ::SetHandleInformation(std::bit_cast<HANDLE>(socket), HANDLE_FLAG_INHERIT, 0);
  return error;
}

}  // namespace syncline::adapters

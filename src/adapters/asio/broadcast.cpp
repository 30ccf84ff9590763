#include "adapters/asio/broadcast.hpp"

#include <boost/asio/ip/udp.hpp>

#include "adapters/asio/executor_core.hpp"
#include "adapters/asio/sockets.hpp"
#include "adapters/os/system.hpp"

namespace syncline::adapters {
namespace {

/// The socket. It lives while its handler is under way.
class UdpSocket final : public std::enable_shared_from_this<UdpSocket> {
 public:
  using Udp = boost::asio::ip::udp;

  explicit UdpSocket(std::shared_ptr<ExecutorCore> core)
      : core_(std::move(core)), socket_(core_->context) {}

  Result<void> open(std::uint16_t port, transport::Broadcast::Receiver receiver) {
    const ExecutorCore::Turn turn(*core_);
    boost::system::error_code error;
    error = open_socket(socket_, Udp::v4());
    if (!error) socket_.set_option(Udp::socket::reuse_address(true), error);
    if (!error) socket_.set_option(Udp::socket::broadcast(true), error);
    if (!error) socket_.non_blocking(true, error);
    if (!error) socket_.bind({Udp::v4(), port}, error);
    if (error)
      return Error(Code::kUnavailable,
                   "cannot open UDP port " + std::to_string(port) + ": " + error.message());
    port_ = port;
    receiver_ = std::move(receiver);
    receive();
    return {};
  }

  void send(const std::string& host, ByteView datagram) {
    boost::system::error_code error;
    const auto address = boost::asio::ip::make_address_v4(host, error);
    if (!error)
      socket_.send_to(boost::asio::buffer(datagram.data(), datagram.size()), {address, port_}, 0,
                      error);
  }

  void close() {
    const ExecutorCore::Turn turn(*core_);
    boost::system::error_code ignored;
    socket_.close(ignored);
  }

 private:
  void receive() {
    socket_.async_receive_from(
        boost::asio::buffer(buffer_), sender_,
        core_->relayed(
            [self = shared_from_this()](const boost::system::error_code& error, std::size_t size) {
              const ExecutorCore::Turn turn(*self->core_);
              if (self->core_->closed || !self->socket_.is_open()) return;
              if (!error)
                self->receiver_(ByteView(self->buffer_).first(size),
                                self->sender_.address().to_string());
              self->receive();
            }));
  }

  const std::shared_ptr<ExecutorCore> core_;
  Udp::socket socket_;
  std::uint16_t port_ = 0;
  transport::Broadcast::Receiver receiver_;
  Udp::endpoint sender_;
  /// More than one Ethernet frame carries. Longer datagrams are cut off.
  std::array<std::uint8_t, 2048> buffer_{};
};

class UdpBroadcast final : public transport::Broadcast {
 public:
  explicit UdpBroadcast(AsioExecutor& executor)
      : socket_(std::make_shared<UdpSocket>(executor.core())) {}
  ~UdpBroadcast() override { socket_->close(); }

  Result<void> open(std::uint16_t port, Receiver receiver) override {
    return socket_->open(port, std::move(receiver));
  }

  std::vector<Subnet> subnets() const override {
    std::vector<Subnet> found;
    for (const os::Ipv4Interface& one : os::ipv4_interfaces())
      if (one.broadcasts)
        found.push_back({os::ipv4_text(one.address), os::ipv4_text(one.address | ~one.mask)});
    return found;
  }

  void send(const Subnet& subnet, ByteView datagram) override {
    socket_->send(subnet.broadcast_host, datagram);
  }

 private:
  const std::shared_ptr<UdpSocket> socket_;
};

}  // namespace

std::unique_ptr<transport::Broadcast> make_udp_broadcast(AsioExecutor& executor) {
  return std::make_unique<UdpBroadcast>(executor);
}

}  // namespace syncline::adapters

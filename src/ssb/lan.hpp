// Discovery of peers on the local network, compatible with ssb-lan.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "ssb/node.hpp"
#include "transport/broadcast.hpp"

namespace syncline::ssb {

enum class AnnouncementForm {
  /// As ssb-lan and version 0.2 send it. All use one nonce, and a peer's never changes.
  kStock,
  /// With a random nonce, and the signature encrypted too.
  kFresh,
};
struct Announcement {
  Address address;
  AnnouncementForm form = AnnouncementForm::kStock;
};

/// Returns the address, encrypted with the network key and signed by `keys`.
Bytes encode_announcement(Crypto& crypto, const Key& network_key, const KeyPair& keys,
                          const Announcement& announcement);
/// Errors: kMalformed, kUnauthenticated (another network, or a wrong signature).
Result<Announcement> decode_announcement(const Crypto& crypto, const Key& network_key,
                                         ByteView datagram);

/// Announces a node, and dials the peers that it discovers for as long as they announce themselves.
/// REQUIRES: the node outlives it. Thread: the node's executor.
class Lan {
 public:
  Lan(Node& node, std::unique_ptr<transport::Broadcast> broadcast);

  /// `listening` is the result of Node::listen(). A wildcard host is announced on every subnet, and
  /// another host only on its own. Without an address, it only discovers. Error: kUnavailable.
  Result<void> start(std::optional<Address> listening);

  /// The peers that announced themselves recently.
  std::vector<Address> discovered() const;

 private:
  struct Neighbour {
    Address address;
    Duration last_seen{};
    Handle dialing;
    /// It has been heard only in the stock form.
    bool stock = true;
  };

  /// Returns whether there was a subnet to announce on.
  bool announce();
  void receive(ByteView datagram, const std::string& sender_host);

  Node& node_;
  const std::unique_ptr<transport::Broadcast> broadcast_;
  std::optional<Address> listening_;
  std::map<PublicKey, Neighbour> neighbours_;
  Handle timer_;
};

}  // namespace syncline::ssb

// The options that make a Syncer a peer, which shares `peer://` objects without a hub.
//
//     syncline::Syncer robot{{.data = "robot-data",
//                             .peer = syncline::PeerOptions{.lan = true}}};
//     auto map = robot.create("peer://self/map", {{"obstacles", 0}}).get();
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace syncline {

namespace detail {
struct PeerSetup;
void make_peer(PeerSetup& setup);
}  // namespace detail

/// The options of `syncline peer` (docs/guides/peers.md). An ADDRESS has the form
/// `net:HOST:PORT~shs:BASE64KEY`.
struct PeerOptions {
  /// HOST:PORT to accept other peers on; port 0 picks a free one. Empty: none, unless `lan` is set.
  std::string gossip{};
  /// The ADDRESSes of peers and relays to stay connected to.
  std::vector<std::string> connect{};
  /// The ADDRESSes of Scuttlebutt pubs that carry the entries inside classic feeds.
  std::vector<std::string> pub{};
  /// Finds and announces peers on the local network.
  bool lan = false;
  /// Stores the objects of other peers, without being able to read them.
  bool relay = false;
  /// If not empty, a relay stores only the objects of these founders, and another peer fetches
  /// only theirs without being asked.
  std::vector<std::string> allow{};
  /// The MiB that a relay stores per owner.
  std::size_t quota_mib = 256;
  /// `ssb`, or a 32-byte key in base64. Empty: Syncline's own network.
  std::string network{};
  /// The HOST:PORTs at which others reach `gossip`, as behind a forwarded port. Tickets name them.
  std::vector<std::string> announce{};
  /// Dials and accepts no peer, whatever the other options and the stored addresses say.
  bool offline = false;

  /// Leave this as it is. A program that never makes PeerOptions does not link the peer's code.
  void (*make)(detail::PeerSetup&) = &detail::make_peer;
};

/// The URL at which Syncer::execute() runs the commands of the local peer. PeerCommands has typed
/// calls for most of them.
inline constexpr const char* kPeerCommands = "peer://local/commands";

}  // namespace syncline

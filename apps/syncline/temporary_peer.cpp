#include "temporary_peer.hpp"

#include <thread>
#include <utility>

#include "peer/peer.hpp"

namespace syncline::command {

TemporaryPeer::TemporaryPeer(std::string directory, PeerOptions options)
    : directory_(std::move(directory)), options_(std::move(options)) {
  options_.gossip = "127.0.0.1:0";
  start();
  const Value about = status();
  identity_ = about.find("identity")->string();
  address_ = about.find("address")->string();
  options_.gossip = ssb::parse_address(address_).take_or_throw().endpoint();
}

void TemporaryPeer::start() {
  process_ = std::make_unique<server::HubProcess>(server::HubProcessOptions{
      .hub = {.listen = "127.0.0.1:0"}, .data = directory_, .peer = options_});
  client_ = std::make_unique<Syncer>(
      SyncerOptions{.identity = peer().identity(), .hub = "ws://" + process_->address()});
}

void TemporaryPeer::stop() {
  client_.reset();
  process_.reset();
}

Value TemporaryPeer::status() {
  Value about;
  peer().with_core([&](const peer::Peer& core) { about = core.status(); });
  return about;
}

void TemporaryPeer::invite(const std::string& url, const TemporaryPeer& member, const char* role) {
  client_
      ->execute(kPeerCommands, "invite",
                Value::object({{"url", url}, {"identity", member.identity()}, {"role", role}}))
      .get();
}

void wait_until(const std::string& goal, const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline)
      throw Error(Code::kTimeout, "timed out waiting for " + goal);
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

}  // namespace syncline::command

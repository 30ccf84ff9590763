#include "ssb/lan.hpp"

#include <algorithm>
#include "base/log.hpp"
#include "encoding/json.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

/// The signature covers the indented form of the object that is sent in compact form.
std::string signed_announcement(const std::string& address) {
  return encoding::write_json_pretty(Value::object({{"address", address}}));
}

bool is_wildcard(const std::string& host) { return host == "0.0.0.0" || host == "::"; }

}  // namespace

Bytes encode_announcement(Crypto& crypto, const Key& network_key, const KeyPair& keys,
                          const Announcement& announcement) {
  const std::string address = announcement.address.to_string();
  const std::string json = encoding::write_json(Value::object({{"address", address}}));
  const Signature signature = crypto.sign(view_of(signed_announcement(address)), keys);
  const bool stock = announcement.form == AnnouncementForm::kStock;
  Bytes body = stock ? crypto.secretbox(view_of(json), to_array<24>(network_key), network_key)
                     : Bytes(json.begin(), json.end());
  body.insert(body.end(), signature.begin(), signature.end());
  if (stock) return body;
  const auto nonce = crypto.random<Nonce>();
  Bytes datagram = crypto.secretbox(body, nonce, network_key);
  datagram.insert(datagram.begin(), nonce.begin(), nonce.end());
  return datagram;
}

Result<Announcement> decode_announcement(const Crypto& crypto, const Key& network_key,
                                         ByteView datagram) {
  if (datagram.size() < sizeof(Signature) || datagram.size() > tuning::kAnnouncementBytesMax)
    return Error(Code::kMalformed, "invalid size of an announcement");
  const std::optional<Bytes> fresh = crypto.open_secretbox(
      datagram.subspan(sizeof(Nonce)), to_array<sizeof(Nonce)>(datagram), network_key);
  const ByteView body = fresh && fresh->size() >= sizeof(Signature) ? *fresh : datagram;
  const ByteView front = body.first(body.size() - sizeof(Signature));
  const std::optional<Bytes> json =
      fresh ? Bytes(front.begin(), front.end())
            : crypto.open_secretbox(front, to_array<24>(network_key), network_key);
  if (!json) return Error(Code::kUnauthenticated, "announcement for another network");
  SYNCLINE_TRY_ASSIGN(value, encoding::parse_json(text_of(*json)));
  const Value* text = value.find("address");
  if (text == nullptr || !text->is_string())
    return Error(Code::kMalformed, "announcement without an address");
  SYNCLINE_TRY_ASSIGN(address, parse_address(text->string()));
  if (!crypto.verify(to_array<sizeof(Signature)>(body.last(sizeof(Signature))),
                     view_of(signed_announcement(text->string())), address.key))
    return Error(Code::kUnauthenticated, "announcement with an invalid signature");
  return Announcement{std::move(address),
                      fresh ? AnnouncementForm::kFresh : AnnouncementForm::kStock};
}

Lan::Lan(Node& node, std::unique_ptr<transport::Broadcast> broadcast)
    : node_(node), broadcast_(std::move(broadcast)) {}

Result<void> Lan::start(std::optional<Address> listening) {
  SYNCLINE_TRY(broadcast_->open(
      tuning::kLanPort,
      [this](ByteView datagram, const std::string& sender) { receive(datagram, sender); }));
  listening_ = std::move(listening);
  if (!announce() && listening_ && !is_wildcard(listening_->host))
    log::warning("gossip", "not announcing " + listening_->endpoint() +
                               ": it is not on a local IPv4 network; listen on 0.0.0.0 instead");
  return {};
}

std::vector<Address> Lan::discovered() const {
  std::vector<Address> addresses;
  for (const auto& entry : neighbours_) addresses.push_back(entry.second.address);
  return addresses;
}

bool Lan::announce() {
  const Environment& environment = node_.environment();
  timer_ = environment.executor.after(tuning::kAnnounceInterval, [this] { announce(); });
  std::erase_if(neighbours_, [&](const auto& entry) {
    return environment.clock.now() - entry.second.last_seen > tuning::kNeighbourTimeout;
  });
  if (!listening_) return false;
  const NodeOptions& options = node_.options();
  const bool is_public = options.network_key == kMainNetwork;
  std::vector<AnnouncementForm> forms;
  if (!is_public) forms.push_back(AnnouncementForm::kFresh);
  if (is_public ||
      std::ranges::any_of(neighbours_, [](const auto& one) { return one.second.stock; }))
    forms.push_back(AnnouncementForm::kStock);
  bool sent = false;
  for (const transport::Broadcast::Subnet& subnet : broadcast_->subnets()) {
    if (!is_wildcard(listening_->host) && listening_->host != subnet.own_host) continue;
    const Address address{subnet.own_host, listening_->port, listening_->key};
    for (const AnnouncementForm form : forms)
      broadcast_->send(subnet, encode_announcement(environment.crypto, options.network_key,
                                                   options.keys, {address, form}));
    sent = true;
  }
  return sent;
}

void Lan::receive(ByteView datagram, const std::string& sender_host) {
  // Other Scuttlebutt networks share the port, so an unreadable datagram is no fault.
  const Result<Announcement> announcement =
      decode_announcement(node_.environment().crypto, node_.options().network_key, datagram);
  // Only the sender itself is dialed. So an announcement cannot direct us to a third machine, and
  // a replay from another machine has no effect.
  if (!announcement.ok() || announcement->address.host != sender_host) return;
  const Address& address = announcement->address;
  if (address.key == node_.options().keys.public_key) return;
  const bool known = neighbours_.contains(address.key);
  if (!known && neighbours_.size() >= tuning::kNeighboursMax) return;

  Neighbour& neighbour = neighbours_[address.key];
  // A peer on two of our networks keeps its first address while that is announced.
  if (known && neighbour.address.host != address.host) return;
  neighbour.last_seen = node_.environment().clock.now();
  neighbour.stock = neighbour.stock && announcement->form == AnnouncementForm::kStock;
  if (neighbour.address == address) return;
  neighbour.address = address;
  neighbour.dialing = node_.dial(address);
}

}  // namespace syncline::ssb

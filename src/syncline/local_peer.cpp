#include "syncline/local_peer.hpp"

#include <utility>

#include "adapters/asio/broadcast.hpp"
#include "adapters/os/system.hpp"
#include "adapters/sodium/sodium_crypto.hpp"
#include "base/log.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"
#include "peer/peer.hpp"
#include "ssb/keys.hpp"
#include "syncline/secret_file.hpp"

namespace syncline::detail {
namespace {

namespace os = adapters::os;

ssb::KeyPair load_or_make_keys(ssb::Crypto& crypto, const std::string& directory) {
  const ssb::KeyPair fresh = crypto.key_pair(crypto.random<ssb::Key>());
  if (directory.empty()) return fresh;
  const std::string path = directory + "/secret";
  std::optional<Bytes> text = read_secret_file(path, ssb::tuning::kSecretBytesMax + 1);
  if (!text) {
    // The key must be durable before any entry is signed with it.
    write_secret_file(path, ssb::write_secret(fresh));
    log::info("peer", "made a new key in " + path + ": back it up, and keep it private");
    return fresh;
  }
  const Result<ssb::KeyPair> keys = ssb::parse_secret(crypto, text_of(*text));
  crypto.wipe(*text);
  if (!keys.ok()) throw Error(Code::kInternal, path + ": " + keys.error().message());
  return *keys;
}

/// The IPv4 addresses of this machine; the loopback address only if there is no other.
std::vector<std::string> interface_hosts() {
  std::vector<std::string> hosts;
  for (const os::Ipv4Interface& one : os::ipv4_interfaces())
    hosts.push_back(os::ipv4_text(one.address));
  if (hosts.empty()) hosts.emplace_back("127.0.0.1");
  return hosts;
}

std::vector<ssb::Address> parse_addresses(const std::vector<std::string>& texts) {
  std::vector<ssb::Address> addresses;
  for (const std::string& text : texts)
    addresses.push_back(ssb::parse_address(text).take_or_throw());
  return addresses;
}

/// Returns addresses without a key.
std::vector<ssb::Address> parse_endpoints(const std::vector<std::string>& endpoints) {
  const std::string no_key = "~shs:" + encoding::to_base64(ssb::PublicKey());
  std::vector<ssb::Address> addresses;
  for (const std::string& endpoint : endpoints) {
    const Result<ssb::Address> address = ssb::parse_address(("net:" + endpoint).append(no_key));
    if (!address.ok() || endpoint.find_first_of("~;") != std::string::npos)
      throw Error(Code::kMalformed, "invalid address to announce " +
                                        encoding::write_json_short(endpoint) +
                                        ": expected HOST:PORT");
    addresses.push_back(*address);
  }
  return addresses;
}

peer::Options core_options(const PeerSetup& setup, ssb::Crypto& crypto) {
  const PeerOptions& given = setup.options;
  if (!given.announce.empty() && given.gossip.empty() && !given.lan)
    throw Error(Code::kMalformed, "announce names where others reach gossip: also set gossip");
  constexpr std::size_t kMibMax = std::numeric_limits<std::size_t>::max() >> 22;
  peer::Options options{
      .network_key = given.network.empty() ? peer::default_network(crypto)
                                           : ssb::parse_network_key(given.network).take_or_throw(),
      .gossip = given.gossip.empty() && given.lan ? "0.0.0.0:0" : given.gossip,
      .hosts = interface_hosts(),
      .announce = parse_endpoints(given.announce),
      .connect = parse_addresses(given.connect),
      .pubs = parse_addresses(given.pub),
      .store = {.relay = given.relay, .quota_bytes = std::min(given.quota_mib, kMibMax) << 20},
      .is_offline = given.offline};
  for (const std::string& identity : given.allow)
    options.store.allow.insert(peer::parse_identity(identity).take_or_throw());
  if (!setup.checkpoints)
    options.store.checkpoint_entries = options.store.checkpoint_bytes = ~std::size_t{0};
  if (given.lan && !given.offline)
    options.lan = adapters::make_udp_broadcast(setup.runtime.executor());
  options.keys = load_or_make_keys(crypto, setup.directory);
  for (ssb::Address& address : options.announce) address.key = options.keys.public_key;
  return options;
}

class SodiumPeer final : public LocalPeer {
 public:
  explicit SodiumPeer(const PeerSetup& setup)
      : runtime_(setup.runtime),
        network_(runtime_.executor(), runtime_.network(), setup.accept_tls),
        core_({runtime_.executor(), runtime_.executor(), network_, *crypto_}, runtime_.random(),
              setup.storage, core_options(setup, *crypto_)) {}

  std::string identity() const override { return peer::identity_of(core_.keys().public_key); }
  storage::Storage& storage() override { return core_.storage(); }
  room::Replicator& replicator() override { return core_.replicator(); }

  void start(host::Host& host) override {
    wait_for<Unit>(runtime_, [&](auto done) { core_.start(host.rooms(), unit(std::move(done))); });
  }

  std::vector<sync::HostWork> unsettled_work() override {
    std::vector<sync::HostWork> all;
    core_.visit_unsettled([&](const std::string& url, bool is_unsent, std::uint64_t undone_edits) {
      all.push_back({url, is_unsent, undone_edits});
    });
    return all;
  }

  void with_core(const std::function<void(peer::Peer&)>& use) override {
    const Executor::Guard guard = runtime_.enter();
    use(core_);
  }

 private:
  Runtime& runtime_;
  const std::unique_ptr<ssb::Crypto> crypto_ = adapters::make_sodium_crypto();
  transport::TunnelNetwork network_;
  peer::Peer core_;
};

}  // namespace

static_assert(kPeerCommands == peer::kCommandUrl);

void make_peer(PeerSetup& setup) {
  const Executor::Guard guard = setup.runtime.enter();
  setup.made = std::make_unique<SodiumPeer>(setup);
}

}  // namespace syncline::detail

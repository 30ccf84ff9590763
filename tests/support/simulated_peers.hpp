// Peers in a simulated world, each with a disk, a host and one client.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "adapters/sodium/sodium_crypto.hpp"
#include "base/log.hpp"
#include "crdt/doc.hpp"
#include "host/loopback_connector.hpp"
#include "peer/files/file_catalog.hpp"
#include "peer/network/links.hpp"
#include "peer/peer.hpp"
#include "room/write/edits.hpp"
#include "simulation/disk.hpp"
#include "simulation/stream_network.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

namespace syncline::test {

/// Returns an update by `client` that sets one member of the root "data".
inline Bytes update_setting(const std::string& member, const std::string& text,
                            crdt::ClientId client) {
  crdt::Doc doc({.client = client});
  crdt::Map(*doc.root("data", crdt::TypeKind::kMap).value()).set(member, crdt::shared(Value(text)));
  return doc.encode_state_as_update_v1();
}

/// Makes entries with a member's keys, outside of its peer.
struct Forger {
  Forger(ssb::Crypto& crypto, const ssb::KeyPair& keys, const peer::Object& object)
      : ledger(object.membership().founder(), std::nullopt, object.url()),
        author(crypto, keys, object.url()) {
    for (const peer::Entry* entry : object.ledger().entries()) {
      author.learn_keys(*entry, ledger);
      ledger.add(*entry);
    }
    ledger.settle();
  }

  peer::Entry write(ByteView update) {
    peer::Entry entry = author.write(ledger, update);
    ledger.add(entry);
    return entry;
  }

  peer::Ledger ledger;
  peer::Author author;
};

inline peer::Entries message_with(const std::string& url, const peer::Entry& entry) {
  return {url, peer::pack_entries({&entry.bytes, 1})};
}

class SimulatedPeer {
 public:
  struct Process {
    Process(SimulatedPeer& self, peer::Options options)
        : storage(self.disk.open()),
          sockets(self.network_, self.node),
          core({self.node, self.node, sockets, *self.crypto}, self.node.random(), *storage,
               std::move(options)),
          host(self.node, self.node, self.node.random(), core.storage(),
               {.replicator = &core.replicator()}),
          connector(self.node, host) {
      core.start(host.rooms(), [this, &self](const Result<void>& started) {
        started.or_throw();
        client.emplace(self.node, self.node, self.node.random(), connector,
                       sync::Options{.link = {.url = "loopback:", .identity = kLocalUser},
                                     .hooks = {.on_invitation = [this](const bus::Invitation& one) {
                                       invitations.push_back(one);
                                     }}});
      });
    }

    std::unique_ptr<storage::Storage> storage;
    simulation::StreamNetwork sockets;
    peer::Peer core;
    host::Host host;
    host::LoopbackConnector connector;
    std::vector<bus::Invitation> invitations;
    std::optional<sync::Syncer> client;
    /// For the test's use; it ends with the process.
    std::optional<DataObject> copy;
    bool subscribing = false;
  };
  static constexpr const char* kLocalUser = "hyperty://local/user";

  /// With `original`, it is a copy of that peer's data directory.
  SimulatedPeer(simulation::Network& network, const std::string& name,
                const SimulatedPeer* original = nullptr)
      : node(network.world().add_node(name)),
        disk(network.world().add<simulation::Disk>(node)),
        crypto(adapters::make_sodium_crypto(node.random())),
        keys(original != nullptr ? original->keys : crypto->key_pair(crypto->random<ssb::Key>())),
        network_(network) {
    if (original == nullptr) return;
    disk.restore(original->disk.durable());
    connect = original->connect;
    pubs = original->pubs;
    store = original->store;
  }
  ~SimulatedPeer() { crash(); }

  ssb::Address address() const { return {node.name(), port, keys.public_key}; }
  std::string identity() const { return peer::identity_of(keys.public_key); }

  void start() {
    if (std::exchange(started_, true)) return node.restart();
    node.start([this](simulation::Node&) {
      auto made = std::make_shared<Process>(
          *this, peer::Options{.keys = keys,
                               .network_key = network_key,
                               .gossip = listens ? address().endpoint() : "",
                               .announce = announce,
                               .connect = connect,
                               .pubs = pubs,
                               .store = store,
                               .is_offline = is_offline});
      process = made.get();
      return made;
    });
  }
  void crash() {
    if (std::exchange(process, nullptr) != nullptr) node.crash();
  }
  bool running() const { return process != nullptr && process->client; }
  sync::Syncer& client() const { return *process->client; }
  peer::Object* object(const std::string& url) const { return process->core.objects().find(url); }

  /// Starts a request of the client, and runs the world until it is answered.
  template <typename T, typename Start>
  Result<T> request(Start begin) {
    const auto answer = std::make_shared<std::optional<Result<T>>>();
    node.world().run_until([this] { return running(); }, std::chrono::seconds(10));
    begin(client(), [answer](Result<T> result) { answer->emplace(std::move(result)); });
    if (node.world().run_until([&] { return answer->has_value(); }, std::chrono::seconds(60)))
      return std::move(**answer);
    return Error(Code::kTimeout, "the request was never answered");
  }
  Result<Value> command(const std::string& method, const Value& parameters = {}) {
    return request<Value>([&](sync::Syncer& syncer, auto done) {
      syncer.calls().execute(std::string(peer::kCommandUrl), method, parameters, done);
    });
  }
  /// Returns the full URL.
  std::string create(const std::string& path, const Value& content) {
    const std::string url = peer::resolve_self("peer://self/" + path, keys.public_key);
    create_at(url, content).or_throw();
    return url;
  }
  Result<void> create_at(const std::string& url, const Value& content) {
    SYNCLINE_TRY(request<sync::Object>(
        [&](sync::Syncer& syncer, auto done) { syncer.copies().create(url, content, {}, done); }));
    return {};
  }
  Result<Value> invite(const std::string& url, const SimulatedPeer& member, const char* role) {
    return command("invite",
                   Value::object({{"url", url}, {"identity", member.identity()}, {"role", role}}));
  }
  Result<void> kick(const std::string& url, const SimulatedPeer& member) {
    return request<void>([&](sync::Syncer& syncer, auto done) {
      syncer.calls().kick(url, member.identity(), "", done);
    });
  }
  Result<Value> get(const std::string& url) {
    return request<Value>(
        [&](sync::Syncer& syncer, auto done) { syncer.calls().read(url, {}, done); });
  }
  Result<void> set(const std::string& url, const std::string& member, const Value& value) {
    return request<void>([&](sync::Syncer& syncer, auto done) {
      syncer.calls().edit(url, {}, {{"set", "/" + member, value}}, [done](const auto& edited) {
        done(edited.ok() ? Result<void>() : edited.error());
      });
    });
  }
  DataObject subscribe(const std::string& url) {
    return DataObject(request<sync::Object>([&](sync::Syncer& syncer, auto done) {
                        syncer.copies().subscribe(url, done);
                      }).take_or_throw());
  }

  /// Returns the file's ID.
  Result<std::string> upload(const std::string& url, const Bytes& content) {
    const Result<Value> file = request<Value>([&](sync::Syncer& syncer, auto done) {
      sync::Transfer upload{.url = url, .type = "image/png", .size = content.size()};
      upload.read = [content, at = std::size_t{0}](std::size_t count) mutable -> Result<Bytes> {
        const ByteView part = ByteView(content).subspan(at, std::min(count, content.size() - at));
        at += part.size();
        return Bytes(part.begin(), part.end());
      };
      upload.done = done;
      syncer.transfers().start(std::move(upload));
    });
    return file.ok() ? sync::file_id(*file) : file.error();
  }
  Result<Bytes> download(const std::string& url, const std::string& file) {
    const auto content = std::make_shared<Bytes>();
    SYNCLINE_TRY(request<Value>([&](sync::Syncer& syncer, auto done) {
      sync::Transfer download{.url = url, .file = file};
      download.write = [content](ByteView part) -> Result<void> {
        content->insert(content->end(), part.begin(), part.end());
        return {};
      };
      download.done = done;
      syncer.transfers().start(std::move(download));
    }));
    return *content;
  }
  Result<void> remove_file(const std::string& url, const std::string& file) {
    return request<void>(
        [&](sync::Syncer& syncer, auto done) { syncer.transfers().remove(url, file, done); });
  }
  /// Null if this peer has no entry for it.
  const peer::File* file(const std::string& url, const std::string& id) const {
    return process->core.files().find({peer::object_id(*crypto, url), *peer::parse_file_id(id)});
  }
  bool holds(const std::string& url, const std::string& id) const {
    return file(url, id) != nullptr && file(url, id)->is_held;
  }
  /// The parts of files on the disk.
  std::size_t stored_parts() const {
    return disk.durable().list("~files/part/**", "", 1000).size();
  }

  /// The object's line in the status.
  Value status_of(const std::string& url) const {
    const Value status = process->core.status();
    for (const Value& object : status["objects"].items())
      if (object["url"] == Value(url)) return object;
    return {};
  }
  /// The kinds of the warnings in the status.
  std::string warnings() const {
    std::string kinds;
    const Value status = process->core.status();
    for (const Value& warning : status["warnings"].items()) kinds += warning["kind"].string();
    return kinds;
  }
  /// The root "data" of its copy, with its rejected edits.
  Value exported(const std::string& url) {
    const Value update = command("export", Value::object({{"url", url}})).take_or_throw();
    crdt::Doc doc({});
    doc.apply(crdt::decode_update_v1(update.binary()).value(), {}, crdt::Relay::kNo);
    return room::read_reply(doc, {}, room::kConversionBytes).take_or_throw();
  }

  /// Whether `text` is anywhere on the disk.
  bool disk_contains(std::string_view text) const {
    const auto has = [&](const Bytes& bytes) { return text_of(bytes).find(text) != text.npos; };
    for (const storage::ListEntry& listed : disk.durable().list("", "", 1000)) {
      const storage::Stored stored = *disk.durable().load(listed.object);
      if (has(stored.head) || has(stored.snapshot) ||
          std::ranges::any_of(stored.tail, has, &storage::Record::bytes))
        return true;
    }
    return false;
  }

  simulation::Node& node;
  simulation::Disk& disk;
  const std::unique_ptr<ssb::Crypto> crypto;
  const ssb::KeyPair keys;
  // The options of the next start.
  ssb::Key network_key{1};
  bool listens = true;
  std::uint16_t port = 8008;
  std::vector<ssb::Address> announce;
  std::vector<ssb::Address> connect;
  std::vector<ssb::Address> pubs;
  peer::StoreOptions store;
  bool is_offline = false;
  /// Null while it is crashed.
  Process* process = nullptr;

 private:
  simulation::Network& network_;
  bool started_ = false;
};

/// Collects the log lines of all peers while it lives.
class PeerWorld {
 public:
  explicit PeerWorld(std::uint64_t seed) : world(seed) {
    log::install([this](log::Level, std::string_view, std::string_view line) {
      lines.append(std::to_string(world.now().count() / 1'000'000)).append(" ");
      lines.append(line).append("\n");
    });
  }
  ~PeerWorld() { log::install({}); }

  SimulatedPeer& add(const std::string& name) { return peers.emplace_back(network, name); }
  SimulatedPeer& copy(const SimulatedPeer& original) {
    return peers.emplace_back(network, original.node.name() + "-copy", &original);
  }
  bool logged(std::string_view text) const { return lines.find(text) != std::string::npos; }

  simulation::World world;
  simulation::Network& network = world.add<simulation::Network>(world);
  std::string lines;
  std::deque<SimulatedPeer> peers;
};

}  // namespace syncline::test

// Fuzzes a whole node from a connected peer: muxrpc's state, replication, history streams and
// blobs. The input is the plaintext that the peer sends, with a pause after each frame.
#include "adapters/sodium/sodium_crypto.hpp"
#include "simulation/stream_network.hpp"
#include "ssb/classic.hpp"
#include "ssb/ebt.hpp"
#include "ssb/frame_stream.hpp"
#include "storage/memory.hpp"

namespace {

using namespace std::chrono_literals;
using namespace syncline;
using namespace syncline::ssb;

/// Logs that accept every entry but those that start with `!`.
struct AnyLogs : Logs {
  bool offers(const PublicKey&, const LogId&) const override { return true; }
  bool wants(const PublicKey&, const LogId& log) const override { return log[0] != '!'; }
  bool is_author(const PublicKey&, const LogId& log) const override { return log[0] == 'a'; }
  ByteView read(const PublicKey&, const LogId& log, Sequence sequence) override {
    SYNCLINE_CHECK(sequence >= 1 && sequence <= lengths[log], "read past the end of a log");
    return view_of("entry");
  }
  Appended append(const PublicKey&, const LogId& log, Sequence first,
                  std::span<const ByteView> entries) override {
    SYNCLINE_CHECK(first == lengths[log] + 1, "appended out of order");
    if (entries[0][0] == '!') return {};
    ebt->advance(log, lengths[log] += entries.size());
    return {entries.size(), std::nullopt};
  }

  std::map<LogId, Sequence> lengths;
  Ebt* ebt = nullptr;
};

struct Sender : FrameStream::Events {
  void on_frame(const RpcFrame&) override {}
  void on_drained() override {}
  void on_broken(const std::string&) override { frames->close(); }

  std::optional<PendingConnection> pending;
  std::optional<FrameStream> frames;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  simulation::World world(1);
  auto& network = world.add<simulation::Network>(world);
  simulation::Node& server = world.add_node("server");
  simulation::Node& client = world.add_node("client");
  const auto crypto = adapters::make_sodium_crypto(world.random());
  simulation::StreamNetwork server_sockets(network, server);
  simulation::StreamNetwork client_sockets(network, client);

  storage::MemoryStorage storage(server);
  Node node({server, server, server_sockets, *crypto}, {.keys = crypto->key_pair({1})});
  Classic classic(node, storage);
  classic.load([](const Result<void>& loaded) { loaded.or_throw(); });
  world.run_for(1s);
  classic.feeds().publish(Value::object({{"type", "test"}}), {});
  classic.blobs().add(Bytes(1, 'a'), [](const Result<Hash>&) {});
  const Handle wanted = classic.blobs().get(crypto->sha256(view_of("b")), [](auto&&) {});
  AnyLogs logs;
  Ebt ebt(node, logs, binary_ebt_format());
  logs.ebt = &ebt;
  for (char name = 'a'; name <= 'z'; ++name) ebt.advance({name}, logs.lengths[{name}] = 2);

  const Address address = *node.listen("server:1");
  Sender sender;
  const Handle connecting = client_sockets.connect(address.endpoint(), [&](auto stream) {
    sender.pending.emplace(
        client, *crypto, HandshakeOptions{.keys = crypto->key_pair({2}), .server = address.key},
        std::move(*stream), [&](Result<SecuredStream> secured) {
          sender.frames.emplace(*crypto, std::move(*secured), tuning::kFrameBytesMax, sender);
          sender.frames->start();
        });
  });
  world.run_for(500ms);

  RpcDecoder decoder(size);
  decoder.feed({data, size});
  for (auto frame = decoder.next(); frame.ok() && *frame; frame = decoder.next()) {
    sender.frames.value().send(**frame);
    world.run_for(30ms);
  }
  world.run_for(2s);
  sender.frames.value().close();
  world.run_for(3s);
  SYNCLINE_CHECK(node.connections().empty(), "a closed connection stayed");
  return 0;
}

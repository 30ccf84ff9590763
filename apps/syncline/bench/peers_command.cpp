// bench peers: replication between peers that run in this process, each with its own thread,
// sockets and store.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <deque>
#include <thread>

#include "commands.hpp"
#include "encoding/json.hpp"
#include "peer/objects.hpp"
#include "peer/peer.hpp"
#include "temporary_directory.hpp"
#include "temporary_peer.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

using Stopwatch = std::chrono::steady_clock;

double seconds_since(Stopwatch::time_point start) {
  return std::chrono::duration<double>(Stopwatch::now() - start).count();
}

double status_number(TemporaryPeer& peer, const char* name) {
  return peer.status().find(name)->number();
}

/// The sum of a field over all objects or connections in a peer's status.
double status_sum(TemporaryPeer& peer, const char* list, const char* name) {
  double sum = 0;
  const Value status = peer.status();
  for (const Value& item : status.find(list)->items()) sum += item.find(name)->number();
  return sum;
}

/// Keeps every entry, so that none of them is replaced by a checkpoint.
PeerOptions without_checkpoints(std::vector<std::string> connect) {
  return {.connect = std::move(connect), .make = [](detail::PeerSetup& setup) {
            setup.checkpoints = false;
            detail::make_peer(setup);
          }};
}

/// The work of `bench hub --job relay_durable`, with a peer for each of the two clients.
Value peer_relay(const std::string& folder, std::size_t changes) {
  TemporaryPeer writer(folder + "/writer", {});
  TemporaryPeer reader(folder + "/reader", {.connect = {writer.address()}});
  const DataObject there = writer.client().create("peer://self/bench", {{"n", 0}}).get();
  writer.invite(there.url(), reader, "reader");
  const DataObject here = reader.client().subscribe(there.url()).get();
  std::atomic<std::size_t> seen = 0;
  const Handle observing = here.observe([&](const Changes&) {
    seen.fetch_add(1);
    seen.notify_one();
  });
  std::vector<double> latency_us;
  for (std::size_t i = 1; i <= changes; ++i) {
    const auto sent = Stopwatch::now();
    there["n"] = Value(i);
    for (std::size_t now = seen; now < i; now = seen) seen.wait(now);
    latency_us.push_back(seconds_since(sent) * 1e6);
  }
  std::ranges::sort(latency_us);
  return Value::object({{"p50_us", latency_us[(changes - 1) / 2]},
                        {"p99_us", latency_us[(changes - 1) * 99 / 100]},
                        {"ok", here["n"].as<std::size_t>() == changes}});
}

/// From the first request of a running, empty peer until its client has the whole object. By then
/// the peer has connected, and has verified, decrypted and durably stored every entry.
Value peer_catch_up(const std::string& folder, std::size_t entries) {
  TemporaryPeer owner(folder + "/owner", without_checkpoints({}));
  const DataObject there = owner.client().create("peer://self/bench", {{"post 0", "Hello"}}).get();
  for (std::size_t i = 1; i < entries; ++i) {
    there["post " + std::to_string(i)] = "A short post, number " + std::to_string(i);
    owner.client().flush().get();
  }
  TemporaryPeer newcomer(folder + "/new", without_checkpoints({owner.address()}));
  owner.invite(there.url(), newcomer, "reader");
  const auto start = Stopwatch::now();
  const DataObject here = newcomer.client().subscribe(there.url()).get();
  const double seconds = seconds_since(start);
  const bool separate = status_sum(newcomer, "objects", "entries") == static_cast<double>(entries);
  return Value::object({{"seconds", seconds}, {"ok", separate && here.get() == there.get()}});
}

/// Each of 20 peers has up to six configured neighbours, and all of them write in turn.
Value peer_mesh(const std::string& folder, std::size_t entries) {
  constexpr std::size_t kPeers = 20;
  std::deque<TemporaryPeer> peers;
  std::vector<DataObject> copies;
  for (std::size_t i = 0; i < kPeers; ++i) {
    std::vector<std::string> connect;
    for (const std::size_t back : {1U, 3U, 7U})
      if (back <= i) connect.push_back(peers[i - back].address());
    peers.emplace_back(folder + "/" + std::to_string(i), without_checkpoints(std::move(connect)));
  }
  copies.push_back(peers[0].client().create("peer://self/bench", {{"start", true}}).get());
  for (std::size_t i = 1; i < kPeers; ++i) peers[0].invite(copies[0].url(), peers[i], "writer");
  for (std::size_t i = 1; i < kPeers; ++i)
    copies.push_back(peers[i].client().subscribe(copies[0].url()).get());
  const auto total = [&](const auto& of_peer) {
    double sum = 0;
    for (TemporaryPeer& peer : peers) sum += of_peer(peer);
    return sum;
  };
  const auto links = [](TemporaryPeer& peer) {
    return static_cast<double>(peer.status().find("connections")->items().size());
  };
  const auto received = [](TemporaryPeer& peer) { return status_number(peer, "entries_received"); };
  // The owner also dials its members, which adds links.
  wait_until("the mesh", [&] { return total(links) >= 2.0 * (3 * kPeers - 1 - 3 - 7); });
  const double before = total(received);
  for (std::size_t i = 0; i < entries; ++i) {
    copies[i % kPeers]["post " + std::to_string(i)] = Value(i);
    peers[i % kPeers].client().flush().get();
  }
  wait_until("all copies", [&] {
    return std::ranges::all_of(
        copies, [&](const DataObject& copy) { return copy.get().members().size() == entries + 1; });
  });
  // Late copies count too.
  std::this_thread::sleep_for(2 * peer::tuning::kQuietPeriod);
  const bool separate =
      status_sum(peers[0], "objects", "entries") == static_cast<double>(entries + 1);
  const double needed = static_cast<double>(entries * (kPeers - 1));
  return Value::object({{"copies", (total(received) - before) / needed}, {"ok", separate}});
}

/// Gives the object `count` more logs of one entry, as that many restarts of its owner would.
void add_logs(peer::Peer& core, const std::string& url, std::size_t count) {
  peer::Ledger ledger(core.keys().public_key);
  peer::Author author(core.node().environment().crypto, core.keys(), url);
  for (const peer::Entry* entry : core.objects().find(url)->ledger().entries()) {
    author.learn_keys(*entry, ledger);
    ledger.add(*entry);
  }
  ledger.settle();
  std::vector<peer::Entry> entries;
  while (entries.size() < count) {
    author.abandon_log();
    ledger.add(entries.emplace_back(author.write(ledger, {})));
  }
  core.objects().receive(url, std::move(entries), core.keys().public_key);
}

/// The bytes in both directions, handshake included, after one of two peers is restarted.
Value peer_reconnect(const std::string& folder, std::size_t logs) {
  constexpr std::size_t kLogsPerObject = 100;
  TemporaryPeer owner(folder + "/owner", {});
  TemporaryPeer member(folder + "/member", {.connect = {owner.address()}});
  std::string url;
  for (std::size_t made = 0; made < logs; made += kLogsPerObject) {
    url = owner.client().create("peer://self/" + std::to_string(made), {{"n", made}}).get().url();
    owner.peer().with_core(
        [&](peer::Peer& core) { add_logs(core, url, std::min(kLogsPerObject, logs - made) - 1); });
    owner.invite(url, member, "reader");
    (void)member.client().subscribe(url).get();
  }
  std::this_thread::sleep_for(2 * peer::tuning::kQuietPeriod);
  member.stop();
  member.start();
  wait_until("the connection", [&] { return status_sum(member, "connections", "bytes_sent") > 0; });
  std::this_thread::sleep_for(2 * peer::tuning::kQuietPeriod);
  const double bytes = status_sum(member, "connections", "bytes_sent") +
                       status_sum(member, "connections", "bytes_received");
  // The quiet connection must still replicate.
  const DataObject here = member.client().subscribe(url).get();
  const bool complete = status_sum(member, "objects", "logs") == static_cast<double>(logs);
  owner.client().subscribe(url).get()["n"] = "changed";
  wait_until("a change", [&] { return here["n"].get() == Value("changed"); });
  return Value::object({{"bytes", bytes}, {"ok", complete}});
}

/// The bytes in both directions, handshake included, when one of many objects has changed while
/// a member was off.
Value peer_one_changed(const std::string& folder, std::size_t objects) {
  TemporaryPeer owner(folder + "/owner", {});
  TemporaryPeer member(folder + "/member", {.connect = {owner.address()}});
  std::string url;
  for (std::size_t i = 0; i < objects; ++i) {
    url = owner.client().create("peer://self/" + std::to_string(i), {{"n", i}}).get().url();
    owner.invite(url, member, "reader");
    (void)member.client().subscribe(url).get();
    for (TemporaryPeer* peer : {&owner, &member}) peer->client().unsubscribe(url).get();
  }
  std::this_thread::sleep_for(2 * peer::tuning::kQuietPeriod);
  member.stop();
  owner.client().subscribe(url).get()["n"] = "changed";
  owner.client().flush().get();
  member.start();
  const DataObject here = member.client().subscribe(url).get();
  wait_until("the change", [&] { return here["n"].get() == Value("changed"); });
  std::this_thread::sleep_for(2 * peer::tuning::kQuietPeriod);
  const double bytes = status_sum(member, "connections", "bytes_sent") +
                       status_sum(member, "connections", "bytes_received");
  return Value::object(
      {{"bytes", bytes}, {"ok", member.status()["objects"].items().size() == objects}});
}

struct PeerJob {
  std::string_view name;
  std::size_t operations;
  Value (*body)(const std::string& folder, std::size_t operations);
};

constexpr PeerJob kPeerJobs[] = {{"relay", 2000, peer_relay},
                                 {"catch_up", 5000, peer_catch_up},
                                 {"mesh", 1000, peer_mesh},
                                 {"reconnect", 10'000, peer_reconnect},
                                 {"one_changed", 10'000, peer_one_changed}};

}  // namespace

int run(const BenchPeers& arguments) {
  std::signal(SIGPIPE, SIG_IGN);
  const PeerJob& job = *std::ranges::find(kPeerJobs, arguments.job, &PeerJob::name);
  const std::size_t operations = arguments.operations > 0 ? arguments.operations : job.operations;
  const TemporaryDirectory folder;
  Value result = Value::object({{"job", job.name}, {"operations", operations}});
  const Value measured = job.body(folder.path(), operations);
  for (const auto& [name, value] : measured.members()) result.set(name, value);
  print(json_text(result, arguments.json));
  if (measured.find("ok")->boolean()) return kDone;
  complain("verification failed: the received data differs from the sent data");
  return kFailed;
}

}  // namespace syncline::command

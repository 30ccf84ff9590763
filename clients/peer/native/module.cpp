// The WebAssembly module: a peer and its host in a worker. src/platform.ts declares both sides of
// its interface.
#include <emscripten/bind.h>

#include <charconv>
#include <cstdlib>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "adapters/sodium/sodium_crypto.hpp"
#include "base/log.hpp"
#include "event_loop.hpp"
#include "host/host.hpp"
#include "page_network.hpp"
#include "peer/peer.hpp"
#include "peer/wire.hpp"
#include "row_storage.hpp"
#include "ssb/keys.hpp"
#include "storage/contents.hpp"
#include "transport/loopback.hpp"

// Replaces the function of libc++ that CMakeLists.txt leaves out.
extern "C" std::to_chars_result __wrap__ZNSt3__220__d2fixed_buffered_nEPcS0_dj(char*, char*, double,
                                                                               std::uint32_t) {
  std::abort();
}

namespace syncline::browser {
namespace {

using emscripten::val;

/// Rows in a `Database` (src/database.ts).
class DatabaseRows final : public Rows {
 public:
  DatabaseRows(EventLoop& loop, val database) : loop_(loop), database_(std::move(database)) {}

  void read(const std::vector<Range>& ranges,
            std::function<void(Result<std::vector<Row>>)> done) override {
    const val all = val::array();
    for (const Range& range : ranges) {
      val one = val::object();
      one.set("first", to_array(view_of(range.first)));
      one.set("end", to_array(view_of(range.end)));
      one.set("limit", range.limit);
      all.call<void>("push", one);
    }
    call("read", all, [done = std::move(done)](const Result<val>& found) {
      if (!found.ok()) return done(found.error());
      const val key("key");
      const val value("value");
      std::vector<Row> rows;
      for (const val& row : emscripten::vecFromJSArray<val>(*found))
        rows.push_back({row[key].as<std::string>(), from_array(row[value])});
      done(std::move(rows));
    });
  }

  void write(const std::vector<Change>& changes, std::function<void(Result<void>)> done) override {
    const val all = val::array();
    for (const Change& change : changes) {
      val one = val::object();
      one.set("key", to_array(view_of(change.key)));
      change.end ? one.set("end", to_array(view_of(*change.end)))
                 : one.set("value", to_array(change.value));
      all.call<void>("push", one);
    }
    call("write", all, [done = std::move(done)](const Result<val>& written) {
      done(written.ok() ? Result<void>() : written.error());
    });
  }

 private:
  void call(const char* method, const val& argument, std::function<void(Result<val>)> done) {
    const auto on_settled = [done = std::move(done)](const Result<val>& result) {
      done(result.ok() ? result : storage::storage_error(result.error().message()));
    };
    loop_.when(database_.call<val>(method, argument), on_settled).release();
  }

  EventLoop& loop_;
  const val database_;
};

/// Joins a `Client` (src/platform.ts) with its session in the host.
class ClientLink final : public transport::ConnectionEvents {
 public:
  ClientLink(val client, std::unique_ptr<transport::Connection> connection)
      : client_(std::move(client)), connection_(std::move(connection)) {
    connection_->set_events(this);
  }

  void send(Bytes message) { connection_->send(share(std::move(message))); }

 private:
  void on_message(ByteView message) override { client_.call<void>("send", to_array(message)); }
  void on_drained() override {}
  void on_closed(const transport::Close& close) override {
    client_.call<void>("close", close.code, close.reason);
  }

  const val client_;
  const std::unique_ptr<transport::Connection> connection_;
};

/// Throws Error: kMalformed.
peer::Options read_options(const val& platform, ssb::Crypto& crypto) {
  const auto network = platform["network"].as<std::string>();
  peer::Options options{
      .keys = crypto.key_pair(ssb::to_array<32>(from_array(platform["database"]["seed"]))),
      .network_key = network.empty() ? peer::default_network(crypto)
                                     : ssb::parse_network_key(network).take_or_throw(),
      .prefers_relays = true};
  for (const std::string& address : emscripten::vecFromJSArray<std::string>(platform["connect"]))
    options.connect.push_back(ssb::parse_address(address).take_or_throw());
  return options;
}

/// Lives as long as its worker.
struct Process {
  explicit Process(const val& its_platform) : platform(its_platform) {}

  const val platform;
  EventLoop loop{platform};
  PageNetwork network{loop, platform};
  DatabaseRows rows{loop, platform["database"]};
  RowStorage storage{loop, rows, platform["database"]["run"].as<std::uint32_t>()};
  const std::unique_ptr<ssb::Crypto> crypto = adapters::make_sodium_crypto();
  peer::Peer core{{loop, loop, network, *crypto}, loop, storage, read_options(platform, *crypto)};
  host::Host host{loop, loop, loop, core.storage(), {.replicator = &core.replicator()}};
  std::map<std::string, ClientLink> clients;
};

Process* process = nullptr;

void start(val platform) {
  log::install([platform](log::Level level, std::string_view part, std::string_view line) {
    platform.call<void>("log", static_cast<int>(level),
                        std::string(part).append(": ").append(line));
  });
  try {
    process = new Process(platform);
  } catch (const Error& error) {
    return platform.call<void>("failed", error.message());
  }
  process->core.start(process->host.rooms(), [platform](const Result<void>& started) {
    if (!started.ok()) return platform.call<void>("failed", started.error().message());
    platform.call<void>("started", peer::identity_of(process->core.keys().public_key));
  });
  process->loop.turn();
}

void turn() { process->loop.turn(); }

void settle(std::uint32_t id, bool is_fulfilled, val value) {
  process->loop.settle(id, is_fulfilled, value);
}

void accept(const std::string& id, val client) {
  auto [here, there] = transport::make_loopback(process->loop, process->loop);
  process->clients.try_emplace(id, std::move(client), std::move(here));
  process->host.accept_internal(std::move(there));
  turn();
}

void receive(const std::string& id, val message) {
  process->clients.at(id).send(from_array(message));
  turn();
}

void release(const std::string& id) {
  process->clients.erase(id);
  turn();
}

}  // namespace

EMSCRIPTEN_BINDINGS(peer) {
  emscripten::function("start", &start);
  emscripten::function("turn", &turn);
  emscripten::function("settle", &settle);
  emscripten::function("accept", &accept);
  emscripten::function("receive", &receive);
  emscripten::function("release", &release);
}

}  // namespace syncline::browser

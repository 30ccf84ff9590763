// A host with webhooks on a simulated disk, and the receivers that it calls.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "adapters/openssl/hmac.hpp"
#include "base/log.hpp"
#include "encoding/json.hpp"
#include "host/host.hpp"
#include "host/webhooks.hpp"
#include "simulation/disk.hpp"

namespace syncline::webhook {

using namespace std::chrono_literals;

inline const std::string kAlice = "hyperty://example.org/alice";
inline const std::string kBob = "hyperty://example.org/bob";
inline const std::string kBoard = "comm://example.org/board";

struct Attempt {
  std::string receiver;
  std::string id;
  Value body;
  Duration at;
  int status = 0;

  std::string type() const { return body.find("type")->string(); }
  const Value& data(std::string_view key) const { return *body.find("data")->find(key); }
  std::string object() const { return data("url").string(); }
};

inline Receiver receiver_at(const std::string& name) {
  return {.id = std::hash<std::string>{}(name) % 1'000'000,
          .name = name,
          .url = name,
          .secrets = {{1}}};
}

class Rig final : private transport::HttpClient {
 public:
  /// Statuses that are none: the connection is refused, or the request times out.
  static constexpr int kRefuses = -1;
  static constexpr int kHangs = -2;

  explicit Rig(std::uint64_t seed = 1) : world(seed) {
    log::install([](log::Level, std::string_view, std::string_view) {});
    node.start([this](simulation::Node&) { return boot(); });
  }
  ~Rig() override {
    node.crash();
    log::install({});
  }

  void configure(std::vector<Receiver> wanted) {
    receivers_ = std::move(wanted);
    host->webhooks().configure(receivers_, this, adapters::hmac_sha256);
    host->webhooks().recover();
  }
  void crash_and_restart() {
    node.crash();
    node.restart();
  }

  /// Each of these sends a request, and returns its id.
  bus::RequestId create(const std::string& url, bool durable = true) {
    const bus::RequestId id =
        ask(bus::Create{.request = ++requests_, .url = url, .access = "open", .durable = durable},
            kAlice);
    leave_after_[id] = url;
    return id;
  }
  bus::RequestId change(const std::string& url, const std::string& author = kAlice) {
    bus::Edit edit{.request = ++requests_, .url = url};
    edit.ops.push_back({.op = "set", .pointer = "/n", .value = requests_});
    return ask(std::move(edit), author);
  }
  bus::RequestId remove(const std::string& url) {
    return ask(bus::Delete{.request = ++requests_, .url = url}, kAlice);
  }
  /// Waits for the answer; true unless the request was refused.
  bool await(bus::RequestId id) {
    return world.run_until([&] { return answers.contains(id); }, 1s) && answers.at(id);
  }

  /// The accepted events of a receiver.
  std::vector<Attempt> accepted(const std::string& receiver = "main") const {
    std::vector<Attempt> out;
    std::ranges::copy_if(attempts, std::back_inserter(out), [&](const Attempt& attempt) {
      return attempt.receiver == receiver && attempt.status == 204;
    });
    return out;
  }
  /// Their types, as "created changed".
  std::string types(const std::string& receiver = "main") const {
    std::string out;
    for (const Attempt& attempt : accepted(receiver))
      out.append(out.empty() ? "" : " ").append(attempt.type().substr(sizeof "object"));
    return out;
  }
  Counters counters(std::size_t receiver = 0) const {
    return host->webhooks().dispatcher().counters().at(receiver);
  }
  stored::Head stored_head(const std::string& url) const {
    return stored::Head::decode(disk.durable().load(url).value().head).value();
  }

  simulation::World world;
  simulation::Node& node = world.add_node("hub");
  simulation::Disk& disk = world.add<simulation::Disk>(node);
  host::Host* host = nullptr;
  std::function<int(const Attempt&)> respond = [](const Attempt&) { return 204; };
  transport::Headers response_headers;
  std::vector<Attempt> attempts;
  std::map<bus::RequestId, bool> answers;

 private:
  struct Process {
    explicit Process(Rig& rig)
        : storage(rig.disk.open()), host(rig.node, rig.node, rig.node.random(), *storage) {}

    std::unique_ptr<storage::Storage> storage;
    host::Host host;
    host::SessionGate gate;
    Handle session;
  };

  std::shared_ptr<void> boot() {
    const auto process = std::make_shared<Process>(*this);
    host = &process->host;
    process->session = host->bus().attach("session:0", process->gate,
                                          [this](const bus::Message& reply) { take(reply.body); });
    configure(receivers_);
    return process;
  }

  bus::RequestId ask(bus::Body body, const std::string& identity) {
    const std::string url = *bus::url_in(body);
    host->bus().send(
        {.from = "session:0", .to = url, .identity = identity, .body = std::move(body)});
    return requests_;
  }

  void take(const bus::Body& reply) {
    const bus::RequestId id = bus::request_of(reply);
    answers[id] = !std::holds_alternative<bus::Refused>(reply);
    // A creator is subscribed, and would keep the room loaded.
    if (const auto created = leave_after_.extract(id))
      host->bus().send({.from = "session:0", .to = created.mapped(), .body = bus::Unsubscribe{}});
  }

  Handle send(transport::OutgoingRequest request,
              std::function<void(Result<transport::Response>)> done) override {
    Attempt attempt{.receiver = request.url,
                    .id = std::string(request.headers.find("webhook-id").value()),
                    .body = encoding::parse_json(text_of(*request.body)).value(),
                    .at = node.now()};
    const int status = attempt.status = respond(attempt);
    attempts.push_back(std::move(attempt));
    return node.after(status == kHangs ? request.timeout : 5ms, [this, status, done] {
      if (status < 0) return done(Error(Code::kUnavailable, "no answer"));
      done(transport::Response{.status = status, .headers = response_headers, .body = share({})});
    });
  }

  std::vector<Receiver> receivers_ = {receiver_at("main")};
  bus::RequestId requests_ = 0;
  std::map<bus::RequestId, std::string> leave_after_;
};

}  // namespace syncline::webhook

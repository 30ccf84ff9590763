// Hyperties: syncers that meet at one host in the same process, on virtual time.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/host.hpp"
#include "host/loopback_connector.hpp"
#include "names.hpp"
#include "scripted_host.hpp"
#include "storage/memory.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sync {

/// Unreachable while `down`.
class Line final : public transport::Connector {
 public:
  using Opened = std::function<void(Result<std::unique_ptr<transport::Connection>>)>;

  Line(Executor& executor, transport::Connector& connector)
      : executor_(executor), connector_(&connector) {}
  Handle connect(const std::string& url, const std::string& subprotocol, Opened done) override {
    if (!down) return connector_->connect(url, subprotocol, std::move(done));
    executor_.post([done = std::move(done)] { done(Error(Code::kUnavailable, "no line")); });
    return {};
  }
  /// To another host from here on.
  void lead_to(transport::Connector& connector) { connector_ = &connector; }
  bool down = false;

 private:
  Executor& executor_;
  transport::Connector* connector_;
};

/// One syncer, and all that it was told.
struct Hyperty {
  std::string identity;
  std::vector<bus::Invitation> invitations;
  std::vector<bus::Offer> offers;
  std::vector<bus::Declined> declined;
  std::vector<std::string> refused;     ///< reasons
  std::vector<std::string> violations;  ///< of a schema: object and reason
  std::vector<std::string> ended;       ///< messages
  std::unique_ptr<Syncer> syncer;
};

class HypertiesTest : public ::testing::Test {
 protected:
  std::unique_ptr<Hyperty> hyperty(const std::string& identity, Options options = {},
                                   transport::Connector* connector = nullptr) {
    auto made = std::make_unique<Hyperty>();
    Hyperty* const raw = made.get();
    made->identity = identity;
    options.link = {.url = "loopback:", .identity = identity, .token = {}};
    options.strict_lists = false;  // Many tests are about moves.
    SyncerHooks& hooks = options.hooks;
    hooks.on_invitation = [raw](const auto& invitation) { raw->invitations.push_back(invitation); };
    hooks.on_offer = [raw](const auto& offer) { raw->offers.push_back(offer); };
    hooks.on_declined = [raw](const auto& declined) { raw->declined.push_back(declined); };
    hooks.on_rejected = [raw](const std::string&, const Error& error) {
      raw->refused.push_back(std::string(error.reason()));
    };
    hooks.on_violation = [raw](const std::string& url, const Error& error) {
      raw->violations.push_back(url + ": " + std::string(error.reason()));
    };
    hooks.on_ended = [raw](const std::string&, const Error& why) {
      raw->ended.push_back(why.message());
    };
    made->syncer =
        std::make_unique<Syncer>(executor_, executor_, random_,
                                 connector != nullptr ? *connector : line_, std::move(options));
    made->syncer->trace_messages(
        [this, identity](bool sent, std::string_view message, const std::string&) {
          sequence_.push_back(identity.substr(identity.rfind('/') + 1) + (sent ? " -> " : " <- ") +
                              std::string(message));
        });
    settle();
    return made;
  }

  /// Runs until nothing is left to do now, the store's answers included.
  void settle() { executor_.advance(std::chrono::milliseconds(1)); }

  template <typename T, typename Start>
  Result<T> ask(Start start) {
    std::optional<Result<T>> result;
    start([&result](Result<T> answer) { result.emplace(std::move(answer)); });
    settle();
    for (int i = 0; i < 100 && !result; ++i) executor_.advance(std::chrono::milliseconds(100));
    if (!result) return Error(Code::kTimeout, "no answer");
    return std::move(*result);
  }
  Result<void> done(const std::function<void(Done<void>)>& start) { return ask<void>(start); }

  Result<Object> try_create(Hyperty& who, const Value& initial, CreateRequest request = {}) {
    return ask<Object>(
        [&](auto done) { who.syncer->copies().create(kBoard, initial, std::move(request), done); });
  }
  DataObject create(Hyperty& who, const Value& initial, CreateRequest request = {}) {
    return DataObject(try_create(who, initial, std::move(request)).take_or_throw());
  }
  Result<Object> try_subscribe(Hyperty& who) {
    return ask<Object>([&](auto done) { who.syncer->copies().subscribe(kBoard, done); });
  }
  DataObject subscribe(Hyperty& who) { return DataObject(try_subscribe(who).take_or_throw()); }

  test::TestExecutor executor_;
  test::CountingRandom random_;
  storage::MemoryStorage storage_{executor_};
  host::Host host_{executor_, executor_, random_, storage_};
  host::LoopbackConnector connector_{executor_, host_};
  /// What syncers reach the host by.
  Line line_{executor_, connector_};
  /// What was sent and heard: "alice -> update".
  std::vector<std::string> sequence_;
};

}  // namespace syncline::sync

// A host that says what the test tells it to, and remembers what it heard: the syncer's other end.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "inbox.hpp"
#include "sync/syncer.hpp"
#include "transport/loopback.hpp"

namespace syncline::test {

/// Numbers in a row: the same run every time.
class CountingRandom final : public Random {
 public:
  std::uint64_t next() override { return ++last_ * 0x9E3779B97F4A7C15ULL; }

 private:
  std::uint64_t last_ = 0;
};

class ScriptedHost final : public transport::Connector, public Inbox {
 public:
  explicit ScriptedHost(TestExecutor& executor) : Inbox(executor) {}

  Handle connect(
      const std::string&, const std::string&,
      std::function<void(Result<std::unique_ptr<transport::Connection>>)> done) override {
    ++attempts;
    return executor_.after(Duration{0}, [this, done = std::move(done)] {
      if (refusal) return done(*refusal);
      auto [here, there] = transport::make_loopback(executor_, executor_);
      connection_ = std::move(there);
      connection_->set_events(this);
      heard.clear();
      done(std::move(here));
    });
  }

  /// Sends, and lets it arrive.
  void say(const bus::Body& body) {
    ASSERT_TRUE(connection_) << "the syncer is not connected";
    connection_->send(share(bus::encode(body)));
    executor_.run();
  }

  /// Takes the hello that a new connection begins with and welcomes it.
  void welcome() {
    const auto hello = take<bus::Hello>();
    ASSERT_TRUE(hello) << "no hello";
    say(bus::Welcome{.request = hello->request,
                     .identity = hello->identity,
                     .session = "s",
                     .features = {std::string(bus::kMoves)}});
  }

  /// Answers each ping that was heard.
  void answer_pings() {
    while (const auto ping = connected() ? take<bus::Ping>() : std::nullopt)
      say(bus::Pong{.nonce = ping->nonce});
  }

  void hang_up() {
    connection_.reset();
    executor_.run();
  }
  bool connected() const { return connection_ != nullptr; }

  int attempts = 0;
  /// Connecting fails with this.
  std::optional<Error> refusal;

 private:
  void on_closed(const transport::Close& close) override {
    Inbox::on_closed(close);
    connection_.reset();
  }

  std::unique_ptr<transport::Connection> connection_;
};

}  // namespace syncline::test

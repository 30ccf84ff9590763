// A hub over streams in memory, and what is asked of it, as bytes.
#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "hub/hub.hpp"
#include "storage/memory.hpp"
#include "transport/connector.hpp"
#include "unit/transport/fakes.hpp"

namespace syncline::hub {

constexpr const char* kAddress = "127.0.0.1:4455";

class HubTest : public ::testing::Test {
 protected:
  HubTest() {
    log::install(
        [this](log::Level, std::string_view, std::string_view line) { log_.emplace_back(line); });
    HubOptions options{.listen = kAddress, .allows_proxy = true};
    const std::string page = "<p>page</p>";
    options.pages["/"] = {"text/html", share(Bytes(page.begin(), page.end()))};
    options.limits.connections = 2;
    hub_.emplace(executor_, executor_, random_, network_, host_, std::move(options));
    EXPECT_TRUE(hub_->start().ok());
  }
  ~HubTest() override { log::install({}); }

  std::string answer_to(const std::string& request) {
    std::string answer;
    const Handle attempt = network_.connect(kAddress, [&](auto stream) {
      transport::RawPeer peer(std::unique_ptr<transport::FakeStream>(
          static_cast<transport::FakeStream*>(stream->release())));
      peer.send(request);
      executor_.advance(Duration{0});
      answer = peer.text();
    });
    executor_.run();
    return answer;
  }
  std::string get(const std::string& path, const std::string& headers = {},
                  const std::string& method = "GET", const std::string& body = {}) {
    const std::string length =
        body.empty() ? "" : "Content-Length: " + std::to_string(body.size()) + "\r\n";
    return answer_to(method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1:4455\r\n" + headers +
                     length + "\r\n" + body);
  }
  static int status(const std::string& answer) {
    return answer.size() < 12 ? 0 : std::stoi(answer.substr(9, 3));
  }
  std::string upgrade(const std::string& path, const std::string& headers = {}) {
    return get(path,
               "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
               "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" +
                   headers);
  }
  Result<std::unique_ptr<transport::Connection>> connect(const std::string& target,
                                                         const std::string& subprotocol) {
    Result<std::unique_ptr<transport::Connection>> result = Error(Code::kTimeout, "no answer");
    attempt_ = connector_.connect("ws://" + std::string(kAddress) + target, subprotocol,
                                  [&](auto connection) { result = std::move(connection); });
    executor_.run();
    return result;
  }

  transport::FakeExecutor executor_;
  transport::FakeRandom random_;
  transport::FakeNetwork network_{executor_};
  storage::MemoryStorage storage_{executor_};
  host::Host host_{executor_, executor_, random_, storage_};
  transport::WebSocketConnector connector_{executor_, network_, random_};
  std::vector<std::string> log_;
  std::optional<Hub> hub_;
  Handle attempt_;
};

}  // namespace syncline::hub

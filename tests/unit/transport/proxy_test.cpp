// The answers of an HTTP proxy to CONNECT, and the pauses after a rejected login.
#include "transport/proxy.hpp"

#include <gtest/gtest.h>

#include "transport/tuning.hpp"
#include "unit/transport/fakes.hpp"

namespace syncline::transport {
namespace {

/// Feeds `head` byte by byte, and expects its last byte to complete it.
TunnelResponse tunnel_response(std::string_view head) {
  TunnelResponse response;
  for (std::size_t at = 0; at < head.size(); ++at)
    EXPECT_EQ(response.feed(head.substr(at, 1)).value(), at + 1 == head.size()) << head;
  return response;
}

TEST(TunnelResponse, OddAnswersOpenTheTunnel) {
  for (const char* head :
       {"HTTP/1.0 200 Connection established\r\n\r\n", "HTTP/1.1 200\r\n\r\n",
        "HTTP/1.0 200 OK\nProxy-agent: old\n\n", "\r\nHTTP/1.1  200  OK\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n",
        "HTTP/1.1 200 OK\r\nVia : a\r\n folded\r\n\r\n",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"})
    EXPECT_TRUE(tunnel_response(head).is_success()) << head;
}

TEST(TunnelResponse, OtherProtocolsAndEndlessHeadsFail) {
  for (const std::string& bytes :
       {std::string("SSH-2.0-OpenSSH\r\n"), std::string("HTTP/1.1 OK\r\n"), std::string("HTTP/\n"),
        "HTTP/1.1 200 OK\r\n" + std::string(tuning::kHeadBytesMax, 'a')})
    EXPECT_FALSE(TunnelResponse().feed(bytes).ok()) << bytes;
}

TEST(TunnelResponse, ARefusalNamesItsCause) {
  const auto says = [](std::string_view head, std::string_view words,
                       const char* hub = "hub:4455") {
    return tunnel_response(head).explain({"proxy:3128", "Basic YTpi"}, hub).find(words) !=
           std::string::npos;
  };
  EXPECT_TRUE(says("HTTP/1.1 403 Forbidden\r\n\r\n", "port 443"));
  EXPECT_FALSE(says("HTTP/1.1 403 Forbidden\r\n\r\n", "port 443", "hub:443"));
  EXPECT_TRUE(
      says("HTTP/1.1 407 x\r\nProxy-Authenticate: Negotiate\r\n"
           "proxy-authenticate: NTLM, Digest realm=\"a\", nonce=\"b\"\r\n\r\n",
           "by Negotiate or NTLM or Digest (407)"));
  EXPECT_TRUE(says("HTTP/1.1 407 x\r\nProxy-Authenticate: NTLM, basic realm=\"a\"\r\n\r\n",
                   "check the user and password"));
}

TEST(ProxyLoginPause, ThePausesGrowUntilALoginSucceeds) {
  FakeExecutor executor;
  ProxyLoginPause pause(executor);
  const auto expect_pause = [&](int length) {
    pause.note_rejection({Code::kUnavailable, "rejected"});
    executor.advance(std::chrono::seconds(length - 1));
    EXPECT_TRUE(pause.error()) << length;
    executor.advance(std::chrono::seconds(1));
    EXPECT_FALSE(pause.error()) << length;
  };
  for (const int length : {10, 300, 3600, 3600}) expect_pause(length);
  pause.note_success();
  expect_pause(10);
}

}  // namespace
}  // namespace syncline::transport

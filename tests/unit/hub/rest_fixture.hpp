// A hub that tests send REST requests to.
#pragma once

#include <algorithm>
#include <string>

#include "encoding/json.hpp"
#include "unit/hub/support.hpp"

namespace syncline::hub {

inline constexpr const char* kBoard = "/api/v1/objects/comm%3A%2F%2Fexample.org%2Fboard";

class RestTest : public HubTest {
 protected:
  struct Answer {
    int status = 0;
    std::string head;
    std::string body;
  };
  /// Sends a request as `who`, or anonymously if that is empty.
  Answer ask(const std::string& method, const std::string& path, const std::string& body = {},
             const std::string& who = "alice", const std::string& headers = {}) {
    const std::string identity =
        who.empty() ? ""
                    : (path.find('?') == std::string::npos ? "?" : "&") +
                          std::string("identity=hyperty%3A%2F%2Fexample.org%2F") + who;
    const std::string answer = get(path + identity, headers, method, body);
    const std::size_t end = answer.find("\r\n\r\n");
    EXPECT_NE(end, std::string::npos) << method << " " << path << ": " << answer;
    return {status(answer), answer.substr(0, end), answer.substr(std::min(end + 4, answer.size()))};
  }
  /// The reason of an answer that is an error with this status.
  std::string refusal(int status, const Answer& answer) {
    EXPECT_EQ(answer.status, status) << answer.body;
    const Result<Value> body = encoding::parse_json(answer.body);
    if (!body.ok() || body->find("error") == nullptr) return "no error: " + answer.body;
    return body->find("error")->find("reason")->string();
  }
  void create(const std::string& more = {}) {
    const Answer made =
        ask("POST", "/api/v1/objects",
            R"({"url":"comm://example.org/board","data":{"title":"Plan","n":[1]})" + more + "}");
    ASSERT_EQ(made.status, 201) << made.body;
    EXPECT_NE(made.head.find("Location: " + std::string(kBoard)), std::string::npos) << made.head;
  }
};

}  // namespace syncline::hub

#include "bus/message.hpp"

#include <utility>

namespace syncline::bus {

Body::Body() = default;
Body::Body(const Body& other) = default;
Body::Body(Body&& other) noexcept = default;
Body& Body::operator=(const Body& other) = default;
Body& Body::operator=(Body&& other) noexcept = default;
Body::~Body() = default;

RequestId request_of(const Body& body) {
  return std::visit(
      [](const auto& message) -> RequestId {
        if constexpr (requires { message.request; })
          return message.request;
        else
          return 0;
      },
      body);
}

void set_request(Body& body, RequestId id) {
  std::visit(
      [id](auto& message) {
        if constexpr (requires { message.request; }) message.request = id;
      },
      body);
}

const std::string* url_in(const Body& body) {
  return std::visit(
      [](const auto& message) -> const std::string* {
        if constexpr (requires { message.url; })
          return &message.url;
        else
          return nullptr;
      },
      body);
}

const Channel* channel_in(const Body& body) {
  return std::visit(
      [](const auto& message) -> const Channel* {
        if constexpr (requires { message.channel; })
          return &message.channel;
        else
          return nullptr;
      },
      body);
}

std::string* url_in(Body& body) { return const_cast<std::string*>(url_in(std::as_const(body))); }
Channel* channel_in(Body& body) { return const_cast<Channel*>(channel_in(std::as_const(body))); }

}  // namespace syncline::bus

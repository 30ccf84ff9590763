#include "sim/witness.hpp"

#include <gtest/gtest.h>

#include <string_view>

namespace syncline::sim {

void Witness::opened() {
  waiting_.clear();
  channels_.clear();
}

void Witness::sent(const bus::Body& body) {
  if (const bus::RequestId request = bus::request_of(body); request != 0)
    std::visit(
        [&](const auto& message) {
          if constexpr (requires { message.url; }) {
            waiting_[request] = message.url;
          } else {
            waiting_[request] = "";
          }
        },
        body);
  if (recording_ == nullptr) return;
  // The attacker may have an owner's name, and would rightly be obeyed.
  if (const std::string url = object_of(body); !oracle_.chronicles().contains(url))
    recording_->add({options_.participant, url, body});
}

std::string Witness::object_of(const bus::Body& body) const {
  if (const auto asked = waiting_.find(bus::request_of(body)); asked != waiting_.end())
    return asked->second;
  return std::visit(
      [&](const auto& message) -> std::string {
        if constexpr (requires { message.channel; }) {
          const auto found = channels_.find(message.channel);
          if (found != channels_.end()) return found->second;
        }
        return {};
      },
      body);
}

bool Witness::heard(bus::Body& body, ByteView frame) {
  const std::string url = object_of(body);
  const std::string who = identity_of(options_.participant);
  // Who sends others' forgeries on is told of what they sent.
  const bool told_back = options_.disorderly && std::holds_alternative<bus::UpdateRefused>(body);
  // Of a second answer, and of what overtook the one that opens its channel, nobody knows which
  // object it is about, and so whether its rules are those of an old backup.
  const bool unplaced =
      options_.disorderly && url.empty() &&
      (std::holds_alternative<bus::Updated>(body) || std::holds_alternative<bus::Subscribed>(body));
  for (const std::string& mark : oracle_.forgeries(url, frame))
    EXPECT_TRUE(told_back || unplaced || is_forged_by(mark, options_.participant))
        << who << " was sent " << mark << " in \"" << bus::name_of(body) << "\"";
  if (oracle_.chronicles().contains(url)) oracle_.chronicles().at(url).check_sent(who, frame);
  const bus::RequestId request = bus::request_of(body);
  if (request != 0 && !std::holds_alternative<bus::Provisional>(body)) {
    EXPECT_TRUE(waiting_.erase(request) == 1 || options_.disorderly)
        << who << " got a second answer, \"" << bus::name_of(body) << "\"";
  }
  return std::visit(
      [&](auto& message) {
        using M = std::decay_t<decltype(message)>;
        if constexpr (std::is_same_v<M, bus::Subscribed> || std::is_same_v<M, bus::Created>)
          channels_[message.channel] = url;
        if constexpr (requires { message.epoch; })
          if (!url.empty() && message.epoch > 0) oracle_.saw_epoch(url, message.epoch);
        if constexpr (requires { message.may_write; }) {
          if (options_.lies) message.may_write = "all";
          return options_.lies;
        }
        return false;
      },
      body);
}

}  // namespace syncline::sim

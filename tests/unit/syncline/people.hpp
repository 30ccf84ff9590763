// Who the tests of the façade are about, how they reach a hub, and what they are refused with.
#pragma once

#include <functional>
#include <string>

#include "server/hub_process.hpp"
#include "syncline/syncer.hpp"

namespace syncline {

using server::HubProcess;
using server::HubProcessOptions;

inline constexpr const char* kBoard = "comm://example.org/board";
inline constexpr const char* kAlice = "hyperty://example.org/alice";
inline constexpr const char* kBob = "hyperty://example.org/bob";

inline SyncerOptions through(const HubProcess& hub, const std::string& identity) {
  return {.identity = identity, .hub = "ws://" + hub.address()};
}

/// The reason of what `body` throws; "none" where it does not.
inline std::string reason(const std::function<void()>& body) {
  try {
    body();
    return "none";
  } catch (const Error& error) {
    return std::string(error.reason());
  }
}

}  // namespace syncline

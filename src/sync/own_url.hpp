// The canonical form of an object's URL, for a syncer that may be a peer.
#pragma once

#include <string>
#include <string_view>

#include "bus/address.hpp"

namespace syncline::sync {

/// If `identity` is a peer's, replaces `peer://self/` in a URL or glob with its key.
inline std::string with_own_key(std::string_view text, std::string_view identity) {
  constexpr std::string_view kSelf = "peer://self/";
  constexpr std::string_view kPeer = "hyperty://peer/";
  if (!text.starts_with(kSelf) || !identity.starts_with(kPeer)) return std::string(text);
  return "peer://" + std::string(identity.substr(kPeer.size())) + "/" +
         std::string(text.substr(kSelf.size()));
}

/// As bus::object_url(), after with_own_key().
inline Result<std::string> own_url(std::string_view text, std::string_view identity) {
  if (text.find(':') == std::string_view::npos) {
    if (const Result<std::string> room = bus::room_url(text); room.ok())
      return Error(Code::kMalformed, bus::object_url(text).error().message() +
                                         "; the Yjs room of that name is " + *room);
  }
  return bus::object_url(with_own_key(text, identity));
}

}  // namespace syncline::sync

// The canonical form of an object's URL, for a syncer that may be a peer.
#pragma once

#include <string>
#include <string_view>

#include "bus/address.hpp"

namespace syncline::sync {

/// As bus::object_url(), but if `identity` is a peer's, `peer://self/` stands for its key.
inline Result<std::string> own_url(std::string_view text, std::string_view identity) {
  constexpr std::string_view kSelf = "peer://self/";
  constexpr std::string_view kPeer = "hyperty://peer/";
  if (text.find(':') == std::string_view::npos) {
    if (const Result<std::string> room = bus::room_url(text); room.ok())
      return Error(Code::kMalformed, bus::object_url(text).error().message() +
                                         "; the Yjs room of that name is " + *room);
  }
  if (!text.starts_with(kSelf) || !identity.starts_with(kPeer)) return bus::object_url(text);
  return bus::object_url("peer://" + std::string(identity.substr(kPeer.size())) + "/" +
                         std::string(text.substr(kSelf.size())));
}

}  // namespace syncline::sync

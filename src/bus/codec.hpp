// Bytes of the sync-api (docs/reference/protocol.md): one message a frame, lib0 primitives, so that
// a JavaScript client needs nothing new.
#pragma once

#include "bus/message.hpp"

namespace syncline::bus {

/// The version of the sync-api, in hello and in the subprotocol name.
inline constexpr std::uint64_t kProtocolVersion = 1;
inline constexpr const char* kSubprotocol = "syncline.v1";

/// The feature of a host that accepts a frame from a client as Piece messages.
inline constexpr std::string_view kUploads = "uploads";
/// The feature of a host that accepts `compact` and `id_map`.
inline constexpr std::string_view kCompaction = "compaction";
/// The feature of a host that accepts `tentative_update`.
inline constexpr std::string_view kTentative = "tentative";
/// The feature of a host that accepts `whole_update`.
inline constexpr std::string_view kWhole = "whole";
/// The feature of a host that checks the moves which a `whole_update` declares.
inline constexpr std::string_view kMoves = "moves";

/// The feature in `hello` and `welcome` that names the sender's release, such as "release=0.8.0".
std::string release_feature();

Bytes encode(const Body& body);
/// The number that begins the frame of `body`; 0 for a bus-only message.
std::uint64_t type_of(const Body& body);

/// Returns `frame` as encoded Piece messages of `piece_bytes` each, or unchanged if it is no
/// longer.
std::vector<SharedBytes> cut_frame(SharedBytes frame, std::size_t piece_bytes);

/// Reads one frame completely. kMalformed names the message and the offset; kTooLarge is for too
/// many values. A type that is not known becomes Unknown.
Result<Body> decode(ByteView frame);
/// The request ID of a frame, even of one that decode() rejects.
RequestId request_in(ByteView frame);

}  // namespace syncline::bus

// The encoding of bus messages between hubs: the sync-api's frame, and the fields and messages that
// exist only on the bus. Hubs trust each other, so the identity and token travel as verified.
#pragma once

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "bus/message.hpp"

namespace syncline::cluster {

Bytes encode_envelope(const bus::Message& message);

/// A request that cannot be decoded becomes bus::Unknown, and a reply becomes bus::Refused, so that
/// the caller gets an answer. Error: kMalformed.
Result<bus::Message> decode_envelope(ByteView bytes);

}  // namespace syncline::cluster

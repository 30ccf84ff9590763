// Builds the HTTP request for an event, signed as Standard Webhooks 1.0 specifies.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "stored/event_outbox.hpp"
#include "transport/http_client.hpp"
#include "webhook/receiver.hpp"

namespace syncline::webhook {

using HmacSha256 = Bytes (*)(ByteView key, ByteView message);

/// Returns the `url`, REST `path` and, for a Yjs room, `room` by which a payload names `object`.
Value describe_object(const std::string& object);

struct Message {
  std::string id;
  Value payload;
  /// The time of this attempt.
  std::int64_t now_ms = 0;
};
/// Returns a POST of `message` with one signature for each secret.
transport::OutgoingRequest make_signed_request(std::string url, const std::vector<Bytes>& secrets,
                                               const Message& message, HmacSha256 hmac);

/// The id and the body depend only on `object` and `event`, so all attempts have the same.
/// `now_ms`: the time of this attempt. REQUIRES: the event is sealed.
transport::OutgoingRequest make_request(const Receiver& receiver, const std::string& object,
                                        const stored::OutboxEvent& event, std::int64_t now_ms,
                                        HmacSha256 hmac);

}  // namespace syncline::webhook

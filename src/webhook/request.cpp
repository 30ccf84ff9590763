#include "webhook/request.hpp"

#include <string_view>
#include <utility>

#include "base/iso_time.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::webhook {
namespace {

constexpr std::string_view kRoomPrefix = "yjs://local/";

}  // namespace

Value describe_object(const std::string& object) {
  Value data =
      Value::object({{"url", object}, {"path", "/api/v1/objects/" + percent_encode(object, "")}});
  if (object.starts_with(kRoomPrefix))
    if (const auto name = bus::percent_decode(object.substr(kRoomPrefix.size())); name.ok())
      data.set("room", *name);
  return data;
}

transport::OutgoingRequest make_signed_request(std::string url, const std::vector<Bytes>& secrets,
                                               const Message& message, HmacSha256 hmac) {
  const std::string id = "msg_" + message.id;
  const std::string timestamp = std::to_string(message.now_ms / 1000);
  const std::string payload = encoding::write_json(message.payload);
  const std::string content = id + "." + timestamp + "." + payload;
  std::string signatures;
  for (const Bytes& secret : secrets)
    signatures.append(signatures.empty() ? "v1," : " v1,")
        .append(encoding::to_base64(hmac(secret, view_of(content))));

  transport::OutgoingRequest request{.url = std::move(url),
                                     .body = share(Bytes(payload.begin(), payload.end()))};
  request.headers.add("Content-Type", "application/json");
  request.headers.add("webhook-id", id);
  request.headers.add("webhook-timestamp", timestamp);
  request.headers.add("webhook-signature", std::move(signatures));
  return request;
}

transport::OutgoingRequest make_request(const Receiver& receiver, const std::string& object,
                                        const stored::OutboxEvent& event, std::int64_t now_ms,
                                        HmacSha256 hmac) {
  Value data = describe_object(object);
  data.set("authors", Value::Array(event.authors.begin(), event.authors.end()));
  Value payload = Value::object({{"type", type_of(event.kind)},
                                 {"timestamp", format_iso_time(event.time_ms)},
                                 {"data", std::move(data)}});
  transport::OutgoingRequest request = make_signed_request(
      receiver.url, receiver.secrets, {event.id, std::move(payload), now_ms}, hmac);
  request.timeout = kAttemptTimeout;
  request.response_bytes_max = 0;
  return request;
}

}  // namespace syncline::webhook

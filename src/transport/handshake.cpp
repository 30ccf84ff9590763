#include "transport/handshake.hpp"

#include <openssl/sha.h>

#include <array>

#include "base/bytes.hpp"
#include "encoding/base64.hpp"
#include "transport/deflate_handshake.hpp"

namespace syncline::transport {
namespace {

// RFC 6455 section 1.3.
constexpr std::string_view kAcceptSuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
constexpr std::size_t kKeyBytes = 16;

constexpr std::string_view kBase64 =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Whether `key` is base64 of 16 bytes, padded.
bool is_key(std::string_view key) {
  return key.size() == 24 && key.ends_with("==") &&
         key.find_first_not_of(kBase64) == key.size() - 2;
}

}  // namespace

std::string accept_key(std::string_view key) {
  const std::string text = std::string(key) += kAcceptSuffix;
  std::array<std::uint8_t, SHA_DIGEST_LENGTH> digest{};
  SHA1(view_of(text).data(), text.size(), digest.data());
  return encoding::to_base64(digest);
}

bool wants_websocket(const Request& request) {
  return request.headers.has_token("Upgrade", "websocket");
}

std::optional<Response> check_upgrade(const Request& request) {
  const Headers& headers = request.headers;
  if (request.method != "GET" || request.minor_version == 0 ||
      !headers.has_token("Connection", "upgrade")) {
    return Response::text(400,
                          "invalid WebSocket request: expected GET, HTTP/1.1 and Connection: "
                          "Upgrade; a proxy must forward them");
  }
  if (headers.find("Sec-WebSocket-Version") != "13") {
    Response response = Response::text(426, "unsupported Sec-WebSocket-Version: expected 13");
    response.headers.add("Sec-WebSocket-Version", "13");
    return response;
  }
  if (headers.count("Sec-WebSocket-Key") != 1 || !is_key(*headers.find("Sec-WebSocket-Key")))
    return Response::text(400, "invalid Sec-WebSocket-Key: expected 16 bytes in base64");
  return std::nullopt;
}

std::string upgrade_response(const Request& request, std::string_view subprotocol,
                             std::string_view extensions) {
  Response response;
  response.status = 101;
  response.headers.add("Upgrade", "websocket");
  response.headers.add("Connection", "Upgrade");
  response.headers.add("Sec-WebSocket-Accept",
                       accept_key(request.headers.find("Sec-WebSocket-Key").value_or("")));
  if (!subprotocol.empty())
    response.headers.add("Sec-WebSocket-Protocol", std::string(subprotocol));
  if (!extensions.empty())
    response.headers.add(std::string(kExtensionsHeader), std::string(extensions));
  return response_head(response, 0, true);
}

std::string make_key(Random& random) { return encoding::to_base64(random.bytes(kKeyBytes)); }

std::string upgrade_request(std::string_view host, std::string_view target, std::string_view key,
                            std::string_view subprotocol, const Headers& extra) {
  std::string head = "GET ";
  head += target;
  head += " HTTP/1.1\r\n";
  const auto add = [&head](std::string_view name, std::string_view value) {
    SYNCLINE_CHECK(value.find_first_of("\r\n") == std::string_view::npos,
                   "a request header contains a line break");
    head += name;
    head += ": ";
    head += value;
    head += "\r\n";
  };
  add("Host", host);
  add("Upgrade", "websocket");
  add("Connection", "Upgrade");
  add("Sec-WebSocket-Version", "13");
  add("Sec-WebSocket-Key", key);
  if (!subprotocol.empty()) add("Sec-WebSocket-Protocol", subprotocol);
  for (const Header& header : extra) add(header.name, header.value);
  head += "\r\n";
  return head;
}

std::optional<std::string> check_accepted(const Headers& headers, std::string_view key,
                                          std::string_view subprotocol, bool offered_deflate) {
  if (!headers.has_token("Upgrade", "websocket") || !headers.has_token("Connection", "upgrade"))
    return "it upgraded to a protocol other than WebSocket";
  if (headers.find("Sec-WebSocket-Accept") != accept_key(key))
    return "its Sec-WebSocket-Accept does not match the key that was sent";
  if (headers.count(kExtensionsHeader) > 0 && !(offered_deflate && accepts_deflate_offer(headers)))
    return "it uses an extension that was not offered";
  const auto chosen = headers.find("Sec-WebSocket-Protocol").value_or("");
  if (chosen != subprotocol) {
    return "it selected the subprotocol '" + std::string(chosen) + "' instead of '" +
           std::string(subprotocol) + "'";
  }
  return std::nullopt;
}

}  // namespace syncline::transport

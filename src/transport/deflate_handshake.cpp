#include "transport/deflate_handshake.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "base/ascii.hpp"

namespace syncline::transport {
namespace {

constexpr int kWindowBitsMin = 8;
constexpr int kWindowBitsMax = 15;

struct DeflateParameters {
  bool server_no_context = false;
  bool client_no_context = false;
  std::optional<int> server_window_bits;
  std::optional<int> client_window_bits;
};

/// Removes what precedes `separator`, and that, from `text`. Returns it without spaces around it.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return trim(taken);
}

std::optional<int> window_bits(std::string_view value) {
  if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"'))
    value = value.substr(1, value.size() - 2);
  int bits = 0;
  const char* const end = value.data() + value.size();
  if (std::from_chars(value.data(), end, bits).ptr != end) return std::nullopt;
  return bits >= kWindowBitsMin && bits <= kWindowBitsMax ? std::optional(bits) : std::nullopt;
}

/// Returns nullopt for another extension, and for an unknown, repeated or invalid parameter.
std::optional<DeflateParameters> parse_deflate(std::string_view extension) {
  if (take_until(extension, ';') != "permessage-deflate") return std::nullopt;
  DeflateParameters found;
  while (!extension.empty()) {
    std::string_view parameter = take_until(extension, ';');
    const std::string_view name = take_until(parameter, '=');
    const std::string_view value = take_until(parameter, ';');
    if (name == "server_no_context_takeover" && !found.server_no_context && value.empty()) {
      found.server_no_context = true;
    } else if (name == "client_no_context_takeover" && !found.client_no_context && value.empty()) {
      found.client_no_context = true;
    } else if (name == "server_max_window_bits" && !found.server_window_bits) {
      found.server_window_bits = window_bits(value);
      if (!found.server_window_bits) return std::nullopt;
    } else if (name == "client_max_window_bits" && !found.client_window_bits) {
      found.client_window_bits = value.empty() ? kWindowBitsMax : window_bits(value);
      if (!found.client_window_bits) return std::nullopt;
    } else {
      return std::nullopt;
    }
  }
  return found;
}

/// Safari 15.0 to 15.3 is known to keep its context whatever was agreed, so the hub could not
/// inflate its messages. Every browser of iOS 15 uses that engine.
bool ignores_agreement(std::string_view user_agent) {
  return user_agent.find(" Version/15.") != std::string_view::npos ||
         user_agent.find(" OS 15_") != std::string_view::npos;
}

}  // namespace

std::string_view accept_deflate(const Headers& request) {
  if (ignores_agreement(request.find("User-Agent").value_or(""))) return {};
  for (const std::string_view extension : request.tokens(kExtensionsHeader)) {
    const std::optional<DeflateParameters> offer = parse_deflate(extension);
    if (!offer) continue;
    if (!offer->server_window_bits) return kDeflateOffer;
    // Compressed messages are shared, so they have one window size.
    if (offer->server_window_bits == kWindowBitsMax)
      return "permessage-deflate; server_no_context_takeover; client_no_context_takeover; "
             "server_max_window_bits=15";
  }
  return {};
}

bool accepts_deflate_offer(const Headers& response) {
  const std::vector<std::string_view> extensions = response.tokens(kExtensionsHeader);
  if (extensions.size() != 1) return false;
  const std::optional<DeflateParameters> answer = parse_deflate(extensions.front());
  return answer && answer->server_no_context && !answer->client_window_bits;
}

}  // namespace syncline::transport

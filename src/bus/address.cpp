#include "bus/address.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "base/ascii.hpp"
#include "base/url_text.hpp"
#include "bus/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::bus {
namespace {

constexpr bool is_alpha(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// The scheme where `text` starts with `SCHEME://`.
std::optional<std::string_view> scheme_of(std::string_view text) {
  const std::size_t end = text.find("://");
  if (end == std::string_view::npos || end == 0 || !is_alpha(text[0])) return std::nullopt;
  const std::string_view scheme = text.substr(0, end);
  const bool valid = std::all_of(scheme.begin(), scheme.end(), [](char c) {
    return is_alpha(c) || is_digit(c) || c == '+' || c == '-' || c == '.';
  });
  if (!valid) return std::nullopt;
  return scheme;
}

/// What is quoted in an error: a few bytes of what may be long or unprintable.
std::string quoted(std::string_view text) {
  std::string out = "\"";
  for (const char c : text.substr(0, 80)) out += c < ' ' || c == 127 ? '?' : c;
  if (!encoding::is_utf8(out)) return "(binary data)";
  return out + (text.size() > 80 ? "…\"" : "\"");
}

Error invalid_url(const char* what, std::string_view text, const std::string& why,
                  const char* form) {
  return {Code::kMalformed,
          std::string("invalid ") + what + " " + quoted(text) + ": " + why + "; expected " + form};
}

Result<std::string> canonical(std::string_view text, const char* what, const char* form) {
  const auto wrong = [&](const std::string& why) { return invalid_url(what, text, why, form); };
  const std::optional<std::string_view> scheme = scheme_of(text);
  if (!scheme)
    return wrong(text.find(":/") < text.find("://") ? "no \"://\" follows its scheme"
                                                    : "it has no scheme");
  const std::string_view rest = text.substr(scheme->size() + 3);
  const std::size_t slash = rest.find('/');
  const std::string_view authority = rest.substr(0, slash);
  if (authority.empty()) return wrong("it has no domain");
  const bool valid = std::all_of(authority.begin(), authority.end(), [](char c) {
    return is_unreserved(c) || c == ':' || c == '[' || c == ']';
  });
  if (!valid) return wrong("its domain has a character that is invalid in a host name or port");
  if (slash == std::string_view::npos || slash + 1 == rest.size())
    return wrong("it has no path after the domain");
  const std::string_view path = rest.substr(slash);
  if (path.find_first_of("?#") != std::string_view::npos)
    return wrong("it has a query or a fragment (\"?\" and \"#\" in a path are %3F and %23)");
  const Result<std::string> decoded = percent_decode(path);
  if (!decoded.ok()) return wrong(decoded.error().message());
  std::string out = to_lower(*scheme) + "://" + to_lower(authority) + percent_encode(*decoded);
  if (out.size() > kUrlBytesMax)
    return wrong("it is longer than " + std::to_string(kUrlBytesMax) + " bytes");
  return out;
}

/// A glob's wildcards, star by star, and what stands between them.
std::vector<std::string_view> parts_of(std::string_view glob) {
  std::vector<std::string_view> parts;
  while (!glob.empty()) {
    const std::size_t star = std::min(glob.find('*'), glob.size());
    parts.push_back(glob.substr(0, std::max<std::size_t>(star, 1)));
    glob.remove_prefix(parts.back().size());
  }
  return parts;
}

/// How long the scheme and its colon are where a wildcard covers the "//" behind them, as in
/// "comm:**"; 0: it does not.
std::size_t scheme_before_wildcard(std::string_view glob) {
  const std::size_t colon = glob.find(":**");
  if (colon == std::string_view::npos) return 0;
  return scheme_of(std::string(glob.substr(0, colon)) + "://") ? colon + 1 : 0;
}

/// Whether something between slashes is empty, "." or "..".
bool has_odd_step(std::string_view path) {
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view step = path.substr(begin, end - begin);
    if (step.empty() || step == "." || step == "..") return true;
    begin = end + 1;
  }
  return false;
}

}  // namespace

Result<std::string> object_url(std::string_view text) {
  return canonical(text, "object URL", "SCHEME://DOMAIN/PATH");
}

Result<std::string> identity_url(std::string_view text) {
  const char* const form = "hyperty://DOMAIN/NAME";
  Result<std::string> out = canonical(text, "identity", form);
  if (out.ok() && !out->starts_with("hyperty://"))
    return invalid_url("identity", text, "its scheme is not hyperty", form);
  if (out.ok() &&
      has_odd_step(std::string_view(*out).substr(std::string_view("hyperty://").size())))
    return invalid_url("identity", text, R"(a path segment is empty, "." or "..")", form);
  return out;
}

Result<std::string> url_glob(std::string_view glob) {
  const std::size_t scheme = glob.find("://");
  const std::size_t path = scheme == std::string_view::npos
                               ? scheme_before_wildcard(glob)
                               : std::min(glob.find('/', scheme + 3), glob.size());
  if (glob.find_first_of("?#", path) != std::string_view::npos)
    return Error(Code::kMalformed, quoted(glob) +
                                       " can match no URL: the wildcards are * and **; write \"?\" "
                                       "and \"#\" in a path as %3F and %23");
  std::string out = to_lower(glob.substr(0, path));
  for (const std::string_view part : parts_of(glob.substr(path))) {
    const Result<std::string> plain = percent_decode(part);
    if (!plain.ok())
      return Error(Code::kMalformed,
                   quoted(glob) + " can match no URL: " + plain.error().message());
    out += part == "*" ? "*" : percent_encode(*plain);
  }
  return out;
}

Result<std::string> named_glob(std::string_view text) {
  if (text.empty() || text.starts_with("**") || text.find("://") != std::string_view::npos ||
      scheme_before_wildcard(text) > 0)
    return url_glob(text);
  std::string out = "yjs://local/";
  for (const std::string_view part : parts_of(text))
    out += part == "*" ? "*" : percent_encode(part);
  return out;
}

Result<std::string> room_url(std::string_view name) {
  if (name.empty()) return Error(Code::kMalformed, "the room name is empty");
  if (name.size() > kRoomNameBytesMax)
    return Error(Code::kMalformed, "room name " + quoted(name) + " has " +
                                       std::to_string(name.size()) + " bytes, but the limit is " +
                                       std::to_string(kRoomNameBytesMax));
  if (!encoding::is_utf8(name)) return Error(Code::kMalformed, "the room name is not valid UTF-8");
  if (scheme_of(name)) return object_url(name);
  return "yjs://local/" + percent_encode(name);
}

Result<std::string> named_object(std::string_view text) {
  SYNCLINE_TRY_ASSIGN(url, scheme_of(text) ? object_url(text) : room_url(text));
  const std::string start = to_lower(text.substr(0, text.find('/') + 1));
  const bool mistyped =
      !scheme_of(text) && (start == "comm:/" || start == "hyperty:/" || start == "yjs:/");
  if (!mistyped) return std::move(url);
  return Error(Code::kMalformed, object_url(text).error().message() + ", or " + url +
                                     " for the Yjs room of that name");
}

std::string decode_room_name(std::string_view path) { return decode_percents(path).text; }

Result<std::string> percent_decode(std::string_view text) {
  PercentDecoded decoded = decode_percents(text);
  if (decoded.invalid_at)
    return Error(Code::kMalformed,
                 "invalid percent-encoding in " + quoted(text) +
                     ": expected two hexadecimal digits after \"%\"; write a literal \"%\" as %25");
  if (!encoding::is_utf8(decoded.text))
    return Error(Code::kMalformed, quoted(text) + " does not decode to valid UTF-8");
  return std::move(decoded.text);
}

}  // namespace syncline::bus

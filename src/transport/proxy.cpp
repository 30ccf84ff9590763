#include "transport/proxy.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/ascii.hpp"
#include "transport/http.hpp"
#include "transport/tuning.hpp"

namespace syncline::transport {
namespace {

/// Returns the status in a line such as "HTTP/1.1 200 OK", or 0.
int status_in(std::string_view line) {
  const std::size_t at = line.find_first_not_of(' ', line.find(' '));
  if (!line.starts_with("HTTP/") || at == std::string_view::npos) return 0;
  int status = 0;
  std::from_chars(line.data() + at, line.data() + line.size(), status);
  return status >= 100 && status <= 999 ? status : 0;
}

/// Returns the schemes in the value of Proxy-Authenticate. Commas also separate their parameters.
std::vector<std::string> schemes_in(std::string_view value) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  const Headers challenges{{"challenges", std::string(value)}};
  std::vector<std::string> schemes;
  for (const std::string_view challenge : challenges.tokens("challenges"))
    if (const std::string_view word = challenge.substr(0, challenge.find(' '));
        !word.empty() && std::ranges::all_of(word, is_letter))
      schemes.emplace_back(word);
  return schemes;
}

}  // namespace

Result<bool> TunnelResponse::feed(std::string_view bytes) {
  for (const char byte : bytes) {
    if (++bytes_ > tuning::kHeadBytesMax)
      return Error(Code::kUnavailable, "the head of its response is too long");
    if (byte == '\n') {
      SYNCLINE_TRY_ASSIGN(is_complete, read_line(std::exchange(line_, {})));
      if (is_complete) return true;
    } else if (byte != '\r') {
      line_ += byte;
    }
  }
  return false;
}

Result<bool> TunnelResponse::read_line(std::string_view line) {
  if (line.empty()) {
    if (status_ < 200) status_ = 0;  // An interim response precedes the final one.
    return status_ != 0;
  }
  if (status_ == 0) {
    status_ = status_in(line);
    if (status_ == 0) return Error(Code::kUnavailable, "the response is not HTTP");
  }
  constexpr std::string_view kChallenge = "proxy-authenticate:";
  if (to_lower(line).starts_with(kChallenge))
    for (std::string& scheme : schemes_in(line.substr(kChallenge.size())))
      schemes_.push_back(std::move(scheme));
  return false;
}

std::string TunnelResponse::explain(const Proxy& proxy, std::string_view target) const {
  const std::string code = std::to_string(status_);
  if (!asks_for_login())
    return "it answered CONNECT with status " + code +
           (status_ == 403 && !target.ends_with(":443")
                ? ": most proxies open tunnels only to port 443, so serve the hub there"
                : "");
  const auto is_basic = [](const std::string& scheme) { return to_lower(scheme) == "basic"; };
  if (!schemes_.empty() && std::ranges::none_of(schemes_, is_basic)) {
    std::string offered;
    for (const std::string& scheme : schemes_) offered += (offered.empty() ? "" : " or ") + scheme;
    return "it requires a login by " + offered + " (" + code +
           "), but Syncline has only Basic: use a local proxy that converts the login";
  }
  return proxy.authorization.empty()
             ? "it requires a login (" + code + "): use http://USER:PASSWORD@HOST:PORT"
             : "it rejected the Basic login (" + code + "): check the user and password";
}

void ProxyLoginPause::note_rejection(Error error) {
  error_ = std::move(error);
  const std::size_t step = std::min(rejections_++, tuning::kProxyLoginPauses.size() - 1);
  timer_ = executor_.after(tuning::kProxyLoginPauses.at(step), [this] { error_.reset(); });
}

}  // namespace syncline::transport

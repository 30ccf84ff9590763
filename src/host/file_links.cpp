#include "host/file_links.hpp"

#include <zstd.h>

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

#include "access/claims.hpp"
#include "access/login.hpp"
#include "base/check.hpp"
#include "base/url_text.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "host/tuning.hpp"
#include "transport/http.hpp"

namespace syncline::host {
namespace {

/// Rounds down by at most half of the remaining time. So calls that follow each other get the same
/// link, even with a new token.
std::int64_t link_expiry_ms(const access::Verified& caller, std::int64_t now_ms) {
  const std::int64_t latest = std::min(caller.until_ms, now_ms + tuning::kLinkLifetimeMs);
  const auto half = static_cast<std::uint64_t>(std::max<std::int64_t>((latest - now_ms) / 2, 1));
  return latest - latest % static_cast<std::int64_t>(std::bit_floor(half));
}

/// An identity provider may order the names differently in each token.
Value sorted_link_names(std::vector<std::string> names) {
  std::ranges::sort(names);
  return Value::Array(names.begin(), names.end());
}

Bytes compress_link_claims(std::string_view json) {
  // Higher levels look for shorter matches, which lengthen a list of random IDs.
  constexpr int kLevel = 1;
  Bytes frame(ZSTD_compressBound(json.size()));
  const std::size_t size =
      ZSTD_compress(frame.data(), frame.size(), json.data(), json.size(), kLevel);
  SYNCLINE_CHECK(ZSTD_isError(size) == 0, "memory suffices to compress");
  frame.resize(size);
  return frame;
}

Result<std::string> decompress_link_claims(ByteView frame) {
  // Far above any token's claims, and below the values by which zstd reports errors.
  constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 20;
  const std::uint64_t size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size <= kBytesMax) {
    std::string json(static_cast<std::size_t>(size), '\0');
    if (ZSTD_decompress(json.data(), json.size(), frame.data(), frame.size()) == size) return json;
  }
  return Error(Code::kMalformed, "a link's claims cannot be decompressed");
}

/// Keeps every group and role, since a later rule may deny any of them. For a grant that comes from
/// the configuration, it also keeps what is needed to find that again.
std::string write_link_claims(const access::Verified& caller, const std::string& url,
                              std::int64_t expires_ms, const access::Policy* policy) {
  Value claims = Value::object({{"sub", caller.identity}, {"until", expires_ms}});
  if (const access::Token* const token = caller.token.get()) {
    claims.set("grant", std::string(access::name(access::role_on(token, url))));
    claims.set("groups", sorted_link_names(token->groups));
    claims.set("roles", sorted_link_names(token->roles));
    const access::Login* const login = policy != nullptr ? policy->login() : nullptr;
    const access::Role own = access::role_on(access::grants_of(caller.proof), url);
    if (login != nullptr && own < access::role_on(token, url)) {
      claims.set("own", std::string(access::name(own)));
      claims.set("claims", login->claims_for(url, access::payload_of(caller.proof)));
    }
  }
  return encoding::to_base64url(compress_link_claims(encoding::write_json(claims)));
}

Result<access::Verified> read_link_claims(std::string_view text, const std::string& url,
                                          const access::Policy* policy) try {
  SYNCLINE_TRY_ASSIGN(frame, encoding::from_base64url(text));
  SYNCLINE_TRY_ASSIGN(json, decompress_link_claims(frame));
  const Value claims = encoding::parse_json(json).take_or_throw();
  access::Verified caller{.identity = claims["sub"].as<std::string>(),
                          .until_ms = claims["until"].as<std::int64_t>()};
  if (claims.find("grant") == nullptr) return caller;
  access::Token token;
  const Value* const own = claims.find("own");
  // Without a grant, auth.authorize_url is asked. A canonical URL matches only itself as a glob.
  if (const auto role =
          access::role_from((own != nullptr ? *own : claims["grant"]).as<std::string>()))
    token.grants.push_back({url, *role});
  for (const Value& group : claims["groups"].items()) token.groups.push_back(group.string());
  for (const Value& role : claims["roles"].items()) token.roles.push_back(role.string());
  if (own != nullptr && policy != nullptr && policy->login() != nullptr)
    SYNCLINE_TRY(policy->login()->add_grants(caller.identity, claims["claims"], token, *policy));
  caller.token = std::make_shared<const access::Token>(std::move(token));
  return caller;
} catch (const Error& error) {
  return error;
}

bool equal_in_constant_time(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  int difference = 0;
  for (std::size_t i = 0; i < a.size(); ++i) difference |= a[i] ^ b[i];
  return difference == 0;
}

Error invalid_link() {
  return {Code::kUnauthenticated, "invalid_link",
          "invalid link: it is not for this file, or links.secret or its token's key has changed; "
          "ask for a new one"};
}

}  // namespace

Result<void> check_download_name(std::string_view name) {
  if (name.size() <= tuning::kDownloadNameBytes && encoding::is_utf8(name)) return {};
  return Error(Code::kMalformed, "invalid file name: expected at most " +
                                     std::to_string(tuning::kDownloadNameBytes) +
                                     " bytes of UTF-8");
}

void FileLinks::configure(Bytes secret, Hmac hmac) {
  secret_ = std::move(secret);
  hmac_ = hmac;
}

std::string FileLinks::signature(std::string_view claims, const LinkedFile& target,
                                 const std::string& signer) const {
  // The prefix keeps it from being a token's signature, should both have the same secret.
  const std::string text = "syncline file link 1\n" + percent_encode(target.url, "") + "\n" +
                           percent_encode(target.file, "") + "\n" + signer + "\n" +
                           std::string(claims);
  return encoding::to_base64url(hmac_(secret_, view_of(text)));
}

Result<Value> FileLinks::sign(const access::Verified& caller, const LinkedFile& target,
                              std::string_view name) const {
  if (hmac_ == nullptr)
    return Error(Code::kMalformed, "unsupported",
                 "a link to a file needs a port: use a hub, or set the syncer's option listen");
  if (secret_.empty())
    return Error(Code::kMalformed, "no_link_secret",
                 "links to files need a shared secret in a cluster: set the same links.secret in "
                 "each hub's configuration");
  SYNCLINE_TRY(check_download_name(name));
  const std::int64_t now_ms = clock_.wall_ms();
  const std::int64_t expires_ms = link_expiry_ms(caller, now_ms);
  const std::string claims = write_link_claims(caller, target.url, expires_ms, policy_);
  std::string path = "/api/v1/objects/" + percent_encode(target.url, "") + "/files/" +
                     percent_encode(target.file, "") + "?link=" + claims + "." +
                     signature(claims, target, verifier_.signer_of(caller.proof));
  if (!name.empty()) path += "&name=" + percent_encode(name, "");
  if (path.size() > tuning::kLinkBytesMax)
    return Error(Code::kTooLarge,
                 "the link would exceed " + std::to_string(tuning::kLinkBytesMax) +
                     " bytes: use a token with fewer groups and roles, or a shorter name");
  return Value::object(
      {{"url", path}, {"expires_ms", expires_ms}, {"valid_ms", expires_ms - now_ms}});
}

Result<access::Verified> FileLinks::verify(std::string_view link, const LinkedFile& target) const {
  const std::size_t dot = link.find('.');
  const auto has_signed = [&](const std::string& signer) {
    return equal_in_constant_time(link.substr(dot + 1),
                                  signature(link.substr(0, dot), target, signer));
  };
  if (secret_.empty() || dot == std::string_view::npos ||
      std::ranges::none_of(verifier_.signers(), has_signed))
    return invalid_link();
  Result<access::Verified> caller = read_link_claims(link.substr(0, dot), target.url, policy_);
  if (!caller.ok()) return invalid_link();
  if (caller->until_ms <= clock_.wall_ms())
    return Error(Code::kUnauthenticated, "link_expired", "the link has expired: ask for a new one");
  return caller;
}

}  // namespace syncline::host

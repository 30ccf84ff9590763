#include "syncline/file_user.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "access/claims.hpp"
#include "access/login.hpp"
#include "bus/address.hpp"
#include "sync/replica_store.hpp"
#include "sync/token_subject.hpp"
#include "syncline/ask_identity.hpp"

namespace syncline {
namespace {

/// How long the token function and the hub together may delay a start that the file could serve.
constexpr std::chrono::seconds kUserCheckTimeout{3};
constexpr std::string_view kIdentityScheme = "hyperty://";

/// Whether `claim`, or a member of it at any depth, is the text `subject`.
bool holds_subject(const Value& claim, const std::string& subject) {
  if (!claim.is_object()) return access::text_of_claim(claim) == subject;
  return std::ranges::any_of(claim.members(), [&subject](const auto& member) {
    return holds_subject(member.second, subject);
  });
}

/// Whether a hub may name `owner` for a provider's token that lacks the owner's stored subject.
bool may_be_owners(const Value& claims, const sync::StoreOwner& owner) {
  // Without `sub`, the subject consists of claims that may have changed.
  if (!owner.subject.empty() && owner.subject != sync::kOtherToken && claims.find("sub") != nullptr)
    return false;
  if (owner.identity == bus::kAnonymous) return true;
  // A hub makes the identity from one claim. Only the hub knows which.
  const std::string_view rest = std::string_view(owner.identity).substr(kIdentityScheme.size());
  const auto subject = access::subject_of(rest.substr(0, rest.find('/')), owner.identity);
  return subject && holds_subject(claims, *subject);
}

}  // namespace

std::string FileUser::identify(SyncerOptions& options, const sync::StoreOwner& owner) {
  const auto deadline = std::chrono::steady_clock::now() + kUserCheckTimeout;
  const std::optional<std::string> token = fetch_token(options);
  if (!token) return owner.identity;
  if (token->empty()) {
    const bool needs_token = !owner.subject.empty() || options.new_token;
    if (!needs_token || owner.identity == bus::kAnonymous) return owner.identity;
    throw Error(Code::kUnauthenticated, "signed_out",
                "no user is signed in, and the data file is a user's: give it her token, or set "
                "her identity");
  }
  if (std::string bearer = access::bearer_of(*token); bus::identity_url(bearer).ok()) return bearer;
  const std::string subject = sync::subject_of(*token);
  const bool is_providers = subject != sync::kOtherToken;
  if (is_providers && subject == owner.subject) return owner.identity;
  try {
    const std::string named = ask_identity(options.hub, {options.proxy, options.headers}, *token,
                                           deadline - std::chrono::steady_clock::now());
    return named == bus::kAnonymous ? owner.identity : named;
  } catch (const Error& error) {
    if (is_providers && !may_be_owners(access::payload_of(*token), owner))
      throw Error(
          Code::kConflict, "other_identity",
          "the data file belongs to " + owner.identity +
              ", and the token is another user's: use that identity, or choose another file");
    // A token with claims may be the owner's, and have expired.
    if (error.code() == Code::kUnauthenticated && access::payload_of(*token).is_null()) throw;
    return owner.identity;
  }
}

std::optional<std::string> FileUser::fetch_token(SyncerOptions& options) try {
  if (!options.new_token) return options.token;
  if (const auto* const timed = options.new_token.target<TimedTokenFunction>())
    return timed->get(kUserCheckTimeout);
  // In poll mode the function may rely on running in the program's thread.
  if (options.poll) return options.new_token();
  // Shared, since a function may keep state between its calls.
  const auto get = std::make_shared<std::function<std::string()>>(std::move(options.new_token));
  options.new_token = [get] { return (*get)(); };
  call_ = std::async(std::launch::async, options.new_token);
  if (call_.wait_for(kUserCheckTimeout) == std::future_status::ready) return call_.get();
  options.new_token = [get, late = call_] {
    const bool is_over = late.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    return is_over ? (*get)() : late.get();
  };
  return std::nullopt;
} catch (...) {
  return std::nullopt;
}

}  // namespace syncline

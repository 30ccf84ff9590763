// Fuzzes tokens. Nothing that was not signed is read, and whatever a signed payload says is either
// understood or refused. The input is a token, and the payload of one.
#include <cstddef>
#include <cstdint>

#include "access/claims.hpp"
#include "access/login.hpp"
#include "adapters/openssl/key_set.hpp"
#include "base/check.hpp"
#include "encoding/json.hpp"
#include "transport/tuning.hpp"

namespace {

using namespace syncline;

const adapters::KeySet& keys() {
  static const adapters::KeySet made =
      adapters::KeySet::parse(
          Value::object({{"kty", "oct"}, {"k", "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T"}}))
          .take_or_throw();
  return made;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input = text_of({data, size});
  SYNCLINE_CHECK(!keys().read(input).ok(), "a token that nobody signed is valid");
  (void)access::bearer_of(input);
  (void)adapters::public_key_id(input);
  (void)adapters::KeySet::parse_file(input);

  const Result<Value> payload = encoding::parse_json(input);
  if (!payload.ok()) return 0;
  (void)adapters::KeySet::parse(*payload);
  (void)access::Login::parse(*payload);
  const auto user = access::Login().read(*payload, 1'700'000'000'000, {});
  SYNCLINE_CHECK(!user.ok() || !access::is_anonymous(user->identity), "a subject is anonymous");
  const Result<access::Verified> who = access::read_claims(*payload, 1'700'000'000'000);
  if (!who.ok()) return 0;
  SYNCLINE_CHECK(who->token != nullptr && !who->identity.empty(), "somebody is nobody");
  const Result<std::string> token = keys().sign(*payload);
  SYNCLINE_CHECK(token.ok(), "nothing can be signed");
  SYNCLINE_CHECK(keys().read(*token).ok() || token->size() > transport::tuning::kTokenBytesMax,
                 "what was signed cannot be read");
  return 0;
}

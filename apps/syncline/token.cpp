// `syncline token`: a token for whoever is to use a hub that asks for one.
#include <chrono>
#include <memory>

#include "access/claims.hpp"
#include "commands.hpp"
#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {

int run(const Token& arguments) {
  access::Token token;
  for (const std::string& grant : arguments.grants) token.grants.push_back(grant_of(grant));
  using std::chrono::system_clock;
  const std::int64_t now_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(system_clock::now().time_since_epoch())
          .count();
  const access::Verified who{.identity = identities_of({arguments.identity}).front(),
                             .token = std::make_shared<const access::Token>(std::move(token)),
                             .until_ms = now_ms + 1000 * seconds_of("--ttl", arguments.ttl)};
  const Value payload = access::write_claims(who, now_ms);
  print(keys_of(arguments.auth).sign(payload).take_or_throw() + "\n");
  return kDone;
}

}  // namespace syncline::command

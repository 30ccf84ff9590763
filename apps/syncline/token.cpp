// `syncline token`: a token for whoever is to use a hub that asks for one.
#include <charconv>
#include <chrono>
#include <memory>

#include "access/claims.hpp"
#include "commands.hpp"
#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// "90s", "15m", "8h", "30d", in milliseconds.
std::int64_t time_of(const std::string& text) {
  constexpr std::int64_t kMost = 1'000'000'000;
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [unit, error] = std::from_chars(text.data(), end, number);
  const std::string_view rest(unit, static_cast<std::size_t>(end - unit));
  const std::int64_t seconds = rest == "s"   ? 1
                               : rest == "m" ? 60
                               : rest == "h" ? 60 * 60
                               : rest == "d" ? 24 * 60 * 60
                                             : 0;
  if (error != std::errc() || seconds == 0 || number <= 0 || number > kMost / seconds)
    throw Usage{"invalid --ttl \"" + text + "\": expected a duration such as 90s, 15m, 8h or 30d"};
  return number * seconds * 1000;
}

}  // namespace

int run(const Token& arguments) {
  access::Token token;
  for (const std::string& grant : arguments.grants) token.grants.push_back(grant_of(grant));
  using std::chrono::system_clock;
  const std::int64_t now_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(system_clock::now().time_since_epoch())
          .count();
  const access::Verified who{.identity = identities_of({arguments.identity}).front(),
                             .token = std::make_shared<const access::Token>(std::move(token)),
                             .until_ms = now_ms + time_of(arguments.ttl)};
  const Value payload = access::write_claims(who, now_ms);
  print(keys_of(arguments.auth).sign(payload).take_or_throw() + "\n");
  return kDone;
}

}  // namespace syncline::command

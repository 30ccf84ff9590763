#include "connection.hpp"

#include <algorithm>
#include <utility>

#include "access/claims.hpp"
#include "forms.hpp"
#include "syncline/ask_identity.hpp"
#include "terminal.hpp"

namespace syncline::command {

HubRoute route_of(const Caller& caller) {
  HubRoute route{.proxy = caller.proxy};
  for (const std::string& header : caller.headers) {
    const std::size_t colon = header.find(':');
    if (colon == std::string::npos) throw Usage{"--header has no colon: expected NAME:VALUE"};
    const std::size_t value = std::min(header.find_first_not_of(' ', colon + 1), header.size());
    route.headers.emplace_back(header.substr(0, colon), header.substr(value));
  }
  must_mean([&] { return connector_options(caller.hub, route); });
  return route;
}

void ask_hub(const Caller& caller, const std::function<void(Client&)>& ask,
             sync::SyncerHooks hooks) {
  if (caller.data_key_file && caller.data.empty())
    throw Usage{"--data-key-file needs a data file: set $SYNCLINE_DATA, or remove the option"};
  const HubRoute route = route_of(caller);
  const auto client = must_mean([&] {
    // A provider's subject may look like an identity without being one.
    const bool asks = !caller.identity_given && access::has_issuer(caller.token);
    const std::string identity =
        asks ? ask_identity(caller.hub, route, caller.token) : caller.identity;
    return std::make_unique<Client>(ClientOptions{.identity = identity,
                                                  .hub = caller.hub,
                                                  .token = caller.token,
                                                  .hooks = std::move(hooks),
                                                  .route = route});
  });
  ask(*client);
}

Value ask_peer(Client& hub, const std::string& method, const Value& parameters) {
  try {
    return hub.execute(kPeerCommands, method, parameters);
  } catch (const Error& error) {
    if (error.code() != Code::kNotFound || !error.message().ends_with(kPeerCommands)) throw;
    throw Error(Code::kNotFound, "this hub is not a peer: start one with `syncline peer`");
  }
}

Value ask_peer(const Caller& caller, const std::string& method, const Value& parameters) {
  Value result;
  ask_hub(caller, [&](Client& hub) { result = ask_peer(hub, method, parameters); });
  return result;
}

void print_peer_warnings(const Caller& caller, const char* kind, const std::string& subject) {
  const Value status = ask_peer(caller, "status", nullptr);
  for (const Value& one : status["warnings"].items())
    if (one["kind"] == Value(kind) && one["message"].string().find(subject) != std::string::npos)
      note("warning: " + one["message"].string());
}

void print_hub_warnings(Client& hub, const std::string& url, const Value& source) {
  if (source.is_null()) return;
  const access::Rules rules = access::Rules::parse(source).take_or_throw();
  const bool needs_hub = std::ranges::any_of(rules.rules(), [](const access::Rule& rule) {
    return rule.asks(access::Who::Kind::kGroup) || rule.asks(access::Who::Kind::kRole) ||
           rule.reads_data();
  });
  if (!needs_hub) return;
  Value about;
  try {
    about = hub.describe(url);
  } catch (const Error&) {
    // The rules are set, and may deny the caller read access. The hub's log has the warnings.
    return;
  }
  const Value* const reported = about.find("warnings");
  if (reported == nullptr || !reported->is_array()) return;
  const Warnings printed = access::warnings_of(rules, nullptr);
  for (const Value& warning : reported->items())
    if (warning.is_string() && std::ranges::find(printed, warning.string()) == printed.end())
      warn(url, {warning.string()});
}

void note_other_roots(Client& hub, const std::string& url) {
  const Value about = hub.describe(url);
  const Value* const roots = about.is_object() ? about.find("roots") : nullptr;
  std::string names;
  if (roots != nullptr && roots->is_object())
    for (const auto& [name, kind] : roots->members())
      if (name != "data") names += (names.empty() ? "" : ", ") + name;
  if (!names.empty())
    note("showing only the root \"data\"; other roots: " + names +
         " (--root NAME reads one, `syncline export -o FILE.yjs` exports all)");
}

}  // namespace syncline::command

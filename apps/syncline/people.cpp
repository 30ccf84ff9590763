// invite, member, kick, transfer, accept, decline, access, execute, event: who comes to an object,
// whose it is, and what is asked of it.
#include <algorithm>

#include "access/identity.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string identity_of(const std::string& text) { return identities_of({text}).front(); }

/// Asks the hub for what only succeeds or fails.
int request(const Caller& caller,
            const std::function<void(sync::Syncer&, sync::Done<void>)>& start) {
  ask_hub(caller, [&](Client& hub) { hub.request(start); });
  return kDone;
}

int invite_to_peer_object(const Invite& arguments, const std::string& url) {
  if (!url.starts_with("peer://"))
    throw Usage{"--role and --ticket need a peer:// object; on a hub, use: syncline member " + url +
                " ID ROLE"};
  Value parameters = Value::object({{"url", url}, {"role", arguments.role}});
  if (!arguments.expires.empty())
    parameters.set("expires_in", seconds_of("--expires", arguments.expires));
  if (arguments.ticket) {
    print(ask_peer(arguments.caller, "ticket", parameters).as<std::string>() + "\n");
  } else {
    parameters.set("identity", identity_of(arguments.identity));
    ask_peer(arguments.caller, "invite", parameters);
  }
  return kDone;
}

}  // namespace

int run(const Invite& arguments) {
  const std::string url = object_url(arguments.object);
  if (arguments.identity.empty() && !arguments.ticket)
    throw Usage{"ID is required (see: syncline invite --help)"};
  if (arguments.ticket || !arguments.role.empty()) return invite_to_peer_object(arguments, url);
  const std::string identity = identity_of(arguments.identity);
  return request(arguments.caller, [&](sync::Syncer& hub, sync::Done<void> done) {
    hub.calls().invite(url, identity, std::move(done));
  });
}

int run(const SetMember& arguments) {
  if (arguments.role.has_value() == arguments.remove)
    throw Usage{"member needs either a role or --remove"};
  const bus::SetMember change{.url = object_url(arguments.object),
                              .identity = access::is_group(arguments.identity)
                                              ? arguments.identity
                                              : identity_of(arguments.identity),
                              .role = arguments.role ? Value(*arguments.role) : Value(),
                              .remove = arguments.remove};
  return request(arguments.caller, [&](sync::Syncer& hub, sync::Done<void> done) {
    hub.calls().set_member(change, std::move(done));
  });
}

int run(const Kick& arguments) {
  const std::string url = object_url(arguments.object);
  const std::string identity = identity_of(arguments.identity);
  const int status = request(arguments.caller, [&](sync::Syncer& hub, sync::Done<void> done) {
    hub.calls().kick(url, identity, arguments.reason, std::move(done));
  });
  if (url.starts_with("peer://")) print_peer_warnings(arguments.caller, "kick", identity);
  return status;
}

int run(const Transfer& arguments) {
  const std::string url = object_url(arguments.object);
  if (arguments.to.empty() != arguments.take_back)
    throw Usage{"transfer needs either the new owner's identity or --take-back"};
  const std::string to = arguments.take_back ? "" : identity_of(arguments.to);
  return request(arguments.caller, [&](sync::Syncer& hub, sync::Done<void> done) {
    hub.calls().transfer(url, to, {.at_once = arguments.at_once, .leave = arguments.leave},
                         std::move(done));
  });
}

int run(const Accept& arguments) {
  const std::string url = object_url(arguments.object);
  ask_hub(arguments.caller, [&](Client& hub) {
    // A peer has no offers, and shows an object only to its members.
    if (url.starts_with("peer://")) return void(hub.subscribe(url));
    try {
      hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
        syncer.calls().take_over(url, std::move(done));
      });
    } catch (const Error& error) {
      if (error.code() != Code::kDenied) throw;
      // Nobody offers it to the caller: coming is what accepts an invitation.
      (void)hub.subscribe(url);
      const Value about = hub.describe(url);
      const Value* const invited = about.find("invited");
      const Value caller = hub.identity();
      if (invited == nullptr ||
          std::ranges::find(invited->items(), caller) == invited->items().end())
        throw;
    }
  });
  return kDone;
}

int run(const Decline& arguments) {
  const std::string url = object_url(arguments.object);
  ask_hub(arguments.caller, [&](Client& hub) {
    for (const std::string_view what : {bus::kOwnership, bus::kInvitation})
      hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
        syncer.calls().decline(url, what, arguments.reason, std::move(done));
      });
  });
  return kDone;
}

int run(const Access& arguments) {
  const std::string url = object_url(arguments.object);
  const Value access = access_to_have(arguments.access);
  ask_hub(arguments.caller, [&](Client& hub) {
    hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
      syncer.calls().set_access(url, access, 0, std::move(done));
    });
    print_hub_warnings(hub, url, access);
  });
  return kDone;
}

int run(const Execute& arguments) {
  const std::string url = object_url(arguments.object);
  const Value parameters = json_of("the parameters", arguments.parameters);
  ask_hub(arguments.caller, [&](Client& hub) {
    print(json_text(hub.execute(url, arguments.method, parameters), true));
  });
  return kDone;
}

int run(const Event& arguments) {
  const std::string url = object_url(arguments.object);
  const Value value = json_of("the value", arguments.value);
  ask_hub(arguments.caller, [&](Client& hub) {
    (void)hub.subscribe(url);
    hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
      syncer.calls().send_event(url, arguments.name, value, std::move(done));
    });
  });
  return kDone;
}

}  // namespace syncline::command

// A command's connection to its hub.
#pragma once

#include <functional>
#include <memory>

#include "commands.hpp"
#include "syncline/client.hpp"

namespace syncline::command {

/// Returns --proxy and --header. Throws Usage if they are invalid.
HubRoute route_of(const Caller& caller);

/// Asks the caller's hub: `ask` is given the client. Throws Usage for a URL or identity that is
/// none.
void ask_hub(const Caller& caller, const std::function<void(Client&)>& ask,
             sync::SyncerHooks hooks = {});

/// Runs a command of the local peer (peer/commands.hpp). Throws Error, also if the hub is no peer.
Value ask_peer(Client& hub, const std::string& method, const Value& parameters);
Value ask_peer(const Caller& caller, const std::string& method, const Value& parameters);

/// Prints the local peer's warnings of one kind that mention `subject`.
void print_peer_warnings(const Caller& caller, const char* kind, const std::string& subject);

/// Tells which roots an object has besides `data`, if any: an editor's document is one of its own.
void note_other_roots(Client& hub, const std::string& url);

/// Prints the warnings about the rules `source`, just given to `url`, that only the hub can find:
/// groups and roles that its configuration does not define, and values that `at:` cannot use.
void print_hub_warnings(Client& hub, const std::string& url, const Value& source);

}  // namespace syncline::command

// peer, peers, join, feed: running a peer, and the commands that only a peer answers.
#include <csignal>
#include <filesystem>
#include <memory>

#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "hub/front_door.hpp"
#include "page_table.hpp"
#include "server/hub_process.hpp"
#include "ssb/keys.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string field_text(const Value& object, std::string_view name) {
  const Value& value = *object.find(name);
  return value.is_string() ? value.string() : encoding::write_json(value);
}

std::string status_text(const Value& status) {
  const auto title = [](const char* text) { return styled(Style::kBold, text); };
  const bool listens = status.find("address")->is_string();
  std::string out = title("identity") + "  " + field_text(status, "identity") + "\n" +
                    title("feed") + "      " + field_text(status, "feed") + "\n" +
                    title("address") + "   " +
                    (listens ? field_text(status, "address") : "none (see --gossip)") + "\n";
  out += title("connections") + "\n";
  for (const Value& one : status.find("connections")->items())
    out += "  " + field_text(one, "identity") + "  " + field_text(one, "kind") + " at " +
           field_text(one, "endpoint") + "\n";
  if (status.find("connections")->items().empty()) out += "  none\n";
  out += title("objects") + "\n";
  for (const Value& one : status.find("objects")->items()) {
    out += "  " + field_text(one, "url") + "  " + field_text(one, "role") + ", " +
           field_text(one, "bytes") + " bytes\n";
    for (const auto& [member, role] : one.find("members")->members())
      out += "    " + member + "  " + role.string() + "\n";
  }
  if (status.find("objects")->items().empty()) out += "  none\n";
  if (!status.find("forks")->items().empty()) out += title("forks") + "\n";
  for (const Value& one : status.find("forks")->items())
    out += "  " + field_text(one, "url") + "  by " + field_text(one, "identity") + " at entry " +
           field_text(one, "sequence") + "\n";
  return out;
}

}  // namespace

int run(const Peer& arguments) {
  // The peer goes on when its log is no longer read.
  std::signal(SIGPIPE, SIG_IGN);
  const bool outlives_terminal = hangups_are_ignored();
  log_to_stderr();
  if (arguments.listen.find(':') != std::string::npos && !hub::is_loopback_host(arguments.listen))
    throw Error(Code::kDenied, "cannot listen on " + arguments.listen +
                                   ": local programs act as this peer, so --listen takes loopback "
                                   "addresses only; other peers connect to --gossip");
  server::HubProcessOptions options{.data = arguments.data, .catches_signals = true};
  options.hub.listen = arguments.listen;
  for (const std::string& origin : arguments.origins)
    options.hub.origins.push_back(
        must_mean([&] { return hub::read_origin(origin).take_or_throw(); }));
  options.hub.pages = page_table();
  options.peer = PeerOptions{.gossip = arguments.gossip,
                             .connect = arguments.connect,
                             .pub = arguments.pubs,
                             .lan = arguments.lan,
                             .relay = arguments.relay,
                             .allow = arguments.allow,
                             .quota_mib = arguments.quota_mib,
                             .network = arguments.network};
  const auto peer =
      must_mean([&] { return std::make_unique<server::HubProcess>(std::move(options)); });
  log::info("peer", "data directory: " + std::filesystem::canonical(arguments.data).string());
  while (peer->wait_for_signal() == SIGHUP && outlives_terminal)
    log::info("peer", "terminal closed: the peer keeps running");
  log::info("peer", "stopping");
  peer->stop();
  log::info("peer", "stopped");
  return kDone;
}

int run(const Peers& arguments) {
  const Value status = ask_peer(arguments.caller, "status", nullptr);
  print(arguments.json ? json_text(status, true) : status_text(status));
  return kDone;
}

int run(const Join& arguments) {
  const Value joined = must_mean([&] {
    return ask_peer(arguments.caller, "join", Value::object({{"ticket", arguments.ticket}}));
  });
  print(joined.as<std::string>() + "\n");
  return kDone;
}

int run(const FeedPublish& arguments) {
  const Value content = json_of("the message", arguments.content);
  const Value id = must_mean([&] { return ask_peer(arguments.caller, "publish", content); });
  print(id.as<std::string>() + "\n");
  return kDone;
}

int run(const FeedRead& arguments) {
  must_mean([&] { return ssb::parse_feed_id(arguments.feed).take_or_throw(); });
  ask_hub(arguments.caller, [&](Client& hub) {
    for (std::size_t printed = 0;;) {
      const Value page =
          ask_peer(hub, "read", Value::object({{"feed", arguments.feed}, {"after", printed}}));
      if (page.items().empty()) return;
      for (const Value& message : page.items()) print(json_text(message, true));
      printed += page.items().size();
    }
  });
  return kDone;
}

}  // namespace syncline::command

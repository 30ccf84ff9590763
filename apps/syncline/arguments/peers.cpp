// The command line of peers: running one, and the commands that only a peer answers.
#include "command_line.hpp"

namespace syncline::command {
namespace {

void add_repeatable(CLI::App& sub, const char* name, std::vector<std::string>& values,
                    const char* type, const char* description) {
  sub.add_option(name, values, description)->type_name(type)->allow_extra_args(false);
}

void add_peer(CommandLine& line) {
  auto [sub, to] = line.add<Peer>(
      "peer", "Run a peer: a local hub whose peer:// objects need no server",
      "  syncline peer --lan\n"
      "  syncline peer --gossip 0.0.0.0:4456 --connect net:relay.example.org:4456~shs:KEY\n"
      "  syncline peer --relay --gossip 0.0.0.0:4456 --allow hyperty://peer/KEY");
  to.listen = "127.0.0.1:4455";
  sub.add_option("--listen", to.listen, "Loopback address for local programs [" + to.listen + "]")
      ->type_name("ADDRESS:PORT");
  to.data = environment("SYNCLINE_HUB_DATA", "./syncline-data");
  sub.add_option("--data", to.data, "Data directory [$SYNCLINE_HUB_DATA, else ./syncline-data]")
      ->type_name("DIR");
  add_repeatable(sub, "--origin", to.origins, "ORIGIN",
                 "Web origin that may connect, in addition to loopback; repeatable");
  CLI::Option* const gossip =
      sub.add_option("--gossip", to.gossip,
                     "Address for other peers; port 0 picks a free port [none]")
          ->type_name("ADDRESS:PORT");
  CLI::Option* const certificate =
      sub.add_option("--tls-cert", to.tls_cert, "PEM certificate chain, for peers in https pages")
          ->type_name("FILE")
          ->needs(gossip);
  certificate->needs(sub.add_option("--tls-key", to.tls_key, "PEM private key of the certificate")
                         ->type_name("FILE")
                         ->needs(certificate));
  add_repeatable(sub, "--announce", to.announce, "HOST:PORT",
                 "Where others reach --gossip, as behind a forwarded port; repeatable");
  add_repeatable(sub, "--connect", to.connect, "ADDRESS",
                 "Peer or relay to stay connected to, net:HOST:PORT~shs:KEY; repeatable");
  add_repeatable(sub, "--pub", to.pubs, "ADDRESS",
                 "Scuttlebutt pub that carries entries in classic feeds; repeatable");
  sub.add_flag("--lan", to.lan, "Find and announce peers on the local network");
  CLI::Option* const relay =
      sub.add_flag("--relay", to.relay, "Store and pass on others' objects, without reading them");
  add_repeatable(sub, "--allow", to.allow, "IDENTITY",
                 "Founder whose objects are stored unasked; repeatable [everyone]");
  sub.add_option("--quota", to.quota_mib, "MiB that a relay stores per owner [256]")
      ->type_name("MIB")
      ->check(CLI::Range(1, 1'000'000))
      ->needs(relay);
  sub.add_option("--network", to.network, "Network key; ssb is the public one [Syncline's own]")
      ->type_name("BASE64|ssb");
  sub.add_flag("--offline", to.offline, "Dial and accept no peer, as for reading a backup");
}

void add_peers(CommandLine& line) {
  auto [sub, to] =
      line.add<Peers>("peers", "Print the local peer's identity, connections and objects",
                      "  syncline peers\n  syncline peers --wait peer://self/board");
  CLI::Option* const wait =
      sub.add_option("--wait", to.wait, "First wait until another peer has this object's changes")
          ->type_name("URL");
  sub.add_option("--timeout", to.timeout, "Longest time to wait [30s]")
      ->type_name("TIME")
      ->needs(wait);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_tickets(CommandLine& line) {
  auto [sub, to] = line.add<Tickets>("tickets", "List or cancel the tickets of the local peer",
                                     "  syncline tickets peer://self/board\n"
                                     "  syncline tickets --cancel k3tq7mzx2a");
  CLI::Option* const object =
      sub.add_option("URL", to.object, "List the tickets to this object [all]")->type_name("");
  sub.add_option("--cancel", to.cancel, "Cancel a ticket, given as its id or its text")
      ->type_name("ID")
      ->excludes(object);
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_join(CommandLine& line) {
  auto [sub, to] = line.add<Join>("join", "Redeem a ticket or a Scuttlebutt pub invite",
                                  "  syncline join syncline:AUFwZWVyOi8v...");
  sub.add_option("TICKET", to.ticket, "The output of `syncline invite URL --ticket`")
      ->type_name("")
      ->required();
  add_caller(sub, to.caller);
}

void add_found(CommandLine& line) {
  auto [sub, to] = line.add<Found>(
      "found", "Create a peer:// object whose founder is a recovery code",
      R"(  syncline found notes --data '{"title":"Plan"}' --owner hyperty://peer/KEY)"
      "\n  syncline found home --household"
      "\n  syncline found photos --code -");
  sub.add_option("PATH", to.path, "The end of the object's URL")->type_name("")->required();
  sub.add_option("--data", to.content, "Initial content; - reads standard input [{}]")
      ->type_name("JSON");
  add_repeatable(sub, "--owner", to.owners, "IDENTITY", "Owner besides this peer; repeatable");
  sub.add_option("--code", to.code, "Reuse the recovery code on standard input [a new one]")
      ->type_name("-");
  sub.add_flag("--household", to.household, "Share its members with all objects under its URL");
  add_json(sub, to.json);
  add_caller(sub, to.caller);
}

void add_recover(CommandLine& line) {
  auto [sub, to] = line.add<Recover>(
      "recover", "Remove a lost device and name owners, with a recovery code",
      "  syncline recover peer://KEY/notes --remove hyperty://peer/LOST\n"
      "  syncline recover peer://KEY/notes --owner hyperty://peer/NEW < code.txt");
  sub.add_option("URL", to.object, "An object that `syncline found` has created")
      ->type_name("")
      ->required();
  sub.add_option("--code", to.code, "Read the recovery code from standard input [always]")
      ->type_name("-");
  add_repeatable(sub, "--remove", to.remove, "IDENTITY", "Member to remove; repeatable");
  add_repeatable(sub, "--owner", to.owners, "IDENTITY", "Peer to name an owner; repeatable");
  sub.add_flag("--delete", to.deletes, "Delete the object for all members");
  sub.add_flag("--force", to.force, "Go on although a relay is out of reach");
  add_caller(sub, to.caller);
}

void add_drop(CommandLine& line) {
  auto [sub, to] = line.add<Drop>("drop", "Delete only the local peer's copy of an object",
                                  "  syncline drop peer://KEY/board");
  sub.add_option("URL", to.object, "The object's peer:// URL")->type_name("")->required();
  sub.add_flag("--force", to.force, "Drop even the last copy, or unsent changes");
  add_caller(sub, to.caller);
}

void add_feed(CommandLine& line) {
  const std::string publishing = R"(  syncline feed publish '{"type":"post","text":"Hello"}')";
  const std::string reading = "  syncline feed read @KEY.ed25519";
  CLI::App& feed = *line.app().add_subcommand("feed", "Publish and read classic Scuttlebutt feeds");
  feed.require_subcommand(1);
  feed.footer("Examples:\n" + publishing + "\n" + reading);

  auto [publish, message] = line.add<FeedPublish>(
      feed, "publish", "Append a public message to the local peer's feed", publishing);
  publish.add_option("JSON", message.content, "An object with a type; - reads standard input")
      ->type_name("")
      ->required();
  add_caller(publish, message.caller);

  auto [read, from] = line.add<FeedRead>(
      feed, "read", "Follow a feed, and print the messages that are here so far", reading);
  read.add_option("ID", from.feed, "Feed id, @KEY.ed25519")->type_name("")->required();
  add_caller(read, from.caller);

  auto [reset, own] =
      line.add<FeedReset>(feed, "reset", "Replace the local peer's forked feed by its pub's copy",
                          "  syncline feed reset");
  add_caller(reset, own.caller);
}

}  // namespace

void add_peer_commands(CommandLine& line) {
  add_peer(line);
  add_peers(line);
  add_tickets(line);
  add_join(line);
  add_found(line);
  add_recover(line);
  add_drop(line);
  add_feed(line);
}

}  // namespace syncline::command

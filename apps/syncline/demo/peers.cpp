// `demo --peers`: three peers in a line. An edit crosses, the line breaks and merges again, a file
// crosses, and a forged entry is rejected.
#include <csignal>
#include <mutex>
#include <utility>

#include "base/log.hpp"
#include "demo/parts.hpp"
#include "peer/network/links.hpp"
#include "peer/peer.hpp"
#include "temporary_peer.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Keeps the first log line about a forgery while it lives. Thread: any.
class ForgeryWatch {
 public:
  ForgeryWatch() {
    log::install([this](log::Level, std::string_view, std::string_view text) {
      const std::scoped_lock lock(mutex_);
      if (line_.empty() && text.find("forged") != std::string_view::npos) line_ = text;
    });
  }
  ~ForgeryWatch() { log::install({}); }

  std::string line() {
    const std::scoped_lock lock(mutex_);
    return line_;
  }

 private:
  std::mutex mutex_;
  std::string line_;
};

void print_step(const std::string& title) { print("\n" + styled(Style::kBold, title) + "\n"); }

void print_copy(const char* name, const DataObject& board) {
  print(std::string("  ") + name + " has " + board.get().to_json() + "\n");
}

void wait_for_same(const DataObject& one, const DataObject& other) {
  wait_until("the copies to match", [&] { return one.get() == other.get(); });
}

/// Sends `victim` an entry that continues one of the owner's logs, but is signed with the key of
/// `forger`.
void send_forgery(TemporaryPeer& forger, const TemporaryPeer& victim, const std::string& url) {
  forger.peer().with_core([&](peer::Peer& core) {
    const peer::Ledger& ledger = core.objects().find(url)->ledger();
    const peer::Membership& members = ledger.membership();
    for (const peer::LogId& log : ledger.logs()) {
      if (*members.author_of(log) != members.founder()) continue;
      const peer::Entry& last = *ledger.find(peer::Position{log, ledger.length(log)});
      const peer::Data next{log, ledger.length(log) + 1, {last.hash}, last.as<peer::Data>()->key};
      const peer::Entry forged =
          peer::sign_entry(core.node().environment().crypto, core.keys(), {next}, view_of("bogus"));
      core.links().send(peer::parse_identity(victim.identity()).value(),
                        peer::Entries{url, peer::pack_entries({&forged.bytes, 1})});
    }
  });
}

}  // namespace

int run_peers_demo() {
  std::signal(SIGPIPE, SIG_IGN);
  const TemporaryDirectory folder;
  ForgeryWatch forgery;
  print_step("1. Three peers in a line, and no hub: Alice - Bob - Carol");
  TemporaryPeer alice(folder.path() + "/alice", {});
  TemporaryPeer bob(folder.path() + "/bob", {.connect = {alice.address()}});
  TemporaryPeer carol(folder.path() + "/carol", {.connect = {bob.address()}});
  print("  Alice is " + alice.identity() + "\n  Bob   is " + bob.identity() + "\n  Carol is " +
        carol.identity() + "\n");
  const DataObject at_alice = alice.client().create("peer://self/board", {{"title", "Plan"}}).get();
  const std::string& url = at_alice.url();
  alice.invite(url, bob, "reader");
  alice.invite(url, carol, "writer");
  print("  Alice creates " + url + "\n  She invites Bob to read and Carol to write.\n");
  (void)bob.client().subscribe(url).get();
  const DataObject at_carol = carol.client().subscribe(url).get();
  print_copy("Carol", at_carol);

  print_step("2. An edit crosses the line: Alice changes the title");
  at_alice["title"] = "Field trip";
  wait_for_same(at_alice, at_carol);
  print_copy("Carol", at_carol);

  print_step("3. A partition: Bob is switched off, and both ends keep writing");
  bob.stop();
  at_alice["tents"] = 2;
  at_carol["meeting"] = "at noon";
  alice.client().flush().get();
  carol.client().flush().get();
  print_copy("Alice", at_alice);
  print_copy("Carol", at_carol);

  print_step("4. The merge: Bob is back");
  bob.start();
  wait_for_same(at_alice, at_carol);
  print_copy("Alice", at_alice);
  print_copy("Carol", at_carol);

  print_step("5. A file crosses the line: Alice attaches a map, and Carol downloads it");
  const Value::Binary map(3'000'000, 'm');
  const Value file = at_alice.upload(map, {.type = "image/png"}).get();
  print("  Alice uploads " + file.to_json() + "\n");
  std::uint64_t shown = 0;
  const auto show = [&shown](const TransferProgress& progress) {
    const std::uint64_t thirds = progress.bytes * 3 / progress.total;
    if (std::exchange(shown, thirds) != thirds)
      print("  Carol has " + std::to_string(progress.bytes) + " of " +
            std::to_string(progress.total) + " bytes\n");
  };
  if (at_carol.download(file, {.on_progress = show}).get() != map)
    throw Error(Code::kInternal, "the file has changed on its way");
  print("  Each part was encrypted, and Carol has verified Alice's signature on it.\n");

  print_step("6. A forged entry is rejected: Bob sends Carol one in Alice's name");
  send_forgery(bob, carol, url);
  wait_until("the forgery to be rejected", [&] { return !forgery.line().empty(); });
  print("  Carol logs: " + styled(Style::kYellow, forgery.line()) + "\n");
  at_alice["title"] = "Field trip, confirmed";
  wait_for_same(at_alice, at_carol);
  print("  Alice's next edit still arrives.\n");
  print_copy("Carol", at_carol);
  return kDone;
}

}  // namespace syncline::command

// Two participants share one object. Alice hosts it, so this program needs no hub.
#include <iostream>
#include <syncline/syncline.hpp>

int main() try {
  const std::string url = "comm://example.org/board";

  // Alice creates the object and lets every participant write to it.
  syncline::Syncer alice{{.identity = "hyperty://example.org/alice", .listen = "127.0.0.1:0"}};
  const syncline::DataObject board =
      alice.create(url, {{"title", "Plan"}}, {.access = "open"}).get();

  // Bob connects over a WebSocket and gets a live copy. He could be in another process.
  syncline::Syncer bob{{.identity = "hyperty://example.org/bob", .hub = alice.address()}};
  const syncline::DataObject copy = bob.subscribe(url).get();
  std::cout << "Bob subscribed to " << copy.get() << '\n';

  // The observer runs for local and remote changes until `watching` is destroyed.
  const syncline::Handle watching = copy.observe([](const syncline::Changes& changes) {
    for (const syncline::Change& change : changes) std::cout << "Bob sees: " << change << '\n';
  });

  board["title"] = "Plan B";
  alice.flush().get();      // waits until the change is acknowledged
  bob.catch_up(url).get();  // waits until Bob's copy is up to date

  copy["done"] = true;
  bob.flush().get();
  alice.catch_up(url).get();
  std::cout << "Alice has " << board["title"].get() << ", done: " << board["done"].get() << '\n';
} catch (const syncline::Error& error) {
  std::cerr << "hello: " << error.message() << '\n';
  return 1;
}

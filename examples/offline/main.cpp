// Appends an entry to a shared list, whether or not the hub is reachable.
#include <algorithm>
#include <iostream>
#include <syncline/syncline.hpp>

int main(int argc, char** argv) try {
  if (argc < 3 || argc > 4) {
    std::cerr << "usage: offline DATA_FILE ENTRY [HUB_URL]\n";
    return 2;
  }
  const std::string url = "comm://example.org/field-notes";

  // The data file stores the local copy and the edits that the hub has not acknowledged.
  syncline::Syncer syncer{{.identity = "hyperty://example.org/alice",
                           .hub = argc == 4 ? argv[3] : "ws://127.0.0.1:4455",
                           .data = argv[1]}};

  const bool stored = std::ranges::count(syncer.objects().get(), url) > 0;
  const syncline::DataObject notes =
      stored ? syncer.subscribe(url).get()
             : syncer.create(url, {{"entries", syncline::Value::array()}}).get();

  notes["entries"].push_back(argv[2]);
  syncer.save().get();  // the entry now survives a crash or a power loss

  try {
    syncer.catch_up(url).get();
    std::cout << "synced: " << notes["entries"].get() << '\n';
  } catch (const syncline::Error& error) {
    if (error.code() != syncline::Code::kUnavailable) throw;
    std::cout << "saved offline: " << notes["entries"].get() << '\n';
  }
} catch (const syncline::Error& error) {
  std::cerr << "offline: " << error.message() << '\n';
  return 1;
}

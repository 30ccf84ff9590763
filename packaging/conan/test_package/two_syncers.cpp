// One syncer hosts an object, and another one changes it over a socket.
#include <iostream>
#include <syncline/syncline.hpp>

int main() try {
  const std::string url = "comm://example.org/board";
  syncline::Syncer ann({.identity = "hyperty://example.org/ann", .listen = "127.0.0.1:0"});
  const syncline::DataObject board = ann.create(url, {{"ann", 1}}, {.access = "open"}).get();
  syncline::Syncer bob({.identity = "hyperty://example.org/bob", .hub = ann.address()});
  bob.subscribe(url).get()["bob"] = 2;
  bob.flush().get();
  ann.catch_up(url).get();
  std::cout << "ann: " << board["ann"] << ", bob: " << board["bob"] << '\n';
  return board["ann"] == 1 && board["bob"] == 2 ? 0 : 1;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}

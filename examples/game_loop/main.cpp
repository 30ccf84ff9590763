// Two players race along a track. In poll mode, every callback runs on the game's own thread.
#include <chrono>
#include <iostream>
#include <syncline/syncline.hpp>
#include <thread>

namespace {

constexpr int kFinish = 10;
constexpr std::chrono::milliseconds kFrame(16);

/// Moves `player` one step towards the finish.
void step(const syncline::DataObject& race, const char* player) {
  const int position = race[player].as<int>();
  if (position < kFinish) race[player] = position + 1;
}

}  // namespace

int main() try {
  const std::string url = "comm://example.org/race";

  // The host stands in for a hub. Positions need no disk, so the object is not durable.
  syncline::Syncer host{{.identity = "hyperty://example.org/host", .listen = "127.0.0.1:0"}};
  host.create(url, {{"alice", 0}, {"bob", 0}}, {.access = "open", .durable = false}).get();

  syncline::Syncer alice{
      {.identity = "hyperty://example.org/alice", .hub = host.address(), .poll = true}};
  syncline::Syncer bob{
      {.identity = "hyperty://example.org/bob", .hub = host.address(), .poll = true}};
  const syncline::DataObject alices_race = alice.subscribe(url).get();
  const syncline::DataObject bobs_race = bob.subscribe(url).get();

  // An Observer collects changes and reports them together when the frame calls deliver().
  bool finished = false;
  syncline::Observer screen([&](const syncline::Reports&) {
    const int first = alices_race["alice"].as<int>();
    const int second = alices_race["bob"].as<int>();
    std::cout << "alice " << first << ", bob " << second << '\n';
    finished = first == kFinish && second == kFinish;
  });
  const syncline::Handle watching = screen.observe(alices_race);

  while (!finished) {
    step(bobs_race, "bob");  // in a real game, Bob's loop runs in his own process
    bob.poll();

    step(alices_race, "alice");
    alice.poll();      // sends and receives without blocking
    screen.deliver();  // draws only if the race changed
    std::this_thread::sleep_for(kFrame);
  }
} catch (const syncline::Error& error) {
  std::cerr << "game_loop: " << error.message() << '\n';
  return 1;
}

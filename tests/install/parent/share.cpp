// Creates an object on the hub that its argument names, and answers another user's edit of it.
#include <future>
#include <iostream>
#include <syncline/syncline.hpp>

int main(int argc, char** argv) try {
  if (argc != 2) return 2;
  syncline::Syncer syncer{{.identity = "hyperty://example.org/alice", .hub = argv[1]}};
  const syncline::DataObject board =
      syncer.create("comm://example.org/board", {{"title", "Plan"}}, {.access = "open"}).get();

  std::promise<void> edited;
  syncline::Handle watching =
      board.observe([&edited](const syncline::Changes& /*changes*/) { edited.set_value(); });
  std::cout << "created" << '\n' << std::flush;
  edited.get_future().wait();
  watching.reset();

  board["answer"] = board["question"].get().string() + " Yes.";
  syncer.flush().get();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}

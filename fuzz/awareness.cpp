// Fuzzes awareness: no update breaks a client, one that cannot be read changes nothing, and what a
// client knows is written and read by another as the same.
#include <cstddef>
#include <cstdint>

#include "base/check.hpp"
#include "crdt/awareness.hpp"
#include "support/test_executor.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncline;
  const ByteView input(data, size);
  test::TestExecutor executor;
  crdt::Awareness here(1, executor, executor);
  int told = 0;
  const Handle updates = here.on_update([&](const crdt::AwarenessChange& change, const Value&) {
    SYNCLINE_CHECK(!change.empty(), "an update of nothing is told");
    ++told;
  });
  const bool readable = here.apply_update(input, "fuzz").ok();
  SYNCLINE_CHECK(readable || told == 0, "an unreadable update changes something");
  SYNCLINE_CHECK(here.local_state() != nullptr, "others take the own state away");

  crdt::Awareness there(2, executor, executor);
  there.set_local_state(nullptr);
  SYNCLINE_CHECK(there.apply_update(here.encode_update(), "here").ok(),
                 "what was written cannot be read");
  executor.advance(std::chrono::seconds(33));
  // What others say of oneself is not for a timeout to end.
  const auto silent = [](const crdt::Awareness& of, crdt::ClientId self) {
    return of.states().size() - of.states().count(self);
  };
  SYNCLINE_CHECK(silent(here, 1) == 0 && silent(there, 2) == 0, "the silent stay");
  return 0;
}

// Two Yjs documents without a hub. Your own transport would carry the bytes.
#include <iostream>
#include <syncline/doc.hpp>

namespace y = syncline::doc;

namespace {

/// Sends `to` everything that it lacks.
void send(const y::Doc& from, y::Doc& to) {
  const y::Bytes request = to.state_vector();
  to.apply_update(from.encode_state_as_update(request));
}

}  // namespace

int main() try {
  y::Doc alice;
  y::Doc bob;
  const y::Text alices_notes = alice.text("notes");
  const y::Text bobs_notes = bob.text("notes");
  alices_notes.insert(0, "Buy timber");
  send(alice, bob);

  y::UndoManager history(bobs_notes);
  alices_notes.format(4, 6, {{"bold", true}});
  bobs_notes.insert(0, "Today: ");
  send(alice, bob);
  send(bob, alice);
  std::cout << syncline::delta_to_value(alices_notes.delta()) << '\n';

  history.undo();  // only Bob's edit
  std::cout << syncline::delta_to_value(bobs_notes.delta()) << '\n';
} catch (const syncline::Error& error) {
  std::cerr << "engine: " << error.message() << '\n';
  return 1;
}

// LossFinder: a copy of an object that keeps deleted content, and finds what a merge deletes
// unseen.
//
// The delete set of an update names all that its author saw in a removed container. So a unit that
// is deleted with its container, although no delete set names it, was written concurrently.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "crdt/doc.hpp"

namespace syncline::peer {

/// The lost part of one container.
struct Loss {
  /// The root, and the JSON Pointer in it. Both are empty if a checkpoint has dropped the
  /// container.
  std::string root;
  std::string path;
  /// The lost members, elements or characters.
  Value value;
};

/// Thread: one at a time.
class LossFinder {
 public:
  /// `self` is this peer's identity. Losses among the `earlier` updates are not reported.
  LossFinder(std::string self, std::vector<bus::Part> earlier);

  /// Returns what `updates` lose, except for content that is known to be another peer's.
  std::vector<Loss> merge(std::vector<bus::Part> updates);

 private:
  void note_authors(const std::vector<bus::Part>& updates);

  const std::string self_;
  crdt::Doc doc_{{.gc = false, .cleanup = false}};
  /// The units of other peers. A checkpoint does not name the authors of its units.
  crdt::IdSet foreign_;
  std::vector<bus::Part> waiting_;
};

}  // namespace syncline::peer

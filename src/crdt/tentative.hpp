// Tentative writes: creations and replacements that yield to a rival which reached the hub first.
// docs/internals/decisions/0075-tentative-writes.md has the rules.
#pragma once

#include <string>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/moves.hpp"
#include "crdt/restoration.hpp"

namespace syncline::crdt {

/// The marks of some local writes. Value type.
struct Tentative {
  /// A text that took the place of a plain string, whose characters it has from `first` on.
  struct Conversion {
    ID text;
    ID first;
    std::string string;

    friend bool operator==(const Conversion&, const Conversion&) = default;
  };

  /// New containers with their initial content, and list elements that replace others.
  IdSet units;
  std::vector<Conversion> conversions;
  /// Numbers that are their member's previous number plus an amount. They do not yield, and
  /// empty(), write() and read() ignore them.
  IdSet totals = {};
  /// The same three ignore the moves.
  std::vector<Move> moves = {};
  /// Whether the writes have no move besides `moves`. It matters only for a partial copy.
  bool lists_all_moves = false;
  /// What an undo or redo has restored. The hub is not told.
  std::vector<Restoration> restored = {};

  bool empty() const { return units.empty(); }
  bool declares_moves() const { return lists_all_moves || !moves.empty(); }
  /// Whether the edit must not be merged with others.
  bool stays_alone() const { return !moves.empty() || !restored.empty(); }
  /// Adds all but the moves and restorations.
  void add(const Tentative& other);

  void write(encoding::Writer& writer) const;
  /// Fails the reader on malformed input.
  static Tentative read(encoding::Reader& reader);
  /// The same two for `lists_all_moves` and `moves`.
  void write_declaration(encoding::Writer& writer) const;
  void read_declaration(encoding::Reader& reader);

  friend bool operator==(const Tentative&, const Tentative&) = default;
};

/// Whether `update` creates a container in a place where `doc` has one of that kind, which its
/// writer had not seen, and one of the two is `tentative`.
bool has_rival_creation(const Doc& doc, const Update& update, const IdSet& tentative);

/// The same where the container that is not tentative has been removed. Yjs may still let it win.
bool has_removed_rival(const Doc& doc, const Update& update, const IdSet& tentative);

/// For a hub: returns the `tentative` elements of `update` that replace an element which `doc` has
/// already replaced by another. REQUIRES: `doc` has all that the update depends on.
IdSet lost_replacements(const Doc& doc, const Update& update, const IdSet& tentative);

/// Returns a live element that `counts`, and that was inserted in place of the deleted element
/// `old`. Yjs may have ordered it behind other elements.
std::optional<ID> successor_of(const Doc& doc, ID old, FunctionRef<bool(ID)> counts);

/// For a client: returns the `tentative` elements of `doc` whose rivals the open transaction has
/// added. `deleted`: the delete sets of that transaction's updates.
IdSet outrun_replacements(const Doc& doc, const IdSet& tentative, const DeleteSet& deleted);

}  // namespace syncline::crdt

// AbsentUnits: the units of rejected edits, which the new document lacks.
//
// Later edits were written on top of them, and may write inside, delete or move one.
#pragma once

#include <span>

#include "sync/recovery/document_pair.hpp"

namespace syncline::sync {

/// Sees the edits of one rebase in their order. Identity.
class AbsentUnits {
 public:
  /// `docs` must outlive it.
  explicit AbsentUnits(DocumentPair& docs) : docs_(docs) {}

  /// Notes the units of a rejected edit.
  void add(const Outbox::Entry& entry, const crdt::Update& update);
  /// Lets later edits in the copies of a rejected update go to their sources.
  void return_to_sources(const crdt::Update& update, std::span<const crdt::Move> moves);

  const crdt::IdSet& rejected() const { return rejected_; }
  /// The rejected units that leave no place for a later write: the content of containers, and the
  /// members that the hub has denied by their path.
  const crdt::IdSet& contents() const { return contents_; }
  /// What the rejected edits would have deleted.
  const crdt::IdSet& undeleted() const { return undeleted_; }
  /// Whether `update` has a further item that belongs to contents().
  bool writes_inside(const crdt::Update& update) const;
  /// Whether `update` writes something, and removes an element of a rejected move from a list that
  /// stays.
  bool moves_on(const crdt::Update& update) const;
  /// Moving a record whose insertion was rejected only inserts it.
  bool only_inserts(const crdt::Move& move) const;

 private:
  bool is_new_content(const crdt::Struct& one) const;
  /// Adds the items of `update` that belong to contents().
  void note_contents(const crdt::Update& update);
  /// Adds the `units` of a rejected edit to `copies_` if it has moves, except its new elements.
  void note_copies(const crdt::IdSet& units, std::span<const crdt::Move> moves);
  /// Whether the new document shows one of these old units.
  bool is_any_live(const crdt::IdSet& units) const;
  crdt::IdSet elements_among(const crdt::IdSet& units) const;

  DocumentPair& docs_;
  crdt::IdSet rejected_;
  crdt::IdSet contents_;
  /// The rejected units that may belong to the copy of a moved element.
  crdt::IdSet copies_;
  /// The list elements of rejected edits that also removed some. Those are back, so an edit that
  /// moves one of these again would double it.
  crdt::IdSet moved_;
  crdt::IdSet undeleted_;
};

}  // namespace syncline::sync

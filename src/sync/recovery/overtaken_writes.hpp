// Finds the queued writes inside records that another client has moved or removed. The object lacks
// them, so their author must be told. A client cannot always tell a move from a removal.
#pragma once

#include <string>

#include "base/function_ref.hpp"
#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// The error for a move, or for a write inside an element, that another client's move has
/// overtaken.
Error moved_meanwhile(const std::string& what, const std::string& url);

/// Which removals are looked for.
enum class Removals {
  /// Those of list elements by an update that also inserts something. While a client is online,
  /// more
  /// would fill the rejected edits of a game that removes its entities.
  kPossibleMoves,
  kAll,
};

/// Returns the records of `doc` that `update` removes: shared types in lists, and maps in maps.
crdt::IdSet records_removed_by(const crdt::Update& update, const crdt::Doc& doc, Removals which);

/// Returns the writes of `queue` inside the live records of `local` that are `gone`, `except` for
/// these units. `local` is the `confirmed` state with `queue`. Rejected entries do not count, nor
/// do those that a hub with the clocks `accepted` has.
Changes find_overtaken(crdt::Doc& local, FunctionRef<Kept()> confirmed, const Queue& queue,
                       FunctionRef<bool(crdt::ID)> is_gone, const crdt::StateVector& accepted,
                       const crdt::IdSet& except = {});

}  // namespace syncline::sync

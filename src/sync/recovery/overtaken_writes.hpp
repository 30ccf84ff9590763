// Finds the queued writes inside list elements that another client has moved. The copy lacks them,
// so their author must be told. A client cannot always tell a move from a removal.
#pragma once

#include <string>

#include "base/function_ref.hpp"
#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// The error for a move, or for a write inside an element, that another client's move has
/// overtaken.
Error moved_meanwhile(const std::string& what, const std::string& url);

/// Returns the elements of `doc` that hold a shared type and that `update` may have moved.
crdt::IdSet maybe_moved_by(const crdt::Update& update, const crdt::Doc& doc);

/// Returns the writes of `queue` inside the live elements of `local` that are `gone`, `except` for
/// these units. `local` is the `confirmed` state with `queue`. Rejected entries do not count.
Changes find_overtaken(crdt::Doc& local, FunctionRef<Kept()> confirmed, const Queue& queue,
                       FunctionRef<bool(crdt::ID)> is_gone, const crdt::IdSet& except = {});

}  // namespace syncline::sync

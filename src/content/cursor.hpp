// Makes and resolves the public RelativePosition.
#pragma once

#include <optional>

#include "content/engine_names.hpp"
#include "crdt/relative_position.hpp"
#include "syncline/relative_position.hpp"

namespace syncline::content {

/// The JSON form of a position. Unlike Yjs's, it also names a root whose name is empty.
Value cursor_json(const crdt::RelativePosition& position);

syncline::RelativePosition make_cursor(SharedType& type, std::size_t index,
                                       syncline::RelativePosition::Side side);

/// Returns nullopt if the document lacks the position's unit or type, or that type is deleted.
std::optional<crdt::AbsolutePosition> resolve_cursor(const syncline::RelativePosition& cursor,
                                                     Doc& doc);

}  // namespace syncline::content

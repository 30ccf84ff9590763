// Creates the map behind a Counter, Set, OrderedList or Tree at its first write.
#pragma once

#include "syncline/data_object.hpp"

namespace syncline::object {

/// Stores an empty map at `node`, outside the undo history, since other users write into it too.
/// REQUIRES: a transaction is open, and `node` is missing or null.
void create_collection_map(const Node& node);

}  // namespace syncline::object

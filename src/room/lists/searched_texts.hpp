// The texts of a document that a search reads.
#pragma once

#include <string>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::room {

/// Returns each string, each live text, and each block of an editor's document, without keys,
/// attributes and formats. Equal content gives an equal order. It opens all roots, so `copy` must
/// not be an object's own document.
std::vector<std::string> searched_texts(crdt::Doc& copy);

}  // namespace syncline::room

// The texts of a document that a search reads. It equals clients/js/src/query/texts.ts.
#pragma once

#include <string>
#include <vector>

#include "access/sight.hpp"
#include "crdt/doc.hpp"

namespace syncline::query {

/// Returns each string, each live text, and each block of an editor's document, without keys,
/// attributes and formats. Equal content gives an equal order. It opens all roots, so `copy` must
/// not be an object's own document.
std::vector<std::string> searched_texts(crdt::Doc& copy, const access::Selection& within = {});
/// The same for a document that has only this JSON, in the root "data".
std::vector<std::string> searched_texts(const Value& data, const access::Selection& within = {});

}  // namespace syncline::query

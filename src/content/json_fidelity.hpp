// Detects content that Yjs's toJSON() garbles.
#pragma once

#include "content/engine_names.hpp"

namespace syncline::content {

/// Whether to_json() of `type` shows all XML in it. Yjs writes XML as a string, in which an object
/// becomes "[object Object]", and which lacks the attributes of texts and fragments. The nodes of
/// Lexical and Yjs 14 depend on both.
bool json_shows_all_xml(const SharedType& type);

}  // namespace syncline::content

// Whether a partial copy may lack a part of a map's member. The document has no trace of where
// absent content belongs, so only the selection and the paths of the read rules can tell.
#pragma once

#include "content/writer.hpp"
#include "sync/selection.hpp"

namespace syncline::sync {

/// REQUIRES: the member exists.
bool may_be_incomplete(const content::TreeTouch& member, const Selection& selection);

}  // namespace syncline::sync

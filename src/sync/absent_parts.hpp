// Whether a partial copy may lack a part of a map's member. The document has no trace of where
// absent content belongs, so only the selection and the rules can tell.
#pragma once

#include "content/writer.hpp"

namespace syncline::sync {

enum class Selected : std::uint8_t {
  kPart,
  kAll,
  kAllButHidden,  ///< and rules hide something in the copy
};

/// How much of `member` the selection `only` has. REQUIRES, for both: the member exists.
Selected selected_of(const content::TreeTouch& member, const Value& only);

/// Whether a read rule reaches into `member`. Also true if `rules` hide nothing, since the hub's
/// unknown rules then do.
bool may_hide_part_of(const content::TreeTouch& member, const Value& rules);

}  // namespace syncline::sync

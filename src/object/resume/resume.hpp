// Makes the changes of a report again, in the current document. README.md follows one through.
#pragma once

#include "base/result.hpp"
#include "object/live_object.hpp"
#include "object/resume/target.hpp"

namespace syncline::object {

/// Makes all of `edit` as one transaction, or none of it. Errors: as apply_write().
Result<void> resume_edit(LiveObject& live, const Writes& edit, const ResumeRules& rules);

/// The same for an edit that was made on another object. Leaves out the changes that have no place
/// in this one, and returns them.
Result<Changes> resume_where_possible(LiveObject& live, const Writes& edit, ResumeRules rules);

}  // namespace syncline::object

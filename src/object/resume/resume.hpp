// Makes the changes of a report again, in the current document. README.md follows one through.
#pragma once

#include "base/result.hpp"
#include "object/live_object.hpp"
#include "object/resume/target.hpp"

namespace syncline::object {

struct Resumed {
  /// The changes of the parts that have failed.
  Changes left;
  /// Why the first of those has failed.
  std::optional<Error> error;
};

/// Makes the changes of a report. Each of its parts is made whole or not at all.
Resumed resume_report(LiveObject& live, const Changes& report, ResumeRules rules);

/// Makes all of `edit` as one transaction, or none of it. It joins no replacements. Errors: as
/// apply_write().
Result<void> resume_edit(LiveObject& live, const Writes& edit, const ResumeRules& rules);

/// The same for an edit that was made on another object. Leaves out the changes that have no place
/// in this one, and returns them.
Result<Changes> resume_where_possible(LiveObject& live, const Writes& edit, ResumeRules rules);

}  // namespace syncline::object

// The rights to changes that have no path: uploading and deleting files, and naming versions.
// See docs/internals/decisions/0110-guards-on-every-route.md.
#pragma once

#include <optional>

#include "access/decide.hpp"

namespace syncline::access {

/// Decides whether some rule can allow `subject` a write to `doc` now. Pointers without `*` are
/// read from `doc`. Whatever depends on the write itself counts in the subject's favour.
/// REQUIRES: decide_writes() gives kByPath. Thread: the document's.
Decision decide_any_write(const Rules& rules, Subject subject, const Circumstances& now,
                          const crdt::Doc& doc);

/// The decision of the token or of a rule for `delete_file`; nullopt if neither decides. Hub-wide
/// rules that deny every write override that rule. Without `doc`, their pointers count in the
/// subject's favour.
std::optional<Decision> file_deletion_rule(const Rules& rules, Subject subject,
                                           const Circumstances& now, const crdt::Doc* doc);

/// Decides about deleting a file that another identity has uploaded.
Decision decide_file_deletion(const Rules& rules, const Subject& subject, const Circumstances& now,
                              const crdt::Doc* doc);

}  // namespace syncline::access

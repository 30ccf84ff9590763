// Finds parts of valid rule sets that cannot match, or that almost certainly contain a typo.
//
// A deny rule that never matches leaves the object unprotected, so a new set with such a *fault* is
// refused. Stored sets stay valid, and their faults are among their warnings.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.hpp"
#include "access/rules.hpp"

namespace syncline::access {

/// One line of text each, which names the rule, the field and the value. A long list is cut short,
/// and its last entry says so.
using Warnings = std::vector<std::string>;

Warnings faults_of(const Rules& rules);
/// Those of a hub's own rules and of the members of its groups and roles.
Warnings faults_of(const Policy& policy);
/// A number in a path is a fault only where `doc` has a list. Thread: the document's.
Warnings index_faults_of(const Rules& rules, const crdt::Doc& doc);
/// False if index_faults_of() finds none in any document.
bool may_name_index(const Rules& rules);
/// Fails with kMalformed "ineffective_rule" and the first of `faults`, if there is one.
Result<void> refuse(const Warnings& faults);

/// Checks an object's rules. Groups and roles are looked up in `policy`, unless it is null.
Warnings warnings_of(const Rules& rules, const Policy* policy);
/// The one of those that is about a set of version 1. It continues the words "version 1".
std::optional<std::string> version_warning(const Rules& rules);

/// Checks the values that `at:` finds in `doc` now. The warnings quote them, so they are only for
/// callers that may read everything. Thread: the document's.
Warnings data_warnings_of(const Rules& rules, const crdt::Doc& doc);
/// Logs them.
void log_data_warnings(std::string_view url, const Rules& rules, const crdt::Doc& doc);

/// Checks a hub's own rules and the members of its groups and roles.
Warnings warnings_of(const Policy& policy);

/// Logs the warnings for rules that the object `url` was just given.
void log_warnings(std::string_view url, const Rules& rules, const Policy* policy);

}  // namespace syncline::access

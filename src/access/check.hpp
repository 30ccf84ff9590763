// Evaluates the rules for an action that has not happened. `syncline policy check` and the route
// POST OBJECT/check both use it.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "access/verdict.hpp"
#include "crdt/doc.hpp"

namespace syncline::access {

/// The actions that one word of a rule stands for.
struct NamedActions {
  ActionSet actions;
  std::string method;  ///< of "execute:METHOD"

  /// `what` names the option or field in the message. Errors: kMalformed.
  static Result<NamedActions> parse(const std::string& word, std::string_view what);
};

/// The node that a write would affect.
struct Target {
  Place place;
  bool exists = false;
  /// How the path continues inside the plain value at `place`. An element has its index as the key.
  std::vector<Step> inside = {};
  /// Whether there is a value at the end of that.
  bool exists_inside = false;

  /// Follows a JSON pointer through `doc`, without opening a root. Errors: kMalformed.
  static Result<Target> find(const crdt::Doc& doc, const std::string& root,
                             std::string_view pointer);
};

struct Check {
  Decision decision;
  /// Rules name nodes below the target, and removing or replacing it must pass those too.
  bool rules_below = false;
  /// For `read`: rules may hide nodes below the target.
  bool hides_below = false;
  /// For writes: what rules have read in the object.
  std::vector<PathVerdict::Reading> readings = {};
};

/// What rules with `at:` read.
struct CheckedData {
  /// Null: every value is missing.
  const crdt::Doc* doc = nullptr;
  /// The value that `add` or `change` puts at the target.
  Stored added = {};
};

/// Returns a sentence with the rule, the pointer and a short form of the value.
std::string explain(const PathVerdict::Reading& reading);

/// Decides `asked` as a room would. `target` and `authors` matter only for reads and writes.
/// "write" means `add` where the target does not exist, and `change` where it does.
Check check(const Rules& rules, const Subject& subject, const Circumstances& now,
            const NamedActions& asked, const Target& target, const Authors& authors,
            const CheckedData& data = {});

/// Whether `subject` is in each group and role that `rules` name, by "group:NAME" or "role:NAME".
std::map<std::string, bool> memberships(const Rules& rules, const Subject& subject,
                                        const Circumstances& now);

}  // namespace syncline::access

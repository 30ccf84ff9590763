// Limits of rule sets, past any of which the rule set is malformed, and of what they judge.
#pragma once

#include <cstddef>
#include <cstdint>

namespace syncline::access {

/// Rules in a set: every session's verdict asks all of them.
inline constexpr std::size_t kRulesMax = 1000;
/// Path patterns of all of them: each is asked at every node that is judged by path.
inline constexpr std::size_t kPatternsMax = 2000;
/// Entries of one list in a rule (actions, who, path).
inline constexpr std::size_t kRuleListMax = 1000;
/// Entries of all `who` lists of an object's rules, and bytes of the globs among them: each may be
/// asked at every verdict. A group stands for as many identities as it likes.
inline constexpr std::size_t kSubjectsMax = 10'000;
inline constexpr std::size_t kSubjectGlobBytesMax = std::size_t{64} << 10;
/// Groups, and roles, of a policy.
inline constexpr std::size_t kMemberListsMax = 10'000;
/// Bytes of one glob, name or method. Matching costs at most glob times text.
inline constexpr std::size_t kRuleTextBytesMax = 1024;

/// Paths that one subscription selects.
inline constexpr std::size_t kSelectedPathsMax = 1000;

/// Steps of one path pattern: which of them are met fits the bits of one number.
inline constexpr std::size_t kPatternStepsMax = 63;
/// Nodes above an edit whose authors are unknown where it is judged beforehand: every combination
/// of "mine" and "not mine" is tried. Past it: the room judges.
inline constexpr std::size_t kSuppositionsMax = 6;
/// What the rules see at types of a document is kept while an update is judged: so many types times
/// the patterns that reach them, of 48 bytes each; the deepest types (kTypeSteps of src/room) fit
/// with most of them. Past it: found anew.
inline constexpr std::size_t kWaysKept = 3'000'000;
/// The deepest node that rules are asked about: a plain value of the greatest depth in the deepest
/// type. Past it: the write is denied.
inline constexpr std::size_t kJudgedDepthMax = 2100;
/// Entries from which a list of identities keeps its index between writes. Below it: each write
/// reads the list.
inline constexpr std::size_t kIndexedIdentitiesMin = 16;
/// Values that the warnings about one object's data look at. Past it: the rest gets none.
inline constexpr std::size_t kWarnedValuesMax = 50'000;
/// Levels of all, any and not in a condition.
inline constexpr int kConditionDepthMax = 16;
/// The `like` tests of a query's filter, and the bytes of each. They are matched in every object.
inline constexpr std::size_t kFilterGlobsMax = 8;
inline constexpr std::size_t kFilterGlobBytesMax = 128;

/// How far an issuer's clock may be ahead of ours, as seen in `nbf`. Past it: the token is
/// rejected.
inline constexpr std::int64_t kClockSkewMs = 30'000;

/// An `exp` beyond this, the year 5138, was written in milliseconds. Past it: the token is
/// rejected.
inline constexpr std::int64_t kPlausibleExpiryMs = 100'000'000'000'000;
/// Grants that one configured grant makes from claims that are lists. Past it: the token is
/// rejected.
inline constexpr std::size_t kExpandedGrantsMax = 1000;

/// Largest priority of a rule, either sign.
inline constexpr double kPriorityMax = 1e6;

}  // namespace syncline::access

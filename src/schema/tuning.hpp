// The limits of schema.
#pragma once

#include <cstddef>

namespace syncline::schema {

/// Bytes of a schema as JSON text: it is stored with the object, sent with every subscription, and
/// compiled wherever the object is loaded. Past it: 413.
inline constexpr std::size_t kSchemaBytes = std::size_t{256} << 10;
/// Subschemas of one schema. Past it: 413.
inline constexpr std::size_t kNodes = 10'000;
/// How deep subschemas stand in one another as they are written. Past it: 413.
inline constexpr std::size_t kNesting = 100;

/// Bytes of URIs and subschemas that are copied or compared to resolve all $id and $ref of a
/// schema. Past it: 413.
inline constexpr std::size_t kReferenceBytes = std::size_t{32} << 20;
/// Warnings kept for one schema. Past it: the rest are dropped.
inline constexpr std::size_t kSchemaWarnings = 10;

/// Code points of one pattern. Past it: 413.
inline constexpr std::size_t kPatternCharacters = 2'000;
/// Instructions of one compiled pattern (a counted repetition has its body as often as it may
/// repeat): what is remembered of a match is as large. Past it: 413.
inline constexpr std::size_t kPatternInstructions = 2'000;
/// Groups of a pattern in one another. Past it: 413.
inline constexpr std::size_t kPatternNesting = 50;
/// Steps that all patterns of a schema may take to compile: one for each character and for each
/// instruction. A million are some hundredths of a second and 12 MB; a pattern that people write
/// takes less than a hundred. Past it: 413.
inline constexpr std::size_t kCompileSteps = 1'000'000;

/// Steps of one check: a subschema met with a value, a value compared with another, an instruction
/// of a pattern met with a code point. 10 million are some tenths of a second; people's schemas
/// take a handful of steps a value. Past it the check ends with 413: what was to be checked does
/// not count as valid.
inline constexpr std::size_t kCheckSteps = 10'000'000;
/// Bytes of text that are read, compared or copied in one step.
inline constexpr std::size_t kStepBytes = 100;
/// Members of an object that are looked at in one step to find one by its name.
inline constexpr std::size_t kStepMembers = 8;
/// Steps for each value, step of a path, or kStepBytes of text that a check of what changed copies
/// out of the object: it takes as much longer, and memory.
inline constexpr std::size_t kCopySteps = 4;
/// Subschemas that are at work at the same time, nested or by reference: what bounds the stack.
/// Past it the check ends with 413.
inline constexpr std::size_t kCheckDepth = 2'500;
/// Alternatives in one another of which a message says why the value does not keep to them.
inline constexpr std::size_t kReasons = 5;

}  // namespace syncline::schema

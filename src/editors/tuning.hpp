// The limits of editors' documents. content::tuning::kNodeDepthMax limits their depth.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace syncline::editors::tuning {

/// The memory that a conversion may take in a user's own program, by the estimate of
/// content::Budget. A hub has a lower limit. Past it: kTooLarge.
inline constexpr std::uint64_t kLocalConversionBytes = std::uint64_t{4} << 30;
/// Levels of blocks and marks inside each other in Markdown. A list and its item are two. Past it:
/// kTooLarge.
inline constexpr std::size_t kMarkdownDepthMax = 100;
/// Table cells beyond one for each byte of Markdown. The parser fills short rows up, so a few
/// kilobytes can stand for millions. Past it: kTooLarge.
inline constexpr std::size_t kMarkdownSpareCellsMax = 10'000;
/// The CPU time that cmark-gfm may take, and how much more for each byte of Markdown. That is about
/// five times what it needs, unless the input makes it quadratic. Past it: kTooLarge.
inline constexpr std::chrono::milliseconds kParseTime{500};
inline constexpr std::chrono::nanoseconds kParseTimePerByte{250};

/// A shorter match between the texts of two documents may be chance, unless it is a whole run or
/// line.
inline constexpr std::size_t kMatchBytesMin = 8;

}  // namespace syncline::editors::tuning

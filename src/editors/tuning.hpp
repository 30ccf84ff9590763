// The limits of editors' documents. content::tuning::kNodeDepthMax limits their depth.
#pragma once

#include <cstddef>

namespace syncline::editors::tuning {

/// Elements, attributes and runs of text in one XML document, as many as the values of a JSON edit.
/// Past it: kTooLarge.
inline constexpr std::size_t kXmlNodesMax = 1'000'000;
/// Bytes of the marks' start tags, counted once for each run of text inside them, because each run
/// gets a copy. Past it: kTooLarge.
inline constexpr std::size_t kXmlMarkBytesMax = std::size_t{32} << 20;
/// Levels of blocks and marks inside each other in Markdown. A list and its item are two. Past it:
/// kTooLarge.
inline constexpr std::size_t kMarkdownDepthMax = 100;
/// Table cells beyond one for each byte of Markdown. The parser fills short rows up, so a few
/// kilobytes can stand for millions. Past it: kTooLarge.
inline constexpr std::size_t kMarkdownSpareCellsMax = 10'000;

}  // namespace syncline::editors::tuning

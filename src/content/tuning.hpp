// The limits and thresholds of comparing and assigning content.
#pragma once

#include <cstddef>

namespace syncline::content::tuning {

/// Words that a comparison of two texts may find inserted or removed; its memory grows with the
/// square. Past it, everything between the first and the last difference counts as replaced.
inline constexpr int kWordEditsMax = 4000;
/// Levels of shared types that a ContentNode holds. Its functions recurse, and a level takes up to
/// four levels of JSON. Past it: kTooLarge.
inline constexpr std::size_t kNodeDepthMax = 200;
/// Insertions and removals that one search for a common subsequence tries; the time per element
/// grows with it. Past it, the sequences are compared in parts.
inline constexpr std::ptrdiff_t kMatchEditsMax = 256;

/// Up to so many numbers or booleans, such as a position or a colour, can be one value. A longer
/// list is compared element by element.
inline constexpr std::size_t kTupleSizeMax = 16;
/// More numbers than this may as well be the row of a table, so they are never replaced if most of
/// them stay.
inline constexpr std::size_t kCoordinatesMax = 3;
/// Levels of lists inside a row that are compared by likeness; the polygons of a GeoJSON
/// MultiPolygon need one. Past it, only equal elements count.
inline constexpr int kRowLevelsMax = 2;
/// Parts that an assigned object or array must have for EqualParts to note the equal ones.
inline constexpr std::size_t kComparedPartsMin = 16;
/// Siblings that are searched for the stored kinds of a new value. Past it: the default kinds.
inline constexpr std::size_t kModelsMax = 16;
/// Members of a map that have to be all maps, or all plain, for a new one to take their kinds.
inline constexpr std::size_t kPlainSiblings = 4;
/// Elements on each side that help to recognise a record that is assigned to an index.
inline constexpr std::size_t kNeighboursMax = 8;

/// The plain values that a PathReader keeps decoded: enough for a loop over a few arrays at once.
inline constexpr std::size_t kDecodedValuesMax = 8;
/// A PathReader indexes the members of a plain object that has more.
inline constexpr std::size_t kMembersScannedMax = 32;

}  // namespace syncline::content::tuning

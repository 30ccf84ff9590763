// View marks: how a partial copy says which part of its object it has.
//
// A partial copy holds deleted structs in place of what is hidden, so merging it into a copy with
// another view would delete that content. The hub therefore adds a mark to it: a client that has
// only a GC struct, and whose ID is a hash of the view. Every storage keeps the mark, and state
// vectors and delete sets carry it. clients/js/src/document/view_mark.ts has the same constants.
#pragma once

#include <cstdint>
#include <optional>

#include "crdt/id.hpp"

namespace syncline::access {

/// The client ID of a mark, or one of the next two values.
using ViewMark = crdt::ClientId;
inline constexpr ViewMark kWholeView = 0;
inline constexpr ViewMark kMixedViews = 1;

inline constexpr ViewMark kFirstViewMark = (ViewMark{1} << 52) - (ViewMark{1} << 32);
/// Tells a mark from a real client, which may have any 53-bit ID.
inline constexpr crdt::Clock kViewMarkUnits = 1'000'003;

/// Whether a client whose units end at `end` is a mark.
constexpr bool is_view_mark(crdt::ClientId client, crdt::Clock end) {
  return end == kViewMarkUnits && client >> 32 == kFirstViewMark >> 32;
}

/// Whether the view may have selected paths, which the lowest bit of its mark says.
constexpr bool has_selection(ViewMark view) { return view % 2 == 1; }

/// Returns the short form of a mark that a stamp has, or nothing for the whole object.
constexpr std::optional<std::uint64_t> view_number(ViewMark view) {
  return view == kWholeView ? std::nullopt : std::optional<std::uint64_t>(view - kFirstViewMark);
}

/// Returns the view of a copy that has both.
constexpr ViewMark joined_views(ViewMark one, ViewMark other) {
  return one == kWholeView || one == other ? other : kMixedViews;
}

/// Returns the view of a copy with these clocks.
inline ViewMark view_of_copy(const crdt::StateVector& clocks) {
  ViewMark found = kWholeView;
  for (const auto& [client, end] : clocks.clocks())
    if (is_view_mark(client, end)) found = joined_views(found, client);
  return found;
}

}  // namespace syncline::access

// Compares the initial content of a new container with what its rival began with. Of the rival's
// deleted content, only the positions are known.
// clients/js/src/writing/tentative/initial_content.ts has the same rules.
#pragma once

#include <optional>
#include <vector>

#include "content/engine_names.hpp"

namespace syncline::content {

/// An initial element or character, and the rival's at the same position.
struct Counterpart {
  ID ours;
  ID theirs;
  bool is_deleted = false;
};

/// Pairs the live `initial` units of a list or text with those that `rival` began with. Returns
/// nothing if the rival is known to have begun otherwise.
std::vector<Counterpart> counterparts(SharedType& ours, const crdt::IdSet& initial,
                                      SharedType& rival);

/// Whether the `initial` content of `container` is at most one element, character or plain member.
bool is_single_entry(const Doc& doc, ID container, const crdt::IdSet& initial);

/// Whether `ours` is a list, and all its counterparts are deleted. Nothing then shows that it is
/// the same default, and not another batch for a queue.
bool meets_emptied_list(SharedType& ours, const crdt::IdSet& initial, SharedType& rival);

/// Returns the unit `value` and all units inside it, unless one of them is not `initial`.
std::optional<crdt::IdSet> unedited_units(const Doc& doc, ID value, const crdt::IdSet& initial);

}  // namespace syncline::content

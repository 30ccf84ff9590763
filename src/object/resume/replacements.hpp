// Joins the two splices of a replaced list element, which a report lists apart.
#pragma once

#include "object/resume/context.hpp"

namespace syncline::object {

/// Joins each removal of list elements with the insertion in its place. If those elements have
/// changed, remake() then overwrites the numbers of a position, and otherwise fails with kNotFound.
/// REQUIRES: `edit` has all its removals before its insertions.
void mark_replacements(Writes& edit);
/// Joins only those of scalars, so that remake() puts each in the slot of the one that it replaces.
void join_replaced_scalars(Writes& edit);

}  // namespace syncline::object

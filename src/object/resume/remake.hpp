// Makes one change of JSON content again, at a path that is known to be current.
#pragma once

#include "content/tree.hpp"
#include "object/resume/context.hpp"

namespace syncline::object {

/// Makes a change on a tree that may have moved on since: a splice goes to where what it removed is
/// now, nearest to where it was, or stays at its index where that is gone. Errors as Tree's: the
/// place, or what held it, is no longer there. `index`, if given, receives where a list's splice
/// went. apply_write() adds rich text and XML.
Result<void> remake(const Write& change, content::Tree& tree, std::size_t* index = nullptr);

}  // namespace syncline::object

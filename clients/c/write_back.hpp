// Gives plain JSON that is written back the kinds which syncline_get() could not show.
#pragma once

#include "syncline/data_object.hpp"

namespace syncline::c {

/// Turns an object such as {"0": 7} into bytes, if `node` has bytes at that place or the same bytes
/// elsewhere. Turns a rounded number into the one 64-bit integer of `node` that rounds to it.
void restore_kinds(Value& given, const Node& node);

}  // namespace syncline::c

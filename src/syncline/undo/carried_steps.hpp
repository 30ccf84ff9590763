// Translates the steps of an undo history for a rebuilt document.
// docs/internals/decisions/0105-undo-across-rebuilds.md has the rules.
#pragma once

#include <deque>

#include "crdt/succession.hpp"
#include "crdt/undo_manager.hpp"

namespace syncline {

/// Returns the steps of one stack without their rejected and yielded writes, and without those that
/// have nothing left. REQUIRES: carry_kept_content() was called.
std::deque<crdt::StackItem> carried_steps(const std::deque<crdt::StackItem>& steps,
                                          const crdt::Succession& succession);

}  // namespace syncline

// Where the structs of an update would stand: places that no Yjs client chooses are refused.
//
// A struct between units of two lists belongs to one of them and hangs on the other: whoever may
// write in one could take along, by deleting there, what others write in the other. And Yjs deletes
// nested types by recursion: a few thousand levels overflow the stack of every client, which then
// loses edits without a word.
//
// Units of one list that never were neighbours will do, as long as they are few: undoing among
// nested types makes Yjs name such.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::room {

/// kMalformed: "misplaced" where a new struct has its neighbours in different lists or under
/// different keys, or stands before a value of its key, or where too many name such as never were
/// neighbours; "nested_too_deep" where a new shared type would stand more than kTypeSteps steps
/// down, however many updates it took to get there. Nothing is applied. REQUIRES: the document has
/// all that the update depends on (Doc::unmet is empty).
Result<void> check_placement(const crdt::Update& update, const crdt::Doc& doc);

}  // namespace syncline::room

// Remembers where the dicts and lists that pop() has returned were stored. Inserting one again then
// keeps its kinds, and moves it if one transaction does both. All functions need the GIL.
#pragma once

#include "content/source.hpp"
#include "gil.hpp"

namespace syncline::python {

/// Keeps `source` for as long as the program has `object`, and a little longer.
void note_popped(nb::handle object, content::SharedSource source);
/// Returns null for any other object.
content::SharedSource source_of_popped(nb::handle object);

}  // namespace syncline::python

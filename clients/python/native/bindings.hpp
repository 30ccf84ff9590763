// The parts of the module `syncline._native`. src/syncline/_native.pyi describes what they define.
#pragma once

#include <nanobind/stl/optional.h>
#include <nanobind/stl/shared_ptr.h>
#include <nanobind/stl/string.h>
#include <nanobind/stl/vector.h>

#include <cstdint>
#include <memory>

#include "convert.hpp"
#include "place.hpp"
#include "session.hpp"
#include "syncline/notices.hpp"

namespace syncline::python {

using notices::notice_of;
using notices::rejected_edits;
using notices::to_value;

void bind_session(nb::module_& module);
void bind_requests(nb::module_& module);
void bind_notices(nb::module_& module);
void bind_lists(nb::module_& module);
void bind_places(nb::module_& module);
void bind_objects(nb::module_& module);
void bind_texts(nb::module_& module);
void bind_collections(nb::module_& module);

/// Annotates a parameter that may be None, and one that may not.
inline constexpr auto kAny = nb::arg().none();
inline constexpr auto kGiven = nb::arg();

/// Reads a key or an index of `container`. Throws TypeError, and IndexError for an index outside.
Step step_in(Place& container, nb::handle key);
/// Returns the DataObject that Python sees. REQUIRES: the lock.
nb::object view_of(const std::shared_ptr<Session>& session, DataObject object);

/// Returns an observer that posts its records to the callback `receiver`.
inline auto posting_changes(Session& session, std::uint64_t receiver) {
  return
      [&session, receiver](const Changes& changes) { session.post({receiver, to_value(changes)}); };
}

}  // namespace syncline::python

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

namespace syncline::python {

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

/// Returns [code, reason, message].
Value to_value(const Error& error);
/// Returns each record in the form of to_value(const Change&).
Value to_value(const Changes& changes);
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

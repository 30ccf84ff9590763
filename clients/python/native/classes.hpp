// The Python classes and functions that the extension uses. The package registers them at import.
#pragma once

#include "gil.hpp"

namespace syncline::python {

/// Each lives as long as the process.
struct Classes {
  /// The base of the next three, with the slots `_place` and `_dispatcher`.
  nb::handle view;
  nb::handle shared_dict;
  nb::handle shared_list;
  nb::handle data_object;
  /// Makes an exception from a code, a reason and a message.
  nb::handle make_error;
  /// Returns another object as a builtin value. Raises TypeError if it has no such form.
  nb::handle as_builtin;
  /// Returns the str that an Enum stands for, and any other key unchanged.
  nb::handle as_key;
  /// Returns the running asyncio task, or None.
  nb::handle current_task;
  nb::handle place_slot;
  nb::handle dispatcher_slot;
};

inline Classes classes;

}  // namespace syncline::python

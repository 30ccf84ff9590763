// The results of Syncer::hold() and Syncer::change_all().
#pragma once

#include <string>

#include "syncline/callback.hpp"
#include "syncline/data_object.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"

namespace syncline {

/// One counted use of an object. Movable.
struct Hold {
  DataObject object{};
  /// Resetting or destroying it ends the hold. The last one ends the object, unless that is
  /// subscribed. Its edits are still sent. Thread: any.
  Handle handle{};
};

/// Edits one object, as a transaction and as a callback of the syncer.
using ChangeFunction = Callback<void(const DataObject&)>;

/// An object that change_all() has left as it was.
struct ChangeFailure {
  /// As it was given.
  std::string url{};
  /// What the function has thrown, or why the object could not be opened. An exception of another
  /// type becomes kInternal.
  Error error{Code::kInternal, ""};
};

}  // namespace syncline

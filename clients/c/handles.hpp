// The handles of the C API. The header's struct types are never defined: each points to a Held.
#pragma once

#include <string>
#include <utility>
#include <variant>

#include "syncline.h"
#include "syncline/syncer.hpp"
#include "syncline/undo_history.hpp"

namespace syncline::c {

using AnyQuestion = std::variant<Question, TokenRequest>;
using Held = std::variant<Syncer, DataObject, Handle, AnyQuestion, UndoHistory>;

/// Returns a handle that owns `value` until syncline_release().
template <typename Opaque = void, typename T>
Opaque* new_handle(T value) {
  return reinterpret_cast<Opaque*>(new Held(std::in_place_type<T>, std::move(value)));
}

/// Returns what a handle owns. Throws kMalformed for NULL or another type.
template <typename T>
T& held_as(void* handle, const char* type) {
  if (T* const value = std::get_if<T>(static_cast<Held*>(handle))) return *value;
  throw Error(Code::kMalformed, std::string("expected a ") + type + ", found " +
                                    (handle == nullptr ? "NULL" : "a handle of another type"));
}

inline Syncer& held(syncline_syncer* handle) { return held_as<Syncer>(handle, "syncline_syncer"); }
inline const DataObject& held(syncline_object* handle) {
  return held_as<DataObject>(handle, "syncline_object");
}
// These return copies, because a callback may release the handle during the call.
inline AnyQuestion held(syncline_question* handle) {
  return held_as<AnyQuestion>(handle, "syncline_question");
}
inline UndoHistory held(syncline_undo_history* handle) {
  return held_as<UndoHistory>(handle, "syncline_undo_history");
}

}  // namespace syncline::c

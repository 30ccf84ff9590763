// The handles of the C API. The header's struct types are never defined: each points to a Held.
#pragma once

#include <string>
#include <utility>
#include <variant>

#include "json_form.hpp"
#include "syncline.h"
#include "syncline/named_requests.hpp"
#include "syncline/syncer.hpp"
#include "syncline/undo_history.hpp"

namespace syncline::c {

/// Returns how many forks lie between the first caller's process and this one.
int fork_count();

using AnyQuestion = std::variant<Question, TokenRequest>;

struct Held {
  std::variant<Syncer, DataObject, Handle, AnyQuestion, UndoHistory, named::Running> value;
  /// That of its syncer.
  JsonForm form;
  /// For an object that is held.
  Handle hold = {};
  int forks = fork_count();

  /// A forked child has none of the syncer's threads, which may have held its locks.
  bool is_inherited() const { return forks != fork_count(); }
};

/// Returns a handle that owns `value` until syncline_release().
template <typename Opaque = void, typename T>
Opaque* new_handle(T value, JsonForm form = {}) {
  return reinterpret_cast<Opaque*>(
      new Held{decltype(Held::value)(std::in_place_type<T>, std::move(value)), form});
}

template <typename Opaque = void>
Opaque* new_handle(Hold hold, JsonForm form) {
  return reinterpret_cast<Opaque*>(new Held{std::move(hold.object), form, std::move(hold.handle)});
}

/// Returns what a handle owns. Throws kMalformed for NULL or another type, and kUnavailable
/// "forked".
template <typename T>
T& held_as(void* handle, const char* type) {
  auto* const held = static_cast<Held*>(handle);
  T* const value = held != nullptr ? std::get_if<T>(&held->value) : nullptr;
  if (value == nullptr)
    throw Error(Code::kMalformed, std::string("expected a ") + type + ", found " +
                                      (handle == nullptr ? "NULL" : "a handle of another type"));
  if (held->is_inherited())
    throw Error(Code::kUnavailable, "forked",
                "a forked child cannot use its parent's handles: fork before syncline_new()");
  return *value;
}

/// For NULL it returns the default, since held() reports that.
inline JsonForm form_of(const void* handle) {
  return handle != nullptr ? static_cast<const Held*>(handle)->form : JsonForm();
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
inline named::Running held(syncline_pending* handle) {
  return held_as<named::Running>(handle, "syncline_pending");
}

}  // namespace syncline::c

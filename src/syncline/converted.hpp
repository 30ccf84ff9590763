// Turns the JSON of a hub's answer into a public result.
#pragma once

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline {

/// `convert` reads the hub's answer, and throws Error if that has another shape.
template <typename T>
Result<T> converted(Result<Value> answer, T (*convert)(const Value&)) try {
  if (!answer.ok()) return answer.error();
  return convert(*answer);
} catch (const Error& error) {
  return Error(Code::kInternal, "unexpected answer from the hub: " + error.message());
}

}  // namespace syncline

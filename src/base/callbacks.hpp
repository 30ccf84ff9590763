// Helpers for callbacks that a program registers through the public API.
#pragma once

#include <exception>
#include <memory>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "syncline/handle.hpp"

namespace syncline {

/// Runs a program's callback and logs its exception, so that other callbacks still run.
template <typename Call>
void call_contained(const Call& call) {
  try {
    call();
  } catch (const std::exception& error) {
    log::error("syncline", std::string("a callback threw: ") + error.what());
  } catch (...) {
    log::error("syncline", "a callback threw an exception that is not a std::exception");
  }
}

/// Holds `inner` for the end function of another handle, which must call reset() on it. If that
/// handle is released, its end function is destroyed without a call, and `inner` is released too.
inline std::shared_ptr<Handle> nest(Handle inner) {
  return {new Handle(std::move(inner)), [](Handle* held) {
            held->release();
            delete held;
          }};
}

}  // namespace syncline

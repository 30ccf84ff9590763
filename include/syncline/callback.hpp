// Callback: a function that a program registers.
#pragma once

#include <concepts>
#include <cstddef>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

namespace syncline {

template <typename Signature>
class Callback;

/// A std::function that also takes a move-only function object. Copies share that object.
template <typename Result, typename... Arguments>
class Callback<Result(Arguments...)> : public std::function<Result(Arguments...)> {
  using Base = std::function<Result(Arguments...)>;

 public:
  Callback() = default;
  Callback(std::nullptr_t) {}  // NOLINT(google-explicit-constructor): as std::function
  template <typename Function>
    requires(!std::same_as<Function, Callback>) &&
            std::is_invocable_r_v<Result, Function&, Arguments...>
  Callback(Function callable)  // NOLINT(google-explicit-constructor): as std::function
      : Base(copyable(std::move(callable))) {}

 private:
  template <typename Function>
  static Base copyable(Function callable) {
    if constexpr (std::is_trivially_copy_constructible_v<Function> ||
                  std::same_as<Function, Base>) {
      return callable;
    } else {
      return [shared = std::make_shared<Function>(std::move(callable))](Arguments... arguments) {
        return static_cast<Result>(std::invoke(*shared, std::forward<Arguments>(arguments)...));
      };
    }
  }
};

}  // namespace syncline

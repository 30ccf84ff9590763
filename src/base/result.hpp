// Result<T>: a value or the Error that kept it from being made. What the outside world can cause
// comes back as one.
#pragma once

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/check.hpp"
#include "syncline/error.hpp"

namespace syncline {

/// A value or an Error. REQUIRES for value(): ok(); for error(): !ok().
///
/// It is a plain union, because std::variant instantiates dozens of functions for each T.
template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)), ok_(true) {}         // NOLINT: implicit on purpose
  Result(const Error& error) : error_(error), ok_(false) {}        // NOLINT: implicit on purpose
  Result(Error&& error) : error_(std::move(error)), ok_(false) {}  // NOLINT: implicit on purpose

  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
      : ok_(other.ok_) {
    if (ok_)
      ::new (&value_) T(other.value_);
    else
      ::new (&error_) Error(other.error_);
  }
  Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) : ok_(other.ok_) {
    if (ok_)
      ::new (&value_) T(std::move(other.value_));
    else
      ::new (&error_) Error(std::move(other.error_));
  }
  /// Takes `other` by value, so a copy that throws leaves this unchanged.
  Result& operator=(Result other) noexcept {
    this->~Result();
    ::new (this) Result(std::move(other));
    return *this;
  }
  ~Result() {
    if (ok_)
      value_.~T();
    else
      error_.~Error();
  }

  bool ok() const { return ok_; }
  explicit operator bool() const { return ok(); }
  T& value() & {
    SYNCLINE_CHECK(ok(), "Result::value() of an error");
    return value_;
  }
  const T& value() const& {
    SYNCLINE_CHECK(ok(), "Result::value() of an error");
    return value_;
  }
  T&& value() && {
    SYNCLINE_CHECK(ok(), "Result::value() of an error");
    return std::move(value_);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }
  const Error& error() const {
    SYNCLINE_CHECK(!ok(), "Result::error() of a value");
    return error_;
  }
  /// The value, or the error thrown: for the façade only.
  T take_or_throw() && {
    if (!ok()) throw error();
    return std::move(value_);
  }

 private:
  union {
    T value_;
    Error error_;
  };
  bool ok_;
};

/// Done, or the Error that prevented it.
template <>
class [[nodiscard]] Result<void> {
 public:
  // Not defaulted: `return {}` would then fill the room for an error with zeros.
  Result() : error_(std::nullopt) {}
  Result(const Error& error) : error_(error) {}        // NOLINT: implicit on purpose
  Result(Error&& error) : error_(std::move(error)) {}  // NOLINT: implicit on purpose

  bool ok() const { return !error_.has_value(); }
  explicit operator bool() const { return ok(); }
  const Error& error() const {
    SYNCLINE_CHECK(!ok(), "Result::error() of a success");
    return *error_;
  }
  void or_throw() const {
    if (error_) throw Error(*error_);
  }

 private:
  std::optional<Error> error_;
};

}  // namespace syncline

/// Leaves the function with the error of `expression`, a Result, if it has one.
#define SYNCLINE_TRY(expression)                                    \
  do {                                                              \
    if (auto syncline_result = (expression); !syncline_result.ok()) \
      return syncline_result.error();                               \
  } while (false)

/// Defines `name` from the value of `expression`, a Result, or leaves the function with its error.
#define SYNCLINE_TRY_ASSIGN(name, expression)            \
  auto name##_result = (expression);                     \
  if (!name##_result.ok()) return name##_result.error(); \
  auto& name = name##_result.value()

// Reads the arguments of the C API. Every failure throws kMalformed with the parameter's `name`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "syncline/value.hpp"

namespace syncline::c {

[[noreturn]] void throw_invalid(std::string_view name, std::string_view why);

template <typename T>
T* required(T* argument, const char* name) {
  if (argument == nullptr) throw_invalid(name, "it must not be NULL");
  return argument;
}

/// An integer that a double would round becomes a BigInt.
Value parsed(const char* json, const char* name = "json");
/// Decodes the key of a data file. The error does not show it.
Value::Binary key_from_hex(std::string_view digits, const char* name);

/// The JSON object of a parameter `options`, which may be NULL.
class Options {
 public:
  explicit Options(const char* json);
  /// For a nested object, which is the parameter `name`.
  Options(Value members, const char* name);

  /// Sets `field` if the option is given and not null. Returns whether it did.
  template <typename T>
  bool read(const char* name, T& field) {
    const Value value = take(name);
    if (value.is_null()) return false;
    try {
      if constexpr (std::same_as<T, std::chrono::milliseconds>) {
        field = T(value.as<std::uint32_t>());
      } else {
        field = value.as<T>();
      }
    } catch (const Error& error) {
      throw_invalid(std::string("option ") + name, error.message());
    }
    return true;
  }
  /// Throws if an option was not read.
  void reject_others() const;

 private:
  Value take(std::string_view name);

  Value::Object unread_;
};

}  // namespace syncline::c

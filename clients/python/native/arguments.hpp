// Arguments: reads the keyword arguments of a call, with errors that name the parameter.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bus/address.hpp"
#include "convert.hpp"
#include "syncline/named_requests.hpp"

namespace syncline::python {

/// Each getter throws TypeError for another type. Thread: needs the GIL.
class Arguments final : public named::Arguments {
 public:
  explicit Arguments(nb::dict given) : given_(std::move(given)) {}

  /// Whether it is there and not None.
  bool has(const char* name) const override {
    return given_.contains(name) && !object(name).is_none();
  }
  nb::object object(const char* name) const { return given_[name]; }
  Value value(const char* name) const override { return from_python(object(name)); }
  std::string text(const char* name) const override {
    return std::string(text_of(object(name), name));
  }
  /// Reads `url`, which may be a bare name, as the command does.
  std::string url() const override { return bus::named_object(text("url")).take_or_throw(); }
  std::string path() const override { return std::string(bytes("path")); }
  [[noreturn]] void reject(Fault fault, const std::string& message) const override {
    throw fault == Fault::kType ? nb::type_error(message.c_str())
                                : nb::value_error(message.c_str());
  }
  /// The view lives as long as the arguments.
  std::string_view bytes(const char* name) const {
    const auto given = as<nb::bytes>(name, "bytes");
    return {given.c_str(), given.size()};
  }
  bool flag(const char* name) const override { return as<bool>(name, "a bool"); }
  std::uint64_t count(const char* name) const override {
    return as<std::uint64_t>(name, "an int that is not negative");
  }
  std::vector<std::string> texts(const char* name) const override {
    const Value list = value(name);
    if (!list.is_array() || !std::ranges::all_of(list.items(), &Value::is_string))
      throw wrong_type(name, "a list of str");
    return list.as<std::vector<std::string>>();
  }
  /// Reads seconds. More than a century counts as a century.
  std::chrono::milliseconds duration(const char* name) const override {
    const double seconds = as<double>(name, "a number of seconds");
    if (!(seconds >= 0))
      throw nb::value_error((std::string(name) + " must be 0 seconds or more").c_str());
    constexpr double kCentury = 100 * 365 * 24 * 3600.0;
    return std::chrono::ceil<std::chrono::milliseconds>(
        std::chrono::duration<double>(std::min(seconds, kCentury)));
  }

 private:
  template <typename T>
  T as(const char* name, const char* wanted) const {
    T result{};
    if (!nb::try_cast(object(name), result)) throw wrong_type(name, wanted);
    return result;
  }
  static nb::builtin_exception wrong_type(const char* name, const char* wanted) {
    return nb::type_error((std::string(name) + " must be " + wanted).c_str());
  }

  nb::dict given_;
};

}  // namespace syncline::python

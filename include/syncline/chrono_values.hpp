// The stored form of std::chrono types, for described.hpp. Not part of the API.
//
// A duration is a number of milliseconds, and a time point counts them from its clock's epoch: for
// the system clock, that is what JavaScript's Date takes. A date is a string, "2031-05-04".
#pragma once

#include <charconv>
#include <chrono>
#include <cmath>
#include <concepts>
#include <cstdio>
#include <limits>
#include <string>

#include "syncline/value.hpp"

namespace syncline::detail {

template <typename T>
concept ChronoDuration =
    std::same_as<T, std::chrono::duration<typename T::rep, typename T::period>>;
template <typename T>
concept ChronoTimePoint =
    std::same_as<T, std::chrono::time_point<typename T::clock, typename T::duration>>;
template <typename T>
concept ChronoDate = std::same_as<T, std::chrono::year_month_day>;
template <typename T>
concept Chrono = ChronoDuration<T> || ChronoTimePoint<T> || ChronoDate<T>;

/// Holds a 64-bit count exactly, where long double is wider than double.
using ExactMilliseconds = std::chrono::duration<long double, std::milli>;

template <Chrono T>
Value write_chrono(const T& from) {
  if constexpr (ChronoTimePoint<T>) {
    return write_chrono(from.time_since_epoch());
  } else if constexpr (ChronoDuration<T>) {
    return static_cast<double>(ExactMilliseconds(from).count());
  } else {
    if (!from.ok()) throw Error(Code::kSchema, "the date is not valid");
    char text[16];
    std::snprintf(text, sizeof text, "%04d-%02u-%02u", static_cast<int>(from.year()),
                  static_cast<unsigned>(from.month()), static_cast<unsigned>(from.day()));
    return std::string(text);
  }
}

/// Rounds to the nearest tick of T. Throws kSchema.
template <Chrono T>
T read_chrono(const Value& from) {
  if constexpr (ChronoTimePoint<T>) {
    return T(read_chrono<typename T::duration>(from));
  } else if constexpr (ChronoDuration<T>) {
    using Count = typename T::rep;
    using Ticks = std::chrono::duration<long double, typename T::period>;
    const double stored = from.as<double>();
    if constexpr (std::integral<Count>) {
      // A double rounds these two to just outside the range.
      if (from == write_chrono((T::max)())) return (T::max)();
      if (from == write_chrono((T::min)())) return (T::min)();
      const long double ticks = std::round(Ticks(ExactMilliseconds(stored)).count());
      if (!(ticks >= static_cast<long double>((std::numeric_limits<Count>::min)()) &&
            ticks < static_cast<long double>((std::numeric_limits<Count>::max)())))
        throw_wrong_kind(from, "a number of milliseconds that the type can hold");
      return T(static_cast<Count>(ticks));
    } else {
      return T(static_cast<Count>(Ticks(ExactMilliseconds(stored)).count()));
    }
  } else {
    const std::string& text = from.string();
    const char* at = text.data();
    const char* const end = at + text.size();
    int parts[3] = {};
    for (int& part : parts) {
      at = std::from_chars(at, end, part).ptr;
      if (at != end) ++at;
    }
    const T date{std::chrono::year(parts[0]), std::chrono::month(static_cast<unsigned>(parts[1])),
                 std::chrono::day(static_cast<unsigned>(parts[2]))};
    if (!date.ok() || write_chrono(date) != from) throw_wrong_kind(from, "a date, YYYY-MM-DD");
    return date;
  }
}

}  // namespace syncline::detail

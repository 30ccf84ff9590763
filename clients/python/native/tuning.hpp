// The limits of the Python extension.
#pragma once

#include <chrono>
#include <cstddef>

namespace syncline::python::tuning {

/// A waiting thread looks for Ctrl-C this often. People do not notice a shorter delay.
inline constexpr std::chrono::milliseconds kSignalInterval(50);

/// How long a thread waits for one callback that runs on another thread. The callback may need a
/// lock that the waiting thread holds. Past it: the remaining callbacks run later.
inline constexpr std::chrono::milliseconds kCallbackPatience(1000);

/// The values in one conversion from Python. A list that holds one list twice, 40 levels deep, is
/// small in Python but would fill the memory here. More is kTooLarge.
inline constexpr std::size_t kValuesMax = 10'000'000;

/// The elements or members that an assigned value must have for SpareValue to keep it.
inline constexpr std::size_t kSparePartsMin = 64;

/// The log records that wait for Python's logging module. Further ones are dropped.
inline constexpr std::size_t kLogRecordsMax = 1000;

}  // namespace syncline::python::tuning

#include "object/positions.hpp"

#include <algorithm>

#include "object/tuning.hpp"

namespace syncline::object {
namespace {

constexpr std::string_view kPositionDigits =
    "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
constexpr std::size_t kPositionBase = kPositionDigits.size();
constexpr int kSaltDigits = 4;
constexpr const char* kFirstCounter = "V";
/// The widths that step_outward() gives a counter in its first millions of steps, by frequency.
constexpr std::size_t kCounterWidths[] = {2, 1, 4, 6};

std::size_t digit_at(std::string_view position, std::size_t index) {
  return index < position.size() ? kPositionDigits.find(position[index]) : 0;
}

/// Adds or subtracts one in a digit that lies further right the closer `from` is to that end of the
/// range. Each leading `extreme` digit thus makes room for 62 times as many steps.
std::string step_outward(std::string_view from, bool up) {
  const char extreme = up ? 'z' : '0';
  const std::size_t leading = std::min(from.find_first_not_of(extreme), from.size());
  std::string stem(from);
  stem.resize(2 * leading + 2, '0');
  std::size_t at = stem.size() - 1;
  for (; stem[at] == extreme; --at) stem[at] = up ? '0' : 'z';
  stem[at] = kPositionDigits[up ? digit_at(stem, at) + 1 : digit_at(stem, at) - 1];
  return stem;
}

/// Returns a short stem that is above `low`, and below `high` with any suffix.
std::string midpoint(std::string_view low, std::string_view high) {
  std::string stem;
  for (bool bounded = true;;) {
    const std::size_t least = digit_at(low, stem.size());
    const std::size_t most = bounded ? digit_at(high, stem.size()) : kPositionBase;
    stem += kPositionDigits[(least + most) / 2];
    if (most - least > 1) return stem;
    bounded = least == most;
  }
}

}  // namespace

bool is_position(std::string_view text) {
  return !text.empty() && text.back() != '0' &&
         text.find_first_not_of(kPositionDigits) == std::string_view::npos;
}

std::string position_between(std::string_view low, std::string_view high, std::uint64_t salt) {
  std::string position = low.empty() && high.empty() ? "V0"
                         : high.empty()              ? step_outward(low, true)
                         : low.empty()               ? step_outward(high, false)
                                                     : midpoint(low, high);
  for (int i = 0; i < kSaltDigits; ++i, salt /= kPositionBase - 1)
    position += kPositionDigits[1 + salt % (kPositionBase - 1)];
  return position;
}

std::string PositionRuns::between(std::string_view low, std::string_view high, std::uint64_t salt) {
  if (std::string next = extend(low, high, true); !next.empty()) return next;
  if (std::string previous = extend(high, low, false); !previous.empty()) return previous;
  std::string prefix = position_between(low, high, salt);
  if (prefix.size() > kRunPrefixDigitsMax) return prefix;
  if (runs_.size() == kPositionRunsMax) runs_.clear();
  runs_.try_emplace(prefix, Counters{kFirstCounter, kFirstCounter});
  return prefix + kFirstCounter;
}

std::string PositionRuns::extend(std::string_view end, std::string_view beyond, bool up) {
  for (const std::size_t width : kCounterWidths) {
    const auto run =
        width < end.size() ? runs_.find(end.substr(0, end.size() - width)) : runs_.end();
    if (run == runs_.end() || beyond.starts_with(run->first)) continue;
    std::string& counter = up ? run->second.greatest : run->second.least;
    do counter = step_outward(counter, up);
    while (counter.back() == '0');
    // Another writer's position may have the prefix too.
    if (std::string next = run->first + counter; up ? next > end : next < end) return next;
  }
  return {};
}

}  // namespace syncline::object

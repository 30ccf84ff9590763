#include "access/patterns.hpp"

#include <bit>
#include <utility>

#include "access/tuning.hpp"
#include "syncline/path.hpp"

namespace syncline::access {

std::string Place::print() const {
  std::string out = root == "data" ? "" : root + ":";
  for (const Step& step : steps) out += step.element ? "/*" : to_pointer({step.key});
  return out;
}

Result<Pattern> Pattern::parse(std::string_view text) {
  const auto wrong = [&](const std::string& why) {
    return Error(Code::kMalformed, "\"" + std::string(text) + "\" " + why);
  };
  std::vector<std::string> keys;
  try {
    keys = parse_pointer(text);
  } catch (const Error&) {
    return wrong(
        "is not a JSON pointer; start it with a slash, as in \"/messages\", and write ~ as ~0");
  }
  if (keys.size() > kPatternStepsMax)
    return wrong("has more than " + std::to_string(kPatternStepsMax) + " steps");
  Pattern out;
  for (std::string& key : keys) {
    const Met here = out.end();
    if (key == "**") {
      if ((out.many_ << 1 & here) != 0) continue;  // Two say what one says.
      out.many_ |= here;
      key.clear();
    } else if (key == "*") {
      out.any_ |= here;
      key.clear();
    } else if (key.find('*') != std::string::npos) {
      return wrong(
          "has a * within a step; use * for one whole step, or ** for any number of steps");
    }
    out.keys_.push_back(std::move(key));
  }
  return out;
}

Pattern Pattern::with_last_wildcard(std::string key) const {
  const Met last = std::bit_floor(any_);
  Pattern out = *this;
  out.any_ ^= last;
  out.keys_[static_cast<std::size_t>(std::countr_zero(last))] = std::move(key);
  return out;
}

std::size_t Pattern::fixed_steps() const {
  return static_cast<std::size_t>(std::countr_zero(many_ | end()));
}

std::vector<std::size_t> Pattern::fixed_wildcards() const {
  std::vector<std::size_t> steps;
  for (std::size_t step = 0; step < fixed_steps(); ++step)
    if (is_wildcard(step)) steps.push_back(step);
  return steps;
}

bool Pattern::next_keys(Met met, std::vector<std::string_view>& keys) const {
  for (Met left = met & (end() - 1); left != 0; left &= left - 1)
    keys.push_back(keys_[static_cast<std::size_t>(std::countr_zero(left))]);
  return (met & (any_ | many_)) == 0;
}

void Pattern::write(encoding::Writer& writer) const {
  writer.var_uint(keys_.size());
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    writer.var_uint((any_ >> i & 1) + 2 * (many_ >> i & 1));
    writer.var_bytes(view_of(keys_[i]));
  }
}

Pattern::Met Pattern::below(Met met, const Step& step) const {
  if (!reaches_below(met)) return 0;
  Met next = (met & any_) << 1 | (met & many_);
  if (!step.element) {
    for (Met left = met & (end() - 1) & ~(any_ | many_); left != 0; left &= left - 1)
      if (keys_[static_cast<std::size_t>(std::countr_zero(left))] == step.key)
        next |= (left & -left) << 1;
  }
  return closure(next);
}

}  // namespace syncline::access

// Warnings: what a write could not keep as it was given.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "encoding/json.hpp"

namespace syncline::editors {

/// Keeps one message for each problem, however often it occurs. Value type.
class Warnings {
 public:
  /// `example` is the content that has the problem. The message quotes the start of the first.
  void add(std::string_view problem, std::string_view example = {}) {
    if (std::ranges::count(problems_, problem) > 0) return;
    problems_.emplace_back(problem);
    messages_.emplace_back(problem);
    if (!example.empty()) messages_.back() += ": " + encoding::write_json_short(example);
  }

  const std::vector<std::string>& messages() const { return messages_; }

 private:
  std::vector<std::string> problems_;
  std::vector<std::string> messages_;
};

}  // namespace syncline::editors

// Decides which characters and children of a sequence stay when it becomes another one.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "content/likeness.hpp"

namespace syncline::content {

/// The children of a node as one string: characters as they are, and one byte for any other child.
/// REQUIRES: the node outlives it.
class FlatSequence {
 public:
  /// Stands for a child. UTF-8 never has this byte.
  static constexpr char kChild = '\xff';

  explicit FlatSequence(const ContentNode& node);

  std::string_view bytes() const { return bytes_; }
  /// The child that has the byte at `offset`.
  const ContentNode& child_at(std::size_t offset) const { return children_[index_at(offset)]; }
  /// The offset after that child.
  std::size_t end_of_child_at(std::size_t offset) const { return ends_[index_at(offset)]; }

 private:
  std::size_t index_at(std::size_t offset) const;

  const std::vector<ContentNode>& children_;
  std::string bytes_;
  std::vector<std::size_t> ends_;
};

/// Equal bytes at an offset in each sequence. Each child in them can_become() its counterpart.
struct CommonSpan {
  std::size_t from = 0;
  std::size_t to = 0;
  std::size_t bytes = 0;
};

/// Returns ascending spans that never split a character. Formats do not count. REQUIRES: both nodes
/// went through prepare_comparison().
std::vector<CommonSpan> align(const FlatSequence& from, const FlatSequence& to, Likeness likeness);

}  // namespace syncline::content

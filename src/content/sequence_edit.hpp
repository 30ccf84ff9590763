// SequenceEdit: the insertions, removals and format changes that turn the characters and children
// of a text or XML node into others.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "content/alignment.hpp"

namespace syncline::content {

class SequenceEdit {
 public:
  /// Plans the edit. REQUIRES: both nodes went through prepare_comparison(), and outlive this.
  SequenceEdit(const ContentNode& from, const ContentNode& to, Likeness likeness);

  bool empty() const { return operations_.empty(); }
  /// The child types that stay, each with the content that it is to get. apply() leaves them alone.
  const std::vector<std::pair<const ContentNode*, const ContentNode*>>& kept() const {
    return kept_;
  }
  /// REQUIRES: the sequence has not changed since `from` was read.
  void apply() const;

 private:
  struct Operation {
    enum class Kind { kKeep, kRemove, kInsert };

    Kind kind = Kind::kKeep;
    std::uint64_t units = 0;
    /// The formats to change on kept units, or the characters to insert.
    Value value = {};
    const ContentNode* inserted = nullptr;
  };

  void pass(Operation::Kind kind, std::uint64_t units, Value format_changes = {});
  void remove(const FlatSequence& flat, std::size_t at, std::size_t end, Likeness likeness);
  void insert(const FlatSequence& flat, std::size_t at, std::size_t end);
  void keep(const FlatSequence& before, const FlatSequence& after, CommonSpan span,
            Likeness likeness);

  std::vector<SharedType*> types_;
  std::vector<Operation> operations_;
  std::vector<std::pair<const ContentNode*, const ContentNode*>> kept_;
};

/// The input for a value, a subdocument, or a type without its content.
Input input_of(const ContentNode& node);
/// Gives `made`, an empty type from input_of(), the content of `node`. Does nothing for nullptr.
void fill(SharedType* made, const ContentNode& node);

}  // namespace syncline::content

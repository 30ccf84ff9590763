// ListExcerpt: the parts of a list around some indexes, for a crdt::Excerpt.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::room {

/// It has the tombstones that an insertion between its elements would name, so an update that is
/// made there also fits the whole list.
class ListExcerpt {
 public:
  struct Window {
    /// If it is past the end, the window is around the last element.
    std::size_t index = 0;
    std::size_t radius = 0;
    /// Whether its elements are needed with all their content.
    bool is_whole = false;
  };
  struct Unit {
    crdt::ID id;
    /// In the whole list. A tombstone has none.
    std::optional<std::size_t> index = {};
    bool is_whole = false;
  };

  /// Returns nullopt if a copy of the whole list costs less. REQUIRES: `list` is no root.
  static std::optional<ListExcerpt> of(crdt::SharedType& list, std::span<const Window> windows);

  /// In the order of the list.
  const std::vector<Unit>& units() const { return units_; }
  /// Translates the index of a window.
  std::size_t index_of(std::size_t index) const;

 private:
  std::vector<Unit> units_;
  std::vector<std::size_t> indexes_;
  std::size_t list_size_ = 0;
};

/// Returns `excerpt`, which has the units of `lists` without origins, with origins that order them.
Bytes with_list_order(Bytes excerpt, std::span<const ListExcerpt> lists);

}  // namespace syncline::room

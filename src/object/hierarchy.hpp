// Hierarchy: the order of an OrderedList, or the parents and children of a Tree, as the positions
// in its map give them. docs/internals/decisions/0099-trees.md has the rules, and
// clients/js/src/collections/hierarchy.ts the same ones.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace syncline::object {

/// Identity. Thread: its object's executor.
class Hierarchy {
 public:
  struct Entry {
    std::string_view id;
    /// The parent that its position names, if any.
    std::optional<std::string> named_parent = {};
    /// Empty if it has no valid position.
    std::string fraction = {};
    /// Null at the top level, where also an entry is whose parent is missing or closes a cycle.
    Entry* parent = nullptr;
    /// By fraction and then ID.
    std::vector<Entry*> children = {};
    bool is_filed = false;
    /// The last walk that has passed it.
    std::uint64_t walk = 0;
  };
  /// An ID with its stored position, or with nullopt if it is no entry.
  struct Change {
    std::string id;
    std::optional<std::string> position;
  };

  /// In a list, a position that names a parent is invalid.
  explicit Hierarchy(bool is_list) : is_list_(is_list) {}
  Hierarchy(const Hierarchy&) = delete;
  Hierarchy& operator=(const Hierarchy&) = delete;

  bool is_list() const { return is_list_; }
  bool is_valid(std::string_view position) const;
  /// REQUIRES: no ID is there twice.
  void update(std::span<Change> changes);

  std::size_t size() const { return entries_.size(); }
  const Entry* find(std::string_view id) const;
  /// `parent` is null for the top level.
  const std::vector<Entry*>& children(const Entry* parent) const {
    return parent != nullptr ? parent->children : top_;
  }
  std::size_t index_of(const Entry& entry) const;
  /// Whether `entry` is `ancestor` or lies below it. `entry` may be null.
  static bool is_within(const Entry* entry, const Entry& ancestor);
  /// Returns the entry that is at the top level because it closes a cycle through `entry`, or null.
  const Entry* cycle_breaker(const Entry& entry) const;

  /// Returns the fractions around the gap behind `index` of the children of `parent`, without
  /// `own`. If the next ones share their predecessor's fraction, it lies behind those too.
  std::pair<std::string_view, std::string_view> gap_at(const Entry* own, const Entry* parent,
                                                       std::size_t index) const;

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view id) const { return std::hash<std::string_view>()(id); }
  };

  Entry* named_parent_of(const Entry& entry);
  std::vector<Entry*>& siblings_of(Entry& entry) {
    return entry.parent != nullptr ? entry.parent->children : top_;
  }
  void unfile(Entry& entry);
  /// Finds the parents of `unfiled`, and adds them to those.
  void file(std::vector<Entry*> unfiled);

  const bool is_list_;
  std::unordered_map<std::string, Entry, Hash, std::equal_to<>> entries_;
  std::vector<Entry*> top_;
  /// The entries at the top level that name a parent.
  std::unordered_set<Entry*> displaced_;
  std::uint64_t walks_ = 0;
};

}  // namespace syncline::object

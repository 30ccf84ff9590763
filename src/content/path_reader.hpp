// PathReader: finds what is at a path without copying what lies on the way.
//
// Plain values are stored encoded. The last few that a path went into stay decoded, so reading each
// element of a plain array takes linear time in all.
#pragma once

#include <array>
#include <list>
#include <map>
#include <string_view>
#include <unordered_map>

#include "content/engine_names.hpp"
#include "crdt/item.hpp"
#include "crdt/sequence_index.hpp"

namespace syncline::crdt {
class Engine;
class TypeState;
}  // namespace syncline::crdt

namespace syncline::content {

/// Follows the same steps as Tree::find, which also explains a miss. Thread: the document's.
class PathReader {
 public:
  /// At most one is set. Valid until the next call of the reader.
  struct Sighting {
    SharedType* type = nullptr;
    const Value* plain = nullptr;

    explicit operator bool() const { return type != nullptr || plain != nullptr; }
  };

  /// REQUIRES: the keys of `path` are UTF-8.
  Sighting find(SharedType& root, const Path& path);
  /// Returns a sighting's JSON form. REQUIRES: it is the last one, and not empty.
  Value take(Sighting sighting);
  /// Call it before reading another document.
  void clear() {
    decoded_.clear();
    keys_ = {};
  }

 private:
  using Members = std::map<std::string_view, const Value*>;
  struct Decoded {
    /// The content of a unit never changes.
    crdt::Unit unit;
    Value value;
    /// For the large objects in `value`.
    std::unordered_map<const Value*, Members> members = {};
  };

  /// A short key and its number in the document.
  struct KnownKey {
    std::uint64_t word = 0;
    std::uint32_t size = ~std::uint32_t{0};
    crdt::KeyIndex index = crdt::kNone;
  };
  static constexpr int kKnownKeyBits = 5;

  crdt::KeyIndex find_key(const crdt::Engine& engine, std::string_view key);
  /// Returns the unit that `step` names in a map or list, or one without an item.
  crdt::SequenceIndex::Place unit_at(crdt::TypeState& type, const Step& step);
  static const Value* find_in(Decoded& decoded, std::span<const Step> path);

  /// The most recently used comes first.
  std::list<Decoded> decoded_;
  Value last_;
  std::array<KnownKey, std::size_t{1} << kKnownKeyBits> keys_;
};

}  // namespace syncline::content

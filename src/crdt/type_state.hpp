// TypeState: what a shared type is made of: a list of items, a map of keys to items, and who
// observes it.
//
// Every kind has both (an XML element has children and attributes); the kind says how they read.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "crdt/event.hpp"
#include "crdt/format_index.hpp"
#include "crdt/hash_index.hpp"
#include "crdt/listeners.hpp"
#include "crdt/position_set.hpp"
#include "crdt/search_markers.hpp"
#include "crdt/sequence_index.hpp"
#include "crdt/types.hpp"

namespace syncline::crdt {

class Engine;

/// Map keys to their chains of values, in the order in which the keys first came.
class KeyMap {
 public:
  struct Entry {
    KeyIndex key = kNone;
    /// The last of the chain: the value.
    Ref item = kNone;
    Ref first = kNone;
  };
  /// Takes the entries of `other`, whose keys and items have the same numbers.
  void copy_from(const KeyMap& other) {
    entries_ = other.entries_;
    index_ = other.index_ ? std::make_unique<Index>(*other.index_) : nullptr;
  }
  /// kNone where the key never had a value.
  Ref get(KeyIndex key) const {
    const std::size_t at = find(key);
    return at < entries_.size() ? entries_[at].item : kNone;
  }
  Ref first(KeyIndex key) const {
    const std::size_t at = find(key);
    return at < entries_.size() ? entries_[at].first : kNone;
  }
  /// REQUIRES: the key has a value.
  void set_first(KeyIndex key, Ref item) { entries_[find(key)].first = item; }
  void set(KeyIndex key, Ref item) {
    const std::size_t at = find(key);
    if (at < entries_.size()) {
      entries_[at].item = item;
      if (index_ != nullptr) index_->maybe_live.add(at);
      return;
    }
    add(key, item);
  }
  /// REQUIRES: the key never had a value.
  void add(KeyIndex key, Ref item) {
    // Most maps are small, so they get little spare room.
    if (const std::size_t size = entries_.size(); size == entries_.capacity())
      entries_.reserve(size == 0 ? 2 : size + std::max<std::size_t>(4, size / 2));
    entries_.push_back({key, item, item});
    if (entries_.size() <= kScanned) return;
    if (index_ == nullptr) {
      index_ = std::make_unique<Index>();
      for (std::size_t at = 0; at < kScanned; ++at) index_->maybe_live.add(at);
    }
    index_->maybe_live.add(entries_.size() - 1);
    index_->by_key.extend(entries_.size(), [this](std::uint32_t at) { return entries_[at].key; });
  }
  void reserve(std::size_t keys) { entries_.reserve(keys); }
  void clear() {
    entries_.clear();
    index_.reset();
  }
  /// Also those whose value is deleted.
  const std::vector<Entry>& entries() const { return entries_; }
  /// Calls `visit` with each entry that has a value, in order, until it returns false. Returns
  /// whether it never did. A large map passes a deleted entry only once.
  template <typename Visit>
  bool each_live(const StructStore& store, const Visit& visit) const {
    if (index_ == nullptr)
      return std::ranges::all_of(
          entries_, [&](const Entry& entry) { return store[entry.item].deleted || visit(entry); });
    PositionSet& positions = index_->maybe_live;
    for (std::size_t at = positions.next(0); at < entries_.size(); at = positions.next(at + 1)) {
      if (store[entries_[at].item].deleted)
        positions.remove(at);
      else if (!visit(entries_[at]))
        return false;
    }
    return true;
  }

 private:
  /// So many entries are searched one by one.
  static constexpr std::size_t kScanned = 16;

  struct Index {
    HashIndex<KeyIndex> by_key;
    /// Has the position of each entry whose value is not deleted.
    PositionSet maybe_live;
  };

  /// Returns a position past the entries if there is none.
  std::size_t find(KeyIndex key) const {
    if (entries_.size() > kScanned)
      return index_->by_key.find(key, [this](std::uint32_t at) { return entries_[at].key; });
    std::size_t at = 0;
    while (at < entries_.size() && entries_[at].key != key) ++at;
    return at;
  }

  std::vector<Entry> entries_;
  std::unique_ptr<Index> index_;
};

class TypeState final : public SharedType {
 public:
  TypeState(Engine& of, TypeIndex at, TypeKind kind_, std::string name_)
      : engine(of), index(at), type_kind(kind_), name(std::move(name_)) {}

  bool is_root() const { return holder_id.client == kNoHolder; }
  bool is_text() const { return type_kind == TypeKind::kText || type_kind == TypeKind::kXmlText; }
  bool is_map() const { return type_kind == TypeKind::kMap || type_kind == TypeKind::kXmlHook; }

  /// Gives a root its kind. REQUIRES: it has none.
  void open(TypeKind kind);
  /// An item was linked into the list, with so many visible units.
  void add(Ref ref, const Item& item, std::uint64_t units) {
    ++items;
    length += units;
    if (positions) positions->insert(ref, item, units);
  }
  /// So many visible units of an item in the list came, or went.
  void grow(Ref item, std::uint64_t units) {
    length += units;
    if (positions) positions->grow(item, units);
  }
  void shrink(Ref item, std::uint64_t units) {
    length -= units;
    if (positions) positions->shrink(item, units);
  }

  static constexpr ClientId kNoHolder = ~ClientId{0};

  Engine& engine;
  const TypeIndex index;
  TypeKind type_kind;
  bool collected = false;
  /// An undo manager watches it.
  bool in_undo_scope = false;
  /// Whether a format was ever in the list.
  bool has_formats = false;
  /// The same as Yjs notes it, which forgets what came before a root got its type: formats are
  /// cleaned up only where they are known of.
  bool formats_known = false;
  /// A root's name, or the name of an XML element or hook.
  std::string name;
  ID holder_id{kNoHolder, 0};
  /// The item that holds a nested type; kNone for roots, and after that item was collected.
  Ref holder = kNone;
  TypeIndex parent_type = kNone;

  Ref first = kNone;
  Ref last = kNone;
  /// Visible units.
  std::uint64_t length = 0;
  /// Items in the list, deleted ones included.
  std::uint32_t items = 0;
  /// Items of the map that are not deleted: one for each key with a value.
  std::uint32_t members = 0;
  /// This type's entry in the changes of transaction `changed_stamp`.
  std::uint32_t changed_slot = kNone;
  std::uint64_t changed_stamp = 0;
  /// Those of a text whose formats are not known of; null for all others.
  std::unique_ptr<SearchMarkers> markers;
  std::unique_ptr<SequenceIndex> positions;
  /// Null until Engine::format_index() makes it.
  std::unique_ptr<FormatIndex> formats;
  KeyMap map;

  Listeners<const Event&, Transaction&> observers;
};

}  // namespace syncline::crdt

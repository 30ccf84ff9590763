// StructStore: every struct of a document, by client and clock, and the arenas their contents live
// in.
//
// Clients are interned to small numbers. Each client has its structs in clock order, without gaps
// from clock 0, in blocks, so that finding is a binary search (and usually the place of the last
// hit), and splitting an item moves one block's numbers only. Each client also has two arenas, one
// of text and one of values, to which content is appended as it is integrated. Clocks come in
// order, so what a client typed in a row lies in a row: joining two items that follow each other
// joins two adjacent slices and moves nothing, and so does splitting.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "base/seldom.hpp"
#include "crdt/hash_index.hpp"
#include "crdt/item.hpp"
#include "crdt/tuning.hpp"
#include "encoding/lib0.hpp"
#include "encoding/packed_values.hpp"
#include "encoding/text_arena.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

/// One client's structs in clock order.
class StructList {
 public:
  /// A place in the list; insertions and erasures invalidate all others.
  struct Position {
    std::uint32_t block = 0;
    std::uint32_t slot = 0;
  };

  explicit StructList(const Pool<Item>& items) : items_(&items) {}
  /// Lists the structs of `other`, which have the same numbers in this list's pool.
  void copy_from(const StructList& other) { blocks_ = other.blocks_; }

  bool empty() const { return blocks_.empty(); }
  /// The struct that holds `clock`. REQUIRES: one does (below the client's end).
  Position find(Clock clock) const;
  /// Where a struct of the list is; reads no other.
  Position position_of(Ref ref, const Item& item) const;
  Ref at(Position position) const { return blocks_[position.block].at(position.slot); }
  bool is_first(Position position) const { return position.block == 0 && position.slot == 0; }
  /// The next and previous place; next of the last is past the end (is_end).
  Position next(Position position) const {
    if (position.slot + 1 < blocks_[position.block].count) {
      return {position.block, position.slot + 1};
    }
    return {position.block + 1, 0};
  }
  Position previous(Position position) const {
    if (position.slot > 0) return {position.block, position.slot - 1};
    return {position.block - 1, blocks_[position.block - 1].count - 1};
  }
  bool is_end(Position position) const { return position.block == blocks_.size(); }
  Position first() const { return {0, 0}; }
  Position last() const { return previous({static_cast<std::uint32_t>(blocks_.size()), 0}); }
  /// The last one. REQUIRES: there is one.
  Ref back() const { return blocks_.back().at(blocks_.back().count - 1); }
  /// How many there are from a place on.
  std::uint64_t count_from(Position from) const {
    std::uint64_t count = 0;
    for (std::size_t block = from.block; block < blocks_.size(); ++block) {
      count += blocks_[block].count;
    }
    return count - from.slot;
  }
  /// How many there are at most, without counting them.
  std::uint64_t room() const {
    return blocks_.size() == 1 ? blocks_[0].count : blocks_.size() * tuning::kStructBlock;
  }
  /// Calls `visit(Ref)` for a place and those after it, until it returns false.
  template <typename Visit>
  void each(Position from, const Visit& visit) const {
    for (; !is_end(from); from = {from.block + 1, 0}) {
      const Block& block = blocks_[from.block];
      for (std::uint32_t slot = from.slot; slot < block.count; ++slot) {
        if (!visit(block.at(slot))) return;
      }
    }
  }

  /// Adds structs that follow each other in the pool, with their clocks set. REQUIRES: they come
  /// after all others.
  void append(Ref first, std::uint32_t count);
  void append(Ref ref, const Item& item) {
    if (blocks_.empty() || blocks_.back().listed.empty() ||
        blocks_.back().count == tuning::kStructBlock) {
      return append(ref, 1);
    }
    blocks_.back().listed.push_back({narrow(item.clock()), ref});
    hint_ = {static_cast<std::uint32_t>(blocks_.size() - 1), blocks_.back().count++};
  }
  /// The struct that begins at `from` is about to begin at `to`, between its neighbours still.
  void moved(Clock from, Clock to) {
    Block& block = blocks_[block_of(from)];
    if (block.first == from) block.first = to;
  }
  /// Adds a struct right behind a place.
  void insert_after(Position left, Ref ref);
  /// Removes an entry; returns the place of the one before it. REQUIRES: not the first.
  Position erase(Position position);
  /// Removes those that `stays(kept before it, it)` is false of, which must not be the first.
  template <typename Stays>
  void keep(const Stays& stays) {
    Ref left = kNone;
    for (Block& block : blocks_) {
      std::uint32_t kept = 0;
      for (std::uint32_t slot = 0; slot < block.count; ++slot) {
        const Ref ref = block.at(slot);
        if (left != kNone && !stays(left, ref)) {
          list(block);
          continue;
        }
        if (kept == 0) block.first = clock_of(ref);
        if (kept != slot) block.listed[kept] = listed(ref);
        left = ref;
        ++kept;
      }
      block.resize(kept);
    }
    std::erase_if(blocks_, [](const Block& block) { return block.count == 0; });
    hint_ = {};
  }

 private:
  /// Where a struct began when it was listed. It may have moved a little since, or not fit: find()
  /// looks there first.
  struct Listed {
    std::uint32_t clock = 0;
    Ref ref = kNone;
  };
  static std::uint32_t narrow(Clock clock) {
    return static_cast<std::uint32_t>(std::min<Clock>(clock, ~std::uint32_t{0}));
  }
  Listed listed(Ref ref) const { return {narrow(clock_of(ref)), ref}; }
  /// Mostly those that follow `from` in the pool: what was loaded, or made in a row.
  struct Block {
    /// The clock of the first struct.
    Clock first = 0;
    Ref from = kNone;
    std::uint32_t count = 0;
    /// Each, where they do not follow each other.
    std::vector<Listed> listed;

    Ref at(std::uint32_t slot) const { return listed.empty() ? from + slot : listed[slot].ref; }
    void resize(std::uint32_t to) {
      count = to;
      if (!listed.empty()) listed.resize(to);
    }
  };
  void list(Block& block) const {
    if (!block.listed.empty()) [[likely]]
      return;
    // Who has filled a block will fill this one.
    block.listed.reserve(blocks_.size() > 1 ? tuning::kStructBlock + 1 : block.count + 1);
    for (Ref ref = block.from; block.listed.size() < block.count; ++ref) {
      block.listed.push_back(listed(ref));
    }
  }

  /// Which block holds `clock`: that of the last hit, or else a search.
  std::uint32_t block_of(Clock clock) const {
    const std::uint32_t block = hint_.block;
    if (block < blocks_.size() && blocks_[block].first <= clock &&
        (block + 1 == blocks_.size() || clock < blocks_[block + 1].first)) {
      return block;
    }
    return search_block(clock);
  }
  std::uint32_t search_block(Clock clock) const;
  Clock clock_of(Ref ref) const { return (*items_)[ref].clock(); }

  const Pool<Item>* items_;
  std::vector<Block> blocks_;
  mutable Position hint_;
};

/// All that one client made.
struct Client {
  Client(ClientId of, const Pool<Item>& items) : id(of), written_id(of), structs(items) {}

  ClientId id;
  encoding::WrittenUint written_id;
  Clock end = 0;
  StructList structs;
  encoding::TextArena text;
  /// Whether its slices lie in the order of their clocks: none was moved to its end.
  bool text_in_order = true;
  encoding::PackedValues values;
  /// Bytes of each that no item has any more.
  std::size_t text_wasted = 0;
  std::size_t values_wasted = 0;

  bool wastes_text() const {
    return text_wasted > tuning::kArenaWaste && wastes(text_wasted, text.size());
  }
  bool wastes_values() const {
    return values_wasted > tuning::kValuesWaste && wastes(values_wasted, values.bytes());
  }

 private:
  /// Whether so much of an arena is unused that it is worth rewriting, which visits every struct.
  bool wastes(std::size_t wasted, std::size_t bytes) const {
    return wasted > bytes / (wasted > tuning::kLargeWaste ? 8 : 2) &&
           wasted > tuning::kWastePerStruct * structs.room();
  }
};

class StructStore {
 public:
  Item& operator[](Ref ref) { return items_[ref]; }
  const Item& operator[](Ref ref) const { return items_[ref]; }
  Pool<Item>& items() { return items_; }
  const Pool<Item>& items() const { return items_; }
  /// As if nothing had ever been here. REQUIRES: nobody has numbers of what is.
  void clear();
  /// Takes all of `other`, under the same numbers. REQUIRES: this is empty.
  void copy_from(const StructStore& other);
  Ref take() { return items_.take(); }
  void release(Ref ref) { items_.release(ref); }

  /// The number of a client, given one if it is new.
  ClientIndex intern(ClientId id) { return was_last(id) ? last_found_ : intern_another(id); }
  /// kNone where nothing of the client was ever here.
  ClientIndex index_of(ClientId id) const { return was_last(id) ? last_found_ : search(id); }
  /// In a row of their own, since conflicts are decided by them.
  ClientId client_id(ClientIndex index) const { return ids_[index]; }
  Client& client(ClientIndex index) { return clients_[index]; }
  const Client& client(ClientIndex index) const { return clients_[index]; }
  /// Every client, by descending id; those without structs included.
  std::vector<std::pair<ClientId, ClientIndex>> clients() const;
  Clock state(ClientId id) const;
  StateVector state_vector() const;
  /// About what items and contents take.
  std::size_t bytes() const;

  Ref find(ClientIndex client, Clock clock) const {
    const StructList& structs = clients_[client].structs;
    return structs.at(structs.find(clock));
  }
  Ref find(Unit unit) const { return find(unit.client, unit.clock); }
  ID id_of(Unit unit) const { return {ids_[unit.client], unit.clock}; }
  ID id_of(const Item& item) const { return id_of(item.first()); }
  IdRange range_of(const Item& item) const {
    return {clients_[item.client()].id, item.clock(), item.length()};
  }

  // Contents (content.cpp). An item's kind says which of them it has.
  std::string_view text(const Item& item) const {
    return clients_[item.client()].text.slice(item.content(), item.bytes());
  }
  /// The JSON texts of a kJson item are strings among the values.
  Value value(const Item& item, std::uint64_t offset) const {
    return clients_[item.client()].values[item.content() + offset];
  }
  bool has_value(const Item& item, std::uint64_t offset, const Value& value) const {
    return clients_[item.client()].values.has_at(item.content() + offset, value);
  }
  template <typename Visit>
  void each_value(const Item& item, std::uint64_t offset, const Visit& visit) const {
    clients_[item.client()].values.each(item.content() + offset, item.length() - offset, visit);
  }
  const Content& box(const Item& item) const { return (*boxes_)[static_cast<Ref>(item.content())]; }

  /// Gives an item its content: kind, length, flags and slices. Types are left to the caller.
  /// REQUIRES: `item.client` is set, its clock is the
  /// client's end.
  void set_string(Item& item, std::string_view text) {
    set_string(clients_[item.client()], item, {text, encoding::is_ascii(text)});
  }
  /// The same for who has its client at hand. Returns its units.
  static std::uint64_t set_string(Client& owner, Item& item, encoding::TextView text) {
    const std::size_t bytes = text.text.size();
    SYNCLINE_CHECK(bytes < kNone, "one text of less than 4 GiB");
    const std::uint64_t units = text.ascii ? bytes : encoding::utf16_length(text.text);
    item.set_length(units, bytes);
    item.set_content(owner.text.size());
    item.kind = StructKind::kString;
    item.countable = true;
    item.ascii = text.ascii;
    owner.text.append(text.text);
    return units;
  }
  void set_values(Item& item, std::span<const Value> values);
  /// One more. REQUIRES: the item's values are the last of its client.
  void add_value(Item& item, const Value& value) {
    clients_[item.client()].values.push_back(value);
    item.set_length(item.length() + 1);
  }
  void set_content(Item& item, StructKind kind, std::uint64_t length, Content&& content);
  void set_content(Item& item, const StructView& from);
  /// A new embed, or a format of `key`, of a value that may be shared with others.
  void set_json(Item& item, StructKind kind, std::string key, std::shared_ptr<const Value> value);
  /// Cuts units off the end of a string, or off its front, so that it begins later. REQUIRES: it is
  /// ASCII and longer.
  void cut_back(Item& item, std::uint64_t count) {
    item.set_length(item.length() - count);
    waste_text(item.client(), item.content() + item.length(), count);
  }
  void cut_front(Item& item, std::uint64_t count) {
    const std::uint64_t begin = item.content();
    item.begin_at(item.clock() + count);
    item.set_content(begin + count);
    waste_text(item.client(), begin, count);
  }
  /// Makes a tombstone of a string.
  void bury(Item& item) {
    const std::uint64_t begin = item.content();
    const std::uint64_t bytes = item.bytes();
    item.drop_content(StructKind::kDeleted);
    item.deleted = true;
    waste_text(item.client(), begin, bytes);
  }
  /// Moves the content from `offset` units on to `right`, a copy of `left`'s fields otherwise.
  void split_content(Item& left, Item& right, std::uint64_t offset);
  /// Joins `right`'s units and their content to `left`'s. False: these contents stay apart.
  bool merge_content(Item& left, Item& right);
  /// Lets the content go: the item becomes kDeleted or a GC.
  void drop_content(Item& item, StructKind becomes);
  /// Rewrites the arenas of a client where half of them is unused.
  void compact(ClientIndex client) {
    Client& of = clients_[client];
    if (of.wastes_text()) rewrite_text(of);
    if (of.wastes_values()) rewrite_values(of);
  }

 private:
  /// No item has these bytes of a client's text any more.
  void waste_text(ClientIndex client, std::size_t begin, std::size_t bytes) {
    Client& of = clients_[client];
    const std::size_t at_the_end =
        begin + bytes == of.text.size() && bytes < tuning::kArenaWaste ? bytes : 0;
    of.text.truncate(of.text.size() - at_the_end);
    of.text_wasted += bytes - at_the_end;
    if (of.wastes_text()) [[unlikely]]
      rewrite_text(of);
  }
  void rewrite_text(Client& client);
  void rewrite_values(Client& client);
  bool was_last(ClientId id) const { return last_found_ < ids_.size() && ids_[last_found_] == id; }
  ClientIndex search(ClientId id) const;
  ClientIndex intern_another(ClientId id);
  /// Gives the item this text, at the arena's end. What it had before is left to the caller.
  void move_text(Item& item, std::uint64_t units, std::string_view text);
  /// Splits inside the surrogate pair at byte `cut` of `left`'s text.
  void split_pair(Item& left, Item& right, std::uint64_t offset, std::size_t cut);

  Pool<Item> items_;
  Seldom<Pool<Content>> boxes_;
  std::vector<Client> clients_;
  std::vector<ClientId> ids_;
  /// So many clients are searched one by one.
  static constexpr std::size_t kScanned = 8;
  Seldom<HashIndex<ClientId>> by_id_;
  /// The result of clients(), without those that came since. Kept only if there are many.
  mutable Seldom<std::vector<std::pair<ClientId, ClientIndex>>> sorted_;
  mutable ClientIndex last_found_ = 0;
};

}  // namespace syncline::crdt

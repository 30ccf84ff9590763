// Item: one run of units, the engine's grain.
//
// Everything a document holds is a struct: an item, or a GC that only remembers that units existed.
// Both live in one pool and are addressed by a 32-bit Ref, so a struct costs one slot of fixed size
// and no allocation; what varies in size (text, values, rare contents) lives in the arenas of
// struct_store.hpp. docs/internals/crdt.md tells what the fields mean together.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/compiler.hpp"
#include "crdt/update.hpp"

namespace syncline::crdt {

/// Slot numbers. kNone says "none" for each of them.
using Ref = std::uint32_t;          ///< of an item in the pool
using ClientIndex = std::uint32_t;  ///< of a client in the struct store
using TypeIndex = std::uint32_t;    ///< of a shared type in the engine
using KeyIndex = std::uint32_t;     ///< of an interned map key
inline constexpr std::uint32_t kNone = ~std::uint32_t{0};

/// A unit by its client's number; kNowhere is none.
struct Unit {
  ClientIndex client = kNone;
  Clock clock = 0;

  friend bool operator==(const Unit&, const Unit&) = default;
};
inline constexpr Unit kNowhere{};

/// What an item is made of. Numbers are packed: Item reads them.
class PackedItem {
 public:
  /// Neighbours in the list, or in the chain of values of one map key.
  Ref left = kNone;
  Ref right = kNone;
  /// kNone: a GC.
  TypeIndex parent = kNone;
  StructKind kind : 4 = StructKind::kGC;
  bool deleted : 1 = false;
  /// Whether its units have a place in the list: not so for formats and what came deleted.
  bool countable : 1 = false;
  /// Not to be collected (an undo step may bring it back).
  bool keep : 1 = false;
  /// String: UTF-16 offsets are byte offsets.
  bool ascii : 1 = false;
  /// Undo brought it back as another item (Engine::redone_of); never joins its neighbours.
  bool redone : 1 = false;

 protected:
  struct Numbers {
    Clock clock = 0;
    std::uint64_t length = 0;
    std::uint64_t bytes = 0;
    Unit origin;
    Unit right_origin;
    std::uint64_t content = 0;
    ClientIndex client = 0;
  };
  static constexpr std::uint64_t kMax = 0xffffffff;
  static constexpr std::uint64_t kHalf = 0xffff;
  static constexpr std::uint16_t kNoClient = 0xffff;

  bool in_map_ : 1 = false;
  /// A string with more bytes than units: both numbers share length_, 16 bits each.
  bool wide_ : 1 = false;
  bool boxed_ : 1 = false;
  std::uint16_t client_ = 0;
  std::uint16_t origin_client_ = kNoClient;
  std::uint16_t right_origin_client_ = kNoClient;
  std::uint32_t content_ = 0;
  /// Boxed: the first two hold the box's address.
  std::uint32_t clock_ = 0;
  std::uint32_t length_ = 0;
  std::uint32_t origin_ = 0;
  /// In a map: the key. Nothing there has a right origin, but what somebody made up.
  std::uint32_t right_origin_ = 0;
};

/// 40 bytes. Clocks, lengths and places in arenas are kept in 32 bits and clients in 16; the rare
/// item with a number that does not fit keeps all of them in a box of its own.
class Item : public PackedItem {
 public:
  Item() = default;
  Item(const Item& other) : PackedItem(other) { own_box(); }
  Item& operator=(const Item& other) {
    if (this == &other) return *this;
    if (is_boxed()) delete box();
    PackedItem::operator=(other);
    own_box();
    return *this;
  }
  ~Item() {
    if (is_boxed()) delete box();
  }

  // The units: client, first clock, how many.
  ClientIndex client() const { return is_boxed() ? box()->client : client_; }
  Clock clock() const { return is_boxed() ? box()->clock : clock_; }
  std::uint64_t length() const {
    if (SYNCLINE_UNLIKELY(wide_ || boxed_)) return boxed_ ? box()->length : length_ & kHalf;
    return length_;
  }
  Clock end() const { return clock() + length(); }
  Unit first() const { return {client(), clock()}; }
  Unit last() const { return {client(), end() - 1}; }
  void set_id(Unit first) {
    if (is_boxed() || !fits(first)) {
      Numbers& numbers = boxed();
      numbers.client = first.client;
      numbers.clock = first.clock;
    } else {
      client_ = static_cast<std::uint16_t>(first.client);
      clock_ = static_cast<std::uint32_t>(first.clock);
    }
  }
  void set_clock(Clock clock) { set_id({client(), clock}); }
  void set_length(std::uint64_t length) { set_length(length, length); }
  /// Of a string that takes so many bytes.
  void set_length(std::uint64_t length, std::uint64_t bytes) {
    if (SYNCLINE_LIKELY(!wide_ && !boxed_ && length == bytes && length <= kMax)) {
      length_ = static_cast<std::uint32_t>(length);
    } else {
      set_rare_length(length, bytes);
    }
  }
  /// Lets it begin at another clock, made behind the unit before that, and end where it did.
  /// REQUIRES: a clock of the run that it and its left neighbour are; no string but an ASCII one.
  void begin_at(Clock clock) {
    const std::uint64_t length = end() - clock;
    if (wide_ || boxed_ || length > kMax || clock > kMax) {
      set_clock(clock);
      set_origin({client(), clock - 1});
      return set_length(length);
    }
    clock_ = static_cast<std::uint32_t>(clock);
    length_ = static_cast<std::uint32_t>(length);
    origin_client_ = client_;
    origin_ = clock_ - 1;
  }

  /// Moves the units from `offset` on to a new item, which is a copy otherwise. REQUIRES: an ASCII
  /// string.
  void cut_into(Item& rest, std::uint64_t offset) {
    rest = *this;
    rest.begin_at(clock() + offset);
    rest.set_content(content() + offset);
    set_length(offset);
  }

  /// The unit to the left when this was made; kNowhere: the list's start.
  Unit origin() const {
    if (is_boxed()) return box()->origin;
    return {widened(origin_client_), origin_};
  }
  /// The unit to the right then; kNowhere: the list's end.
  Unit right_origin() const {
    if (is_boxed()) return box()->right_origin;
    if (right_origin_client_ == kNoClient) return kNowhere;
    return {right_origin_client_, right_origin_};
  }
  void set_origin(Unit origin) {
    if (is_boxed() || !fits(origin)) {
      boxed().origin = origin;
    } else {
      origin_client_ = static_cast<std::uint16_t>(origin.client);
      origin_ = static_cast<std::uint32_t>(origin.clock);
    }
  }
  void set_right_origin(Unit origin) {
    if (is_boxed() || !fits(origin) || (in_map_ && origin != kNowhere)) {
      boxed().right_origin = origin;
    } else if (!in_map_) {
      right_origin_client_ = static_cast<std::uint16_t>(origin.client);
      right_origin_ = static_cast<std::uint32_t>(origin.clock);
    }
  }

  /// String, any, JSON: where the slice begins in the client's arena. Type: its TypeIndex. Others:
  /// a box.
  std::uint64_t content() const { return is_boxed() ? box()->content : content_; }
  void set_content(std::uint64_t content) {
    if (is_boxed() || content > kMax) {
      boxed().content = content;
    } else {
      content_ = static_cast<std::uint32_t>(content);
    }
  }
  /// Of the slice. REQUIRES: a string.
  std::uint64_t bytes() const {
    if (SYNCLINE_UNLIKELY(wide_ || boxed_)) return boxed_ ? box()->bytes : length_ >> 16;
    return length_;
  }

  /// kNone: in the list.
  KeyIndex key() const { return in_map_ ? right_origin_ : kNone; }
  void set_key(KeyIndex key) {
    if (key == kNone && !in_map_) return;
    if (!in_map_ && right_origin_client_ != kNoClient) boxed();
    in_map_ = key != kNone;
    right_origin_client_ = kNoClient;
    right_origin_ = in_map_ ? key : 0;
  }

  /// Whoever had the content has let it go.
  void drop_content(StructKind becomes) {
    set_content(0);
    set_length(length());
    kind = becomes;
    ascii = false;
  }

  /// Whether it was made right behind `other`, by the same client, before the same right origin.
  /// REQUIRES: they are neighbours.
  bool continues(const Item& other) const {
    if (is_boxed() || other.is_boxed()) [[unlikely]] {
      return first() == Unit{other.client(), other.end()} && origin() == other.last() &&
             right_origin() == other.right_origin();
    }
    // One branch, since nobody foresees any of six.
    return ((clock_ ^ other.end()) | (origin_ ^ (clock_ - 1)) |
            (right_origin_ ^ other.right_origin_) |
            static_cast<std::uint16_t>((client_ ^ other.client_) | (origin_client_ ^ client_) |
                                       (right_origin_client_ ^ other.right_origin_client_))) == 0;
  }
  /// Gives a new item of a list its id and origins.
  void set_ids(Unit id, Unit origin, Unit right_origin) {
    // kNone wraps to 0.
    const ClientIndex clients = (id.client + 1) | (origin.client + 1) | (right_origin.client + 1);
    if (clients > kNoClient || (id.clock | origin.clock | right_origin.clock) > kMax) [[unlikely]] {
      set_id(id);
      set_origin(origin);
      return set_right_origin(right_origin);
    }
    client_ = static_cast<std::uint16_t>(id.client);
    origin_client_ = static_cast<std::uint16_t>(origin.client);
    right_origin_client_ = static_cast<std::uint16_t>(right_origin.client);
    clock_ = static_cast<std::uint32_t>(id.clock);
    origin_ = static_cast<std::uint32_t>(origin.clock);
    right_origin_ = static_cast<std::uint32_t>(right_origin.clock);
  }

  bool is_gc() const { return kind == StructKind::kGC; }
  bool visible() const { return countable && !deleted; }
  std::uint64_t visible_length() const {
    // No branch: in a list the visible and the deleted take turns as they like.
    return length() & (0 - std::uint64_t{countable > deleted});
  }

 private:
  static ClientIndex widened(std::uint16_t client) { return client == kNoClient ? kNone : client; }
  static bool fits(Unit unit) {
    return (unit.client < kNoClient || unit.client == kNone) && unit.clock <= kMax;
  }
  [[gnu::cold, gnu::noinline]] void set_rare_length(std::uint64_t length, std::uint64_t bytes) {
    const bool equal = length == bytes && length <= kMax;
    if (boxed_ || (!equal && (length > kHalf || bytes > kHalf))) {
      Numbers& numbers = boxed();
      numbers.length = length;
      numbers.bytes = bytes;
    } else {
      wide_ = !equal;
      length_ = static_cast<std::uint32_t>(equal ? length : bytes << 16 | length);
    }
  }
  /// Hardly ever, which the compiler is to know.
  bool is_boxed() const { return SYNCLINE_UNLIKELY(boxed_); }
  // In halves, since an item begins at any multiple of 4.
  Numbers* box() const {
    const auto address = std::bit_cast<std::uint64_t>(std::array{clock_, length_});
    return std::bit_cast<Numbers*>(static_cast<std::uintptr_t>(address));
  }
  void set_box(Numbers* address) {
    const auto halves = std::bit_cast<std::array<std::uint32_t, 2>>(
        std::uint64_t{std::bit_cast<std::uintptr_t>(address)});
    clock_ = halves[0];
    length_ = halves[1];
  }
  void own_box() {
    if (is_boxed()) set_box(new Numbers(*box()));
  }
  /// The numbers in the box, which is made if there is none.
  [[gnu::cold, gnu::noinline]] Numbers& boxed() {
    if (!boxed_) {
      set_box(new Numbers{.clock = clock(),
                          .length = length(),
                          .bytes = bytes(),
                          .origin = origin(),
                          .right_origin = right_origin(),
                          .content = content(),
                          .client = client()});
      boxed_ = true;
      wide_ = false;
    }
    return *box();
  }
};
static_assert(sizeof(Item) == 40);

/// Objects at stable addresses, named by 32-bit numbers; freed slots are used again. Room is made
/// for kChunk at a time, for less while there are few, since most documents are small, and for what
/// comes in a row together. A chunk's numbers begin at a multiple of kChunk, so some name nothing.
template <typename T, Ref kChunk = 64>
class Pool {
 public:
  Pool() = default;
  /// The copy has each object under the same number.
  Pool(const Pool& other)
      : free_(other.free_), used_(other.used_), end_(other.end_), room_(other.room_) {
    for (const Chunk& chunk : other.chunks_)
      std::copy_n(chunk.slots.get(), chunk.size, allocate(chunk.size));
  }
  Pool& operator=(Pool&&) noexcept = default;

  T& operator[](Ref ref) { return grains_[ref / kChunk][ref % kChunk]; }
  const T& operator[](Ref ref) const { return grains_[ref / kChunk][ref % kChunk]; }
  /// All numbers that were ever taken are below.
  Ref size() const { return used_; }
  /// Slots that are taken now.
  std::size_t taken() const { return room_ - (end_ - used_) - free_.size(); }
  /// Calls `visit(const T&)` for each slot; what is not taken is T{}.
  template <typename Visit>
  void each(const Visit& visit) const {
    for (const Chunk& chunk : chunks_)
      for (Ref slot = 0; slot < chunk.size; ++slot) visit(chunk.slots[slot]);
  }

  /// A slot that holds T{}.
  Ref take() {
    if (!free_.empty()) {
      const Ref ref = free_.back();
      free_.pop_back();
      return ref;
    }
    if (used_ == end_) add_chunk(usual());
    return used_++;
  }
  /// The next slot of a row whose numbers follow each other. `left`: how many it still needs, this
  /// one included; room is made for kAhead of them at most.
  Ref take_in_row(std::uint64_t left) {
    if (end_ - used_ < left && (used_ == end_ || end_ % kChunk != 0)) [[unlikely]] {
      while (used_ != end_) free_.push_back(used_++);
      const auto wanted = static_cast<Ref>(std::min<std::uint64_t>(left, kAhead));
      add_chunk(room_ == 0 || wanted >= kChunk / 4 ? wanted : std::max(wanted, usual()));
    }
    return used_++;
  }
  void release(Ref ref) {
    (*this)[ref] = T{};
    free_.push_back(ref);
  }
  /// Gives back what was kept ready to grow.
  void shrink_to_fit() {
    chunks_.shrink_to_fit();
    grains_.shrink_to_fit();
  }
  void clear() {
    chunks_.clear();
    grains_.clear();
    free_.clear();
    used_ = end_ = room_ = 0;
  }

 private:
  struct Chunk {
    std::unique_ptr<T[]> slots;
    Ref size = 0;
  };
  static constexpr Ref kAhead = 32 * kChunk;

  /// 8, 8, 16, 32, 64, 64, …
  Ref usual() const { return std::clamp(room_, std::min<Ref>(8, kChunk), kChunk); }
  [[gnu::noinline]] void add_chunk(Ref size) {
    used_ = static_cast<Ref>(grains_.size()) * kChunk;
    end_ = used_ + size;
    room_ += size;
    allocate(size);
  }
  T* allocate(Ref size) {
    T* const slots = chunks_.emplace_back(Chunk{std::make_unique<T[]>(size), size}).slots.get();
    for (Ref at = 0; at < size; at += kChunk) grains_.push_back(slots + at);
    return slots;
  }

  std::vector<Chunk> chunks_;
  /// Where each kChunk of numbers lie.
  std::vector<T*> grains_;
  std::vector<Ref> free_;
  /// The next new number, and where those of the last chunk end.
  Ref used_ = 0;
  Ref end_ = 0;
  /// How many slots there are.
  Ref room_ = 0;
};

}  // namespace syncline::crdt

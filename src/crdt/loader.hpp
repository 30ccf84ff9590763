// Loader: a whole state into an empty document, without an update in between.
//
// Structs are read straight into the pool and the arenas where they stay, then linked in the order
// in which a Schedule would have integrated them. As nothing was in the pool before, the structs of
// a client lie there side by side, so an origin is found by a table over clocks instead of a
// search; everything else is what any update goes through. Updates that are not whole (holes,
// Skips, references to what they do not bring) are left to the general way.
#pragma once

#include <utility>
#include <vector>

#include "crdt/engine.hpp"
#include "crdt/shrinking_update.hpp"

namespace syncline::crdt {

namespace wire {
struct Beside;
template <typename Decoder, typename Taker>
class UpdateReader;
}  // namespace wire

class Engine::Loader {
 public:
  /// REQUIRES: nothing is or was in the engine's store.
  explicit Loader(Engine& engine) : engine_(engine), store_(engine.store) {}
  /// Without link() the store is empty again.
  ~Loader() {
    if (linking_) return;
    store_.clear();
    engine_.keys_ = {};
  }
  Loader(const Loader&) = delete;
  Loader& operator=(const Loader&) = delete;

  /// True: link() is next. False, or an error (that of decoding): it is not to be called.
  Result<bool> read(ByteView update, UpdateFormat format, wire::Bounds bounds);
  Result<bool> read(ShrinkingUpdate& update) {
    shrinking_ = &update;
    return read(update.start(), UpdateFormat::kV2, wire::Bounds::kOwn);
  }
  void link(RunningTransaction& transaction);

 private:
  template <typename Decoder, typename Taker>
  friend class wire::UpdateReader;

  /// One client's structs: `first` is that of the lowest clock, the others follow.
  struct Section {
    ClientId id = 0;
    ClientIndex client = 0;
    Ref first = 0;
    std::uint32_t structs = 0;
    /// How many more it says it has.
    std::uint64_t left = 0;
    Clock end = 0;
    /// Its part of `parents_`.
    std::uint32_t parents_from = 0;
    std::uint32_t parents_end = 0;
    /// While the order is found: how many structs have been taken, and the clock they reach.
    std::uint32_t taken = 0;
    Clock known = 0;
    /// For each stretch of 2^shift clocks, and one more, which of its structs holds the first.
    int shift = 0;
    std::vector<std::uint32_t> begins;
  };
  /// The parent that items without origins name; a run of siblings shares one. Until such an item
  /// is linked, its `left` is the number of its Parent.
  struct Parent {
    /// The item that holds it. A root has no client here, and its number in `roots_` as the clock.
    Unit holder;
    /// How many of the items have a key.
    std::uint32_t keys = 0;
    /// Known once the first of them is linked.
    TypeIndex type = kNone;
  };

  // What UpdateReader calls.
  void section(ClientId of, Clock first, std::uint64_t structs, std::uint64_t likely);
  std::uint64_t beside(const wire::Beside& it);
  void take(const StructView& from);
  DeleteSet::ByClient& deletes() { return deletes_; }

  void note_parent(Item& item, const StructView& from);
  /// A slot for the next struct of the section.
  Ref next_slot(Section& section);
  Unit refer(ID id);
  bool is_whole() const;
  bool find_order();
  /// The section of a unit that an item refers to and that is not known yet; nullptr: none.
  Section* needs(const Item& item);
  void make_table(Section& section);
  /// Which struct of a section began at a clock or before it, when it was read.
  std::uint32_t slot_at(const Section& section, Clock clock) const;
  /// REQUIRES: the unit has been linked.
  Ref find(Unit unit) const;
  bool is_deleted(const Section& section, const IdSet::Range& range) const;
  void link_all(RunningTransaction& transaction);
  Ref linked_at(std::size_t step) const {
    return order_.empty() ? sections_.front().first + static_cast<Ref>(step) : order_[step];
  }
  /// Has the processor fetch the origins of up to kBatch steps side by side, instead of waiting for
  /// one after the other. Changes nothing.
  void fetch_origins(std::size_t from, std::size_t to) const;
  static constexpr std::size_t kBatch = 256;
  void link(RunningTransaction& transaction, Ref ref);
  /// Links the first value of a key. False: the item is something else, and nothing was done.
  bool link_first_value(RunningTransaction& transaction, Ref ref, TypeState& parent);
  /// kNone if the holder was collected or is no type.
  TypeIndex type_of(Parent& parent);
  /// Links an item whose neighbours are as it found them. False: nothing was done.
  bool link_beside(RunningTransaction& transaction, Ref ref);

  Engine& engine_;
  StructStore& store_;
  bool usual_ = true;
  bool linking_ = false;
  ShrinkingUpdate* shrinking_ = nullptr;
  /// By descending client once all is read.
  std::vector<Section> sections_;
  std::vector<Parent> parents_;
  KeyTable roots_;
  /// Until an item that holds a type is linked, its content is the type's kind, plus 256 times one
  /// more than the number of its name here, if it has one.
  KeyTable type_names_;
  DeleteSet::ByClient deletes_;
  /// By client number: the clock that references to it go up to, and its section (kNone: no such).
  std::vector<Clock> referred_;
  std::vector<std::uint32_t> section_of_;
  /// Where link_beside() put something last; not deleted since.
  TypeState* parent_ = nullptr;
  /// The last origin, and the item that held it then.
  std::pair<Unit, Ref> found_{kNowhere, kNone};
  /// The order of linking; empty: as they lie.
  std::vector<Ref> order_;
};

}  // namespace syncline::crdt

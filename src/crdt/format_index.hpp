// FormatIndex: the attributes that hold at a place in a long rich text, without walking the text.
#pragma once

#include <map>
#include <set>
#include <string>

#include "crdt/attributes.hpp"
#include "crdt/sequence_index.hpp"
#include "crdt/struct_store.hpp"

namespace syncline::crdt {

/// Holds the live formats of one text, for each key in the order of the text.
class FormatIndex {
 public:
  /// Indexes the list that begins with `first`. `store` and `positions` must outlive this.
  FormatIndex(const StructStore& store, const SequenceIndex& positions, Ref first);

  /// REQUIRES: `format` is in the list and in its position index.
  void add(Ref format);
  /// Does nothing for a format that is not here.
  void remove(Ref format);

  /// The number of keys that have live formats. A query takes time for each.
  std::size_t keys() const { return by_key_.size(); }
  /// Returns what a FormatCursor has after it has passed `item`, in the same order.
  Attributes attributes_behind(Ref item) const;

 private:
  struct InListOrder {
    const SequenceIndex* positions;
    bool operator()(Ref a, Ref b) const { return positions->precedes(a, b); }
  };
  using Formats = std::set<Ref, InListOrder>;
  struct OfKey {
    Formats all;
    /// Those that end the attribute.
    Formats nulls;
  };

  const StructStore& store_;
  const InListOrder order_;
  std::map<std::string, OfKey, std::less<>> by_key_;
};

}  // namespace syncline::crdt

// PackedValues: many values in a row, in a fraction of the memory that as many `Value`s take.
//
// Each is kept in lib0's `any` form, one behind the other, so writing some of them into an update
// mostly copies bytes. Marks every so many bytes say which value begins there: reading one passes
// over the few before it.
#pragma once

#include <cstddef>
#include <vector>

#include "base/seldom.hpp"
#include "encoding/lib0.hpp"
#include "encoding/text_arena.hpp"

namespace syncline::encoding {

class PackedValues {
 public:
  std::size_t size() const { return size_; }
  /// What they take.
  std::size_t bytes() const { return packed_.size(); }
  /// The same of some of them.
  std::size_t bytes(std::size_t first, std::size_t count) const {
    const std::size_t begin = offset_of(first);
    return offset_of(first + count) - begin;
  }

  void push_back(const Value& value);
  /// Appends `count` values that Writer::any() wrote. REQUIRES: they are not part of this row.
  void append_encoded(ByteView values, std::size_t count);
  /// Some values of another row, or of this one.
  void append(const PackedValues& from, std::size_t first, std::size_t count);
  /// REQUIRES: there is one.
  void pop_back();
  /// Gives back what was kept ready to grow.
  void shrink_to_fit();

  Value operator[](std::size_t index) const;
  /// Whether the value at `index` equals `value`. It is quickest for ascending indexes.
  bool has_at(std::size_t index, const Value& value) const;
  /// Calls `visit(Value)` with each of some values.
  template <typename Visit>
  void each(std::size_t first, std::size_t count, const Visit& visit) const {
    Reader reader = Reader::of_own(view().subspan(offset_of(first)));
    for (; count > 0; --count) visit(reader.any());
  }
  /// Appends some of them to what others will read, as Writer::any() would.
  void write(Writer& out, std::size_t first, std::size_t count) const;
  /// The bytes that write() would append, until the next change. Empty if they need conversion.
  ByteView written(std::size_t first, std::size_t count) const;

 private:
  struct Mark {
    std::size_t index = 0;
    std::size_t offset = 0;
  };
  ByteView view() const { return view_of(packed_.view()); }
  /// Adds a mark for the next value if one is due.
  void mark();
  /// Where a value begins; for size(), where the last one ends.
  std::size_t offset_of(std::size_t index) const;

  TextArena packed_;
  /// Where push_back() encodes a value.
  Seldom<Writer> scratch_;
  std::size_t size_ = 0;
  Seldom<std::vector<Mark>> marks_;
  /// Where the last search ended: the next one is mostly for the same value, or one behind it.
  mutable Mark found_;
  /// Whether some strings are not what others may read: halves of surrogate pairs.
  bool has_halves_ = false;
};

}  // namespace syncline::encoding

// RichEdit: one edit of a text that has formats, or is about to get some.
//
// A short text is walked from its start, or from a search marker near the place. A long one has
// indexes. Account is kept of
// the attributes that hold, as Yjs does: which formats an edit puts and which it deletes is part of
// the bytes.
#pragma once

#include <cstdint>
#include <string>

#include "crdt/format_cursor.hpp"
#include "crdt/types.hpp"

namespace syncline::crdt {

class Engine;
class RunningTransaction;
class TypeState;

class RichEdit {
 public:
  /// Begins before everything in the text.
  RichEdit(Engine& engine, RunningTransaction& transaction, TypeState& text);

  /// Goes right behind the unit before `index`, splitting there; to the end if there are fewer.
  /// REQUIRES: nothing was done yet; so does jump_to().
  void walk_to(std::size_t index);
  /// The same for edits that take the attributes as they are: where Yjs has forgotten that there
  /// are formats, it knows only of those behind a search marker.
  void jump_to(std::size_t index);
  /// Goes so many units further, as format() without attributes does, if an index is faster than
  /// that. Otherwise returns false. REQUIRES: jump_to() was not called.
  bool skip(std::uint64_t length);
  /// Whether nothing follows, not even what was deleted.
  bool at_end() const { return cursor_.right == kNone; }
  /// What holds here.
  const Attributes& attributes() const { return cursor_.attributes; }

  /// Inserts text or an embed and goes behind it. `wanted`: what is to hold there, and nothing
  /// else. Error kSchema for what a text does not take; formats that were opened stay, as in Yjs.
  Result<void> insert(Input content, const Attributes& wanted);
  /// Has attributes hold for so many units from here and goes behind them. A text that is shorter
  /// is filled up with line ends; error kTooLarge where that would be very many.
  Result<void> format(std::uint64_t length, const Attributes& attributes);
  void remove(std::uint64_t length);

  // Yjs 14 mixes the elements of lists with text and formats.
  /// Like insert(), for anything that a list holds. Returns the type that it made, if any.
  SharedType* insert_element(Input content, const Attributes& wanted);
  /// Like remove(), but plain values and subdocuments count too.
  void remove_elements(std::uint64_t length);

 private:
  template <typename Counts>
  void remove_counted(std::uint64_t length, Counts counts);
  /// Like open_formats(), and also ends every other attribute.
  Attributes open_only(const Attributes& attributes);
  /// So many visible units further on.
  void advance(std::int64_t count);
  void put_format(const std::string& key, const SharedValue& value);
  /// Puts what makes `wanted` hold; returns what will make hold again what held.
  Attributes open_formats(const Attributes& wanted);
  void close_formats(Attributes negated);
  /// Puts an item here and goes behind it.
  void put(Ref item);
  void pass(Ref item);

  Engine& engine_;
  StructStore& store_;
  RunningTransaction& transaction_;
  TypeState& text_;
  FormatCursor cursor_;
};

}  // namespace syncline::crdt

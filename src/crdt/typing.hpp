// Typing: changes of texts that leave nothing to tidy up.
//
// Most edits continue the one before: a character behind the last one, or one more taken away
// before a tombstone. The general way makes a struct of each and joins it to its neighbour when the
// transaction ends. Where it is plain that it would end so, the run itself is changed. Others begin
// a run where nothing joins it, or bury a piece of one, which is joined to the tombstones beside it
// at once. Who goes on typing or erasing at one place changes only the caret, until somebody looks
// at the structs. What the document holds afterwards is the same to the byte
// (tests/unit/crdt/typing_test.cpp compares).
#pragma once

#include <cstdint>
#include <string_view>

#include "crdt/keystroke.hpp"
#include "crdt/running_transaction.hpp"
#include "crdt/sequence_index.hpp"
#include "crdt/struct_store.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

class Engine;
class TypeState;

/// The changes in place of one engine's texts. Observers are told by struct, so local edits REQUIRE
/// that Engine::may_change_in_place() holds of the text.
class Typing {
 public:
  Typing(Engine& engine, StructStore& store) : engine_(engine), store_(store) {}

  /// So many bytes of typed text at most go into a small update (Engine::write_small).
  static constexpr std::size_t kSmallText = 64;

  // The caret: where the last edit ended, and what was done there since.
  /// Types where the last edit did, or erases there, noting it at the caret alone. False: nothing
  /// was done. REQUIRES: Engine::may_defer().
  bool go_on_typing(const TypeState& of, std::uint64_t index, std::string_view text) {
    if (caret_.text != &of || caret_.next != Next::kTyping || caret_.end != index ||
        text.size() > caret_.limit - index || !encoding::is_ascii(text)) {
      return false;
    }
    caret_.arena->append(text);
    caret_.end = index + text.size();
    return true;
  }
  /// The same of one letter for which there is room: calls nothing.
  bool go_on_typing(const TypeState& of, std::uint64_t index, char letter) {
    return caret_.text == &of && caret_.next == Next::kTyping && caret_.arena->has_room(1) &&
           go_on_typing(of, index, {&letter, 1});
  }
  bool go_on_erasing(const TypeState& of, std::uint64_t index, std::uint64_t length) {
    if (caret_.text != &of || length > caret_.end - caret_.limit) return false;
    const bool back = caret_.next == Next::kErasingBack && caret_.end == index + length;
    const bool ahead = caret_.next == Next::kErasingAhead && caret_.limit == index + 1;
    if (!back && !ahead) return false;
    caret_.end -= length;
    return true;
  }
  /// Has the next edit look at everything again. Called by whoever begins to observe or applies an
  /// update, and where structs are made, split or deleted in other ways.
  void forget_caret() {
    caret_.text = nullptr;
    caret_.end = caret_.told = caret_.begun = 0;
  }
  /// Whether the structs lack what was done at the caret.
  bool behind() const { return caret_.end != caret_.told; }
  /// Tells them, and the open transaction what of it was done there (nullptr: there is none).
  void catch_up(RunningTransaction* open);
  void begin_transaction() { caret_.begun = caret_.end; }
  /// Whether the open transaction did something at the caret that a small update can tell.
  bool tells_little() const {
    return caret_.end != caret_.begun &&
           (caret_.next != Next::kTyping || caret_.end - caret_.begun <= kSmallText);
  }
  /// Finishes a transaction that did that and nothing else, and writes its update in format 1. The
  /// structs need not know for that.
  void tell(RunningTransaction& transaction, Bytes& update) const;

  // Local edits.
  /// Inserts text. False: nothing was done, since it is no UTF-8. REQUIRES: index <= of.length.
  bool insert(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
              std::string_view text);
  /// Removes units, run by run, until it meets something else than text, or what somebody wants
  /// back. Returns how many are left to remove. REQUIRES: there are that many.
  std::uint64_t erase(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                      std::uint64_t length);

  /// Integrates somebody else's keystroke by changing the run that it continues or shortens.
  /// False: nothing was done. REQUIRES: nothing is pending, and its clocks stay below 2^53.
  bool apply(RunningTransaction& transaction, const Keystroke& keystroke) {
    const ClientIndex owner = store_.index_of(keystroke.id.client);
    if (owner == kNone) return false;
    return keystroke.deleted > 0 ? erase_from(transaction, owner, keystroke)
                                 : type_from(transaction, owner, keystroke);
  }
  /// Parts what was joined in this transaction, for observers that came after it.
  void split_again(RunningTransaction& transaction);

 private:
  /// An item and its number, or none: finding one by the other is the dearest part of most steps.
  struct Run {
    Ref ref = kNone;
    Item* item = nullptr;

    explicit operator bool() const { return ref != kNone; }
    Item& operator*() const { return *item; }
    Item* operator->() const { return item; }
  };
  Run run_at(Ref ref) const;

  /// What may be done at the caret next with no more to look at.
  enum class Next : std::uint8_t {
    kNothing,
    /// What this document's client types behind the run continues it.
    kTyping,
    /// The last units of the run join the tombstone behind it when they are erased.
    kErasingBack,
    /// The first ones join the tombstone before it.
    kErasingAhead
  };
  /// Where the last edit ended: `run` ends `end` visible units into its list, once the structs know
  /// of what is pending.
  struct Caret {
    /// Nobody observes it: who comes to do so makes the caret forgotten.
    TypeState* text = nullptr;
    /// Of the owner, while it types. It moves when clients come, which they do by updates alone
    /// then.
    encoding::TextArena* arena = nullptr;
    Run run;
    ClientIndex owner = kNone;
    Next next = Next::kNothing;
    std::uint64_t end = 0;
    /// How far `end` may go on: up while typing, down while erasing.
    std::uint64_t limit = 0;
    /// `end` as the structs know it. What was typed since is in the client's arena already, behind
    /// the run.
    std::uint64_t told = 0;
    /// `end` when the open transaction began.
    std::uint64_t begun = 0;
  };

  void put_caret(TypeState& of, Run run, Next next, std::uint64_t end);
  /// What every change in place leaves behind.
  void note(RunningTransaction& transaction, TypeState& of);

  /// The unit at an index. REQUIRES: index < of.length.
  SequenceIndex::Place place_at(TypeState& of, std::uint64_t index);
  /// The first visible item from `ref` on, which is at `index`. REQUIRES: there is one.
  Run visible_from(TypeState& of, Ref ref, std::uint64_t index);

  /// Whether so many bytes that a run's client types right behind it, and before the unit `right`,
  /// would join the run.
  bool continues(const Client& owner, const Item& run, Unit right, std::size_t bytes) const;
  void grow(RunningTransaction& transaction, TypeState& of, Client& owner, Run run,
            encoding::TextView text);
  Run insert_run(RunningTransaction& transaction, TypeState& of, ClientIndex owner, Run left,
                 Run right, encoding::TextView text);
  /// Splits a run where something is about to come in between, or to go; returns the right part.
  Run cut_open(RunningTransaction& transaction, TypeState& of, Run run, std::uint64_t offset);

  /// Where erasing ended: a run that may be erased on, or else an item that ends there.
  struct Erased {
    Run run;
    Next next = Next::kNothing;
  };
  /// Removes units of one run. Tombstones that continue each other are one afterwards. REQUIRES:
  /// it is text that nobody wants back, the document collects, and note() knows of `of`.
  Erased erase_in_run(RunningTransaction& transaction, TypeState& of, Run run, std::uint64_t offset,
                      std::uint64_t count);
  /// Remove units from the end of an ASCII run, or from its front, by moving the border to the
  /// tombstone there. Return the first removed unit's clock.
  Clock move_border(TypeState& of, Run run, std::uint64_t count);
  Clock move_front_border(TypeState& of, Run run, std::uint64_t count);
  /// Makes one of two tombstones, the right of which continues the left.
  void join(TypeState& of, Run left, Run right);

  /// The list of an item, where others' keystrokes may change it in place; else nullptr.
  TypeState* plain_text_of(const Item& item) const;
  bool type_from(RunningTransaction& transaction, ClientIndex owner, const Keystroke& keystroke);
  bool begin_from(RunningTransaction& transaction, ClientIndex owner, const Keystroke& keystroke);
  bool erase_from(RunningTransaction& transaction, ClientIndex owner, const Keystroke& keystroke);

  Engine& engine_;
  StructStore& store_;
  Caret caret_;
};

}  // namespace syncline::crdt

// Engine: one document from the inside. Doc, SharedType, Map, Array and Text are its doors.
//
// The class is one because the parts work on the same items; its functions are told apart by file:
//
//   integrate.cpp    items into lists: YATA, splitting, deleting
//   apply.cpp        updates in: causal order, what must wait, deletions
//   loader.cpp       whole states into empty documents
//   copy.cpp         one document into an empty one
//   encode.cpp       the document as updates
//   sleep.cpp        the document as it is stored, and asleep until its structs are asked for
//   transact.cpp     the life of a transaction
//   subdocs.cpp      subdocuments: which the document names
//   collect.cpp      after a transaction: collecting deleted content, joining runs
//   events.cpp       after a transaction: what observers are told
//   event_deltas.cpp the deltas they are told
//   read.cpp         elements, JSON forms, paths and places
//   snapshot.cpp     reading at a snapshot, documents from snapshots
//   xml.cpp          the text forms of XML types
//   edit_*.cpp       local changes of maps, lists and texts
//
// What can be done by these functions alone is in files of its own: texts changed in
// place (typing.hpp), edits of rich text (rich_edit.hpp), its formats and deltas (formats.hpp,
// delta.hpp), what undo brings back (redo.hpp).
#pragma once

#include <algorithm>
#include <exception>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/compiler.hpp"
#include "base/seldom.hpp"
#include "crdt/doc.hpp"
#include "crdt/event.hpp"
#include "crdt/hot_keys.hpp"
#include "crdt/key_table.hpp"
#include "crdt/running_transaction.hpp"
#include "crdt/snapshot.hpp"
#include "crdt/stored_state.hpp"
#include "crdt/struct_store.hpp"
#include "crdt/type_state.hpp"
#include "crdt/typing.hpp"
#include "crdt/wire.hpp"

namespace syncline::crdt {

/// A moment at which a type is read: now, just before a transaction that is being told, or at a
/// snapshot. At most one of them is set.
struct Lens {
  const RunningTransaction* before = nullptr;
  const Snapshot* at = nullptr;

  bool now() const { return before == nullptr && at == nullptr; }
};

class Attributes;
class Conflicts;
class DeltaBuilder;

class Engine {
 public:
  Engine(Doc& doc, DocOptions options);
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  /// Where a new item goes.
  struct Spot {
    TypeIndex parent = kNone;
    KeyIndex key = kNone;
    Ref left = kNone;
    Ref right = kNone;
  };

  Doc& doc;
  DocOptions options;
  ClientId client;
  void set_client(ClientId id) {
    client = id;
    typing.forget_caret();
  }
  StructStore store;

  // Types and keys.
  TypeState& type(TypeIndex index) { return *types_[index]; }
  const TypeState& type(TypeIndex index) const { return *types_[index]; }
  /// Starts to load the type of that index into the cache, if there is one.
  void prefetch_type(std::size_t index) const {
    if (index < types_.size()) SYNCLINE_PREFETCH(types_[index].get());
  }
  /// Returns nullptr if the type was freed. Its index may have been given to another one.
  TypeState* find_type(TypeIndex index) { return types_[index].get(); }
  /// The root of that name, made untyped if needed.
  TypeState& root(std::string_view name);
  TypeState* find_root(std::string_view name);
  const std::vector<TypeIndex>& roots() const { return roots_; }
  KeyIndex intern_key(std::string_view key) { return keys_.intern(key); }
  /// kNone where the document never met the key.
  KeyIndex find_key(std::string_view key) const { return keys_.find(key); }
  /// Valid until the next intern_key().
  std::string_view key_text(KeyIndex key) const { return keys_[key]; }
  std::size_t key_bytes() const { return keys_.bytes(); }
  TypeState& make_type(TypeKind kind, std::string name);

  // transact.cpp
  /// Runs `body` in the open transaction, or in a new one. Every callback runs, then the first
  /// exception is rethrown.
  template <typename Body>
  void transact(Origin&& origin, bool local, const Body& body) {
    run(&origin, local, body);
  }
  /// The same without an origin.
  template <typename Body>
  void change(const Body& body) {
    run(nullptr, true, body);
  }
  template <typename Body>
  void run(Origin* origin, bool local, const Body& body) {
    open_ != nullptr ? body(*open_) : run_alone(origin, local, body);
  }
  template <typename Body>
  [[gnu::noinline]] void run_alone(Origin* origin, bool local, const Body& body) {
    std::exception_ptr error;
    RunningTransaction& transaction = begin(origin, local);
    try {
      body(transaction);
    } catch (...) {
      error = std::current_exception();
    }
    if (error) close_and_throw(std::move(error));
    close();
  }
  /// Opens a local transaction without an origin where that takes nothing but using the last one
  /// again; else nullptr.
  RunningTransaction* reopen() {
    if (unused_ == nullptr || callbacks != nullptr) return nullptr;
    typing.begin_transaction();
    queued_ = 1;
    return open_ = std::exchange(unused_, nullptr);
  }
  /// Opens a local transaction without an origin. REQUIRES: none is open.
  RunningTransaction& open() { return begin(nullptr, true); }
  /// Ends the open transaction. Throws the first exception of its callbacks.
  void close() {
    if (listened_to || queued_ != 1) return close_telling();
    if (!open_->blank()) return close_changed();
    // All that it did was at the caret, as with most, and nobody hears of it.
    queued_ = 0;
    unused_ = std::exchange(open_, nullptr);
  }
  /// The same after its body threw `error`, which goes before theirs.
  [[noreturn]] void close_and_throw(std::exception_ptr error);
  bool in_transaction() const { return open_ != nullptr; }
  /// Whether the open transaction has made a unit of one of this document's clients.
  bool is_new(Unit unit) const {
    return open_ != nullptr && unit.clock >= open_->before(unit.client);
  }
  /// Where Yjs opens a transaction that changes nothing: an undo manager of the whole document
  /// makes a step of it. Nobody else is told of it here.
  void pass_empty_transaction() {
    if (undo_managers > 0) change([](RunningTransaction&) {});
  }
  Listeners<const Bytes&, Transaction&> update_listeners;
  Seldom<Listeners<const Bytes&, Transaction&>> update_v2_listeners;
  /// Who is called around transactions.
  struct Callbacks {
    Listeners<Transaction&> after_transaction;
  };
  /// Null until somebody asks to be called.
  std::unique_ptr<Callbacks> callbacks;
  Callbacks& make_callbacks() {
    if (callbacks == nullptr) callbacks = std::make_unique<Callbacks>();
    listened_to = true;
    return *callbacks;
  }
  /// False: nobody is to hear of transactions. Set by whoever begins to listen.
  bool listened_to = false;
  /// Some item stands between another and the origin of that, though its own origin lies further to
  /// the left. Nobody who writes honestly makes such an item; see resolve_conflicts.
  bool crossed = false;
  /// Set while an update is integrated.
  Conflicts* conflicts = nullptr;
  /// Items that resolve_conflicts passed one by one.
  std::uint64_t searched = 0;
  /// For memo_of(): by the holder of a type, its `changed_stamp` and what was computed then.
  std::map<ID, std::pair<std::uint64_t, std::shared_ptr<const void>>> memos;
  /// Undo managers that want to know what transactions change.
  int undo_managers = 0;
  /// Set while a Rollback is open. It gets the map values that are overwritten in place, and no
  /// text is erased in place.
  std::vector<std::pair<ID, Value>>* overwritten = nullptr;

  // integrate.cpp
  /// The item that begins with a unit; splits the one that holds it.
  Ref clean_start(RunningTransaction& transaction, ClientIndex owner, Clock clock) {
    return cut_before(transaction, store.find(owner, clock), clock);
  }
  /// The item that begins, or ends, with a unit. REQUIRES: `ref` holds the unit.
  Ref cut_before(RunningTransaction& transaction, Ref ref, Clock clock);
  Ref cut_behind(RunningTransaction& transaction, Ref ref, Clock clock);
  Ref split(RunningTransaction& transaction, Ref left, std::uint64_t offset);
  /// Puts an item into the store and its list. REQUIRES: parent, origins, left, right and content
  /// are set, and its clock is its client's end.
  void integrate(RunningTransaction& transaction, Ref item) {
    append_structs(transaction, store[item].client(), item, 1);
    place(transaction, item);
  }
  /// What split() does, for who knows what of it will join again when the transaction ends.
  Ref cut(RunningTransaction& transaction, Ref left, std::uint64_t offset);
  void integrate_gc(RunningTransaction& transaction, ClientIndex client, std::uint64_t length);
  void delete_item(RunningTransaction& transaction, Ref item);
  /// A new local item; its content is yet to be set.
  Ref new_item(const Spot& spot) { return new_item(spot, store.intern(client)); }
  Ref new_item(const Spot& spot, ClientIndex owner);
  void note_changed(RunningTransaction& transaction, TypeState& type, KeyIndex key);

  // apply.cpp
  Applied apply(Update update, Origin origin, Relay relay);
  Result<Applied> apply(ByteView update, UpdateFormat format, Origin&& origin, Relay relay,
                        wire::Bounds bounds = wire::Bounds::kWorld);
  StateVector unmet(const Update& update) const;
  /// See Doc::bytes.
  std::size_t bytes() const;
  bool has_pending() const { return has_pending_structs() || has_pending_deletes(); }
  void copy_pending(const Engine& other) {
    pending_ = other.pending_;
    pending_deletes_ = other.pending_deletes_;
  }
  bool has_pending_structs() const { return pending_.made() && !pending_->structs.empty(); }
  bool has_pending_deletes() const { return pending_deletes_.made() && !pending_deletes_->empty(); }

  // copy.cpp
  /// See copy_of(). REQUIRES: nothing is here.
  void copy_from(const Engine& other);

  // collect.cpp
  /// Whether two structs that follow each other in their client's list and their type's are one.
  bool one_run(Ref left, Ref right) const;
  /// Joins two of one run. False: their contents stay apart.
  bool merge_pair(Ref left, Ref right);

  // encode.cpp
  Bytes encode_state(const StateVector& since, UpdateFormat format) const;
  /// The whole state.
  GatheredUpdate gather_state(UpdateFormat format) const;
  Bytes encode_transaction(const RunningTransaction& transaction, UpdateFormat format) const;
  /// The same in format 1 of one that changed runs in place and nothing else.
  void encode_in_place(const RunningTransaction& transaction, Bytes& update) const;
  /// Text that a client typed.
  struct Typed {
    Unit first;
    Unit origin;
    Unit right_origin;
    std::string_view text;
  };
  static constexpr std::size_t kSmallRanges = 4;
  /// An update in format 1 of little text, or none, and few ranges of one client that are deleted.
  void write_small(const Typed& typed, std::span<const RunningTransaction::Deleted> deleted,
                   Bytes& update) const;
  DeleteSet delete_set() const;
  /// See inspect.hpp.
  std::vector<Struct> structs_of(ID from, Clock end) const;
  /// What the document held at a snapshot, as an update. REQUIRES: the document reached it.
  Update extract(const Snapshot& snapshot);

  // sleep.cpp
  Bytes encode_stored() const;
  /// The whole state in format 1, converted from the stored form. REQUIRES: asleep.
  Bytes encode_asleep_v1() const;
  Result<void> load_stored(ByteView bytes);
  /// What the document was loaded from, for as long as it sleeps: only its texts and its state
  /// vector are known, and nothing but roots is in the engine. Whoever comes in by one of the doors
  /// at the end of this file finds it awake.
  std::unique_ptr<const StoredState> asleep;
  void wake();

  // events.cpp
  void call_observers(RunningTransaction& transaction);
  /// Whether a transaction changed anything that somebody wants to be told of.
  bool anyone_to_tell(const RunningTransaction& transaction) const;
  /// Whether anybody observes deeply.
  bool deep_observed() const {
    return deep_observers_.made() &&
           std::any_of(deep_observers_->begin(), deep_observers_->end(),
                       [](const auto& entry) { return !entry.second.empty(); });
  }
  Handle observe_deep(TypeState& type,
                      std::function<void(std::span<const Event>, Transaction&)> observer);

  // read.cpp
  bool is_deleted(const TypeState& type) const {
    return !type.is_root() && (type.holder == kNone || store[type.holder].deleted);
  }
  /// The item now (or then) that is the value of a key; kNone where there is none.
  Ref value_of(const TypeState& type, KeyIndex key, Lens lens = {}) const;
  bool visible(const Item& item, Lens lens) const;
  Element element(const Item& item, std::uint64_t offset) const;
  /// Appends the elements of an item's units.
  void elements(const Item& item, std::vector<Element>& out) const;
  Element element_at(TypeState& type, std::size_t index);
  Value to_json(const TypeState& type, Lens lens, int depth = 0) const;
  Value to_json(const Element& element, Lens lens, int depth = 0) const;
  std::string text_of(const TypeState& type, Lens lens = {}) const;
  std::string text_slice(TypeState& of, std::uint64_t index, std::uint64_t length);
  Path path_of(const TypeState& type, const TypeState* from = nullptr);
  std::uint64_t position_of(Ref item);
  /// The first visible item from one of a list on; kNone: there is none.
  Ref next_visible(const TypeState& type, Ref ref) const;
  /// The visible unit at a position. REQUIRES: position < type.length.
  SequenceIndex::Place find_position(TypeState& type, std::uint64_t position);
  /// Returns the index of a text's formats, or null where walking the text is as fast.
  const FormatIndex* format_index(TypeState& text);
  /// The attributes that hold right behind an item of a text; none for kNone.
  Attributes attributes_behind(TypeState& text, Ref item);

  // xml.cpp
  std::string xml_string(const TypeState& type, Lens lens, int depth) const;

  // edit_map.cpp, edit_list.cpp, edit_text.cpp
  /// Puts what a user gave into a place; `made` is its item. Returns the type that was made.
  /// `writer`: the client of that item, or kNone for the main one, which writes a type's content.
  SharedType* insert_input(RunningTransaction& transaction, const Spot& spot, Input&& input,
                           Ref& made, ClientIndex writer = kNone);
  TypeState* insert_type(RunningTransaction& transaction, const Spot& spot, NewType&& made,
                         Ref& item, ClientIndex writer = kNone);
  /// Null unless Doc::use_hot_keys() was called.
  std::unique_ptr<HotKeys> hot_keys;
  /// Returns the client for the item that overwrites `last`, or kNone for the main one.
  ClientIndex writer_after(Ref last) {
    return hot_keys == nullptr || last == kNone ? kNone
                                                : hot_keys->writer_after(store, client, last);
  }
  /// The item that ends before an index of a list; splits the one that goes on there.
  Ref left_of(RunningTransaction& transaction, TypeState& type, std::size_t index);
  SharedType* map_set(TypeState& type, std::string_view key, Input&& value);
  /// The same where one plain value takes the place of another, leaving nothing to tidy up. False:
  /// nothing was done, since it is not so, or since `old`, which gets the value before where it is
  /// not null, is the same.
  bool overwrite(TypeState& type, std::string_view key, const Value& value, Value* old);
  void map_remove(TypeState& type, std::string_view key);
  Result<void> list_insert(TypeState& type, std::size_t index, std::vector<Input> values);
  Result<void> list_push(TypeState& type, std::vector<Input> values);
  void list_replace(TypeState& type, std::size_t index, Input&& value);
  Result<void> list_remove(TypeState& type, std::size_t index, std::size_t length);
  /// Without attributes: with those of the text before it.
  void text_insert(TypeState& type, std::size_t index, std::string_view text,
                   const Attributes* attributes = nullptr);
  /// Without attributes: with none.
  Result<void> text_embed(TypeState& type, std::size_t index, Input embed,
                          const Attributes* attributes = nullptr);
  Result<void> text_format(TypeState& type, std::size_t index, std::size_t length,
                           const Attributes& attributes);
  void text_remove(TypeState& type, std::size_t index, std::size_t length);
  Result<void> text_apply_delta(TypeState& type, Delta delta);

  // subdocs.cpp
  std::vector<Subdoc> subdocs() const;
  Subdoc subdoc_of(const Item& item) const;

  // Deleted items that undo brought back as copies (redo.hpp).
  /// Where the copy of an item begins. REQUIRES: the item is redone.
  Unit redone_of(Ref item) const { return redone_->at(item); }
  void note_redone(Ref item, Unit copy) {
    store[item].redone = true;
    redone_.make().insert_or_assign(item, copy);
  }
  /// The unit, or what stands for it after any number of undone deletions. REQUIRES: it is here.
  SequenceIndex::Place follow_redone(Unit unit) const;
  /// Keeps an item and all that holds it from being collected, or no longer does.
  void keep(Ref item, bool kept);

  // Texts changed in place (typing.hpp).
  Typing typing{*this, store};
  /// Has the structs learn of what was done at the caret.
  void settle() {
    if (typing.behind()) typing.catch_up(open_);
  }
  /// Whether an edit may be noted at the caret alone: the only transaction is open, or none is
  /// needed since nobody would hear of it.
  bool may_defer() const { return open_ != nullptr ? queued_ == 1 : queued_ == 0 && !listened_to; }
  /// Whether nobody is told of a text's changes struct by struct.
  bool unobserved(const TypeState& of) const {
    return undo_managers == 0 && !deep_observed() && of.observers.empty() && !is_deleted(of);
  }
  /// Whether its runs may be changed in place: the transaction is the only one besides.
  bool may_change_in_place(const TypeState& of) const { return queued_ == 1 && unobserved(of); }
  /// Structs were made, split or deleted: the transaction has something to join when it ends.
  void restructured(RunningTransaction& transaction) {
    transaction.note_untidy();
    typing.forget_caret();
  }

 private:
  struct PendingStructs {
    /// Clocks that, once passed, make it worth trying again.
    std::map<ClientId, Clock> missing;
    /// As an update without document would hold them: merged, Skips between.
    std::vector<Struct> structs;
  };
  class Integration;
  class Loader;
  /// Loads `stored` and frees its update on the way. False: nothing was done.
  bool load_shrinking(const StoredState& stored);

  // transact.cpp
  /// One that is used again is local until its body says otherwise: nobody is told of its
  /// beginning.
  RunningTransaction& begin(Origin* origin, bool local) {
    return origin == nullptr && reopen() != nullptr ? *open_ : begin_anew(origin, local);
  }
  RunningTransaction& begin_anew(Origin* origin, bool local);
  /// The two ways of close() that are not the shortest: of the only transaction there is where
  /// nobody listens, and of all.
  void close_changed();
  void close_telling();
  void end(RunningTransaction& transaction, std::exception_ptr& error);
  /// Whether updates of format 1 are all that anybody hears of transactions.
  bool only_updates_heard() const {
    return callbacks == nullptr && !update_listeners.empty() && !hears_updates_v2();
  }
  /// Ends one that did nothing but go on typing, or erasing, at the caret.
  void tell_typed(RunningTransaction& transaction, std::exception_ptr& error);
  /// What is left to do once the update of one that changed runs in place is told.
  void end_told(RunningTransaction& transaction, std::exception_ptr& error);
  /// Cleans up the outermost transaction and those that its callbacks opened.
  void clean_up_all(std::exception_ptr& error);
  /// Whether a transaction leaves nothing to do and nobody to call but for its update.
  bool ends_quietly(const RunningTransaction& transaction) const {
    return transaction.in_place != nullptr && !transaction.untidy &&
           transaction.changes().empty() && callbacks == nullptr &&
           unobserved(*transaction.in_place) &&
           (transaction.local() || !advances_itself(transaction));
  }
  /// Whether structs of this document's client came: where somebody else's changes bring them, it
  /// takes another id.
  bool advances_itself(const RunningTransaction& transaction) const;
  static bool relays(const RunningTransaction& transaction) {
    return transaction.applied != nullptr && transaction.relay == Relay::kYes;
  }
  bool hears_updates_v2() const {
    return update_v2_listeners.made() && !update_v2_listeners->empty();
  }
  /// Whether anybody is to get the transaction's update.
  bool hears_updates(const RunningTransaction& transaction) const {
    return relays(transaction) || !update_listeners.empty() || hears_updates_v2();
  }
  /// Ends the only transaction there is. REQUIRES: it did nothing but change runs in place.
  void close_in_place(RunningTransaction& transaction) {
    transaction.reset_in_place();
    queued_ = 0;
    transaction.begin(nullptr, true, ++serial_);
    unused_ = &transaction;
  }
  void clean_up(RunningTransaction& transaction, std::exception_ptr& error);
  void tell_update(RunningTransaction& transaction, std::exception_ptr& error);
  void call_update_listeners(const Bytes& update, RunningTransaction& transaction,
                             std::exception_ptr& error) const {
    update_listeners.each(
        [&](const auto& listener) { guarded(error, [&] { listener(update, transaction); }); });
  }
  /// Keeps a small buffer for the next update.
  void keep_spare(Bytes&& update) {
    if (constexpr std::size_t kSmall = 128; update.capacity() <= kSmall) spare_ = std::move(update);
  }

  // subdocs.cpp
  /// Notes a subdocument that came, or is about to go.
  void add_subdoc(const Item& item);
  void remove_subdoc(RunningTransaction& transaction, const Item& item);
  void draw_client();

  // integrate.cpp
  void resolve_conflicts(Item& item);
  /// What stands where an item is to go that has its right neighbour only; kNone: nothing.
  Ref last_before(const Item& item) const;
  void link(RunningTransaction& transaction, Ref item);
  /// Puts structs that follow each other in the pool into the store.
  void append_structs(RunningTransaction& transaction, ClientIndex owner_index, Ref first,
                      std::uint32_t count);
  /// Puts an item into its list. REQUIRES: as integrate(), and it is in the store.
  void place(RunningTransaction& transaction, Ref item);
  void mark_deleted(RunningTransaction& transaction, Ref ref, std::vector<TypeIndex>& emptied);
  friend class Integration;

  // apply.cpp
  template <typename Body>
  Applied apply_remote(Origin&& origin, Relay relay, const Body& body);
  /// What is no keystroke. Apart, so that those save no registers for it.
  Result<Applied> apply_any(ByteView bytes, UpdateFormat format, Origin&& origin, Relay relay,
                            wire::Bounds bounds);
  /// One that cannot be made in place.
  void read_keystroke_by_struct(RunningTransaction& transaction, ByteView bytes);
  /// Whether an update goes on where its clients stand, and needs nothing that is not here, as
  /// nearly all do: that takes no Schedule to find out.
  bool follows(const Update& update) const;
  void read_update(RunningTransaction& transaction, Update update);
  PendingStructs integrate_structs(RunningTransaction& transaction, Update& update);
  void add_pending(PendingStructs waiting);
  void set_pending_deletes(DeleteSet deletes);
  void integrate_struct(RunningTransaction& transaction, Struct& item, std::uint64_t offset);
  struct Resolved {
    Ref left = kNone;
    Ref right = kNone;
    TypeIndex parent = kNone;
    KeyIndex key = kNone;
  };
  Resolved resolve(RunningTransaction& transaction, const Struct& item);
  /// Between the items that hold its origins, which are split there; kNone: it has none.
  Resolved place_between(RunningTransaction& transaction, Ref left, Clock origin, Ref right,
                         Clock right_origin);
  /// Alone in its list, or the first of its key.
  Resolved place_below(const Struct& item);
  /// The type that a struct holds; kNone if it was collected or never held one.
  TypeIndex type_held_by(Ref holder) const {
    const Item& item = store[holder];
    return item.kind == StructKind::kType ? static_cast<TypeIndex>(item.content()) : kNone;
  }
  /// Integrates a value that replaces its own client's last one, by editing that item in place as
  /// overwrite() does. False: the struct is of another shape, and nothing was done.
  bool overwrite_remotely(RunningTransaction& transaction, const Struct& from);
  /// Whether no observer of the type, or of one around it, can ask what it held before.
  bool unobserved_upwards(const TypeState& of) const;
  /// Deletes what is here; returns the rest.
  DeleteSet apply_deletes(RunningTransaction& transaction, const DeleteSet& deletes);
  void delete_range(RunningTransaction& transaction, ClientIndex client, Clock clock, Clock end);

  // read.cpp
  /// Whether a list has a position index, which is made if it is long enough.
  bool indexed(TypeState& of);

  // encode.cpp
  template <typename Encoder>
  Bytes encode_state_in(const StateVector& since, GatheredUpdate* gathered = nullptr) const;
  template <typename Encoder>
  Bytes encode_transaction_in(const RunningTransaction& transaction) const;
  template <typename Encoder>
  void write_deleted(Encoder& out, const RunningTransaction& transaction) const;
  template <typename Encoder>
  bool write_run(Encoder& out, const Item& item, std::string_view arena) const;
  template <typename Encoder>
  void write_item(Encoder& out, const Item& item, std::uint64_t offset) const;
  template <typename Encoder>
  void write_content(Encoder& out, const Item& item, std::uint64_t offset) const;
  template <typename Encoder>
  void write_client(Encoder& out, ClientIndex client, Clock since, Clock until = ~Clock{0}) const;

  // collect.cpp
  void collect(RunningTransaction& transaction);
  /// Releases what was collected `before`, except what somebody still observes.
  void release_types(std::vector<TypeIndex> before);
  void collect_item(Ref item);
  void merge(RunningTransaction& transaction);
  void merge_all(StructList& structs);
  std::size_t merge_lefts(StructList& structs, StructList::Position& position);
  /// From right to left, so that one pass finds every pair.
  void merge_down_to(StructList& structs, StructList::Position from, Clock least);
  void merge_deleted(const RunningTransaction::Deleted& range);

  // events.cpp
  Event make_event(const RunningTransaction& transaction, TypeState& type,
                   RunningTransaction::Changed& changed);
  void add_keys(const RunningTransaction& transaction, TypeState& type, std::vector<KeyIndex>& keys,
                Event& event) const;

  // event_deltas.cpp
  /// A longest run of a list's items that are not both visible and older than a transaction, and
  /// where it begins.
  struct Region {
    Ref first = kNone;
    std::uint64_t position = 0;
  };
  /// Those in which the transaction changed something, in order; nullopt: walk them all.
  std::optional<std::vector<Region>> changed_regions(const RunningTransaction& transaction,
                                                     TypeState& type);
  /// Whether the callbacks of a transaction that is being told have changed the document.
  bool has_changed_since(const RunningTransaction& transaction) const;
  /// Takes the items that a delta is about; what lies between them is kept. Calls `skip_to` with
  /// the first item after each such gap.
  template <typename Take, typename Skip>
  void walk_changes(const RunningTransaction& transaction, TypeState& type, DeltaBuilder& delta,
                    const Take& take, const Skip& skip_to);
  void add_list_delta(const RunningTransaction& transaction, TypeState& type, Event& event,
                      DeltaBuilder& delta);
  /// `cleaning`: the transaction that deletes formats without effect, as Yjs does; or nullptr.
  void add_text_delta(const RunningTransaction& transaction, TypeState& type, Event& event,
                      DeltaBuilder& delta, RunningTransaction* cleaning);

  // edit_*.cpp
  /// The two ends of overwrite(): the item of a key's value takes the next clock and leaves its own
  /// to the tombstone before it, or it becomes a tombstone itself.
  void move_value_on(Ref item, const Value& value);
  void put_value_behind(TypeState& type, Ref item, const Value& value);
  void insert_values(RunningTransaction& transaction, Spot spot, std::vector<Input>&& values);
  /// The item that ends with a unit; splits the one that goes on behind it.
  Ref end_at(RunningTransaction& transaction, SequenceIndex::Place place);
  void insert_plain(RunningTransaction& transaction, TypeState& type, std::uint64_t index,
                    std::string_view text);
  /// What cannot be done in place. Apart, so that what can saves no registers for it.
  void insert_by_struct(RunningTransaction& transaction, TypeState& type, std::uint64_t index,
                        std::string_view text);
  void insert_rich(RunningTransaction& transaction, TypeState& type, std::size_t index,
                   std::string_view text, const Attributes* attributes);
  void remove_by_struct(RunningTransaction& transaction, TypeState& type, std::size_t index,
                        std::uint64_t left_over);
  void remove_rich(RunningTransaction& transaction, TypeState& type, std::size_t index,
                   std::size_t length);
  Result<void> apply_delta(RunningTransaction& transaction, TypeState& type, Delta&& delta);

  /// By the item that holds it. Those whose transaction is not told yet are not `here`.
  Seldom<std::set<ID>> subdocs_;
  Seldom<LeafTable> leaf_of_;
  /// Null where one was released.
  std::vector<std::unique_ptr<TypeState>> types_;
  struct GoneTypes {
    /// Collected by the last clean-up that collected any: who heard of it may still look at them.
    std::vector<TypeIndex> collected;
    /// Places of released ones, for new types.
    std::vector<TypeIndex> free;
  };
  Seldom<GoneTypes> gone_types_;
  using DeepListeners = Listeners<std::span<const Event>, Transaction&>;
  /// Of the types that are observed deeply, or were.
  Seldom<std::map<TypeIndex, DeepListeners>> deep_observers_;
  /// In the order of their names' numbers.
  std::vector<TypeIndex> roots_;
  KeyTable root_names_;
  KeyTable keys_;

  Seldom<PendingStructs> pending_;
  Seldom<DeleteSet> pending_deletes_;

  RunningTransaction* open_ = nullptr;
  /// The first `queued_` are the outermost transaction and those that its callbacks opened, in
  /// order; the rest are there to be used again.
  std::vector<std::unique_ptr<RunningTransaction>> queue_;
  std::uint32_t queued_ = 0;
  std::uint32_t cleaned_ = 0;
  /// The first of them while none is open or being told, if it is begun already: without an origin,
  /// local. Never of a document that sleeps.
  RunningTransaction* unused_ = nullptr;
  std::uint64_t serial_ = 0;
  /// What the last small update was told in, so that the next one allocates nothing.
  Bytes spare_;
  std::exception_ptr observer_error_;

  /// Beside the items, since few are ever redone.
  Seldom<std::unordered_map<Ref, Unit>> redone_;
};

/// The inside of a document.
Engine& engine_of(Doc& doc);

/// The inside of a shared type, for what a sleeping document knows.
inline const TypeState& as_it_is(const SharedType& type) {
  return static_cast<const TypeState&>(type);
}

/// The inside of a shared type.
inline TypeState& state_of(SharedType& type) {
  auto& state = static_cast<TypeState&>(type);
  if (state.engine.asleep) [[unlikely]]
    state.engine.wake();
  state.engine.settle();
  return state;
}
inline const TypeState& state_of(const SharedType& type) {
  return state_of(const_cast<SharedType&>(type));
}

}  // namespace syncline::crdt

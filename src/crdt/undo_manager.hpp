// UndoManager: takes back what was changed locally, step by step, among the changes of others.
// Yjs's UndoManager, to the byte of the updates it makes.
//
// A step is two sets of units: what its transactions inserted and what they deleted. Undoing
// deletes the former and brings the latter back as copies (redo.cpp); what that did is a step of
// the other stack. Changes of others in between stay. What a step deleted is kept from being
// collected as long as the step may come back.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"
#include "crdt/listeners.hpp"
#include "crdt/moves.hpp"
#include "crdt/restoration.hpp"

namespace syncline::crdt {

class RunningTransaction;

/// Units, and the order in which their clients came: Yjs walks its sets in that order, and what
/// undo makes gets its clocks on the walk.
class UnitSet {
 public:
  /// As add() for each range, but quick for many clients. REQUIRES: a client's ranges are adjacent.
  static UnitSet of(std::vector<IdRange> ranges);

  const IdSet& ids() const { return ids_; }
  const std::vector<ClientId>& clients() const { return clients_; }
  void add(ClientId client, Clock clock, std::uint64_t length);
  void add(const UnitSet& other);
  void remove(ClientId client, Clock clock, std::uint64_t length);

 private:
  IdSet ids_;
  std::vector<ClientId> clients_;
};

/// One step of a stack.
struct StackItem {
  UnitSet insertions;
  UnitSet deletions;
  /// The application's own: kept with the step, for such things as where the cursor was.
  std::map<std::string, Value> meta;
  /// Its moves, if the application notes them. Their copies replace no element.
  std::vector<Move> moves = {};
};

/// A run of units that undo or redo is about to delete.
struct UndoneRun {
  IdRange ids;
  StructKind kind = StructKind::kAny;
  SharedType& parent;
  /// The key whose value it is; absent in a list.
  std::optional<std::string> key;
  /// The type that it is; nullptr for other content.
  SharedType* type = nullptr;
};

struct UndoOptions {
  /// Milliseconds of wall time (JavaScript's Date.now()). REQUIRED: the engine reads no clock. A
  /// change at 0 is never joined by the next.
  std::function<std::int64_t()> now_ms;
  /// Changes less than this apart are one step. 0: each transaction is one.
  std::int64_t capture_timeout_ms = 500;
  /// Transactions of other origins are not captured. The default: those of none.
  std::vector<Origin> tracked_origins = {Origin()};
  /// Absent: captures each tracked transaction.
  std::function<bool(Transaction&)> capture_transaction = nullptr;
  /// What this refuses is not deleted. Absent: everything may be.
  std::function<bool(const UndoneRun&)> delete_filter = nullptr;
  /// An older value of a map key comes back even where somebody else has set a newer one.
  bool ignore_remote_map_changes = false;
  /// Unlike Yjs, leaves one value in each place that a step overwrote. A map's value comes back
  /// also if the overwrite won a race, and a list's does not if another client has replaced its
  /// successor.
  bool keeps_one_value = false;
  /// With `keeps_one_value`: called for each list element that comes back in place of another.
  std::function<void(ID)> on_replacement = nullptr;
  /// If set, it must call the function that takes the step back, and may change the step first.
  /// Both return whether anything has changed.
  std::function<bool(StackItem&, FunctionRef<bool()>)> around_step = nullptr;
  /// A further step drops the oldest one. 0: no limit.
  std::size_t steps_max = 0;
};

enum class UndoStack { kUndo, kRedo };

/// What happened to a step. Valid during the listener's call only.
struct StackEvent {
  StackItem& item;
  /// The stack that it is on, or was popped from.
  UndoStack stack;
  const Origin& origin;
  /// Types that the transaction changed, and all that hold them.
  const std::vector<SharedType*>& changed_types;
};

/// Which stacks were emptied.
struct ClearedEvent {
  bool undo = false;
  bool redo = false;
};

/// Identity. Its transactions are local ones of no origin, with Transaction::undone_by() set.
/// Thread: the document's owner. REQUIRES: the document outlives it.
class UndoManager {
 public:
  /// Captures changes of these types and all that they hold. REQUIRES: at least one; all of one
  /// document.
  UndoManager(std::vector<SharedType*> scope, UndoOptions options);
  /// Captures every change of a document, also such as change nothing: those of no content are
  /// steps, as in Yjs.
  UndoManager(Doc& doc, UndoOptions options);
  ~UndoManager();
  UndoManager(const UndoManager&) = delete;
  UndoManager& operator=(const UndoManager&) = delete;

  /// Takes the last step back; steps that would change nothing (any more) are skipped. Returns the
  /// step; nullopt where nothing changed.
  std::optional<StackItem> undo();
  /// Does again what was last undone.
  std::optional<StackItem> redo();
  bool can_undo() const { return !undo_.empty(); }
  bool can_redo() const { return !redo_.empty(); }
  const std::deque<StackItem>& undo_stack() const { return undo_; }
  const std::deque<StackItem>& redo_stack() const { return redo_; }

  /// The next change begins a new step, however soon it comes.
  void stop_capturing() { last_change_ms_ = 0; }
  void clear(ClearedEvent which = {.undo = true, .redo = true});

  /// Takes over the steps of a manager whose document this one's is a Rollback copy of.
  void take_steps_of(UndoManager& earlier);
  /// Replaces the steps of one stack. REQUIRES: the document keeps what they have deleted.
  void set_steps(UndoStack stack, std::deque<StackItem> steps);

  /// REQUIRES: of the same document.
  void add_to_scope(SharedType& type);

  /// A step was added, grew by a change that came soon, was popped and undone.
  Handle on_item_added(std::function<void(StackEvent&)> listener);
  Handle on_item_updated(std::function<void(StackEvent&)> listener);
  Handle on_item_popped(std::function<void(StackEvent&)> listener);
  Handle on_cleared(std::function<void(const ClearedEvent&)> listener);

 private:
  UndoManager(Engine& engine, UndoOptions options);
  std::optional<StackItem> pop(UndoStack from);
  /// Takes one step back. False: nothing changed.
  bool take_back(RunningTransaction& transaction, const StackItem& item);
  /// Brings back the list elements that `step` replaced, each right behind its successor. Returns
  /// the deletions of `step` without the elements whose successors other clients deleted.
  UnitSet restore_replaced(RunningTransaction& transaction, const StackItem& step);
  void capture(RunningTransaction& transaction);
  void keep(RunningTransaction& transaction, const UnitSet& deletions, bool kept);
  bool wants(RunningTransaction& transaction) const;
  bool in_scope(const SharedType* type) const;
  bool deletion_allowed(std::uint32_t item) const;
  /// Whether a step of either stack deleted the unit.
  bool deleted_by_a_step(ID id) const;
  std::vector<SharedType*> changed_types(const RunningTransaction& transaction) const;

  Engine& engine_;
  UndoOptions options_;
  std::vector<SharedType*> scope_;
  bool whole_doc_ = false;
  std::deque<StackItem> undo_;
  std::deque<StackItem> redo_;
  bool undoing_ = false;
  bool redoing_ = false;
  /// The step that was just taken back, until its transaction is through.
  std::optional<StackItem> current_;
  std::vector<SharedType*> current_changes_;
  std::int64_t last_change_ms_ = 0;
  Listeners<StackEvent&> added_;
  Listeners<StackEvent&> updated_;
  Listeners<StackEvent&> popped_;
  Listeners<const ClearedEvent&> cleared_;
  Handle capturing_;
};

/// Leads from copies to the deleted units that they stand for.
class CopySources {
 public:
  void add(const Restoration& one) { copies_.insert_or_assign(one.copy, one); }
  /// Returns `id` itself if it is no copy.
  ID of(ID id) const;

 private:
  std::map<ID, Restoration> copies_;
};

/// Puts copies of what is deleted where it was, on top of what others have put there since, with
/// empty copies of the types that held it. Returns the units that are copies of these. REQUIRES: a
/// document that keeps what is deleted (DocOptions::gc is off). `sources`, if given, gets all
/// copies, also those of the types.
IdSet bring_back(Doc& doc, const IdSet& deleted, CopySources* sources = nullptr);

}  // namespace syncline::crdt

// LiveObject: what all handles to one data object share: the document, its observers, and the hooks
// of the syncer that keeps it in step with the others. It knows nothing of networks.
//
// Local changes come in through handles (Node, LiveText), which know the value before and after, so
// each makes its own change record. Remote ones come as updates, whose net change is told by the
// document's deep events. Either way observers are called when the transaction is over.
#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <limits>
#include <list>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/executor.hpp"
#include "base/function_ref.hpp"
#include "content/move_log.hpp"
#include "content/path_reader.hpp"
#include "content/tree.hpp"
#include "crdt/doc.hpp"
#include "object/anchor.hpp"
#include "object/authors.hpp"
#include "object/copies.hpp"
#include "object/delivery.hpp"
#include "object/orders.hpp"
#include "object/positions.hpp"
#include "object/resume/keyed_records.hpp"
#include "object/roots.hpp"
#include "object/schema_guard.hpp"
#include "syncline/changes.hpp"

namespace syncline::crdt {
struct Succession;
}  // namespace syncline::crdt

namespace syncline::object {

/// What runs DataObject::update. The public Syncer defines it.
class Updater;

/// One author's update out of a remote batch. `by` is empty where nobody can tell.
struct RemotePart {
  std::string by = {};
  ByteView update = {};
};

/// What a LiveObject asks of and tells to its syncer. Thread: under the object's executor.
class LiveObjectEvents {
 public:
  virtual ~LiveObjectEvents() = default;
  /// Before the first change of a local transaction: an error is thrown at the line that tried it,
  /// and nothing changed.
  virtual Result<void> may_write() = 0;
  /// Whether an earlier run could only read, and the hub has not answered since. It blocks nothing.
  virtual bool was_read_only() const { return false; }
  /// Whether may_edit has something to say: asked at every change, so it costs nothing where not.
  virtual bool judges_places() const { return false; }
  /// Before each change, where it is made: an error is thrown at the line that tried it, and
  /// nothing of that change was made. `since`: the first unit that the open transaction made.
  virtual Result<void> may_edit(const content::TreeTouch& touch, crdt::ID since) {
    (void)touch;
    (void)since;
    return {};
  }
  /// Whether the rules may deny some edit, here or at the hub.
  virtual bool may_deny_edits() const { return false; }
  /// Whether the copy lacks parts of its object, and whether some may be in an existing `member`.
  virtual bool is_partial_copy() const { return false; }
  virtual bool may_lack_part_of(const content::TreeTouch& /*member*/) const { return false; }
  virtual content::TypedForms typed_forms() const { return content::TypedForms::kKinds; }
  virtual bool has_strict_lists() const { return false; }
  /// The longest string, or bytes, that can be sent: a single value goes in one message.
  virtual std::size_t value_bytes_max() const { return std::numeric_limits<std::size_t>::max(); }
  /// After a local transaction that changed something, before observers hear of it: its v1 update,
  /// to be queued and sent. LiveObject::tentative() has its marks.
  virtual void on_local_update(SharedBytes update) = 0;
  /// Local updates handed out and not yet acknowledged.
  virtual std::size_t unacknowledged() const = 0;
  virtual std::string owner() const = 0;
  /// What others wrote does not keep to the schema. It stands: the room decides.
  virtual void on_violation(const Error& error) { (void)error; }
};

/// Identity; held by shared_ptr from handles and from its syncer. Thread: its executor; every
/// function but the constructor and set_events enters it.
class LiveObject : public std::enable_shared_from_this<LiveObject> {
 public:
  /// `url`: empty for an object of this process alone, which anybody here may write. `identity`:
  /// who writes here (`by` of local changes), empty for nobody in particular. `executor` and
  /// `events` may be null. Throws kSchema for a document that uses the root "data" as something
  /// else than a map.
  LiveObject(std::string url, std::string identity, std::unique_ptr<crdt::Doc> doc,
             Executor* executor, LiveObjectEvents* events);
  ~LiveObject();

  /// Stays readable while the object lives, also after rename().
  const std::string& url() const { return *url_.load(std::memory_order_acquire); }
  /// The object has another URL from here on.
  void rename(std::string url);
  /// Return a root's name as a string that lives as long as this.
  const std::string* data_root() const { return &data_root_; }
  const std::string* root_name(std::string name);
  /// For reading and encoding. Local changes go through the functions below: those made here
  /// directly are neither sent nor reported.
  crdt::Doc& doc() { return *doc_; }
  /// Names who writes here: this copy alone, and until the next replace(). What is written under it
  /// and refused can be made anew later without undoing what came after the refusal.
  std::string writer() const;
  /// With nullptr the syncer lets go of the object for good: reads go on, under the executor's
  /// lock, and writes are refused with kUnavailable.
  void set_events(LiveObjectEvents* events);
  /// May be null. Needs the executor's lock.
  const LiveObjectEvents* events() const { return events_; }
  /// Ends the copy unless it has ended, and lets go of its events and callbacks. It still reports
  /// why, and its owner. REQUIRES: no callback of it is running.
  void retire(const Error& why);
  /// Ends the copy for the program, while the syncer still sends its changes. No observer is called
  /// again.
  void abandon();

  /// Applies a remote batch; observers hear of it once, as its net change, with the last author of
  /// each change. On error (kMalformed) what came before the bad part stands. True in the result:
  /// something is still pending (a gap). It also deletes the `tentative` elements
  /// whose rivals arrive, with a local update. REQUIRES: !in_transaction().
  Result<bool> apply_remote(std::span<const RemotePart> parts, const crdt::IdSet& tentative = {});

  /// Puts another document in place (a rebuild, a new incarnation). Observers get the difference
  /// between the trees as records with `cause`. Handles go on working: they are paths,
  /// and anchors move to the IDs that `translate` gives. Without a `succession`, undo histories
  /// are cleared. REQUIRES: !in_transaction().
  void replace(std::unique_ptr<crdt::Doc> doc, const std::string& cause,
               const IdTranslation& translate = {}, const crdt::Succession* succession = nullptr);
  /// The same, where lost edits are made again afterwards. An anchor counts as removed only if its
  /// element is not back when the handle ends.
  Handle replace_and_remake(std::unique_ptr<crdt::Doc> doc, const std::string& cause,
                            const IdTranslation& translate = {},
                            const crdt::Succession* succession = nullptr);

  /// What the object has to look like from here on; what it looks like now counts as right. A local
  /// transaction that breaks it throws kSchema, and nothing of it stands; what others do is
  /// reported (on_violation). nullopt: anything is right. REQUIRES: !in_transaction().
  void set_schema(std::optional<schema::Schema> schema);
  /// Makes schema() return `source`, and checks nothing.
  void set_unchecked_schema(Value source);
  /// As it was given; null where there is none.
  Value schema() const;

  /// Registers for change records of a place (Node::observe).
  Handle observe(Observation observation);
  /// DataObject::on_observer_error.
  Handle on_observer_error(std::function<void(std::exception_ptr)> listener);

  /// Calls `listener` when another document has been put in place. The old one still exists.
  /// The succession is null if undo cannot go on.
  Handle on_replaced(std::function<void(const crdt::Succession*)> listener) {
    return replacements_.add(std::move(listener));
  }

  /// True while a transaction that is being rolled back ends, and while on_replaced() reports that.
  bool is_rolling_back() const { return is_rolling_back_; }
  /// Whether the local transaction that is ending will be discarded, also for a schema violation.
  bool discards_transaction() const {
    return is_rolling_back_ || (guard_ != nullptr && guard_->is_violated());
  }
  /// Calls `listener` after each local transaction and replacement, once the observers have run.
  Handle on_settled(std::function<void()> listener) { return settlings_.add(std::move(listener)); }
  /// Returns a handle that ends `inner` under the executor's lock.
  Handle entering(Handle inner) const;

  /// Records why the copy no longer syncs and calls the listeners, the first time only.
  void end(const Error& why);
  std::optional<Error> ended() const;
  /// DataObject::on_end.
  Handle on_end(std::function<void(const Error&)> listener);

  /// Enters the executor, if there is one.
  Executor::Guard enter() const { return Executor::Guard(lock_); }
  /// The same, but cheaper. REQUIRES: this outlives the guard.
  Executor::Guard enter_briefly() const {
    return Executor::Guard({std::shared_ptr<void>(), lock_.get()});
  }
  /// Whether a body given to transact is running.
  bool in_transaction() const { return phase_ == Phase::kLocal; }

  /// DataObject::transact.
  void transact(FunctionRef<void()> body);
  /// Makes the writes of one library call one update. Only a rejected write undoes them.
  void group_writes(FunctionRef<void()> body);
  /// The two ends of an outermost transact(), for a language binding whose body is no
  /// C++ function. With a `failure`, the end rolls back and throws that. REQUIRES: one thread holds
  /// a handle and enter() from the beginning to the end; !in_transaction() at the beginning.
  void begin_attempt();
  void end_attempt(std::exception_ptr failure);
  /// One change, or one of those of the transaction that is open. Throws what may_write and `edit`
  /// return.
  void write(FunctionRef<Result<void>(content::Tree&)> edit) {
    write(kDataRoot, crdt::TypeKind::kMap, edit);
  }
  /// The same in any root. `fallback` is as for open_root. `at`, if known, is the only path that
  /// `edit` writes to.
  void write(std::string_view root, crdt::TypeKind fallback,
             FunctionRef<Result<void>(content::Tree&)> edit, const Path* at = nullptr);
  /// Writes `value` at `path`, where `target` is now. `holder`: the variable that has it, if it may
  /// be an edited copy(). REQUIRES: called by the `edit` of write().
  Result<void> assign(content::Tree& tree, const detail::Target& target, const Path& path,
                      const Value& value, content::AssignOptions options, const void* holder);
  /// Returns the value at `path`, if any, and remembers it as the baseline of the next such write.
  std::optional<Value> copy(const detail::Target& target, const Path& path, const void* holder);
  /// The marks of the local transaction that is open or is being handed to on_local_update.
  crdt::Tentative& tentative() { return log_.tentative; }
  using NewCollection = content::NewCollection;
  /// The maps of collections that it has made, and among peers its empty texts and XML fragments.
  std::vector<NewCollection>& new_collections() { return log_.new_collections; }
  std::vector<crdt::ID>& shared_records() { return log_.shared_records; }
  /// As content::Writer::first_use().
  Handle first_use() { return content::Writer(&log_).first_use(); }
  /// Has the moves of that transaction.
  content::MoveLog& move_log() { return moves_; }
  /// Exempts the open transaction from strict lists, since it only repeats earlier edits.
  void allow_reordering() { log_.has_strict_lists = false; }
  /// Runs `body`, which makes one transaction on doc() itself, as a local change. Rules by path are
  /// left to the room. Throws as write does, and kConflict "inside" in a transaction.
  void write_directly(FunctionRef<void()> body);
  /// Whether `value` can be sent. kTooLarge.
  Result<void> check_size(const content::Tree& tree, const Path& path, const Value& value) const;
  /// Whether `value` can be put at `path`, whatever rules and schema say. Errors as Tree::set, and
  /// kTooLarge.
  Result<void> check_value(std::string_view root, const Path& path, const Value& value) const;
  /// Looks at the tree of a root.
  template <typename Look>
  auto read(std::string_view root, const Look& look,
            crdt::TypeKind fallback = crdt::TypeKind::kUntyped) const {
    const Executor::Guard guard = enter();
    if (events_ != nullptr) copies_.note_read();
    const content::Tree tree(root_named(root, fallback));
    return look(tree);
  }
  template <typename Look>
  auto read(const Look& look) const {
    return read(kDataRoot, look);
  }

  // These need the executor's lock.
  /// Finds what is at a path, faster than read() does.
  content::PathReader::Sighting look(const std::string& root, const Path& path) const {
    copies_.note_read();
    return reader_.find(&root == &data_root_ ? *root_ : open_root(*doc_, root), path);
  }
  Value take(content::PathReader::Sighting sighting) const { return reader_.take(sighting); }
  Anchors& anchors() { return anchors_; }
  Copies& copies() { return copies_; }
  ResumeMemory& resume_memory() { return resume_memory_; }
  Orders& orders() { return orders_; }
  PositionRuns& position_runs() { return position_runs_; }

  /// Empty for a local object.
  std::weak_ptr<Updater>& updater() { return updater_; }

  bool may_write() const;
  std::string owner() const;
  std::size_t unacknowledged() const;

 private:
  enum class Phase { kIdle, kLocal, kRemote };

  crdt::SharedType& root_named(std::string_view name, crdt::TypeKind fallback) const {
    return name == kDataRoot ? *root_ : open_root(*doc_, name, fallback);
  }
  std::unique_ptr<crdt::Doc> adopt(std::unique_ptr<crdt::Doc> doc,
                                   const crdt::Succession* succession);
  /// `runs_program`: whether `body` calls a function of the program.
  template <typename Body>
  void change(const Body& body, bool runs_program = true);
  /// Runs `body` as a transaction that can be rolled back. `is_strict`: by any exception.
  void attempt(FunctionRef<void()> body, bool is_strict);
  void begin_change();
  /// Makes anchors and observers follow the moves that the last write has completed.
  void follow_moves();
  /// Sends and reports the local transaction that has ended, or discards it. Rethrows `thrown`.
  void end_change(std::exception_ptr thrown);
  Result<void> ask_to_write() const;
  std::optional<Error> undo_violation();
  /// Discards the local transaction that has just ended. `before` is the document without it.
  void roll_back(std::unique_ptr<crdt::Doc> before);
  /// Returns the old document.
  std::unique_ptr<crdt::Doc> exchange(std::unique_ptr<crdt::Doc> doc, const std::string& cause,
                                      const IdTranslation& translate,
                                      const crdt::Succession* succession);
  void deliver();
  void report_violation(std::span<const RemotePart> parts);
  void listen();
  /// Makes records from the events of all observed roots, until the handles are destroyed.
  std::vector<Handle> record_events();
  void sign(std::span<Change> made) const;
  void remember(std::span<const RemotePart> waiting, bool unknown_yet);

  const std::shared_ptr<Executor::Lock> lock_;
  /// Held while the other members are destroyed, since handles may end on other threads meanwhile.
  Executor::Guard destroying_;
  /// Every URL it had, oldest first: references to them were given out.
  std::list<std::string> urls_;
  std::atomic<const std::string*> url_;
  const std::string identity_;
  const std::string data_root_ = kDataRoot;
  std::set<std::string> other_roots_;
  LiveObjectEvents* events_;
  /// What `events_` points to after retire().
  std::unique_ptr<LiveObjectEvents> retired_;

  std::weak_ptr<Updater> updater_;

  std::unique_ptr<crdt::Doc> doc_;
  /// How often replace() was called.
  std::size_t replaced_ = 0;
  crdt::SharedType* root_ = nullptr;
  /// Of objects with a schema.
  std::unique_ptr<SchemaGuard> guard_;
  Value unchecked_schema_;
  Delivery delivery_;
  Phase phase_ = Phase::kIdle;
  /// may_write() allowed the transaction that is open.
  bool allowed_ = false;
  /// The first unit that it makes.
  crdt::ID since_;
  SharedBytes made_;
  content::WriteLog log_;
  content::MoveLog moves_;
  mutable Copies copies_{log_};
  /// Of the batch that is applied, and of earlier ones that wait.
  Authors authors_;
  /// Set where one author made all of the batch.
  const std::string* only_author_ = nullptr;
  Handle updates_;
  mutable content::PathReader reader_;
  Anchors anchors_;
  ResumeMemory resume_memory_;
  Orders orders_;
  PositionRuns position_runs_;
  bool has_warned_of_doubling_ = false;
  /// Of the open transaction, if it can be rolled back.
  struct Attempt;
  std::unique_ptr<Attempt> attempt_;
  /// The document from before the open transaction, once that has failed.
  std::unique_ptr<crdt::Doc> restored_;
  bool is_rolling_back_ = false;
  bool is_abandoned_ = false;
  crdt::Listeners<const crdt::Succession*> replacements_;
  crdt::Listeners<> settlings_;
  std::optional<Error> ended_;
  crdt::Listeners<const Error&> endings_;
};

}  // namespace syncline::object

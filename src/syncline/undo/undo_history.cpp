// UndoHistory: the engine's undo manager on whichever document a data object has.
#include "syncline/undo_history.hpp"

#include <optional>
#include <utility>

#include "base/callbacks.hpp"
#include "base/log.hpp"
#include "crdt/inspect.hpp"
#include "crdt/undo_manager.hpp"
#include "encoding/utf16.hpp"
#include "object/located.hpp"
#include "syncline/undo/carried_steps.hpp"
#include "syncline/undo/collection_maps.hpp"
#include "syncline/undo/moved_in.hpp"
#include "syncline/undo/moves_back.hpp"
#include "syncline/undo/shared_records.hpp"

namespace syncline {

/// Thread: the object's executor, which the constructor and destructor enter.
class UndoHistory::Impl : public std::enable_shared_from_this<Impl> {
  /// Held while the other members are destroyed, since handles may end on other threads meanwhile.
  Executor::Guard destroying_;

 public:
  Impl(const Node& node, bool all_roots, UndoHistoryOptions options)
      : live(node.object().live()), node_(node.pin()), all_roots_(all_roots), options_(options) {
    const Executor::Guard guard = live->enter();
    if (!all_roots && is_plain_string())
      object::write_at(node_.target_, crdt::TypeKind::kUntyped,
                       [](content::Tree& tree, const Path& path) { return tree.make_text(path); });
    start(nullptr).or_throw();
    // If the new document lacks the scope, nothing is recorded until the next one has it.
    replaced_ =
        live->on_replaced([this](const crdt::Succession* succession) { (void)start(succession); });
    settled_ = live->on_settled([this] { report_change(); });
  }
  ~Impl() {
    destroying_ = live->enter();
    replaced_.reset();
    settled_.reset();
    // This lets the document collect the deleted content that the steps kept.
    if (manager && !live->ended()) manager->clear();
    stop();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  bool take_step(std::optional<crdt::StackItem> (crdt::UndoManager::*step)()) {
    bool changed = false;
    live->write_directly([&] {
      if (!manager) return;
      // Steps that would change nothing are dropped, too.
      const auto depths = [&] {
        return std::pair(manager->undo_stack().size(), manager->redo_stack().size());
      };
      const auto before = depths();
      changed = ((*manager).*step)().has_value();
      has_changed_ = has_changed_ || depths() != before;
    });
    return changed;
  }

  void report_change() {
    if (!std::exchange(has_changed_, false)) return;
    const auto self = weak_from_this().lock();  // A callback may destroy the history.
    changes.each([](const auto& listener) { call_contained(listener); });
  }

  const std::shared_ptr<object::LiveObject> live;
  std::unique_ptr<crdt::UndoManager> manager;
  crdt::Listeners<> changes;

 private:
  static std::int64_t now_ms() {
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  }
  bool is_plain_string() const {
    const Value* const plain = object::Located(node_.target_).look().plain;
    return plain != nullptr && plain->is_string();
  }
  static bool is_local_change(const crdt::Transaction& transaction) {
    return transaction.local() &&
           (!transaction.deletes().empty() || transaction.before() != transaction.after());
  }

  void stop() {
    added_.reset();
    grown_.reset();
    cleared_.reset();
    manager.reset();
  }

  Result<void> start(const crdt::Succession* succession) {
    const std::unique_ptr<crdt::UndoManager> earlier = std::move(manager);
    stop();
    if (!earlier || succession == nullptr) {
      created_empty_ = {};
      collection_maps_ = {};
      shared_records_ = {};
      moved_in_ = {};
    }
    if (earlier && !live->is_rolling_back())
      has_changed_ = has_changed_ || earlier->can_undo() || earlier->can_redo();
    crdt::UndoOptions options{
        .now_ms = now_ms,
        .capture_timeout_ms = options_.capture_timeout.count(),
        .capture_transaction =
            [this](crdt::Transaction& transaction) {
              if (!is_local_change(transaction) || live->discards_transaction()) return false;
              if (!all_roots_ && transaction.undone_by() == nullptr)
                moved_in_.note(transaction, *scope_);
              return true;
            },
        .delete_filter = [this](const crdt::UndoneRun& run) { return may_delete(run); },
        .keeps_one_value = true,
        .on_replacement =
            [this](crdt::ID made) { live->tentative().units.add(made.client, made.clock, 1); },
        .around_step =
            [this](crdt::StackItem& step, FunctionRef<bool()> take_back) {
              leave_out_forgotten(step);
              shared_records_.spare(live->doc(), step);
              moved_in_.spare(live->doc(), step);
              collection_maps_.give_way(live->doc(), step);
              const bool changed = step.moves.empty() ? take_back() : move_back(step, take_back);
              note_restorations(step);
              return changed;
            },
        .steps_max = options_.steps_max};
    if (all_roots_) {
      manager = std::make_unique<crdt::UndoManager>(live->doc(), std::move(options));
    } else {
      const content::Tree tree(object::open_root(live->doc(), node_.root()));
      SYNCLINE_TRY_ASSIGN(found, tree.require(node_.current_path().value_or(node_.path())));
      if (found.type() == nullptr)
        return content::wrong_kind(found.path, found.element, "a map, list, live text or XML");
      scope_ = found.type();
      manager = std::make_unique<crdt::UndoManager>(std::vector{scope_}, std::move(options));
    }
    if (earlier && succession != nullptr) carry_over(*earlier, *succession);
    added_ = manager->on_item_added([this](crdt::StackEvent& event) {
      has_changed_ = true;
      note_marks(event.item);
    });
    cleared_ = manager->on_cleared([this](const crdt::ClearedEvent&) { has_changed_ = true; });
    grown_ = manager->on_item_updated([this](crdt::StackEvent& event) { note_marks(event.item); });
    return {};
  }

  void carry_over(crdt::UndoManager& earlier, const crdt::Succession& succession) {
    if (live->is_rolling_back()) return manager->take_steps_of(earlier);
    crdt::carry_kept_content(succession);
    manager->set_steps(crdt::UndoStack::kUndo, carried_steps(earlier.undo_stack(), succession));
    manager->set_steps(crdt::UndoStack::kRedo, carried_steps(earlier.redo_stack(), succession));
    collection_maps_.carry_over(succession);
    shared_records_.carry_over(succession);
    moved_in_.carry_over(succession);
    const crdt::IdSet containers = std::exchange(created_empty_, {});
    for (const auto& [client, ranges] : containers.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        for (const auto& run : succession.own_runs_in({client, range.clock, range.length}))
          created_empty_.add(run.to.client, run.to.clock, run.length);
  }

  /// See crdt::forget_deleted().
  void leave_out_forgotten(crdt::StackItem& step) const {
    const crdt::IdSet deleted = step.deletions.ids();
    crdt::all_parts(live->doc(), deleted, [&](const crdt::UnitView* unit, const auto& part) {
      if (unit != nullptr && unit->kind == crdt::StructKind::kDeleted && !unit->key &&
          !step.insertions.ids().intersects(part))
        step.deletions.remove(part.client, part.clock, part.length);
      return true;
    });
  }

  void note_restorations(const crdt::StackItem& step) {
    for (const crdt::Restoration& one : crdt::new_restorations(live->doc(), step.deletions.ids())) {
      live->tentative().restored.push_back(one);
      shared_records_.note(one);
      if (live->url().starts_with("peer://") &&
          crdt::live_type_at(live->doc(), one.copy) != nullptr && !std::exchange(has_warned_, true))
        log::warning(
            "object",
            live->url() +
                ": undo has restored a copy of a removed value, without other peers' concurrent "
                "edits: mark shared records as archived instead of removing them");
    }
  }

  bool move_back(crdt::StackItem& step, FunctionRef<bool()> take_back) {
    moves_back_.emplace(live->doc(), step);
    const bool changed = take_back();
    for (const crdt::Move& move : moves_back_->finish()) live->move_log().note_move(move);
    moves_back_.reset();
    return changed;
  }

  /// Notes the moves of a step, and the containers that it made on its way. Other clients write
  /// into those, so they outlast it.
  void note_marks(crdt::StackItem& step) {
    crdt::Doc& doc = live->doc();
    for (const content::MoveLog::Entry& entry : live->move_log().finish(doc))
      step.moves.push_back(entry.move);
    shared_records_.note(live->shared_records(), step);
    collection_maps_.leave_out(doc, live->new_collections(), step);
    const crdt::Tentative& marks = live->tentative();
    for (const auto& [text, first, string] : marks.conversions) {
      const crdt::ID replaced = crdt::origins_at(doc, text).origin.value();
      step.deletions.remove(replaced.client, replaced.clock, 1);
      step.insertions.remove(text.client, text.clock, 1);
      step.insertions.remove(first.client, first.clock, encoding::utf16_length(string));
    }
    crdt::all_parts(doc, marks.units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      const bool is_member = unit != nullptr && unit->kind == crdt::StructKind::kType && unit->key;
      const crdt::ID next{part.client, part.clock + 1};
      if (is_member &&
          !(marks.units.contains(next) && crdt::unit_at(doc, next)->parent.holder == unit->id))
        created_empty_.add(part.client, part.clock, 1);
      return true;
    });
  }

  /// The step's own content in a container is deleted before the container.
  bool may_delete(const crdt::UndoneRun& run) const {
    if (moves_back_ && moves_back_->spares(run)) return false;
    if (run.type == nullptr || !created_empty_.contains(run.type->id())) return true;
    return crdt::Array(*run.type).size() + crdt::Map(*run.type).size() == 0;
  }

  const Node node_;
  const bool all_roots_;
  const UndoHistoryOptions options_;
  crdt::IdSet created_empty_;
  CollectionMaps collection_maps_;
  SharedRecords shared_records_;
  /// Unless `all_roots_`: the type that `manager` covers.
  crdt::SharedType* scope_ = nullptr;
  MovedIn moved_in_;
  /// Set while a step with moves is undone.
  std::optional<MovesBack> moves_back_;
  Handle replaced_;
  Handle added_;
  Handle grown_;
  Handle cleared_;
  Handle settled_;
  /// Since report_change() last ran.
  bool has_changed_ = false;
  bool has_warned_ = false;
};

// Under the lock, since another thread may call an Impl's listeners before make_shared has
// returned.
UndoHistory::UndoHistory(const DataObject& object, UndoHistoryOptions options) {
  const Node top = object.at("");
  object.read([&] { impl_ = std::make_shared<Impl>(top, true, options); });
}

UndoHistory::UndoHistory(const Node& scope, UndoHistoryOptions options) {
  scope.object().read([&] { impl_ = std::make_shared<Impl>(scope, false, options); });
}

bool UndoHistory::undo() const { return impl_->take_step(&crdt::UndoManager::undo); }
bool UndoHistory::redo() const { return impl_->take_step(&crdt::UndoManager::redo); }

bool UndoHistory::can_undo() const {
  const Executor::Guard guard = impl_->live->enter();
  return impl_->manager && impl_->manager->can_undo();
}

bool UndoHistory::can_redo() const {
  const Executor::Guard guard = impl_->live->enter();
  return impl_->manager && impl_->manager->can_redo();
}

void UndoHistory::end_step() const {
  const Executor::Guard guard = impl_->live->enter();
  if (impl_->manager) impl_->manager->stop_capturing();
}

void UndoHistory::clear() const {
  const Executor::Guard guard = impl_->live->enter();
  if (impl_->manager) impl_->manager->clear();
  if (!impl_->live->in_transaction()) impl_->report_change();
}

Handle UndoHistory::on_change(Callback<void()> callback) const {
  const Executor::Guard guard = impl_->live->enter();
  return impl_->live->entering(impl_->changes.add(std::move(callback)));
}

}  // namespace syncline

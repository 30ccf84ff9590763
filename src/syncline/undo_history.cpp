// UndoHistory: the engine's undo manager on whichever document a data object has.
#include "syncline/undo_history.hpp"

#include <optional>
#include <utility>

#include "crdt/undo_manager.hpp"
#include "object/live_object.hpp"

namespace syncline {

/// Thread: the object's executor, which the constructor and destructor enter.
class UndoHistory::Impl {
 public:
  Impl(const Node& node, bool all_roots, UndoHistoryOptions options)
      : live(node.object().live()), node_(node), all_roots_(all_roots), options_(options) {
    const Executor::Guard guard = live->enter();
    start().or_throw();
    // If the new document lacks the scope, nothing is recorded until the next one has it.
    replaced_ = live->on_replaced([this] { (void)start(); });
  }
  ~Impl() {
    const Executor::Guard guard = live->enter();
    replaced_.reset();
    // This lets the document collect the deleted content that the steps kept.
    if (manager && !live->ended()) manager->clear();
    manager.reset();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  bool take_step(std::optional<crdt::StackItem> (crdt::UndoManager::*step)()) {
    bool changed = false;
    live->write_directly([&] { changed = manager && ((*manager).*step)().has_value(); });
    return changed;
  }

  const std::shared_ptr<object::LiveObject> live;
  std::optional<crdt::UndoManager> manager;

 private:
  static std::int64_t now_ms() {
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  }
  static bool is_local_change(const crdt::Transaction& transaction) {
    return transaction.local() &&
           (!transaction.deletes().empty() || transaction.before() != transaction.after());
  }

  Result<void> start() {
    manager.reset();
    crdt::UndoOptions options{.now_ms = now_ms,
                              .capture_timeout_ms = options_.capture_timeout.count(),
                              .capture_transaction = is_local_change};
    if (all_roots_) {
      manager.emplace(live->doc(), std::move(options));
      return {};
    }
    const content::Tree tree(object::open_root(live->doc(), node_.root()));
    SYNCLINE_TRY_ASSIGN(found, tree.require(node_.path()));
    if (found.type() == nullptr)
      return content::wrong_kind(found.path, found.element, "a map, list, live text or XML");
    manager.emplace(std::vector{found.type()}, std::move(options));
    return {};
  }

  const Node node_;
  const bool all_roots_;
  const UndoHistoryOptions options_;
  Handle replaced_;
};

UndoHistory::UndoHistory(const DataObject& object, UndoHistoryOptions options)
    : impl_(std::make_shared<Impl>(object.at(""), true, options)) {}

UndoHistory::UndoHistory(const Node& scope, UndoHistoryOptions options)
    : impl_(std::make_shared<Impl>(scope, false, options)) {}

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
}

}  // namespace syncline

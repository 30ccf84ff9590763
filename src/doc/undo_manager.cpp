// UndoManager: the engine's, with the system's clock and a lifetime of its own.
#include "crdt/undo_manager.hpp"

#include "doc/access.hpp"

namespace syncline::doc {

using internal::Access;

struct UndoManager::Impl {
  /// Empty once the document is destroyed.
  std::optional<crdt::UndoManager> manager;
  crdt::Doc* doc = nullptr;
  Handle closing;

  ~Impl() {
    // This lets the document collect the deleted content that the steps kept.
    if (manager) manager->clear();
  }
  static crdt::UndoManager& of(const std::unique_ptr<Impl>& impl) {
    if (impl == nullptr || !impl->manager)
      internal::throw_gone("the undo manager was moved from, or its document was destroyed");
    return *impl->manager;
  }
};

UndoManager::UndoManager(const std::vector<SharedType>& scope, UndoOptions options)
    : impl_(std::make_unique<Impl>()) {
  std::vector<crdt::SharedType*> types;
  for (const SharedType& type : scope) {
    types.push_back(&Access::get(type));
    if (&types.back()->doc() != &types.front()->doc())
      throw Error(Code::kMalformed, "the types of an undo manager must belong to one document");
  }
  if (types.empty()) throw Error(Code::kMalformed, "an undo manager needs at least one type");
  const auto now_ms = [] {
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  };
  impl_->doc = &types.front()->doc();
  impl_->manager.emplace(std::move(types),
                         crdt::UndoOptions{.now_ms = now_ms,
                                           .capture_timeout_ms = options.capture_timeout.count(),
                                           .tracked_origins = std::move(options.origins),
                                           .capture_transaction = &crdt::Transaction::local});
  impl_->closing =
      Access::state(scope.front()).closing.add([impl = impl_.get()] { impl->manager.reset(); });
}

UndoManager::UndoManager(const SharedType& scope, UndoOptions options)
    : UndoManager(std::vector<SharedType>(1, scope), std::move(options)) {}

UndoManager::~UndoManager() = default;
UndoManager::UndoManager(UndoManager&& other) noexcept = default;
UndoManager& UndoManager::operator=(UndoManager&& other) noexcept = default;

bool UndoManager::undo() {
  crdt::UndoManager& manager = Impl::of(impl_);
  internal::require_no_transaction(*impl_->doc, "undo");
  return manager.undo().has_value();
}

bool UndoManager::redo() {
  crdt::UndoManager& manager = Impl::of(impl_);
  internal::require_no_transaction(*impl_->doc, "redo");
  return manager.redo().has_value();
}

bool UndoManager::can_undo() const { return Impl::of(impl_).can_undo(); }
bool UndoManager::can_redo() const { return Impl::of(impl_).can_redo(); }
void UndoManager::end_step() { Impl::of(impl_).stop_capturing(); }
void UndoManager::clear() { Impl::of(impl_).clear(); }

}  // namespace syncline::doc

// Ties callbacks to the lifetime of their owner.
#pragma once

#include <memory>
#include <utility>

namespace syncline {

/// Thread: bind() on any; the callbacks, cancel() and the destructor on one executor.
class CallbackScope {
 public:
  /// Returns a callback that calls `callback` unless the scope was cancelled or destroyed.
  template <typename Callback>
  auto bind(Callback callback) const {
    return [alive = watch(), callback = std::move(callback)](auto&&... arguments) mutable {
      if (!alive.expired()) callback(std::forward<decltype(arguments)>(arguments)...);
    };
  }
  /// Expires together with the callbacks that are bound now.
  std::weak_ptr<const void> watch() const { return alive_; }
  /// Cancels the callbacks that were bound so far.
  void cancel() { alive_ = std::make_shared<bool>(); }
  /// Cancels those too that are bound later.
  void close() { alive_.reset(); }
  bool is_closed() const { return !alive_; }

 private:
  std::shared_ptr<const void> alive_ = std::make_shared<bool>();
};

}  // namespace syncline

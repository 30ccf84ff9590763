// Connects a program's token function to the link.
#pragma once

#include "sync/link.hpp"
#include "syncline/runtime.hpp"

namespace syncline {

/// Lets timeouts name a token function that has not answered. Thread: the runtime's executor.
class TokenWait {
 public:
  explicit TokenWait(Runtime& runtime) : runtime_(runtime) {}

  void begin();
  /// Restores the previous cause, so that the log does not repeat it.
  void end() { runtime_.set_offline_cause(down_ ? down_->message() : ""); }
  /// Call it before the runtime learns of the change.
  void on_connection(const Error* down);

 private:
  Runtime& runtime_;
  std::optional<Error> down_;
};

/// Returns a source that calls `async_token`, or else `new_token`, in a task of its own and without
/// the syncer's lock. It is empty if the options have neither.
sync::TokenSource token_source(Runtime& runtime, const SyncerOptions& options,
                               const std::shared_ptr<TokenWait>& wait);

}  // namespace syncline

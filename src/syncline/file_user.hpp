// Finds out who opens a data file, if the options name no identity.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <optional>
#include <string>

#include "syncline/syncer.hpp"

namespace syncline {

namespace sync {
struct StoreOwner;
}  // namespace sync

/// A `new_token` that limits its own wait, so that FileUser needs no thread for it.
struct TimedTokenFunction {
  /// Throws if the token is not there after `timeout`.
  std::function<std::string(std::optional<std::chrono::milliseconds> timeout)> get;

  std::string operator()() const { return get(std::nullopt); }
};

/// Its destructor waits for a token function that was late. Thread: one.
class FileUser {
 public:
  /// Returns the identity that opens a file of `owner`, within 3 s. It is the owner's unless the
  /// token shows otherwise, so that offline starts and expired tokens work. If `options.new_token`
  /// is late, it is replaced by a function that first waits for that call.
  ///
  /// Throws kConflict "other_identity" for the token of a user whom only the hub could name, and
  /// kUnauthenticated if the hub rejects a token that is no JWT. Throws kUnauthenticated
  /// "signed_out" if the token function returns "", or if the file was used with a token and there
  /// is none.
  std::string identify(SyncerOptions& options, const sync::StoreOwner& owner);

 private:
  /// Returns nullopt if the token function fails or is late.
  std::optional<std::string> fetch_token(SyncerOptions& options);

  std::shared_future<std::string> call_;
};

}  // namespace syncline

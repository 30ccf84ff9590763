// Holds: the counted uses of copies, for the calls `hold` and `change`.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sync/copies/copies.hpp"

namespace syncline::sync {

struct Held {
  Object object;
  /// Ends the hold, on the syncer's executor. It may outlive the syncer.
  std::shared_ptr<Handle> handle;
};

/// Identity. Thread: its syncer's executor.
class Holds {
 public:
  /// Both must outlive it.
  Holds(Session& session, Copies& copies) : session_(session), copies_(copies) {}

  /// As Copies::subscribe(), until the handle ends.
  void hold(const std::string& typed, const Value& only, Done<Held> done);
  /// Holds all of each object, and calls back with a result for each. It does not wait for a
  /// connection: without one, an object that has no whole copy fails with kUnavailable.
  void hold_all(std::vector<std::string> typed,
                std::function<void(std::vector<Result<Held>>)> done);

 private:
  Session& session_;
  Copies& copies_;
  Copies::User last_user_ = Copies::kSubscriber;
};

}  // namespace syncline::sync

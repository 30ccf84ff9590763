// The steps of Syncer::change_all(), for a binding that runs the program's function itself.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "syncline/syncer.hpp"

namespace syncline {

/// The outcome for one URL: its error, or else its hold. Copies share that.
struct HeldObject {
  std::string url{};
  std::optional<Error> error{};
  std::shared_ptr<Hold> hold{};
};

struct detail::Holding {
  /// Holds the objects. An object that is named twice has only its first outcome.
  static Pending<std::vector<HeldObject>> begin(Syncer& syncer, std::vector<std::string> urls);
  /// Completes when the edits are saved, if there is a data file, and the lists show them.
  static Pending<Unit> finish(Syncer& syncer);

  // The same under the executor.
  static void begin(Syncer::Impl& impl, std::vector<std::string> urls,
                    std::function<void(std::vector<HeldObject>)> done);
  static void finish(Syncer::Impl& impl, std::function<void(const std::optional<Error>&)> done);
};

}  // namespace syncline

// FileSweep: erases what a crash or a failed write has left of files: interrupted uploads and
// deletions, and the files of deleted objects. It never erases a complete file of an object that
// exists.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"
#include "room/state/head.hpp"

namespace syncline::room {

/// One per hub. Identity. Thread: the executor of its ports.
class FileSweep {
 public:
  explicit FileSweep(Ports ports) : ports_(std::move(ports)) {}

  /// Sweeps in the background, now and kFileSweepPause after each sweep. One in progress starts
  /// over.
  void start();

 private:
  void scan(const std::string& after);
  void visit_next();
  void visit(const Origin& object, const std::vector<std::string>& incomplete,
             const Head& head) const;

  const Ports ports_;
  /// The objects that have files, and the IDs of the incomplete ones.
  std::map<Origin, std::vector<std::string>> objects_;
  Handle pause_;
  CallbackScope scope_;
};

}  // namespace syncline::room

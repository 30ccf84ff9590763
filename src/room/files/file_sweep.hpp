// FileSweep: erases what a crash has left of files: interrupted uploads and deletions, and the
// files of deleted objects. It never erases a complete file of an object that exists.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"
#include "room/state/head.hpp"

namespace syncline::room {

/// One per hub. Identity. Thread: the executor of its ports.
class FileSweep {
 public:
  explicit FileSweep(Ports ports) : ports_(std::move(ports)) {}

  /// Reads the records of all files in the background. A sweep in progress starts over.
  void start();

 private:
  void scan(const std::string& after);
  void visit_next();
  void visit(const Origin& object, bool has_incomplete, const Head& head) const;

  const Ports ports_;
  /// The objects that have files, and whether one of those is incomplete.
  std::map<Origin, bool> objects_;
  CallbackScope scope_;
};

}  // namespace syncline::room

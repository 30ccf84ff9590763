// FileSweep: erases what a crash or a failed write has left of files: interrupted uploads and
// deletions, and the files of deleted objects. It also erases orphans: the empty keys that earlier
// versions left of a deleted file, and a part that a hub stored after it had lost the object. It
// never erases a complete file of an object that exists.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"
#include "stored/head.hpp"

namespace syncline::table {

/// One per hub. Identity. Thread: the executor of its ports.
class FileSweep {
 public:
  explicit FileSweep(room::Ports ports) : ports_(std::move(ports)) {}

  /// Sweeps in the background, now and kFileSweepPause after each sweep. One in progress starts
  /// over.
  void start();

 private:
  void scan(const std::string& after);
  void scan_parts(const std::string& after);
  void visit_next();
  void erase_next_orphan();
  void visit(const stored::Origin& object, const std::vector<std::string>& incomplete,
             const stored::Head& head) const;

  const room::Ports ports_;
  /// The objects that have files, and the IDs of the incomplete ones.
  std::map<stored::Origin, std::vector<std::string>> objects_;
  /// The keys of the records that the scan has found, and of those that were empty or missing.
  std::set<std::string> recorded_;
  std::set<std::string> orphans_;
  Handle pause_;
  CallbackScope scope_;
};

}  // namespace syncline::table

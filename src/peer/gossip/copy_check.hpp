// CopyCheck: asks the neighbours whether they have all that this peer has of an object.
//
// Receipts cannot tell that. They cover only this peer's own changes, and their sender may have
// dropped its copy since.
#pragma once

#include <list>
#include <set>

#include "peer/files/file_catalog.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class CopyCheck {
 public:
  CopyCheck(Context& context, Links& links, const FileCatalog& files);

  /// Calls `done` in a later turn, once one neighbour has stored all entries, and each file here is
  /// also on some neighbour. REQUIRES: a ready object. Error: kUnavailable "not_synced".
  void verify(const Object& object, Done<> done);

 private:
  struct Check {
    const Object& object;
    /// The answer that is awaited; empty once it has come.
    Bytes receipt;
    std::set<FileId> files;
    Done<> done;
    Handle timeout = {};
  };

  void receive(const PublicKey& neighbour, const Message& message);

  Context& context_;
  Links& links_;
  const FileCatalog& files_;
  std::list<Check> checks_;
};

}  // namespace syncline::peer

// PartServer: sends the parts of files that neighbours ask for, as fast as each one reads.
//
// A request for a part that is still being downloaded waits for it, so a file streams through a
// relay.
#pragma once

#include <deque>
#include <map>

#include "peer/files/file_fetcher.hpp"

namespace syncline::peer {

/// Thread: the links' executor.
class PartServer {
 public:
  PartServer(Objects& objects, Links& links, FileCatalog& catalog, FileFetcher& fetcher);

 private:
  struct Queue {
    std::deque<PartName> wanted;
    bool is_loading = false;
    CallbackScope scope;
  };

  void serve(const PublicKey& neighbour);
  void serve_all();
  bool is_stored(const PartName& part) const;

  Objects& objects_;
  Links& links_;
  FileCatalog& catalog_;
  FileFetcher& fetcher_;
  std::map<PublicKey, Queue> queues_;
};

}  // namespace syncline::peer

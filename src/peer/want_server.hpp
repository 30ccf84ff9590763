// WantServer: answers requests for entries by hash, as fast as each neighbour reads.
#pragma once

#include <deque>
#include <map>

#include "peer/links.hpp"

namespace syncline::peer {

/// Thread: the links' executor.
class WantServer {
 public:
  WantServer(Objects& objects, Links& links);

 private:
  struct Queue {
    std::deque<Want> wants;
    std::size_t hashes = 0;
  };

  void enqueue(const PublicKey& neighbour, Want want);
  void serve(const PublicKey& neighbour);
  /// Sends one answer, and removes the hashes that it has dealt with. Returns false if it has to
  /// wait for payloads.
  bool answer(const PublicKey& neighbour, Object& object, std::vector<Hash>& hashes);

  Objects& objects_;
  Links& links_;
  std::map<PublicKey, Queue> queues_;
};

}  // namespace syncline::peer

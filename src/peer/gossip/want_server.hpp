// WantServer: answers requests for entries by hash, as fast as each neighbour reads.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <vector>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// The entries of one message, each with the grants that prove its signer's right.
class Answer {
 public:
  explicit Answer(const Object& object) : object_(object) {}

  /// REQUIRES: the entry has its payload.
  void add(const Entry& entry);
  const std::vector<SharedBytes>& entries() const { return entries_; }
  std::size_t bytes() const { return bytes_; }

 private:
  const Object& object_;
  std::set<Hash> added_;
  std::vector<SharedBytes> entries_;
  std::size_t bytes_ = 0;
};

/// Thread: the links' executor.
class WantServer {
 public:
  WantServer(Objects& objects, Links& links);

 private:
  struct Transfer {
    WantParts want;
    /// Null until its turn. It keeps the entry if a checkpoint prunes that meanwhile.
    SharedBytes bytes = nullptr;
  };
  struct Queue {
    std::deque<Want> wants;
    std::size_t hashes = 0;
    std::deque<Transfer> transfers;
  };

  void enqueue(const PublicKey& neighbour, Want want);
  void enqueue(const PublicKey& neighbour, const WantParts& want);
  void serve(const PublicKey& neighbour);
  // Each of these sends one answer to the first request. They return the object whose payloads they
  // have to wait for, or null.
  Object* serve_want(const PublicKey& neighbour, Queue& queue);
  Object* serve_part(const PublicKey& neighbour, Queue& queue);
  /// Removes the hashes that it has dealt with. Returns false if it has to wait for payloads.
  bool answer(const PublicKey& neighbour, Object& object, std::vector<Hash>& hashes);

  Objects& objects_;
  Links& links_;
  std::map<PublicKey, Queue> queues_;
};

}  // namespace syncline::peer

// What the classes of this folder need of their syncer.
#pragma once

#include <functional>
#include <string>

#include "bus/file_proof.hpp"
#include "sync/closed_copies.hpp"
#include "sync/offline/record_table.hpp"

namespace syncline::sync {

/// All outlive those classes.
struct LocalPorts {
  ReplicaContext& context;
  const ClosedCopies::Replicas& replicas;
  /// Null if copies are only in memory.
  ClosedCopies* closed = nullptr;
  /// The data file, or a storage in memory.
  JournalPorts storage;
  /// Null if files cannot be attached.
  bus::Sha256 sha256 = nullptr;
  bool has_own_host = false;
  /// Calls back when the first attempt to connect has ended, or is late. It may do so at once.
  std::function<void(std::function<void()>)> after_attempt;
  /// Makes the stored copy of an object current, and leaves it closed unless it is open.
  std::function<void(const std::string& url, Finished)> sync_copy;
  /// Ends the program's object with `why`, and leaves its copy and its edits in the data file.
  std::function<void(const std::string& url, const Error& why)> shelve;
  /// A stored request was added, answered or dropped.
  std::function<void()> on_requests_changed;
  std::function<void(const std::string& url, const Error& why)> on_rejected;

  /// Returns null unless the copy is in memory.
  Replica* replica(const std::string& url) const {
    const auto found = replicas.find(url);
    return found == replicas.end() ? nullptr : found->second.get();
  }
  bool is_closed(const std::string& url) const {
    return closed != nullptr && closed->contains(url);
  }
};

}  // namespace syncline::sync

// What the offline work and the lists need of their syncer.
#pragma once

#include "sync/copies/copies.hpp"
#include "sync/offline/record_table.hpp"

namespace syncline::sync {

/// All outlive those classes.
struct LocalPorts {
  ReplicaContext& context;
  Session& session;
  Copies& copies;
  /// The data file, or a storage in memory.
  JournalPorts storage;
  const Options& options;
  StatusWatch& status;
};

}  // namespace syncline::sync

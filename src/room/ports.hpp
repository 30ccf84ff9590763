// Ports: the services and settings that a host gives to its rooms.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include "access/rules.hpp"
#include "base/executor.hpp"
#include "base/workers.hpp"
#include "bus/bus.hpp"
#include "bus/file_proof.hpp"
#include "room/counters.hpp"
#include "room/state/backlog.hpp"
#include "room/tuning.hpp"
#include "storage/storage.hpp"
#include "stored/tenants/tenants.hpp"

namespace syncline::stored {
class EventRecorder;
class HistorySettings;
class MemoryBudget;
}  // namespace syncline::stored

namespace syncline::room {

class Replicator;

/// What rooms are built on. All outlive them.
struct Ports {
  Executor& executor;
  Clock& clock;
  Random& random;
  storage::Storage& storage;
  bus::Bus& bus;
  Counters& counters;
  /// What the hub says for all its objects; null for nothing.
  const access::Policy* policy = nullptr;
  /// Null if no object has a history.
  const stored::HistorySettings* history = nullptr;
  /// What an object may take in memory. Past it what adds to it is refused with 413 "object_full".
  std::size_t object_bytes = kObjectBytesMost;
  /// What one conversion may take in memory. Past it: 413.
  std::uint64_t conversion_bytes = kConversionBytes;
  FileLimits files = {};
  /// Shared, because the storage may call back after the rooms are gone.
  std::shared_ptr<Backlog> backlog = std::make_shared<Backlog>();
  /// Runs long jobs. If null, they run as tasks of the executor.
  Workers* workers = nullptr;
  /// Work on a document or update of at least this size is such a job.
  std::size_t offload_bytes = kOffloadBytes;
  /// Null if no object is replicated.
  Replicator* replicator = nullptr;
  /// Null if there are no webhooks.
  stored::EventRecorder* recorder = nullptr;
  /// Null if memory is not limited.
  stored::MemoryBudget* memory = nullptr;
  /// Null if files cannot be attached.
  bus::Sha256 sha256 = nullptr;
  /// Null if there are no tenants.
  stored::Tenants* tenants = nullptr;

  /// Null if the object belongs to none.
  std::shared_ptr<stored::Tenant> tenant_of(std::string_view url) const {
    return tenants != nullptr ? tenants->of(url) : nullptr;
  }
};

}  // namespace syncline::room

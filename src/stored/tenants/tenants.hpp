// Tenants: finds the Tenant of an object. All threads of a hub share one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stored/tenants/tenant.hpp"
#include "syncline/handle.hpp"

namespace syncline::stored {

/// Identity. Thread: any, if it has a lock.
class Tenants {
 public:
  /// `lock` excludes other threads until its handle ends. It may be null for one thread.
  explicit Tenants(std::function<Handle()> lock = {}) : lock_(std::move(lock)) {}

  /// After a change of the pattern, each loaded object must ask for its tenant again.
  void configure(TenantSettings settings);
  std::shared_ptr<const TenantSettings> settings() const;

  /// Null if the hub has no tenants, or `url` is empty. It must be canonical.
  std::shared_ptr<Tenant> of(std::string_view url);
  std::vector<std::shared_ptr<Tenant>> all() const;
  /// Forgets the tenants that store nothing, and have nothing in memory.
  void sweep();

 private:
  Handle lock() const { return lock_ ? lock_() : Handle(); }

  const std::function<Handle()> lock_;
  std::shared_ptr<const TenantSettings> settings_ = std::make_shared<TenantSettings>();
  std::map<std::string, std::shared_ptr<Tenant>, std::less<>> tenants_;
};

}  // namespace syncline::stored

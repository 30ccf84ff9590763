#include "stored/tenants/tenants.hpp"

namespace syncline::stored {

void Tenants::configure(TenantSettings settings) {
  const Handle locked = lock();
  if (settings.prefix != settings_->prefix) tenants_.clear();
  settings_ = std::make_shared<TenantSettings>(std::move(settings));
  for (const auto& [name, tenant] : tenants_) tenant->set_limits(settings_->limits_of(name));
}

std::shared_ptr<const TenantSettings> Tenants::settings() const {
  const Handle locked = lock();
  return settings_;
}

std::shared_ptr<Tenant> Tenants::of(std::string_view url) {
  const Handle locked = lock();
  const std::string_view name = settings_->name_in(url);
  if (name.empty() || url.empty()) return nullptr;
  if (const auto found = tenants_.find(name); found != tenants_.end()) return found->second;
  const auto tenant = std::make_shared<Tenant>(std::string(name), *settings_);
  tenant->set_limits(settings_->limits_of(name));
  return tenants_.emplace(name, tenant).first->second;
}

std::vector<std::shared_ptr<Tenant>> Tenants::all() const {
  const Handle locked = lock();
  std::vector<std::shared_ptr<Tenant>> found;
  found.reserve(tenants_.size());
  for (const auto& [name, tenant] : tenants_) found.push_back(tenant);
  return found;
}

void Tenants::sweep() {
  const Handle locked = lock();
  std::erase_if(tenants_, [](const auto& one) {
    return one.second.use_count() == 1 && one.second->used(Tenant::kObjects) == 0 &&
           one.second->used(Tenant::kTotalBytes) == 0;
  });
}

}  // namespace syncline::stored

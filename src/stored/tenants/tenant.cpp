#include "stored/tenants/tenant.hpp"

#include <algorithm>

#include "bus/tenants.hpp"

namespace syncline::stored {

std::string Tenant::title() const {
  return is_outside() ? "the space outside the tenants' pattern" : "the tenant " + name_;
}

void Tenant::set_limits(const TenantLimits& limits) {
  limits_[kTotalBytes] = limits.total_bytes;
  limits_[kObjects] = limits.objects;
  limits_[kMemoryBytes] = limits.memory_bytes;
}

std::uint64_t Tenant::used(Limit which) const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(used_[which], 0));
}

std::optional<Tenant::Limit> Tenant::limit_on_creation(std::uint64_t count) const {
  if (is_full()) return kTotalBytes;
  count += static_cast<std::uint64_t>(announced_);
  return used(kObjects) + count > limit(kObjects) ? std::optional(kObjects) : std::nullopt;
}

bool Tenant::has_space_for_upload(std::uint64_t bytes) const {
  return !is_full() &&
         used(kTotalBytes) + static_cast<std::uint64_t>(uploading_) + bytes <= limit(kTotalBytes);
}

bool Tenant::lacks_memory(std::uint64_t bytes) const {
  const std::uint64_t most = limit(kMemoryBytes);
  return most != TenantLimits::kNone &&
         used(kMemoryBytes) + std::clamp(bytes, most / 4, most) > most;
}

void Tenant::add_list_bytes(std::int64_t bytes) {
  list_bytes_ += bytes;
  add(kMemoryBytes, bytes);
}

Error Tenant::refuse(Limit which) {
  ++refusals_[which];
  const std::string start =
      title() + " has no room for this within its limit of " + std::to_string(limit(which));
  const std::string end = std::string(", or raise the limit (") + kLimitNames[which] + ")";
  if (which == kScanMs)
    return {Code::kTooFast, bus::kTenantScanTime,
            title() + " has used up its time for queries: try again later" + end};
  if (which == kMemoryBytes)
    return {Code::kUnavailable, "memory",
            start + " bytes of memory: close other objects or lists" + end};
  has_lacked_space_ = true;
  return {Code::kTooLarge, bus::kTenantFull,
          start +
              (which == kObjects ? " objects: delete some"
                                 : " bytes: delete content, have deleted objects purged") +
              end};
}

Tenant::Amounts Tenant::take_refusals() {
  Amounts taken;
  for (std::size_t i = 0; i < taken.size(); ++i) taken[i] = refusals_[i].exchange(0);
  return taken;
}

}  // namespace syncline::stored

#include "stored/tenants/settings.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "bus/address.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"
#include "encoding/lib0.hpp"

namespace syncline::stored {
namespace {

constexpr std::string_view kPatternEnd = "*/**";

struct Amount {
  const char* key;
  std::uint64_t TenantLimits::* field;
  std::uint64_t min;
};
constexpr std::array kAmounts = {Amount{"total_bytes", &TenantLimits::total_bytes, 0},
                                 Amount{"objects", &TenantLimits::objects, 0},
                                 Amount{"memory_bytes", &TenantLimits::memory_bytes, 1}};
constexpr std::array kRates = {std::pair("written_bytes", &TenantLimits::written_bytes),
                               std::pair("scan_ms", &TenantLimits::scan_ms)};

/// Returns `limits` with the changes of `given`.
Result<TenantLimits> read_limits(const Value& given, const std::string& where,
                                 TenantLimits limits) {
  SYNCLINE_TRY(encoding::check_fields(
      given, where, {"total_bytes", "objects", "memory_bytes", "written_bytes", "scan_ms"}));
  for (const auto& [key, field, min] : kAmounts) {
    const Value* const value = given.find(key);
    if (value == nullptr) continue;
    SYNCLINE_TRY_ASSIGN(amount, value->is_null()
                                    ? TenantLimits::kNone
                                    : encoding::read_whole_number(*value, where + "." + key, min,
                                                                  encoding::kMaxSafeInteger));
    limits.*field = amount;
  }
  for (const auto& [key, field] : kRates) {
    const Value* const value = given.find(key);
    if (value == nullptr) continue;
    SYNCLINE_TRY_ASSIGN(rate,
                        value->is_null() ? Rate() : encoding::read_rate(*value, where + "." + key));
    limits.*field = rate;
  }
  return limits;
}

/// A space at the edge of a segment is valid in a URL, but is almost always a slip.
Result<void> check_spaces(const std::string& what, std::string_view text) {
  const std::string framed = '/' + std::string(text) + '/';
  for (const std::string space : {" ", "\t", "\n", "\r", "\u00a0"})
    if (framed.find('/' + space) != std::string::npos ||
        framed.find(space + '/') != std::string::npos)
      return Error(Code::kMalformed, what + " " + encoding::write_json_short(std::string(text)) +
                                         " has a stray space: remove it, or write it as %20");
  return {};
}

Result<std::string> read_prefix(const Value& pattern) {
  Error invalid = encoding::invalid_field(
      "tenants.pattern", pattern,
      R"(a glob such as "orgs/*/**", whose first wildcard is the whole segment that names the tenant, followed by /**)");
  if (!pattern.is_string() || pattern.string().starts_with('/')) return invalid;
  SYNCLINE_TRY(check_spaces("tenants.pattern:", pattern.string()));
  const Result<std::string> glob = bus::named_glob(pattern.string());
  if (!glob.ok() || !glob->ends_with(kPatternEnd)) return invalid;
  std::string prefix = glob->substr(0, glob->size() - kPatternEnd.size());
  if (!prefix.ends_with('/') || !bus::is_object(prefix) || prefix.find('*') != std::string::npos)
    return invalid;
  return prefix;
}

}  // namespace

Value TenantLimits::to_value() const {
  Value all = Value::object();
  for (const auto& [key, field, min] : kAmounts)
    all.set(key, this->*field == kNone ? Value() : Value(this->*field));
  for (const auto& [key, field] : kRates) {
    const Rate& rate = this->*field;
    all.set(key, rate.limit == 0
                     ? Value()
                     : Value::object({{"limit", rate.limit}, {"seconds", rate.period.count()}}));
  }
  return all;
}

std::string_view TenantSettings::name_in(std::string_view prefix, std::string_view url) {
  if (prefix.empty()) return {};
  if (!url.starts_with(prefix)) return kOutside;
  url.remove_prefix(prefix.size());
  const std::size_t end = url.find('/');
  return end == std::string_view::npos || end == 0 ? kOutside : url.substr(0, end);
}

Result<std::string> TenantSettings::canonical_name(std::string_view text) const {
  if (text == kOutside) return std::string(text);
  SYNCLINE_TRY(check_spaces("the tenant name", text));
  const Result<std::string> glob = bus::url_glob(prefix_of(text));
  const std::string name(glob.ok() ? name_in(*glob) : "");
  if (!name.empty() && *glob == prefix_of(name) && name.find('*') == std::string::npos) return name;
  return Error(Code::kMalformed, "invalid tenant name " +
                                     encoding::write_json_short(std::string(text)) +
                                     ": expected one segment of a URL, without wildcards");
}

const TenantLimits& TenantSettings::limits_of(std::string_view name) const {
  const auto found = overrides.find(name);
  return found == overrides.end() ? limits : found->second;
}

bool TenantSettings::has_rates() const {
  return limits.written_bytes.limit > 0 || std::ranges::any_of(overrides, [](const auto& one) {
           return one.second.written_bytes.limit > 0;
         });
}

Result<TenantSettings> TenantSettings::parse(const Value& section) {
  SYNCLINE_TRY(encoding::check_fields(section, "tenants", {"pattern", "limits", "overrides"}));
  const auto field = [&section](std::string_view key, const Value& otherwise) {
    const Value* const found = section.find(key);
    return found != nullptr ? *found : otherwise;
  };
  SYNCLINE_TRY_ASSIGN(prefix, read_prefix(field("pattern", Value())));
  SYNCLINE_TRY_ASSIGN(limits, read_limits(field("limits", Value::object()), "tenants.limits", {}));
  TenantSettings settings{.prefix = std::move(prefix), .limits = limits};
  const Value overrides = field("overrides", Value::object());
  if (!overrides.is_object())
    return encoding::invalid_field("tenants.overrides", overrides,
                                   "an object with limits for each tenant's name");
  for (const auto& [text, given] : overrides.members()) {
    const Result<std::string> name = settings.canonical_name(text);
    if (!name.ok()) return Error(Code::kMalformed, "tenants.overrides: " + name.error().message());
    SYNCLINE_TRY_ASSIGN(own, read_limits(given, "tenants.overrides." + *name, limits));
    if (!settings.overrides.emplace(*name, own).second)
      return Error(Code::kMalformed, "tenants.overrides: two keys name the tenant " + *name);
  }
  return settings;
}

}  // namespace syncline::stored

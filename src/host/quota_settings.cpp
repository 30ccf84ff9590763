#include "host/quota_settings.hpp"

#include <algorithm>
#include <utility>

#include "bus/address.hpp"
#include "encoding/fields.hpp"

namespace syncline::host {
namespace {

constexpr std::uint64_t kQuotaConnectionsMax = 1'000'000'000'000;

Error invalid_quota(const std::string& key, const Value& value, const std::string& expected) {
  return encoding::invalid_field("quotas." + key, value, expected);
}

Result<std::vector<std::string>> parse_exempt(const Value& value) {
  const std::string expected = R"(a list of identities or globs, such as ["hyperty://DOMAIN/*"])";
  if (!value.is_array()) return invalid_quota("exempt", value, expected);
  std::vector<std::string> globs;
  for (const Value& item : value.items()) {
    Result<std::string> glob = bus::url_glob(item.is_string() ? item.string() : "");
    if (!glob.ok() || !glob->starts_with("hyperty://"))
      return invalid_quota("exempt", item, expected);
    globs.push_back(*std::move(glob));
  }
  return globs;
}

}  // namespace

Result<QuotaSettings> QuotaSettings::parse(const Value& section) {
  SYNCLINE_TRY(encoding::check_fields(section, "quotas",
                                      {"connections", "creates", "updates", "bytes", "exempt"}));
  QuotaSettings settings;
  for (const auto& [key, value] : section.members()) {
    const auto index =
        static_cast<std::size_t>(std::ranges::find(kQuotaNames, key) - kQuotaNames.begin());
    if (index < kRates) {
      SYNCLINE_TRY_ASSIGN(rate, encoding::read_rate(value, "quotas." + key));
      settings.rates[index] = rate;
    } else if (index == kConnections) {
      SYNCLINE_TRY_ASSIGN(
          count, encoding::read_whole_number(value, "quotas." + key, 1, kQuotaConnectionsMax));
      settings.connections = count;
    } else {
      SYNCLINE_TRY_ASSIGN(globs, parse_exempt(value));
      settings.exempt = std::move(globs);
    }
  }
  return settings;
}

}  // namespace syncline::host

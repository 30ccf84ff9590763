#include "stored/history/settings.hpp"

#include <cmath>

#include "base/glob.hpp"
#include "bus/address.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"

namespace syncline::stored {
namespace {

constexpr double kDayMs = 24 * 60 * 60 * 1000;
constexpr double kKeepDaysMax = 1e6;
constexpr std::uint64_t kKeepMax = 1'000'000'000'000'000;

Error invalid_setting(const std::string& key, const std::string& expected, const Value& got) {
  return {Code::kMalformed,
          key + ": expected " + expected + ", got " + encoding::write_json_short(got)};
}

Result<std::string> glob_setting(const Value& value, const std::string& key) {
  if (!value.is_string() || value.string().empty())
    return invalid_setting(key, R"(a glob such as "yjs://local/docs/**")", value);
  Result<std::string> glob = bus::named_glob(value.string());
  if (glob.ok()) return glob;
  return Error(Code::kMalformed, key + ": " + glob.error().message());
}

}  // namespace

Result<HistorySettings::Entry> HistorySettings::parse_entry(const Value& value,
                                                            const std::string& key) {
  if (!value.is_object()) {
    SYNCLINE_TRY_ASSIGN(glob, glob_setting(value, key));
    return Entry{std::move(glob)};
  }
  SYNCLINE_TRY(
      encoding::check_fields(value, key, {"objects", "keep_versions", "keep_days", "keep_bytes"}));
  Entry entry;
  for (const auto& [name, member] : value.members()) {
    const std::string member_key = key + "." + name;
    if (name == "objects") {
      SYNCLINE_TRY_ASSIGN(glob, glob_setting(member, member_key));
      entry.glob = std::move(glob);
    } else if (name == "keep_versions") {
      SYNCLINE_TRY_ASSIGN(versions, encoding::read_whole_number(member, member_key, 1, kKeepMax));
      entry.retention.versions = versions;
    } else if (name == "keep_bytes") {
      SYNCLINE_TRY_ASSIGN(bytes, encoding::read_whole_number(member, member_key, 1, kKeepMax));
      entry.retention.bytes = bytes;
    } else {
      const double number = member.is_number() ? member.number() : 0;
      if (number <= 0 || number > kKeepDaysMax)
        return invalid_setting(member_key, "a number above 0 and up to 1000000", member);
      entry.retention.age_ms = static_cast<std::int64_t>(std::ceil(number * kDayMs));
    }
  }
  if (entry.glob.empty()) return Error(Code::kMalformed, key + ": the key \"objects\" is missing");
  return entry;
}

Result<HistorySettings> HistorySettings::parse(const Value& section) {
  if (!section.is_array())
    return invalid_setting("history", R"(a list such as ["yjs://local/docs/**"])", section);
  HistorySettings settings;
  for (const Value& item : section.items()) {
    const std::string key = "history[" + std::to_string(settings.entries_.size()) + "]";
    SYNCLINE_TRY_ASSIGN(entry, parse_entry(item, key));
    settings.entries_.push_back(std::move(entry));
  }
  return settings;
}

const Retention* HistorySettings::find(std::string_view url) const {
  for (const Entry& entry : entries_)
    if (glob_match(entry.glob, url)) return &entry.retention;
  return nullptr;
}

}  // namespace syncline::stored

#include "room/history/settings.hpp"

#include <cmath>

#include "base/glob.hpp"
#include "bus/address.hpp"
#include "encoding/json.hpp"

namespace syncline::room {
namespace {

constexpr double kDayMs = 24 * 60 * 60 * 1000;
constexpr double kKeepDaysMax = 1e6;
constexpr double kKeepVersionsMax = 1e15;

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
  Entry entry;
  for (const auto& [name, member] : value.members()) {
    const std::string member_key = key + "." + name;
    const double number = member.is_number() ? member.number() : 0;
    if (name == "objects") {
      SYNCLINE_TRY_ASSIGN(glob, glob_setting(member, member_key));
      entry.glob = std::move(glob);
    } else if (name == "keep_versions") {
      if (number < 1 || number > kKeepVersionsMax || std::trunc(number) != number)
        return invalid_setting(member_key, "a whole number of at least 1", member);
      entry.retention.versions = static_cast<std::uint64_t>(number);
    } else if (name == "keep_days") {
      if (number <= 0 || number > kKeepDaysMax)
        return invalid_setting(member_key, "a number above 0 and up to 1000000", member);
      entry.retention.age_ms = static_cast<std::int64_t>(std::ceil(number * kDayMs));
    } else {
      return Error(Code::kMalformed,
                   member_key + ": unknown key: expected objects, keep_versions or keep_days");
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

}  // namespace syncline::room

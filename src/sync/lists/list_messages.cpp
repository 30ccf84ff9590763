#include "sync/lists/list_messages.hpp"

#include "encoding/lib0.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {

HubEntry entry_from(const bus::Entry& listed) {
  HubEntry entry{{.url = listed.url, .about = Value::object(), .value = Value::object()},
                 text_in(listed.about, listed.about.find("stamp") ? "stamp" : "version")};
  if (!listed.about.is_object()) return entry;
  for (const auto& [name, member] : listed.about.members()) {
    if (name == "value" && member.is_object())
      entry.value = member;
    else if (name == "excerpt" && member.is_string())
      entry.excerpt = member.string();
    else if (name != "error" && name != "stamp" && name != "value")
      entry.about.set(name, member);
  }
  try {
    if (const Value* const error = listed.about.find("error"))
      entry.error.emplace(code_from((*error)["code"].as<int>()), (*error)["reason"].string(),
                          (*error)["message"].string());
  } catch (const Error& invalid) {
    entry.error = invalid;
  }
  return entry;
}

bool is_whole(const bus::ListChanged& change) {
  const Value* const whole = change.summary.find("whole");
  return whole != nullptr ? *whole == Value(true) : change.request != 0;
}

std::optional<std::uint64_t> total_in(const bus::ListChanged& change) {
  const Value* const total = change.summary.find("total");
  const bool is_count = total != nullptr && total->is_number() && total->number() >= 0 &&
                        total->number() <= static_cast<double>(encoding::kMaxSafeInteger);
  return is_count ? std::optional(static_cast<std::uint64_t>(total->number())) : std::nullopt;
}

}  // namespace syncline::sync

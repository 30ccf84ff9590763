#include "sync/lists/list_messages.hpp"

#include "encoding/lib0.hpp"
#include "query/tuning.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

bool is_query(const WatchListOptions& options) {
  return options.limit > tuning::kPlainListEntries || !query_options(options).members().empty();
}

Value query_options(const WatchListOptions& options) {
  Value given = Value::object();
  if (!options.where.is_null()) given.set("where", options.where);
  if (!options.order.empty()) given.set("order", options.order);
  if (!options.search.empty()) given.set("search", options.search);
  if (!options.search_in.empty()) given.set("search_in", options.search_in);
  if (options.count) given.set("count", true);
  if (options.versions || options.keep) given.set("versions", true);
  return given;
}

std::uint64_t limit_of(const WatchListOptions& options) {
  return options.keep && options.limit == WatchListOptions().limit ? query::kLimitMax
                                                                   : options.limit;
}

bus::WatchList watch_request(std::uint64_t list, const std::string& glob,
                             const WatchListOptions& options, const Value& further) {
  bus::WatchList request{.list = list,
                         .glob = glob,
                         .after = options.after,
                         .limit = options.limit,
                         .only = options.only,
                         .options = query_options(options)};
  for (const auto& [name, value] : further.members()) request.options.set(name, value);
  return request;
}

ListEntry entry_from(const bus::Entry& listed) {
  ListEntry entry{.url = listed.url, .about = Value::object(), .value = Value::object()};
  if (!listed.about.is_object()) return entry;
  for (const auto& [name, member] : listed.about.members()) {
    if (name == "value")
      entry.value = member;
    else if (name == "excerpt" && member.is_string())
      entry.excerpt = member.string();
    else if (name != "error")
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

Value listed_form(const ListEntry& entry) {
  Value listed = entry.about;
  listed.set("value", entry.value);
  if (entry.error)
    listed.set("error", Value::object({{"code", static_cast<int>(entry.error->code())},
                                       {"reason", entry.error->reason()},
                                       {"message", entry.error->message()}}));
  return listed;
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

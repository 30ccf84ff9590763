// log, revert and name: the commands that work on an object's history.
#include "history.hpp"

#include <algorithm>
#include <charconv>

#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "room/history/query.hpp"
#include "room/tuning.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr std::string_view kVersionHeading = "VERSION";

std::uint64_t count_of_last(const std::string& text) {
  std::uint64_t count = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, count).ptr == end && count > 0) return count;
  throw Usage{"invalid --last \"" + text + "\": expected a whole number of at least 1"};
}

std::string padded_to(std::string text, std::size_t width) {
  text.resize(std::max(text.size(), width) + 2, ' ');
  return text;
}

std::string version_line(const Value& entry) {
  const std::string& by = entry["by"].string();
  const Value* const name = entry.find("name");
  return padded_to(entry["version"].to_json(), kVersionHeading.size()) + entry["time"].string() +
         "  " + (by.empty() ? "(start of history)" : by) +
         (name != nullptr ? "  " + styled(Style::kYellow, name->to_json()) : "");
}

Value list_page(Client& hub, const std::string& url, Value arguments, bool named) {
  arguments.set("named", named);
  return hub.history(url, "list", arguments);
}

/// The version after which the newest `count` versions start.
std::uint64_t start_of_last(Client& hub, const std::string& url, std::uint64_t count, bool named) {
  const Value page = list_page(hub, url, Value::object({{"limit", room::kNamedVersions}}), true);
  const auto first = page["first"].as<std::uint64_t>();
  const auto last = page["last"].as<std::uint64_t>();
  if (!named && count <= last - first + 1) return last - std::min(last, count);
  // Only named versions remain before `first`.
  Value::Array older = page["versions"].items();
  if (!named) {
    count -= last - first + 1;
    std::erase_if(older,
                  [&](const Value& one) { return one["version"].as<std::uint64_t>() >= first; });
  }
  return count < older.size() ? older[older.size() - count - 1]["version"].as<std::uint64_t>() : 0;
}

}  // namespace

void check_at(const std::optional<std::string>& at) {
  if (at && !room::VersionRef::parse(*at).ok())
    throw Usage{"invalid --at \"" + *at +
                "\": expected a version number, a time such as 2026-03-01T09:30Z, or a name"};
}

Value read_at(Client& hub, const std::string& url, const bus::Place& place,
              const std::optional<std::string>& at) {
  if (!at) return hub.read(url, place);
  return hub.history(
      url, "read",
      Value::object(
          {{"at", *at}, {"root", place.root}, {"kind", place.kind}, {"pointer", place.pointer}}));
}

Bytes fetch_at(Client& hub, const std::string& url, const std::optional<std::string>& at) {
  return at ? hub.history(url, "export", Value::object({{"at", *at}})).binary() : hub.fetch(url);
}

int run(const Log& arguments) {
  const std::string url = object_url(arguments.object);
  const std::uint64_t count = arguments.last ? count_of_last(*arguments.last) : 0;
  ask_hub(arguments.caller, [&](Client& hub) {
    std::uint64_t after = count > 0 ? start_of_last(hub, url, count, arguments.named) : 0;
    for (bool heading = !arguments.json;; heading = false) {
      const Value page = list_page(
          hub, url, Value::object({{"after", after}, {"limit", room::kVersionsListedMax}}),
          arguments.named);
      const Value::Array& versions = page["versions"].items();
      if (heading && versions.empty())
        return tell(url + (arguments.named ? " has no named version" : " has no version yet"));
      std::string lines;
      if (heading)
        lines = styled(Style::kBold, padded_to(std::string(kVersionHeading), 0) +
                                         padded_to("TIME", versions[0]["time"].string().size()) +
                                         "BY") +
                "\n";
      for (const Value& entry : versions)
        lines += (arguments.json ? encoding::write_json(entry) : version_line(entry)) + "\n";
      print(lines);
      if (versions.size() < room::kVersionsListedMax) return;
      after = versions.back()["version"].as<std::uint64_t>();
    }
  });
  return kDone;
}

int run(const Revert& arguments) {
  const std::string url = object_url(arguments.object);
  check_at(arguments.at);
  // An unset shell variable must not select everything.
  if (std::ranges::count(arguments.only, std::string()) > 0)
    throw Usage{"--only is empty: give a pointer, such as /title"};
  const std::string at = arguments.at.value_or("");
  ask_hub(arguments.caller, [&](Client& hub) {
    Value request = Value::object({{"at", at}});
    if (!arguments.only.empty()) request.set("only", arguments.only);
    const Value result = hub.history(url, "revert", request);
    const std::string what = arguments.only.empty() ? url : "the selected part of " + url;
    if (arguments.json) return print(encoding::write_json(result) + "\n");
    print(result["changed"].boolean()
              ? "reverted " + what + " to " + at + ", as version " + result["version"].to_json() +
                    "\n"
              : what + " already has the content of " + at + "; nothing changed\n");
  });
  return kDone;
}

int run(const NameVersion& arguments) {
  const std::string url = object_url(arguments.object);
  check_at(arguments.at);
  Value request = arguments.remove ? Value::object({{"at", arguments.name}, {"name", nullptr}})
                                   : Value::object({{"name", arguments.name}});
  if (arguments.at) request.set("at", *arguments.at);
  must_mean([&] {
    return room::HistoryQuery::parse({.op = "name", .arguments = request}).take_or_throw();
  });
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value entry = hub.history(url, "name", request);
    if (arguments.remove) return;
    print(arguments.json ? encoding::write_json(entry) + "\n"
                         : "named version " + entry["version"].to_json() + " of " + url + " " +
                               entry["name"].to_json() + "\n");
  });
  return kDone;
}

}  // namespace syncline::command

// create, get, set, delete, ls, info: one question to the hub each.
#include <algorithm>
#include <array>

#include "adapters/os/terminal.hpp"
#include "base/iso_time.hpp"
#include "bulk_maintenance.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "history.hpp"
#include "kept.hpp"
#include "table.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string access_name(const Value* access) {
  return access != nullptr && !access->is_string() ? "rules" : cell(access);
}

std::string date(const Value* created_ms) {
  if (created_ms == nullptr || !created_ms->is_number()) return "";
  const std::string time = format_iso_time(static_cast<std::int64_t>(created_ms->number()));
  return time.substr(0, 10) + " " + time.substr(11, 8) + " UTC";
}

void only_data_root(const Location& location) {
  if (!location.root.empty()) throw Usage{"--root is not supported with a data file: omit --data"};
  if (!location.as.empty()) throw Usage{"--as is not supported with a data file: omit --data"};
}

void edit(const Caller& caller, const Location& location, const std::string& op, Value value,
          std::optional<Value> base = {}) {
  const std::string url = object_url(location.object);
  const bus::Place place = place_of(location);
  if (place.kind == "xml")
    throw Usage{"editing XML is not supported without --as prosemirror, delta or xml"};
  ask_hub(caller, [&](Client& hub) {
    warn(url, hub.edit(url, place,
                       {{.op = op,
                         .pointer = place.pointer,
                         .value = std::move(value),
                         .base = std::move(base)}})
                  .warnings);
  });
}

/// One line for each member with its role, or for each kick with its reason.
std::string people_lines(const Value& people, std::size_t indent) {
  if (people.is_null()) return "(shown to administrators)";
  std::string lines;
  for (const Value& one : people.items()) {
    if (!lines.empty()) lines += "\n" + std::string(indent, ' ');
    lines += cell(one.find("identity"));
    if (const Value* const role = one.find("role"); role != nullptr && !role->is_null())
      lines += "  " + cell(role);
    if (const Value* const reason = one.find("reason"); reason != nullptr && *reason != Value(""))
      lines += "  " + reason->to_json();
  }
  return lines.empty() ? "none" : lines;
}

Value describe_with_usage(Client& hub, const std::string& url) {
  Value about = hub.describe(url);
  try {
    const Value usage = hub.query(bus::Maintain{.url = url, .op = bus::maintenance_op::kUsage});
    for (const auto& [name, value] : usage.members()) about.set(name, value);
  } catch (const Error&) {
    // Only administrators get it, and only from a hub that supports it.
  }
  return about;
}

std::vector<ObjectMembers::Member> first_members(const std::vector<std::string>& pairs) {
  std::vector<ObjectMembers::Member> members;
  for (const std::string& pair : pairs) {
    const std::size_t equals = pair.rfind('=');
    if (equals == std::string::npos)
      throw Usage{"invalid --member " + Value(pair).to_json() +
                  ": expected ID=ROLE, such as group:eng=editor"};
    members.push_back({.identity = pair.substr(0, equals), .role = pair.substr(equals + 1)});
  }
  return members;
}

}  // namespace

int run(const Create& arguments) {
  const std::string url = object_url(arguments.object);
  const Value data = untagged(json_of("--data", arguments.data), arguments.base64);
  if (!data.is_object()) throw Usage{"--data must be a JSON object, such as {\"title\":\"Plan\"}"};
  const CreateOptions options{
      .access = arguments.access ? access_to_have(*arguments.access) : Value(),
      .invite = identities_of(arguments.invite),
      .schema = schema_of(arguments.schema),
      .typed_forms = !arguments.no_typed,
      .min_app_version = min_app_version_of(arguments.min_app_version),
      .members = first_members(arguments.members)};
  const bool on_peer = url.starts_with("peer://");
  if (is_kept(arguments.caller)) {
    create_kept(arguments.caller, url, data, options);
  } else {
    ask_hub(arguments.caller, [&](Client& hub) {
      // A hub would take "self" for a domain.
      if (url.starts_with("peer://self/")) ask_peer(hub, "status", nullptr);
      hub.create(url, data, options);
      if (on_peer) print(cell(hub.describe(url).find("url")) + "\n");
      print_hub_warnings(hub, url, options.access);
    });
  }
  if (adapters::os::is_terminal(2) && !on_peer) tell("created " + url);
  return kDone;
}

int run(const Get& arguments) {
  const std::string url = object_url(arguments.location.object);
  const bus::Place place = place_of(arguments.location);
  check_at(arguments.at);
  if (is_kept(arguments.caller)) {
    if (arguments.at) throw Usage{"--at needs the hub's history: omit --data"};
    only_data_root(arguments.location);
    print(content_text(get_kept(arguments.caller, url, place.pointer), arguments.location,
                       arguments.json));
    return kDone;
  }
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value value = read_at(hub, url, place, arguments.at);
    print(content_text(value, arguments.location, arguments.json));
    const bool whole = place.pointer.empty() && arguments.location.root.empty();
    if (whole && value == Value::object()) note_other_roots(hub, url);
  });
  return kDone;
}

int run(const Set& arguments) {
  Location location = arguments.location;
  if (!arguments.value &&
      (location.as.empty() || location.pointer.empty() || location.pointer.starts_with('/')))
    throw Usage{"JSON is required: give the value to write, or - for standard input"};
  const std::string text = arguments.value ? *arguments.value : std::exchange(location.pointer, {});
  (void)place_of(location);  // A wrong --as must not wait for standard input.
  Value value = content_of(text, location);
  if (arguments.text && !value.is_string()) throw Usage{"--text needs a JSON string as the value"};
  if (is_kept(arguments.caller)) {
    only_data_root(location);
    if (arguments.replace) throw Usage{"--replace is not supported with a data file: omit --data"};
    if (arguments.base) throw Usage{"--base is not supported with a data file: omit --data"};
    set_kept(arguments.caller, object_url(location.object), place_of(location).pointer, value,
             {.as_text = arguments.text, .typed_forms = !arguments.no_typed});
    return kDone;
  }
  const std::string op = arguments.text ? "text" : arguments.replace ? "replace" : "set";
  edit(arguments.caller, location, arguments.no_typed ? op + "_data" : op, std::move(value),
       arguments.base ? std::optional(content_in(*arguments.base, location)) : std::nullopt);
  return kDone;
}

int run(const Edit& arguments) {
  const std::string url = object_url(arguments.location.object);
  const bus::Place place = place_of(arguments.location);
  std::vector<bus::EditOp> ops = must_mean([&] {
    return bus::read_operations(
               untagged(json_of("OPERATIONS", arguments.operations), arguments.location.base64))
        .take_or_throw();
  });
  if (arguments.no_typed) bus::disable_typed_forms(ops);
  ask_hub(arguments.caller, [&](Client& hub) {
    print(json_text(tagged(hub.edit(url, place, std::move(ops)).results, arguments.location.base64),
                    true));
  });
  return kDone;
}

int run(const Delete& arguments) {
  if (!arguments.whole && is_kept(arguments.caller)) {
    only_data_root(arguments.location);
    delete_kept(arguments.caller, object_url(arguments.location.object),
                place_of(arguments.location).pointer);
    return kDone;
  }
  if (!arguments.whole) {
    edit(arguments.caller, arguments.location, "delete", nullptr);
    return kDone;
  }
  if (!arguments.location.root.empty())
    throw Usage{"--root needs a pointer: a root itself cannot be deleted"};
  const std::string url = object_url(arguments.location.object);
  if (is_kept(arguments.caller)) {
    delete_kept(arguments.caller, url);
  } else {
    ask_hub(arguments.caller, [&](Client& hub) { hub.remove(url); });
  }
  return kDone;
}

int run(const List& arguments) {
  if (arguments.usage && arguments.is_query())
    throw Usage{"--usage lists all objects of the pattern, so it takes no option of a query"};
  if (arguments.watch) return watch_list(arguments);
  if (arguments.is_query()) return read_list(arguments);
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    std::vector<bus::Entry> entries = hub.list(object_glob(arguments.glob));
    if (arguments.usage) status = add_usage(hub, entries);
    if (status != kDone && entries.empty()) return;
    std::string lines;
    std::vector<std::vector<std::string>> rows{{"URL", "OWNER", "ACCESS"}};
    if (arguments.usage) rows[0] = {"URL", "STORED", "HISTORY", "FILES", "CHANGED"};
    for (const bus::Entry& entry : entries) {
      lines += encoding::write_json(bus::listed(entry)) + "\n";
      const Value& about = entry.about;
      if (arguments.usage)
        rows.push_back({entry.url, cell(about.find("stored_bytes")),
                        cell(about.find("history_bytes")), cell(about.find("file_bytes")),
                        date(about.find("changed_ms"))});
      else
        rows.push_back({entry.url, cell(about.find("owner")), access_name(about.find("access"))});
    }
    if (arguments.json)
      print(lines);
    else if (entries.empty())
      tell(arguments.glob.empty()
               ? "no objects yet; create one with: syncline create comm://local/board"
               : "no object matches " + arguments.glob);
    else
      print(table(rows));
  });
  return status;
}

int run(const Info& arguments) {
  const std::string url = object_url(arguments.object);
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value about = describe_with_usage(hub, url);
    if (arguments.json || !about.is_object()) return print(encoding::write_json(about) + "\n");
    std::size_t width = 0;
    for (const auto& [name, value] : about.members()) width = std::max(width, name.size());
    std::string out;
    for (const auto& [name, value] : about.members()) {
      const bool when = name.ends_with("_ms");
      std::string title = when ? name.substr(0, name.rfind('_')) : name;
      std::replace(title.begin(), title.end(), '_', ' ');
      const std::string padding(width - title.size() + 2, ' ');
      const bool lists_people = name == "members" || name == "kicked";
      const std::string text = when           ? date(&value)
                               : lists_people ? people_lines(value, width + 2)
                                              : cell(&value);
      out += styled(Style::kBold, title) + padding + text + "\n";
    }
    print(out);
  });
  return kDone;
}

int run(const Compact& arguments) {
  const std::string url = object_url(arguments.object);
  const std::string& automatic = arguments.automatic;
  if (!automatic.empty() && automatic != "on" && automatic != "off")
    throw Usage{"invalid --auto " + Value(automatic).to_json() + ": expected on or off"};
  ask_hub(arguments.caller, [&](Client& hub) {
    if (!automatic.empty())
      return hub.request([&](sync::Syncer& syncer, sync::Done<void> done) {
        syncer.calls().set_auto_compact(url, automatic == "on", std::move(done));
      });
    const Value sizes =
        arguments.erase_history
            ? hub.query(bus::Maintain{.url = url, .op = bus::maintenance_op::kEraseHistory})
            : hub.compact(url);
    if (arguments.json) return print(encoding::write_json(sizes) + "\n");
    print("compacted " + url + " from " + cell(sizes.find("bytes_before")) + " to " +
          cell(sizes.find("bytes_after")) +
          (arguments.erase_history ? " bytes, and erased its history\n" : " bytes\n"));
  });
  return kDone;
}

}  // namespace syncline::command

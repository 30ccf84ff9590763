// `syncline ls` with the options of a live list: once, or with --watch until interrupted.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "adapters/asio/system.hpp"
#include "base/iso_time.hpp"
#include "bus/untested.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "table.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

WatchListOptions options_of(const List& arguments) {
  WatchListOptions options{.only = arguments.only,
                           .after = arguments.after,
                           .order = arguments.order,
                           .search = arguments.search.value_or(""),
                           .search_in = arguments.search_in,
                           .count = arguments.count,
                           .versions = arguments.versions};
  if (arguments.limit) options.limit = *arguments.limit;
  if (arguments.where) options.where = json_of("--where", *arguments.where);
  if (arguments.where && options.where.is_null())
    throw Usage{R"(--where must be a JSON object, such as {"/status":"open"})"};
  return options;
}

std::string entry_line(const ListEntry& entry) {
  Value listed = bus::listed({entry.url, entry.about});
  listed.set("value", entry.value);
  if (!entry.excerpt.empty()) listed.set("excerpt", entry.excerpt);
  if (const auto& error = entry.error)
    listed.set("error", Value::object({{"code", static_cast<int>(error->code())},
                                       {"reason", error->reason()},
                                       {"message", error->message()}}));
  return encoding::write_json(listed) + "\n";
}

std::string total_line(std::optional<std::uint64_t> total) {
  return total ? encoding::write_json(Value::object({{"total", *total}})) + "\n" : "";
}

std::string entry_table(const std::vector<ListEntry>& entries) {
  std::vector<std::vector<std::string>> rows(entries.size() + 1);
  // A column appears if some entry has a text for it.
  const auto add_column = [&](const char* heading, const auto& text_of_entry) {
    if (std::ranges::all_of(entries, &std::string::empty, text_of_entry)) return;
    rows.front().emplace_back(heading);
    for (std::size_t i = 0; i < entries.size(); ++i)
      rows[i + 1].push_back(text_of_entry(entries[i]));
  };
  add_column("URL", [](const ListEntry& entry) { return entry.url; });
  add_column("CHANGED", [](const ListEntry& entry) {
    const Value* const time = entry.about.find("changed_ms");
    return time != nullptr && time->is_number() ? format_iso_time(time->as<std::int64_t>()) : "";
  });
  add_column("VERSION", [](const ListEntry& entry) { return cell(entry.about.find("version")); });
  add_column("VALUE", [](const ListEntry& entry) {
    return entry.value == Value::object() ? "" : cell(&entry.value);
  });
  add_column("EXCERPT", [](const ListEntry& entry) {
    return entry.excerpt.empty() ? "" : Value(entry.excerpt).to_json();
  });
  add_column("ERROR",
             [](const ListEntry& entry) { return entry.error ? entry.error->message() : ""; });
  return table(rows);
}

void note_more() { note("more objects follow this page: raise --limit, or narrow the list"); }

/// Prints the entries that differ from what it has printed before.
class ListPrinter {
 public:
  /// Throws Error if the output is gone, or the hub has rejected the token.
  void print_changes(const sync::WatchedList& list) {
    if (list.error && list.error->code() == Code::kUnauthenticated) throw Error(*list.error);
    if (std::exchange(is_interrupted_, list.error.has_value()) != list.error.has_value())
      note(list.error ? "the list is out of date (" + list.error->message() + "); reconnecting"
                      : "the list is current again");
    const ListResult& sorted = list.result;
    if (!std::exchange(has_more_, sorted.more) && sorted.more) note_more();
    std::string out;
    std::set<std::string_view> urls;
    for (const ListEntry& entry : sorted.entries) urls.insert(entry.url);
    std::erase_if(lines_, [&](const auto& line) {
      if (urls.contains(line.first)) return false;
      out += encoding::write_json(Value::object({{"url", line.first}, {"removed", true}})) + "\n";
      return true;
    });
    for (const ListEntry& entry : sorted.entries) {
      const std::string line = entry_line(entry);
      if (std::exchange(lines_[entry.url], line) != line) out += line;
    }
    if (std::exchange(total_, sorted.total) != sorted.total) out += total_line(sorted.total);
    print(out);
  }

 private:
  std::map<std::string, std::string> lines_;
  bool is_interrupted_ = false;
  bool has_more_ = false;
  std::optional<std::uint64_t> total_;
};

bool is_untested(const ListEntry& entry) { return entry.error && bus::is_untested(*entry.error); }

ListResult read_page(Client& hub, const std::string& glob, const WatchListOptions& options) {
  ListResult list;
  hub.request([&](sync::Syncer& syncer, const sync::Done<void>& done) {
    syncer.lists().read(glob, options, [&list, done](Result<ListResult> read) {
      if (!read.ok()) return done(read.error());
      list = *std::move(read);
      done({});
    });
  });
  return list;
}

/// They come last, so only a query that nothing matches is sure to show them.
std::vector<ListEntry> all_untested(Client& hub, const std::string& glob,
                                    WatchListOptions options) {
  Value::Array all{Value::object({{"not", Value::object()}})};
  if (!options.where.is_null()) all.push_back(options.where);
  options.where = Value::object({{"all", std::move(all)}});
  options.limit = WatchListOptions().limit;
  return read_page(hub, glob, options).entries;
}

}  // namespace

int read_list(const List& arguments) {
  const std::string glob = object_glob(arguments.glob);
  const WatchListOptions options = options_of(arguments);
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    ListResult list = read_page(hub, glob, options);
    for (const ListEntry& entry : list.more ? all_untested(hub, glob, options) : list.entries) {
      if (!is_untested(entry)) continue;
      complain("cannot test " + entry.url + ": " + entry.error->message());
      status = kFailed;
    }
    // A script takes each line of the output for a match.
    std::erase_if(list.entries, is_untested);
    std::string out;
    if (arguments.json)
      for (const ListEntry& entry : list.entries) out += entry_line(entry);
    else if (list.entries.empty())
      tell("no object matches");
    else
      out = entry_table(list.entries);
    print(out + total_line(list.total));
    if (list.more) note_more();
  });
  return status;
}

int watch_list(const List& arguments) {
  const WatchListOptions options = options_of(arguments);
  const std::string glob = object_glob(arguments.glob);
  ask_hub(arguments.caller, [&](Client& hub) {
    // Under the client's executor.
    std::shared_ptr<sync::WatchedList> list;
    ListPrinter printer;
    std::optional<Error> failure;
    bool is_interrupted = false;
    const auto on_change = [&] {
      try {
        printer.print_changes(*list);
      } catch (const Error& error) {
        failure = error;
      }
    };
    hub.request([&](sync::Syncer& syncer, const sync::Done<void>& done) {
      syncer.lists().open(glob, options,
                          [&, done](Result<std::shared_ptr<sync::WatchedList>> opened) {
                            if (!opened.ok()) return done(opened.error());
                            list = *std::move(opened);
                            done({});
                          });
    });
    std::optional<adapters::SignalWatch> signals;
    hub.runtime()->locked([&] {
      signals.emplace(hub.runtime()->executor(), [&](int) { is_interrupted = true; });
      list->on_change = on_change;
      on_change();
    });
    note("watching " + (glob.empty() ? "all objects" : glob) + " (Ctrl-C stops)");
    hub.runtime()->wait([&] { return is_interrupted || failure; }, Duration::max());
    const Executor::Guard guard = hub.runtime()->enter();
    list.reset();
    signals.reset();
    if (failure) throw Error(*failure);
  });
  return kDone;
}

}  // namespace syncline::command

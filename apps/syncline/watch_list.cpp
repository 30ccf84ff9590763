// `syncline ls --watch`: a live list as JSON lines, until interrupted.
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "adapters/asio/system.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Prints the entries that differ from what it has printed before.
class ListPrinter {
 public:
  /// Throws Error if the output is gone, or the hub has rejected the token.
  void print_changes(const sync::WatchedList& list) {
    if (list.error && list.error->code() == Code::kUnauthenticated) throw Error(*list.error);
    if (std::exchange(is_interrupted_, list.error.has_value()) != list.error.has_value())
      note(list.error ? "the list is out of date (" + list.error->message() + "); reconnecting"
                      : "the list is current again");
    if (!std::exchange(has_more_, list.more) && list.more)
      note("more objects follow this page: narrow the pattern, or use --after");
    std::string out;
    std::erase_if(lines_, [&](const auto& line) {
      if (list.entries.contains(line.first)) return false;
      out += encoding::write_json(Value::object({{"url", line.first}, {"removed", true}})) + "\n";
      return true;
    });
    for (const auto& [url, entry] : list.entries) {
      Value listed = bus::listed({url, entry.about});
      listed.set("value", entry.value);
      if (const auto& error = entry.error)
        listed.set("error", Value::object({{"code", static_cast<int>(error->code())},
                                           {"reason", error->reason()},
                                           {"message", error->message()}}));
      const std::string line = encoding::write_json(listed) + "\n";
      if (std::exchange(lines_[url], line) != line) out += line;
    }
    print(out);
  }

 private:
  std::map<std::string, std::string> lines_;
  bool is_interrupted_ = false;
  bool has_more_ = false;
};

}  // namespace

int watch_list(const List& arguments) {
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
      const WatchListOptions options{arguments.only, arguments.after, arguments.limit};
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

// `syncline demo`: a hub, a native hyperty that publishes this machine's figures and takes part in
// a shared board, and the page for browsers.
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <optional>
#include <sstream>
#include <stop_token>
#include <thread>

#include "base/log.hpp"
#include "cluster.hpp"
#include "commands.hpp"
#include "demo/machine.hpp"
#include "demo/parts.hpp"
#include "encoding/utf16.hpp"
#include "syncline/syncline.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr const char* kMachine = "comm://local/machine";
constexpr const char* kBoard = "comm://local/board";
constexpr const char* kIdentity = "hyperty://local/machine";
constexpr const char* kListen = "127.0.0.1:4455";
constexpr std::chrono::seconds kPublishEvery(1);

std::string clock_time() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  localtime_r(&now, &parts);
  std::array<char, 16> out{};
  std::strftime(out.data(), out.size(), "%H:%M:%S", &parts);
  return out.data();
}

/// Creates the object, or takes the one that an earlier demo left in --data.
DataObject create_or_subscribe(Syncer& syncer, const char* url, const Value& initial,
                               const char* access) {
  try {
    return syncer.create(url, initial, {.access = access}).get();
  } catch (const Error& error) {
    if (error.code() != Code::kConflict) throw;
    return syncer.subscribe(url).get();
  }
}

/// Writes the figures that differ, at the deepest place, so that a record tells what changed.
void write_figures(const Node& place, const Value& figures) {
  for (const auto& [name, figure] : figures.members()) {
    const Node member = place[name];
    if (figure.is_object() && member.exists())
      write_figures(member, figure);
    else if (!member.exists() || member.get() != figure)
      member = figure;
  }
}

/// The hyperty that owns comm://local/machine: publishes about once a second while it lives.
class Publisher {
 public:
  explicit Publisher(Syncer& syncer)
      : object_(create_or_subscribe(syncer, kMachine, machine_.read(), "owner")),
        thread_([this](const std::stop_token& stop) { publish(stop); }) {}

 private:
  void publish(const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any woken;
    std::unique_lock lock(mutex);
    while (!woken.wait_for(lock, stop, kPublishEvery, [&stop] { return stop.stop_requested(); })) {
      try {
        object_.transact([this] { write_figures(object_.at(""), machine_.read()); });
      } catch (const Error& error) {
        log::error("demo", "cannot publish the machine's statistics: " + error.message());
      }
    }
  }

  Machine machine_;
  DataObject object_;
  std::jthread thread_;
};

/// A change as a line of the terminal, which a large paste does not flood.
std::string line_of(const Change& change) {
  constexpr std::size_t kLettersMax = 300;
  std::ostringstream out;
  out << change;
  std::string line = out.str();
  const std::size_t end = encoding::utf16_offset(line, kLettersMax);
  if (end == line.size()) return line;
  return line.substr(0, end) + "… by " + change.by.value_or("an unknown author");
}

/// Makes a live text of a plain string, which changes no value: whoever types in it at once with
/// others keeps their letters.
void enliven(const Node& place) {
  if (!place.exists() || place.is_text() || !place.get().is_string()) return;
  place = {{"$type", "text"}, {"text", place.get()}};
}

/// The native side of the shared board: prints what others change, keeps `progress` true, and makes
/// live texts of what came as plain strings, as from a terminal.
class Board {
 public:
  explicit Board(Syncer& syncer)
      : object_(create_or_subscribe(syncer, kBoard, first_content(), "open")) {
    object_["notes"].text();
    enliven(object_["notes"]);
    refresh();
    watching_ = object_.observe([this](const Changes& changes) { react(changes); });
  }

 private:
  static Value first_content() {
    const auto step = [](const char* text, bool done) {
      return Value::object({{"text", text}, {"done", done}});
    };
    return Value::object(
        {{"title", "Our plan"},
         {"steps", Value::array({step("Start the demo", true),
                                 step("Change this board in two places", false)})}});
  }

  void react(const Changes& changes) {
    for (const Change& change : changes) {
      if (change.local) continue;
      print("  " + styled(Style::kDim, clock_time()) + "  " + line_of(change) + "\n");
    }
    refresh();
  }

  void refresh() {
    object_.transact([this] {
      enliven(object_["title"]);
      const Value steps = object_["steps"].value_or(Value());
      std::size_t done = 0;
      const std::size_t total = steps.is_array() ? steps.items().size() : 0;
      for (std::size_t i = 0; i < total; ++i) {
        enliven(object_["steps"][i]["text"]);
        const Value* flag = steps.items()[i].find("done");
        if (flag != nullptr && *flag == Value(true)) ++done;
      }
      object_["progress"] = Value::object({{"done", done}, {"total", total}});
    });
  }

  DataObject object_;
  Handle watching_;
};

/// On the port that was asked for; without a wish on the usual one, or on a free one.
std::unique_ptr<DemoHub> start_hub(const Demo& arguments) {
  if (!arguments.listen.empty()) return std::make_unique<DemoHub>(arguments, arguments.listen);
  try {
    return std::make_unique<DemoHub>(arguments, kListen);
  } catch (const Error& error) {
    if (error.code() != Code::kConflict || error.reason() == "in_use") throw;
    note(error.message() + "; using a free port instead");
    return std::make_unique<DemoHub>(arguments, "127.0.0.1:0");
  }
}

void introduce(const DemoHub& hub) {
  const std::string option = hub.address() == kListen ? "" : "SYNCLINE_HUB=" + hub.url() + " ";
  const std::string program = option + this_program();
  print(styled(Style::kBold, "Syncline demo") + "\n\n  Open  " +
        styled(Style::kBlue, "http://" + hub.address() + "/") +
        "  (in two windows, if you like)\n\n"
        "  " +
        kBoard +
        "    the shared board: open to all writers\n"
        "  " +
        kMachine + "  machine statistics: only " + kIdentity +
        " may write them\n\n"
        "Change the board from another terminal:\n"
        "  " +
        program + " set " + kBoard +
        " /title '\"From the terminal\"'\n"
        "  " +
        program + " watch " + kBoard +
        "\n\n"
        "Changes that other clients make to the board (Ctrl-C stops the demo):\n");
}

}  // namespace

int run(const Demo& arguments) {
  if (arguments.peers) return run_peers_demo();
  if (arguments.cluster) return run_cluster_demo();
  log_to_stderr(log::Level::kError);
  if (arguments.headless) return run_headless(arguments);
  const std::unique_ptr<DemoHub> hub = start_hub(arguments);
  {
    Syncer syncer({.identity = kIdentity, .hub = hub->url()});
    const Publisher publisher(syncer);
    const Board board(syncer);
    introduce(*hub);
    hub->process().wait_for_signal();
  }
  hub->process().stop();
  print("\nDemo stopped.\n");
  return kDone;
}

}  // namespace syncline::command

// The command line: help, what there is, and what is wrong with what was written. Each command is
// in the file of its kind.
#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

#include "command_line.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Commands of the contract that are still to come.
constexpr const char* kLaterCommands[] = {"patch", "soak"};

/// What people try because other programs call it so.
constexpr std::pair<std::string_view, const char*> kOtherNames[] = {
    {"help", "--help"}, {"list", "ls"}, {"rm", "delete"}, {"remove", "delete"}, {"history", "log"}};

/// How many characters have to be put in, left out or changed.
std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 0; i < a.size(); ++i) {
    std::size_t before = std::exchange(row[0], i + 1);
    for (std::size_t j = 0; j < b.size(); ++j) {
      const std::size_t changed = before + (a[i] == b[j] ? 0 : 1);
      before = row[j + 1];
      row[j + 1] = std::min({row[j] + 1, before + 1, changed});
    }
  }
  return row.back();
}

/// "; did you mean NAME?" for a word that is nearly a command or option of `app`.
std::string suggestion(const CLI::App& app, std::string_view word) {
  std::string nearest;
  // More changes make another word.
  std::size_t least = std::min<std::size_t>(3, word.size() / 2 + 1);
  const auto consider = [&](const std::string& name) {
    const std::size_t changes = distance(word, name);
    if (changes < least) nearest = name;
    least = std::min(least, changes);
  };
  for (const CLI::App* sub : app.get_subcommands({}))
    if (!sub->get_group().empty()) consider(sub->get_name());
  for (const CLI::Option* option : app.get_options())
    for (const std::string& name : option->get_lnames()) consider("--" + name);
  for (const auto& [other, name] : kOtherNames)
    if (app.get_parent() == nullptr && word == other) nearest = name;
  return nearest.empty() ? "" : "; did you mean " + nearest + "?";
}

Command complain_about(const CLI::App& app, const CLI::ParseError& error, int count,
                       char** arguments) {
  if (count <= 1) {
    tell(app.help());
    return Finished{kWrongUsage};
  }
  if (app.get_subcommands().empty()) {
    const char* const what = arguments[1][0] == '-' ? "option " : "command ";
    throw Usage{"unknown " + (what + std::string(arguments[1])) + suggestion(app, arguments[1]) +
                " (see: syncline --help)"};
  }
  std::string name = "syncline";
  const CLI::App* at = &app;
  while (!at->get_subcommands().empty()) {
    at = at->get_subcommands().front();
    name += " " + at->get_name();
  }
  std::string why = error.what();
  std::replace(why.begin(), why.end(), '\n', ' ');
  const std::vector<std::string> unknown = at->remaining();
  if (!unknown.empty()) why += suggestion(*at, unknown.front());
  throw Usage{why + " (see: " + name + " --help)"};
}

}  // namespace

Command read_command_line(int count, char** arguments) {
  CommandLine line;
  CLI::App& app = line.app();
  // On Windows, a JSON pointer would be taken for an option.
  app.allow_windows_style_options(false);
  app.set_version_flag("--version", "syncline " SYNCLINE_VERSION);
  app.require_subcommand(1);
  app.get_formatter()->column_width(34);
  app.footer(
      "Examples:\n"
      "  syncline demo                               share an object with a browser\n"
      "  syncline hub --data ./board-data            run a hub; in another terminal:\n"
      "  syncline create comm://local/board --access open\n"
      "  syncline set comm://local/board /title '\"Plan\"'\n"
      "  syncline watch comm://local/board           print each change\n\n"
      "Commands connect to $SYNCLINE_HUB, or to ws://127.0.0.1:4455. Defaults are in [brackets].\n"
      "Exit status: 0 success, 1 rejected or failed, 2 usage error.");
  add_hub_commands(line);
  add_object_commands(line);
  add_file_commands(line);
  add_people_commands(line);
  add_peer_commands(line);
  add_engine_commands(line);

  if (count > 1) {
    const std::string_view first = arguments[1];
    if (std::find(std::begin(kLaterCommands), std::end(kLaterCommands), first) !=
        std::end(kLaterCommands))
      throw Usage{"the command " + std::string(first) + " is not in this version"};
  }
  try {
    app.parse(count, arguments);
  } catch (const CLI::Success& help_or_version) {
    return Finished{app.exit(help_or_version)};
  } catch (const CLI::ParseError& error) {
    return complain_about(app, error, count, arguments);
  }
  return line.command();
}

}  // namespace syncline::command

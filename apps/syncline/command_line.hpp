// CommandLine: the commands by name, with the options that many of them have. What the files share
// that read the command line.
//
// CLI11 takes seconds to compile: only those files include this.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <string>

#include "commands.hpp"

namespace syncline::command {

class CommandLine {
 public:
  /// A command, and its arguments, which parsing fills. They live as long as the command.
  template <typename Arguments>
  struct Added {
    CLI::App& sub;
    Arguments& to;
  };

  template <typename Arguments>
  Added<Arguments> add(CLI::App& parent, const char* name, const char* what,
                       const std::string& examples) {
    CLI::App* const sub = parent.add_subcommand(name, what);
    if (!examples.empty()) sub->footer("Examples:\n" + examples);
    const auto arguments = std::make_shared<Arguments>();
    sub->final_callback([this, arguments] { command_ = *arguments; });
    return {*sub, *arguments};
  }
  template <typename Arguments>
  Added<Arguments> add(const char* name, const char* what, const std::string& examples) {
    return add<Arguments>(app_, name, what, examples);
  }

  CLI::App& app() { return app_; }
  /// The one that was named, once parsed.
  const Command& command() const { return command_; }

 private:
  CLI::App app_{"Syncline: live data objects, identical in every program that shares them.",
                "syncline"};
  Command command_;
};

void add_hub_commands(CommandLine& line);
void add_object_commands(CommandLine& line);
void add_file_commands(CommandLine& line);
void add_people_commands(CommandLine& line);
void add_peer_commands(CommandLine& line);
void add_engine_commands(CommandLine& line);

/// The variable's value, or what stands for none.
std::string environment(const char* name, std::string fallback);

void add_caller(CLI::App& app, Caller& caller);
/// For commands that also work on a file.
void add_data(CLI::App& app, Caller& caller);
void add_data_key(CLI::App& app, Caller& caller);
void add_object(CLI::App& app, std::string& object);
void add_root(CLI::App& app, std::string& root);
CLI::Option* add_pointer(CLI::App& app, std::string& pointer, const char* what);
void add_json(CLI::App& app, bool& json);
void add_config(CLI::App& app, std::string& config);
CLI::Option* add_auth(CLI::App& app, std::string& auth);

}  // namespace syncline::command

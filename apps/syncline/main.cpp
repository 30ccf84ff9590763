// `syncline`: one command for everything (docs/reference/cli.md). Each subcommand is a struct of
// arguments and a run() in the file named after it.
#include <exception>

#include "adapters/cmark/markdown_parser.hpp"
#include "adapters/os/memory_limit.hpp"
#include "adapters/os/system.hpp"
#include "adapters/os/terminal.hpp"
#include "base/log.hpp"
#include "commands.hpp"
#include "syncline/error.hpp"
#include "terminal.hpp"

namespace {

using namespace syncline;

template <typename... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};

int carry_out(const command::Command& command) {
  return std::visit(Overloaded{
                        [](const command::Finished& finished) { return finished.status; },
                        [](const auto& arguments) { return command::run(arguments); },
                    },
                    command);
}

}  // namespace

int main(int count, char** arguments) {
  adapters::os::prepare_standard_streams();
  adapters::os::survive_file_size_limit();
  // Each subcommand reports its own rejections.
  log::install({});
  syncline::editors::install_markdown_parser(syncline::adapters::parse_markdown);
  try {
    const command::Command command = command::read_command_line(count, arguments);
    if (std::holds_alternative<command::Hub>(command))
      adapters::os::use_jemalloc_under_rlimit(arguments);
    return carry_out(command);
  } catch (const command::Usage& usage) {
    command::complain(usage.message);
    return command::kWrongUsage;
  } catch (const Error& error) {
    const bool token = error.code() == Code::kUnauthenticated;
    command::complain(
        error.message() +
        (token ? "; set $SYNCLINE_TOKEN to a valid token (see: syncline token --help)" : ""));
    return command::kFailed;
  } catch (const std::exception& error) {
    command::complain(error.what());
    return command::kFailed;
  }
}

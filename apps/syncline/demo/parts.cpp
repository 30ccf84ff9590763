#include "demo/parts.hpp"

#include <filesystem>

#include "forms.hpp"
#include "page_table.hpp"

namespace syncline::command {
namespace {

server::HubProcessOptions options_of(const Demo& arguments, const TemporaryDirectory* temporary,
                                     const std::string& listen) {
  server::HubProcessOptions options;
  options.hub.listen = listen;
  options.hub.pages = demo_page_table(this_program());
  options.data = temporary != nullptr ? temporary->path() : arguments.data;
  options.catches_signals = !arguments.headless;
  if (arguments.headless && temporary != nullptr) options.on_signal = temporary->end_with_signal();
  return options;
}

}  // namespace

DemoHub::DemoHub(const Demo& arguments, const std::string& listen)
    : temporary_(arguments.data.empty() ? std::make_unique<TemporaryDirectory>() : nullptr),
      process_(must_mean([&] {
        return std::make_unique<server::HubProcess>(
            options_of(arguments, temporary_.get(), listen));
      })) {}

std::string this_program() {
  std::error_code error;
  const std::string program = std::filesystem::read_symlink("/proc/self/exe", error).string();
  if (error) return "syncline";
  return program.find(' ') == std::string::npos ? program : "'" + program + "'";
}

}  // namespace syncline::command

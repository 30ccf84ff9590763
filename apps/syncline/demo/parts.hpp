// What both forms of the demo are made of.
#pragma once

#include <memory>
#include <string>

#include "commands.hpp"
#include "server/hub_process.hpp"
#include "temporary_directory.hpp"

namespace syncline::command {

/// The demo's own hub: in the directory that was asked for, or in a temporary one.
class DemoHub {
 public:
  /// Listens on `listen`. Throws Usage for an address that is none, Error for one in use.
  DemoHub(const Demo& arguments, const std::string& listen);

  /// ws://127.0.0.1:PORT
  std::string url() const { return "ws://" + process_->address(); }
  const std::string& address() const { return process_->address(); }
  server::HubProcess& process() { return *process_; }

 private:
  std::unique_ptr<TemporaryDirectory> temporary_;
  std::unique_ptr<server::HubProcess> process_;
};

/// How to call this very program from a shell, in whichever directory.
std::string this_program();

/// `demo --headless`: hyperty 1 and the hub here, hyperty 2 in a child process.
int run_headless(const Demo& arguments);

/// `demo --peers`: three peers in a line, in this process.
int run_peers_demo();

}  // namespace syncline::command

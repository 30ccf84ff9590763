// `syncline demo --cluster`: starts three NATS servers and three hubs, kills the hub that owns an
// object, and shows that the other two carry on with it.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <deque>
#include <fstream>
#include <iterator>
#include <thread>

#include "cluster.hpp"
#include "encoding/json.hpp"
#include "syncline/client.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr std::size_t kDemoNodes = 3;
constexpr const char* kDemoObject = "comm://local/ledger";
constexpr auto kDemoStartTimeout = std::chrono::seconds(90);

/// A program that runs until it is killed, and no longer than this one.
class Background {
 public:
  Background(std::vector<std::string> words, std::string log) : log_(std::move(log)) {
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    pid_ = ::fork();
    if (pid_ < 0) throw Error(Code::kInternal, "cannot start " + words.front());
    if (pid_ > 0) return;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const int output = ::open(log_.c_str(), O_WRONLY | O_CREAT, 0600);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
    ::execvp(arguments.front(), arguments.data());
    ::_exit(127);
  }
  ~Background() { kill(); }
  Background(const Background&) = delete;
  Background& operator=(const Background&) = delete;

  void kill() {
    if (pid_ == 0) return;
    ::kill(pid_, SIGKILL);
    ::waitpid(std::exchange(pid_, 0), nullptr, 0);
  }

  /// Waits until the program has logged `text`. Returns false if it ends first, or takes too long.
  bool wait_for(std::string_view text) {
    const auto deadline = std::chrono::steady_clock::now() + kDemoStartTimeout;
    while (log().find(text) == std::string::npos) {
      if (::waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = 0;
      if (pid_ == 0 || std::chrono::steady_clock::now() > deadline) return false;
      if (log().find("too old") != std::string::npos) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    return true;
  }

  std::string log() const {
    std::ifstream file(log_);
    return {std::istreambuf_iterator<char>(file), {}};
  }

 private:
  const std::string log_;
  pid_t pid_ = 0;
};

/// Keeps free loopback ports for programs that have yet to start. Linux gives a bound port to no
/// program that asks for any port, but with SO_REUSEADDR one that names it can listen there.
class ReservedPorts {
 public:
  /// Returns `count` new addresses.
  std::vector<std::string> reserve(std::size_t count) {
    std::vector<std::string> addresses;
    while (addresses.size() < count) {
      sockaddr_in address{};
      address.sin_family = AF_INET;
      address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      socklen_t size = sizeof(address);
      auto* const generic = reinterpret_cast<sockaddr*>(&address);
      const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
      sockets_.emplace_back([socket] { ::close(socket); });
      const int on = 1;
      if (::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
          ::bind(socket, generic, size) != 0 || ::getsockname(socket, generic, &size) != 0)
        throw Error(Code::kInternal, "cannot find a free port");
      addresses.push_back("127.0.0.1:" + std::to_string(ntohs(address.sin_port)));
    }
    return addresses;
  }

 private:
  std::vector<Handle> sockets_;
};

std::string nats_urls(const std::vector<std::string>& addresses) {
  std::string urls;
  for (const std::string& address : addresses)
    urls += (urls.empty() ? "" : ",") + ("nats://" + address);
  return urls;
}

/// The six processes, with their files in a temporary directory.
class DemoCluster {
 public:
  DemoCluster() {
    const std::vector<std::string> clients = ports_.reserve(kDemoNodes);
    const std::vector<std::string> routes = ports_.reserve(kDemoNodes);
    addresses_ = ports_.reserve(kDemoNodes);
    for (std::size_t i = 0; i < kDemoNodes; ++i) start_server(i, clients[i], routes);
    print("Started 3 NATS servers: " + nats_urls(clients) + "\n");
    for (std::size_t i = 0; i < kDemoNodes; ++i)
      hubs_.emplace_back(
          std::vector<std::string>{"/proc/self/exe", "hub", "--threads", "1", "--listen",
                                   addresses_[i], "--cluster", nats_urls(clients)},
          file("hub", i) + ".log");
    for (std::size_t i = 0; i < kDemoNodes; ++i) {
      if (!hubs_[i].wait_for("ready as hub"))
        throw Error(Code::kInternal, "a hub did not join the cluster: " + hubs_[i].log());
      print("Started hub " + std::to_string(i + 1) + ": ws://" + addresses_[i] + "\n");
    }
  }

  /// Hubs count from 1.
  ClientOptions client_of(std::size_t hub) const {
    return {.identity = "hyperty://local/demo", .hub = "ws://" + addresses_[hub - 1]};
  }
  void kill(std::size_t hub) { hubs_[hub - 1].kill(); }
  const TemporaryDirectory& directory() const { return directory_; }

 private:
  std::string file(const char* kind, std::size_t i) const {
    return directory_.path() + '/' + kind + std::to_string(i + 1);
  }

  void start_server(std::size_t i, const std::string& address,
                    const std::vector<std::string>& routes) {
    Background& server = servers_.emplace_back(
        std::vector<std::string>{"nats-server", "--name", "nats" + std::to_string(i + 1), "--addr",
                                 "127.0.0.1", "--port", address.substr(address.find(':') + 1),
                                 "--jetstream", "--store_dir", file("nats", i), "--cluster_name",
                                 "demo", "--cluster", "nats://" + routes[i], "--routes",
                                 nats_urls(routes)},
        file("nats", i) + ".log");
    if (!server.wait_for("Server is ready"))
      throw Error(Code::kInternal,
                  "cannot start nats-server: put version 2.14 or later on the PATH, or run "
                  "`make demo ARGS=--cluster`, which builds it" +
                      (server.log().empty() ? "" : "; it logged: " + server.log()));
  }

  TemporaryDirectory directory_;
  ReservedPorts ports_;
  std::vector<std::string> addresses_;
  std::deque<Background> servers_;
  std::deque<Background> hubs_;
};

void write_key(Client& client, const std::string& key, const std::string& value) {
  client.edit(kDemoObject, {}, {{.op = "set", .pointer = "/" + key, .value = value}});
}

/// Reads the object. While its owner is being replaced, a read can time out.
Value read_patiently(Client& client) {
  for (int attempts_left = 3;; --attempts_left) {
    try {
      return client.read(kDemoObject);
    } catch (const Error& error) {
      const bool passing = error.code() == Code::kTimeout || error.code() == Code::kUnavailable;
      if (!passing || attempts_left == 0) throw;
    }
  }
}

void show_read(Client& client, int hub, const Value& expected) {
  const Value found = read_patiently(client);
  print("Hub " + std::to_string(hub) + " reads " + encoding::write_json(found) + "\n");
  if (found != expected) throw Error(Code::kInternal, "expected " + encoding::write_json(expected));
}

}  // namespace

int run_cluster_demo() {
  DemoCluster demo;
  Runtime runtime(false);
  std::optional<adapters::SignalWatch> signals;
  {
    const Executor::Guard guard = runtime.enter();
    signals.emplace(runtime.executor(), demo.directory().end_with_signal());
  }
  const Handle stop_watching([&] {
    const Executor::Guard guard = runtime.enter();
    signals.reset();
  });
  Client first(demo.client_of(1));
  Client second(demo.client_of(2));
  Client third(demo.client_of(3));

  first.create(kDemoObject, Value::object());
  print("\nHub 1 creates " + std::string(kDemoObject) + ", and so becomes its owner.\n");
  write_key(second, "before", "written through hub 2");
  print("Hub 2 takes a write, and acknowledges it once JetStream has replicated it.\n");
  Value expected = Value::object({{"before", "written through hub 2"}});
  show_read(third, 3, expected);

  demo.kill(1);
  const auto killed_at = std::chrono::steady_clock::now();
  print("\nHub 1 is killed with SIGKILL. The others wait for its lease of 10 s to end...\n");
  show_read(third, 3, expected);
  const auto waited = std::chrono::steady_clock::now() - killed_at;
  print("The write survived. The takeover took " +
        std::to_string(std::chrono::round<std::chrono::seconds>(waited).count()) + " s.\n");

  write_key(third, "after", "written through hub 3");
  print("\nHub 3 takes another write.\n");
  expected.set("after", "written through hub 3");
  show_read(second, 2, expected);
  return kDone;
}

}  // namespace syncline::command

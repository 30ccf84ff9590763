// A message board with rules by path: subscribers add messages and edit only their own.
#include <functional>
#include <iostream>
#include <syncline/syncline.hpp>

namespace {

// An action that no rule allows is denied.
constexpr const char* kRules = R"({"rules": [
  {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
  {"effect": "allow", "actions": ["write", "delete", "administer"], "who": "owner"},
  {"effect": "allow", "actions": "add", "who": "subscriber", "path": "/messages/*"},
  {"effect": "allow", "actions": ["change", "remove"], "who": "creator", "path": "/messages/*"}
]})";

/// Runs `write` and prints whether the rules allowed it.
void attempt(const char* description, const std::function<void()>& write) {
  try {
    write();
    std::cout << description << ": allowed\n";
  } catch (const syncline::Error& error) {
    if (error.code() != syncline::Code::kDenied) throw;
    std::cout << description << ": denied (" << error.message() << ")\n";
  }
}

}  // namespace

int main() try {
  const std::string url = "comm://example.org/forum";
  syncline::Syncer alice{{.identity = "hyperty://example.org/alice", .listen = "127.0.0.1:0"}};
  const syncline::Value initial =
      syncline::Value::parse(R"({"topic": "Lunch", "messages": {"first": {"text": "Pizza?"}}})");
  const syncline::DataObject forum =
      alice.create(url, initial, {.access = syncline::Value::parse(kRules)}).get();

  syncline::Syncer bob{{.identity = "hyperty://example.org/bob", .hub = alice.address()}};
  const syncline::DataObject copy = bob.subscribe(url).get();

  // Bob's syncer checks each write and throws at once if it can tell that the rules deny it.
  // The host checks again. If it rejects a write, the syncer undoes it and calls on_rejected.
  const syncline::Handle refusals =
      bob.on_rejected([](const std::string&, const syncline::Error& error) {
        std::cout << "the host rejected a write: " << error.message() << '\n';
      });

  attempt("Bob adds a message", [&] { copy["messages"]["second"] = {{"text", "Soup"}}; });
  attempt("Bob edits his message", [&] { copy["messages"]["second"]["text"] = "Salad"; });
  attempt("Bob changes the topic", [&] { copy["topic"] = "Dinner"; });
  bob.flush().get();

  // Only the host knows who created a message, so this write is rejected there.
  copy["messages"]["first"]["text"] = "No pizza";
  bob.flush().get();

  alice.catch_up(url).get();
  std::cout << "Alice has " << forum.get() << '\n';
} catch (const syncline::Error& error) {
  std::cerr << "access_rules: " << error.message() << '\n';
  return 1;
}

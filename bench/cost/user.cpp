// One user of the cost table, in C++. README.md describes the commands; user.py has the same.
#include <ctime>
#include <iostream>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <syncline/syncline.hpp>
#include <thread>

namespace {

using namespace syncline;

class User {
 public:
  User(const std::string& hub, const std::string& name, const std::string& data, bool observes)
      : syncer_({.identity = "hyperty://bench/" + name, .hub = hub, .data = data, .poll = true}),
        rejections_(syncer_.on_rejected([](const std::string&, const Error&) {})),
        name_(name),
        observes_(observes) {}

  Node tasks() const { return (*board_)["tasks"]; }

  void run(const std::string& command, const std::string& word, int count) {
    if (command == "open") {
      board_.emplace(syncer_.subscribe(word).get());
      if (observes_) observer_ = board_->observe([](const Changes&) {});
    }
    for (int i = 0; i < count; ++i) {
      edit(word);
      if (command == "send") syncer_.flush().get();
    }
    if (command == "sync") {
      syncer_.flush().get();
      syncer_.catch_up(board_->url()).get();
    }
    while (command == (syncer_.connected() ? "offline" : "online")) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      syncer_.poll();
    }
  }

 private:
  static std::string node(std::size_t number) { return "n" + std::to_string(number); }
  std::string label() const { return name_ + std::to_string(made_); }
  Tree tree() const { return Tree((*board_)["tree"]); }

  void push(const Value& title) const {
    tasks().push_back(Value::object({{"id", label()}, {"title", title}, {"done", false}}));
  }

  void edit(const std::string& kind) {
    ++made_;
    if (kind == "field") {
      tasks()[made_ * 7919 % tasks().size()]["title"] = label();
    } else if (kind == "push") {
      push("New");
    } else if (kind == "remove") {
      tasks().erase(tasks().size() / 2);
    } else if (kind == "move") {
      tree().move(node(100 + made_ % 1000), node((made_ + static_cast<std::size_t>(name_[0])) % 97),
                  0);
    } else if (kind == "rename") {
      tree().at(node(made_ % 1000))["name"] = label();
      tree().children();
    } else if (kind == "key") {
      const LiveText notes = (*board_)["notes"].text();
      notes.insert(notes.size() / 2, "x");
    } else if (kind == "undo") {
      if (!history_) history_.emplace(*board_, UndoHistoryOptions{.capture_timeout = {}});
      push("New");
      history_->undo();
    } else if (kind == "create") {
      (*board_)["inbox"] = Value::array({name_});
    } else if (kind == "invalid" || (kind == "import" && made_ % 10 == 0)) {
      try {
        push(Value());
      } catch (const Error&) {
        return;
      }
    } else if (kind == "import") {
      push("New");
    } else {
      throw std::invalid_argument("unknown edit " + kind);
    }
  }

  Syncer syncer_;
  const Handle rejections_;
  const std::string name_;
  const bool observes_;
  std::optional<DataObject> board_;
  Handle observer_;
  std::optional<UndoHistory> history_;
  std::size_t made_ = 0;
};

}  // namespace

int main(int count, char** arguments) {
  if (count != 5) return 2;
  User user(arguments[1], arguments[2], arguments[3], std::string(arguments[4]) == "observer");
  for (std::string line; std::getline(std::cin, line);) {
    std::string command;
    std::string word;
    int edits = 0;
    std::istringstream(line) >> command >> word >> edits;
    const std::clock_t start = std::clock();
    user.run(command, word, edits);
    std::cout << static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC << ' '
              << user.tasks().size() << std::endl;
  }
}

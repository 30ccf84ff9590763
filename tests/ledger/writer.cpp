// The C++ writer of the ledger. It uses only the public API.
//
// Each line of standard input is a request, {"op": ..., "path": [...], "value": ..., "index": ...}.
// A transaction has a list of such requests as its "writes", and may end with "throws".
// Each gets one line of output: {"result": ...}, or {"error": ..., "code": ...}.
#ifndef _WIN32
#include <poll.h>
#include <unistd.h>
#endif

#include <array>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <syncline/described.hpp>
#include <syncline/nlohmann_json.hpp>
#include <syncline/syncline.hpp>

namespace ledger {

using syncline::DataObject;
using syncline::Node;
using syncline::Value;
using Strings = std::vector<std::string>;
using Dictionary = std::map<std::string, std::string>;

struct Card {
  std::string id, title, notes;
  Strings tags;
  std::optional<Strings> links;
};
BOOST_DESCRIBE_STRUCT(Card, (), (id, title, notes, tags, links))

struct Row {
  std::string name, label;
  Strings tags;
};
BOOST_DESCRIBE_STRUCT(Row, (), (name, label, tags))

struct Shape {
  std::string key;
  Dictionary val;
};
BOOST_DESCRIBE_STRUCT(Shape, (), (key, val))

/// A part of the layout in board.mjs. Assigning it must preserve the other members.
struct Board {
  std::string title, notes, budget;
  Dictionary point, labels;
  std::vector<int> position;
  Strings tags, cells, seats;
  std::vector<Card> cards;
  std::vector<Row> rows;
  std::vector<Shape> shapes;
  std::optional<Strings> extras;
  std::optional<Dictionary> index;
};
BOOST_DESCRIBE_STRUCT(Board, (),
                      (title, notes, point, labels, position, tags, cells, cards, rows, shapes,
                       extras, index, seats, budget))

/// A variable that a view initializes, and that is assigned back in a later request.
struct Copy {
  explicit Copy(const syncline::View<Board>& view) : board(view.get()) {}
  Board board;
};

/// The parameters of a write.
struct Write {
  Node node;
  Value value;
  std::size_t index = 0;

  /// The second element of `value`.
  syncline::Tree::Parent parent() const {
    return value[1].is_null() ? syncline::Tree::Parent() : value[1].string();
  }
  /// Moves the element at `index` to the index `value`.
  void move_element() const {
    const auto to = value.as<std::size_t>();
    node.object().transact([&] {
      node.insert(to > index ? to + 1 : to, node[index]);
      node.erase(to > index ? index : index + 1);
    });
  }

  template <typename T>
  T as() const {
    return DataObject::local(Value::object({{"value", value}}))["value"].as<T>();
  }

  template <typename T>
  void copy_and_assign() const {
    const auto view = syncline::view<T>(node);
    T copy = view;
    copy = as<T>();
    view = copy;
  }

  template <typename T>
  void commit_draft() const {
    auto draft = syncline::view<T>(node).draft();
    *draft = as<T>();
    draft.commit();
  }
};

const std::map<std::string, void (*)(Write&)> kWrites{
    {"assign", [](Write& w) { w.node = w.value; }},
    {"assign json", [](Write& w) { w.node = nlohmann::json::parse(w.value.to_json()); }},
    {"assign vector", [](Write& w) { w.node = w.as<Strings>(); }},
    {"assign map", [](Write& w) { w.node = w.as<Dictionary>(); }},
    {"assign Card", [](Write& w) { w.copy_and_assign<Card>(); }},
    {"assign cards", [](Write& w) { w.node = w.as<std::vector<Card>>(); }},
    {"assign Board", [](Write& w) { w.copy_and_assign<Board>(); }},
    {"set Board", [](Write& w) { syncline::view<Board>(w.node).set(w.as<Board>()); }},
    {"draft Board", [](Write& w) { w.commit_draft<Board>(); }},
    {"replace", [](Write& w) { w.node.replace(w.value); }},
    {"push_back", [](Write& w) { w.node.push_back(w.value); }},
    {"insert", [](Write& w) { w.node.insert(w.index, w.value); }},
    {"erase", [](Write& w) { w.node.erase(w.index); }},
    {"remove", [](Write& w) { w.node.remove(); }},
    {"text insert", [](Write& w) { w.node.text().insert(w.index, w.value.string()); }},
    {"text erase", [](Write& w) { w.node.text().erase(w.index, 1); }},
    {"text assign", [](Write& w) { w.node.text().assign(w.value.string()); }},
    {"text string", [](Write& w) { w.value = w.node.text().string(); }},
    {"ordered push_back", [](Write& w) { syncline::OrderedList(w.node).push_back(w.value); }},
    {"ordered erase", [](Write& w) { syncline::OrderedList(w.node).erase(w.value.string()); }},
    {"ordered move",
     [](Write& w) { syncline::OrderedList(w.node).move(w.value.string(), w.index); }},
    {"move", [](Write& w) { w.move_element(); }},
    {"tree insert", [](Write& w) { syncline::Tree(w.node).insert(w.parent(), 0, w.value[0]); }},
    {"tree move",
     [](Write& w) { syncline::Tree(w.node).move(w.value[0].string(), w.parent(), 0); }},
    {"tree erase", [](Write& w) { syncline::Tree(w.node).erase(w.value.string()); }},
    {"counter add", [](Write& w) { syncline::Counter(w.node).add(w.value.as<std::int64_t>()); }},
    {"set add", [](Write& w) { syncline::Set(w.node).add(w.value); }},
    {"set remove", [](Write& w) { syncline::Set(w.node).remove(w.value); }},
};

bool is_set(const Value& request, std::string_view name) {
  return request.find(name) != nullptr && request[name] == true;
}

syncline::SyncerOptions options_of(const Value& request) {
  syncline::SyncerOptions options{.identity = request["identity"].string(),
                                  .hub = request["hub"].string(),
                                  .data = request["data"].string(),
                                  .poll = true,
                                  .strict_lists = is_set(request, "strict_lists"),
                                  .app_version = request["app_version"].as<std::uint64_t>(),
                                  .load_on_demand = is_set(request, "load_on_demand")};
  if (is_set(request, "is_device")) {
    if (!options.data.empty()) options.data_key.assign(32, 7);
    options.merge_when_slow = true;
    options.save_interval = std::chrono::hours(1);
  }
  return options;
}

/// One life of the program, from "start" to "stop".
class Session {
 public:
  explicit Session(const Value& request)
      : syncer_(options_of(request)),
        url_(syncline::room_url(request["room"].string())),
        on_rejected_(syncer_.on_rejected([this](const std::string&, const syncline::Error& error) {
          notices_.emplace_back(error.message());
        })) {}

  syncline::Syncer& syncer() { return syncer_; }

  Value perform(const std::string& op, const Value& request) {
    if (op == "open") return open();
    if (op == "is open") return finish_opening();
    if (op == "close") return close(syncer_.unsubscribe(url_, {.keep = true}));
    if (op == "unsubscribe") return close(syncer_.unsubscribe(url_));
    if (op == "forget") return close(syncer_.forget(url_));
    if (op == "objects") return syncer_.objects().get();
    if (op == "save") return save();
    if (op == "notices") return std::exchange(notices_, {});
    if (op == "resume") return resume();
    if (op == "sign out") return sign_out(request["value"].as<std::int64_t>());
    if (op == "catch up") return catch_up();
    if (op == "end reason") return end_reason();
    if (op == "may write") return object_.may_write();
    if (op == "reconnect") {
      (void)syncer_.reconnect();  // It waits for frames that the script holds back.
      return {};
    }
    if (op == "read") return object_.get();
    if (op == "undo") return history_->undo();
    if (op == "redo") return history_->redo();
    if (op == "presence") return presence();
    if (op == "set presence") {
      syncer_.set_presence(object_.url(), request["value"]);
      return {};
    }
    if (op == "copy") {
      copy_ = std::make_unique<Copy>(*view_);
      return {};
    }

    check_pins();
    try {
      write(request);
    } catch (const Failure&) {
      // The request has asked for it.
    }
    history_->end_step();
    return {};
  }

 private:
  struct Failure {};

  Value open() {
    opening_ = syncer_.subscribe(url_);
    catching_up_.reset();
    return {};
  }

  Value close(syncline::Pending<syncline::Unit> closing) {
    closing.get();
    opening_.reset();
    catching_up_.reset();
    pins_.clear();
    return {};
  }

  bool finish_opening() {
    if (!opening_->ready()) return false;
    object_ = opening_->get();
    history_.emplace(object_);
    view_.emplace(syncline::view<Board>(object_));
    return true;
  }

  std::string end_reason() const {
    const std::optional<syncline::Error> why = history_ ? object_.ended() : std::nullopt;
    return why ? std::string(why->reason()) : "";
  }

  void write(const Value& request) {
    const std::string& op = request["op"].string();
    const auto write_all = [&] {
      for (const Value& inner : request["writes"].items()) write(inner);
      if (is_set(request, "throws")) throw Failure();
    };
    if (op == "transact") return object_.transact(write_all);
    Write parameters = parse(request);
    const auto make = [&] {
      if (op != "assign copy") return kWrites.at(op)(parameters);
      copy_->board = parameters.as<Board>();
      *view_ = copy_->board;
    };
    if (request.find("retried") == nullptr) return make();
    fail_after(make);
    object_.transact(make);
  }

  Value presence() const {
    Value::Array states;
    for (const syncline::Presence& other : syncer_.presence(object_.url()))
      states.push_back(other.state);
    return states;
  }

  /// Makes a write and removes everything, in a transaction that is rolled back.
  void fail_after(const std::function<void()>& write) const {
    try {
      object_.transact([&] {
        write();
        for (const std::string& key : object_.keys()) object_[key].remove();
        throw Failure();
      });
    } catch (const Failure&) {
    } catch (const syncline::Error& error) {
      if (error.code() != syncline::Code::kDenied) throw;
    }
  }

  /// Pins each card when it first appears. Whatever happens later, a pin must show that card or
  /// none.
  void check_pins() {
    std::erase_if(pins_, [](const auto& pin) { return !pin.second.exists(); });
    for (const auto& [id, card] : pins_)
      if (card["id"] != id) throw std::logic_error("the pin of " + id + " shows another card");
    if (!object_["cards"].exists()) return;
    for (const Node& card : object_["cards"])
      if (card["id"].exists()) pins_.emplace(card["id"].as<std::string>(), card.pin());
  }

  static void describe(const syncline::RejectedEdit& edit, Value::Array& reports) {
    for (const syncline::Change& change : edit.changes) {
      Value::Array path;
      for (const std::string& step : syncline::parse_pointer(syncline::to_pointer(change.path)))
        path.emplace_back(step);
      reports.push_back({{"root", change.root},
                         {"path", path},
                         {"content", change.new_value.value_or(change.inserted)}});
    }
  }

  /// Returns the rejected changes that no earlier call has returned.
  Value save() {
    syncer_.save().get();
    Value::Array reports;
    for (const syncline::RejectedEdit& edit : syncer_.rejected())
      if (reported_.insert(edit.id).second) describe(edit, reports);
    return reports;
  }

  /// Resumes the program's newest rejected edit, if there is one, and returns its changes.
  Value resume() {
    const std::vector<syncline::RejectedEdit> all = syncer_.rejected();
    Value::Array reports;
    if (all.empty()) return reports;
    syncer_.resume(all.back()).get();
    history_->end_step();
    describe(all.back(), reports);
    return reports;
  }

  /// Returns the reason why it has failed, or "".
  std::string sign_out(std::int64_t timeout_ms) try {
    syncer_.sign_out(std::chrono::milliseconds(timeout_ms));
    return "";
  } catch (const syncline::Error& error) {
    return std::string(error.reason());
  }

  /// Returns whether the `catch_up` that an earlier call started has succeeded. For a closed copy,
  /// that is a `flush`.
  bool catch_up() {
    if (!catching_up_) catching_up_ = opening_ ? syncer_.catch_up(url_) : syncer_.flush();
    if (!catching_up_->ready()) return false;
    try {
      std::exchange(catching_up_, std::nullopt)->get();
      return !opening_ || object_.unacknowledged() == 0;
    } catch (const syncline::Error& error) {
      if (error.code() != syncline::Code::kUnavailable) throw;
      return false;
    }
  }

  Node find(const Value::Array& path, std::size_t depth) const {
    if (depth == 0) return object_.at("");
    const Node parent = find(path, depth - 1);
    const Value& step = path[depth - 1];
    const Node node = step.is_string() ? parent[step.string()] : parent[step.as<std::size_t>()];
    // What lies inside a card is written through its pin.
    if (depth == 2 && path.size() > 2)
      for (const auto& [id, card] : pins_)
        if (card.current_path() == node.path()) return card;
    return node;
  }

  Write parse(const Value& request) const {
    const Value::Array& path = request["path"].items();
    const Value* const value = request.find("value");
    const Value* const index = request.find("index");
    return {find(path, path.size()), value ? *value : Value(),
            index ? index->as<std::size_t>() : 0};
  }

  syncline::Syncer syncer_;
  const std::string url_;
  /// Empty while the copy is closed.
  std::optional<syncline::Pending<DataObject>> opening_;
  Value::Array notices_;
  syncline::Handle on_rejected_;
  DataObject object_;
  std::optional<syncline::UndoHistory> history_;
  std::optional<syncline::View<Board>> view_;
  std::optional<syncline::Pending<syncline::Unit>> catching_up_;
  std::unique_ptr<Copy> copy_;
  std::map<std::string, Node> pins_;
  std::set<std::uint64_t> reported_;
};

Value answer(std::unique_ptr<Session>& session, const Value& request) try {
  const std::string& op = request["op"].string();
  if (op != "start" && op != "stop") {
    const Value result = session->perform(op, request);
    if (op == "sign out" && result.string().empty()) session.reset();
    return Value::object({{"result", result}});
  }
  session.reset();
  if (op == "start") session = std::make_unique<Session>(request);
  return Value::object();
} catch (const syncline::Error& error) {
  return {{"error", error.message()}, {"code", static_cast<int>(error.code())}};
}

}  // namespace ledger

#ifdef _WIN32
// Windows cannot wait for a pipe and an event together, so another thread reads.
int main() {
  std::unique_ptr<ledger::Session> session;
  std::string line;
  while (true) {
    std::future<bool> read =
        std::async(std::launch::async, [&] { return std::getline(std::cin, line).good(); });
    for (bool ready = false; !ready;) {
      ready = read.wait_for(std::chrono::milliseconds(1)) == std::future_status::ready;
      if (session) session->syncer().poll();
    }
    if (!read.get()) return 0;
    std::cout << ledger::answer(session, syncline::Value::parse(line)) << '\n' << std::flush;
  }
}
#else
int main() {
  std::unique_ptr<ledger::Session> session;
  std::string input;
  std::array<char, 65536> buffer{};
  while (true) {
    std::array<pollfd, 2> sources{
        {{STDIN_FILENO, POLLIN, 0}, {session ? session->syncer().descriptor() : -1, POLLIN, 0}}};
    poll(sources.data(), sources.size(), -1);
    if (session) session->syncer().poll();
    if (sources[0].revents == 0) continue;
    const ssize_t count = read(STDIN_FILENO, buffer.data(), buffer.size());
    if (count <= 0) return 0;
    input.append(buffer.data(), static_cast<std::size_t>(count));
    for (std::size_t end = input.find('\n'); end != std::string::npos; end = input.find('\n')) {
      std::cout << ledger::answer(session, syncline::Value::parse(input.substr(0, end))) << '\n'
                << std::flush;
      input.erase(0, end + 1);
    }
  }
}
#endif

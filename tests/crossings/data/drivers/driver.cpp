// One user's program in C++. It uses only the public API.
//
// Each line of standard input is a request, {"op": ..., "url": ..., "path": [...], "value": ...}.
// Each gets one line of output: {"result": ...}, or {"error": MESSAGE, "code": "CODE REASON"}.
#include <csignal>
#include <iostream>
#include <map>
#include <mutex>
#include <syncline/log.hpp>
#include <syncline/syncline.hpp>

namespace crossings {

using syncline::Counter;
using syncline::DataObject;
using syncline::Node;
using syncline::OrderedList;
using syncline::Set;
using syncline::Tree;
using syncline::Value;

Node find(const Node& from, const Value& path, std::size_t depth = 0) {
  if (depth == path.items().size()) return from;
  const Value& step = path[depth];
  return find(step.is_string() ? from[step.string()] : from[step.as<std::size_t>()], path,
              depth + 1);
}

/// The parameters of a write.
struct Write {
  Node node;
  Value value;

  /// Returns the node whose path is `value`.
  Node source() const { return find(node.object().at(""), value); }

  void set_member() const {
    if (!node.exists()) node = Value::object();
    node[value.string()] = true;
  }
  void extend_inner_lists() const {
    Value lists = node.get();
    for (Value& list : lists.items()) list.items().push_back(value);
    node = lists;
  }
  void append_text() const {
    const syncline::LiveText text = node.text();
    text.insert(text.size(), value["insert"].string(), value["attributes"]);
  }
  void append_paragraph() const {
    const syncline::LiveXml xml = node.xml();
    node.object().transact(
        [&] { xml.insert_element(xml.size(), "p").insert_text(0, value.string()); });
  }
  void move_first_to_end() const {
    node.object().transact([&] {
      node.push_back(node[0]);
      node.erase(0);
    });
  }
};

const std::map<std::string, void (*)(const Write&)> kWrites{
    {"assign", [](const Write& w) { w.node = w.value; }},
    {"remove", [](const Write& w) { w.node.remove(); }},
    {"map add", [](const Write& w) { w.set_member(); }},
    {"map paste", [](const Write& w) { w.node["copy"] = w.source(); }},
    {"list add", [](const Write& w) { w.node.push_back(w.value); }},
    {"inner add", [](const Write& w) { w.extend_inner_lists(); }},
    {"list paste", [](const Write& w) { w.node.push_back(w.source()); }},
    {"list move", [](const Write& w) { w.move_first_to_end(); }},
    {"text add", [](const Write& w) { w.append_text(); }},
    {"xml add", [](const Write& w) { w.append_paragraph(); }},
    {"counter add", [](const Write& w) { Counter(w.node).add(w.value.as<std::int64_t>()); }},
    {"set add", [](const Write& w) { Set(w.node).add(w.value); }},
    {"ordered add", [](const Write& w) { OrderedList(w.node).push_back(w.value); }},
    {"ordered paste", [](const Write& w) { OrderedList(w.node).insert(0, w.source(), "copy"); }},
    {"ordered move", [](const Write& w) { OrderedList(w.node).move(w.value.string(), 1); }},
    {"ordered remove", [](const Write& w) { OrderedList(w.node).erase(w.value.string()); }},
    {"tree add", [](const Write& w) { Tree(w.node).push_back(std::nullopt, w.value); }},
    {"tree paste",
     [](const Write& w) { Tree(w.node).insert(std::nullopt, 0, w.source(), "copy"); }},
    {"tree move", [](const Write& w) { Tree(w.node).move(w.value.string(), std::nullopt, 0); }},
    {"tree trash", [](const Write& w) { Tree(w.node).move(w.value.string(), "trash", 0); }},
    {"tree remove", [](const Write& w) { Tree(w.node).erase(w.value.string()); }},
};

Value top_level(const Node& node) {
  const Tree tree(node);
  Value::Array values;
  for (const std::string& id : tree.children()) values.push_back(tree.at(id).get());
  return values;
}

const std::map<std::string, Value (*)(const Node&)> kReads{
    {"read", [](const Node& n) { return n.value_or(Value()); }},
    {"text read",
     [](const Node& n) { return n.exists() ? delta_to_value(n.text().delta()) : Value(); }},
    {"xml read", [](const Node& n) { return n.exists() ? Value(n.xml().string()) : Value(); }},
    {"counter read", [](const Node& n) { return Value(Counter(n).value()); }},
    {"set read", [](const Node& n) { return Value(Set(n).values()); }},
    {"ordered read", [](const Node& n) { return Value(OrderedList(n).values()); }},
    {"tree read", top_level},
};

std::string code_of(const syncline::Error& error) {
  return std::to_string(static_cast<int>(error.code())) + " " + std::string(error.reason());
}

/// Collects the library's warnings. Thread: any.
class Warnings {
 public:
  Warnings() {
    syncline::set_log_sink([this](const syncline::LogRecord& record) {
      const std::scoped_lock lock(mutex_);
      if (record.level >= syncline::LogRecord::Level::kWarning)
        messages_.emplace_back(std::string(record.message));
    });
  }
  ~Warnings() { syncline::set_log_sink({}); }

  Value all() {
    const std::scoped_lock lock(mutex_);
    return messages_;
  }

 private:
  std::mutex mutex_;
  Value::Array messages_;
};

/// A text that the syncer's thread uses too.
class SharedText {
 public:
  void set(std::string text) {
    const std::lock_guard lock(mutex_);
    text_ = std::move(text);
  }
  std::string get() {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

syncline::SyncerOptions options_of(const Value& given, SharedText& token) {
  const auto text = [](const Value& from, std::string_view name) {
    return from.find(name) ? from[name].string() : std::string();
  };
  syncline::SyncerOptions options{
      .identity = text(given, "identity"),
      .hub = text(given, "hub"),
      .data = text(given, "data"),
      .listen = text(given, "listen"),
      .strict_lists = given.find("strict_lists") == nullptr || given["strict_lists"] == Value(true),
      .load_on_demand = given.find("load_on_demand") != nullptr};
  token.set(text(given, "token"));
  if (given.find("token")) options.new_token = [&token] { return token.get(); };
  if (const Value* const peer = given.find("peer"))
    options.peer = {.gossip = text(*peer, "gossip"),
                    .connect = (*peer)["connect"].as<std::vector<std::string>>()};
  return options;
}

syncline::CreateOptions creation_of(const Value& given) {
  syncline::CreateOptions options;
  if (const Value* const access = given.find("access")) options.access = *access;
  if (const Value* const members = given.find("members"))
    for (const auto& [identity, role] : members->members())
      options.members.push_back({identity, role.string()});
  return options;
}

/// One syncer, from "start" to "stop".
class Session {
 public:
  explicit Session(const Value& options) : syncer_(options_of(options, token_)) {}

  Value perform(const Value& request) {
    const std::string& op = request["op"].string();
    const std::string& url = request["url"].string();
    const Value& value = request["value"];
    if (op == "address") return syncer_.address();
    if (op == "connected") return syncer_.connected();
    if (op == "connection error") return connection_error_.get();
    if (op == "warnings") return warnings_.all();
    if (op == "execute") return syncer_.execute(url, value[0].string(), value[1]).get();
    if (op == "objects") return syncer_.objects().get();
    if (op == "reports" || op == "all reports") return reports(url);
    if (kReads.contains(op)) return kReads.at(op)(node(request));

    if (op == "create") {
      keep(url, syncer_.create(url, value["initial"], {.access = value["access"]}).get());
    } else if (op == "open") {
      keep(url, syncer_.open(url, value["initial"], creation_of(value)).get());
    } else if (op == "subscribe") {
      keep(url, syncer_.subscribe(url).get());
    } else if (op == "set access") {
      syncer_.set_access(url, value).get();
    } else if (op == "set schema") {
      set_schema(url, value);
    } else if (op == "catch up") {
      syncer_.catch_up(url).get();
    } else if (op == "flush") {
      syncer_.flush().get();
    } else if (op == "close") {
      syncer_.unsubscribe(url, {.keep = true}).get();
    } else if (op == "set token") {
      token_.set(value.string());
    } else if (op == "forget") {
      syncer_.forget(url).get();
    } else if (op == "sign out") {
      syncer_.sign_out(std::chrono::milliseconds(value.as<std::int64_t>()));
    } else if (op == "wipe") {
      syncer_.wipe();
    } else if (op == "save and die") {
      for (const Value& last : value.items()) write(last);
      syncer_.save().get();
      static_cast<void>(std::raise(SIGKILL));
    } else {
      write(request);
    }
    return {};
  }

 private:
  struct Copy {
    DataObject object;
    syncline::UndoHistory history;
  };

  void keep(const std::string& url, const DataObject& object) {
    const syncline::UndoHistory history(object, {.capture_timeout = std::chrono::hours(1)});
    copies_.insert_or_assign(url, Copy{object, history});
  }

  void set_schema(const std::string& url, const Value& change) {
    syncline::SetSchemaOptions options;
    for (const Value& step : change["operations"].items())
      options.operations.push_back({.op = step["op"].string(),
                                    .pointer = step["pointer"].string(),
                                    .from = step.find("from") ? step["from"].string() : ""});
    syncer_.set_schema(url, change["schema"], std::move(options)).get();
  }

  static void throw_after(const DataObject& object, const Value& writes) {
    struct Planned {};
    try {
      object.transact([&] {
        for (const Value& one : writes.items())
          kWrites.at(one["op"].string())({find(object.at(""), one["path"]), one["value"]});
        throw Planned();
      });
    } catch (const Planned&) {
      return;
    }
  }

  Node node(const Value& request) const {
    return find(copies_.at(request["url"].string()).object.at(""), request["path"]);
  }

  void write(const Value& request) {
    const std::string& op = request["op"].string();
    const std::string& url = request["url"].string();
    const syncline::UndoHistory& history = copies_.at(url).history;
    history.end_step();
    if (op == "undo") {
      history.undo();
    } else if (op == "redo") {
      history.redo();
    } else if (op == "throw after") {
      throw_after(copies_.at(url).object, request["value"]);
    } else if (op == "resume") {
      for (const syncline::RejectedEdit& edit : syncer_.rejected())
        if (edit.url == url) syncer_.resume(edit).get();
    } else {
      kWrites.at(op)({node(request), request["value"]});
    }
  }

  Value reports(const std::string& url) const {
    Value::Array codes;
    for (const syncline::RejectedEdit& edit : syncer_.rejected())
      if (edit.url == url) codes.emplace_back(code_of(edit.why));
    return codes;
  }

  Warnings warnings_;
  SharedText token_;
  SharedText connection_error_;
  syncline::Syncer syncer_;
  syncline::Handle watching_ =
      syncer_.on_connection([this](const syncline::ConnectionStatus& status) {
        connection_error_.set(status.error ? code_of(*status.error) : "");
      });
  std::map<std::string, Copy> copies_;
};

Value answer(std::unique_ptr<Session>& session, const Value& request) try {
  const std::string& op = request["op"].string();
  if (op != "start" && op != "stop") return Value::object({{"result", session->perform(request)}});
  session.reset();
  if (op == "start") session = std::make_unique<Session>(request["value"]);
  return Value::object();
} catch (const syncline::Error& error) {
  return {{"error", error.message()}, {"code", code_of(error)}};
}

}  // namespace crossings

int main() {
  std::unique_ptr<crossings::Session> session;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << crossings::answer(session, syncline::Value::parse(line)) << '\n' << std::flush;
}

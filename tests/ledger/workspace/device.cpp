// The workspace ledger's C++ program. It uses only the public API.
//
// Each line of standard input is a request, {"op": ..., "url": ..., "token": ...}. The first is
// "start". Each gets one line of output: {"result": ...}, or {"error": ..., "code": ...}.
// A request that writes is answered once the device has stored its work.
#include <array>
#include <iostream>
#include <optional>
#include <syncline/syncline.hpp>

namespace {

using syncline::Value;

constexpr std::array kKinds{"edit", "file", "deletion"};

syncline::SyncerOptions options_of(const Value& start) {
  syncline::SyncerOptions options;
  options.hub = start["hub"].as<std::string>();
  options.identity = start["identity"].as<std::string>();
  options.data = start["data"].as<std::string>();
  if (start["encrypts"].as<bool>()) options.data_key.assign(32, 7);
  options.load_on_demand = start["load_on_demand"].as<bool>();
  return options;
}

class Device {
 public:
  explicit Device(const Value& start)
      : syncer_(options_of(start)),
        // In place of the log's warnings.
        rejections_(syncer_.on_rejected([](const std::string&, const syncline::Error&) {})),
        list_(syncer_
                  .watch_list(start["glob"].as<std::string>(),
                              {.only = {"/title", "/done"}, .keep = true})
                  .get()) {}

  Value perform(const std::string& op, const Value& request) {
    const auto url = [&] { return request["url"].as<std::string>(); };
    if (op == "list") return list();
    if (op == "done") return is_done(url());
    if (op == "rejected") return rejected();
    if (op == "attach") return syncer_.subscribe(url()).get().attach(content_of(request)).get();
    if (op == "create")
      syncer_.create(url(), Value{{"title", request["title"]}}, {.access = request["access"]})
          .get();
    if (op == "set") syncer_.subscribe(url()).get()[request["token"].as<std::string>()] = true;
    if (op == "change") {
      const auto edit = [token = request["token"].as<std::string>()](const auto& card) {
        card[token] = true;
      };
      syncer_.change(url(), edit).get();
    }
    if (op == "create" || op == "set") syncer_.save().get();
    if (op == "remove file") syncer_.subscribe(url()).get().remove_file(request["file"]).get();
    if (op == "remove") syncer_.remove(url()).get();
    if (op == "close") syncer_.unsubscribe(url()).get();
    if (op == "sign out") syncer_.sign_out(std::chrono::milliseconds(request["timeout"].as<int>()));
    if (op == "reconnect") syncer_.reconnect().then([](const auto&) {});
    if (op == "flush") syncer_.flush().get();
    if (op == "resume")
      for (const syncline::RejectedEdit& edit : syncer_.rejected())
        if (edit.url == url() && std::to_string(edit.id) == request["id"].as<std::string>())
          syncer_.resume(edit).get();
    return {};
  }

 private:
  static Value::Binary content_of(const Value& request) {
    const std::string token = request["token"].as<std::string>();
    Value::Binary content;
    for (auto left = request["times"].as<int>(); left > 0; --left)
      content.insert(content.end(), token.begin(), token.end());
    return content;
  }

  Value list() const {
    Value::Array titles;
    for (const syncline::ListEntry& entry : list_.entries()) titles.push_back(entry.value["title"]);
    return Value{{"titles", titles}, {"kept", list_.kept()}};
  }

  /// As the list shows it, or null.
  Value is_done(const std::string& url) const {
    for (const syncline::ListEntry& entry : list_.entries())
      if (entry.url == url && entry.value.find("done") != nullptr) return entry.value["done"];
    return {};
  }

  Value rejected() {
    Value::Array all;
    for (const syncline::RejectedEdit& edit : syncer_.rejected()) {
      std::string changes;
      for (const syncline::Change& change : edit.changes)
        changes += '"' + syncline::to_pointer(change.path).substr(1) + '"';
      const Value::Binary content =
          edit.file.is_null() ? Value::Binary() : syncer_.rejected_file(edit).get();
      all.emplace_back(Value{{"url", edit.url},
                             {"id", std::to_string(edit.id)},
                             {"kind", kKinds.at(static_cast<std::size_t>(edit.kind))},
                             {"file", edit.file},
                             {"content", std::string(content.begin(), content.end())},
                             {"changes", changes}});
    }
    return all;
  }

  syncline::Syncer syncer_;
  syncline::Handle rejections_;
  syncline::LiveList list_;
};

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the run reports a program that ends
int main() {
  std::optional<Device> device;
  for (std::string line; std::getline(std::cin, line);) {
    const Value request = Value::parse(line);
    const std::string op = request["op"].as<std::string>();
    Value answer = Value::parse("{}");
    try {
      if (device)
        answer.set("result", device->perform(op, request));
      else
        device.emplace(request);
    } catch (const syncline::Error& error) {
      answer = Value{{"error", error.message()}, {"code", static_cast<int>(error.code())}};
    }
    std::cout << answer << '\n' << std::flush;
  }
}

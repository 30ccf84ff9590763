// A room table whose object has a history, and requests to that history.
#pragma once

#include "storage/attachment_keys.hpp"
#include "support.hpp"

namespace syncline::room::testing {

class HistoryFixture : public RoomTest {
 protected:
  HistoryFixture() { configure(R"(["comm://example.org/**"])"); }

  /// Does what a hub does at SIGHUP.
  void configure(const std::string& section) {
    history_ = HistorySettings::parse(Value::parse(section)).value();
    table_->renew_rights();
    run();
  }

  /// Returns the reply's value, or {code, reason, message} for a rejection.
  Value ask(Session& session, std::string op, Value arguments = Value::object()) {
    session.send(kBoard, bus::History{7, kBoard, std::move(op), std::move(arguments)});
    run();
    if (!session.has<bus::Refused>()) return session.take_one<bus::ValueReply>().value;
    const auto refused = session.take_one<bus::Refused>();
    return Value::object({{"code", static_cast<int>(refused.code)},
                          {"reason", refused.reason},
                          {"message", refused.message}});
  }
  Value ask_at(std::string op, Value at) {
    return ask(admin_, std::move(op), Value::object({{"at", std::move(at)}}));
  }
  Value read_at(Value at) { return ask_at("read", std::move(at)); }
  Value name(Value at, Value text) {
    return ask(admin_, "name", Value::object({{"at", std::move(at)}, {"name", std::move(text)}}));
  }
  Value list(const char* arguments = "{}") { return ask(admin_, "list", Value::parse(arguments)); }
  std::uint64_t last_version() { return list(R"({"limit": 0})")["last"].as<std::uint64_t>(); }

  /// Writes without a replica.
  void put(const std::string& key, Value value) {
    admin_.send(
        kBoard,
        bus::Edit{.request = 8, .url = kBoard, .ops = {{"set", "/" + key, std::move(value)}}});
    run();
    ASSERT_EQ(admin_.take_all<bus::Done>().size(), 1U) << admin_.names();
  }
  void fold() {
    table_->with_room(kBoard, [](Room& room) { room.fold([] {}); });
    run();
  }
  void compact() {
    admin_.send(kBoard, bus::Compact{.request = 9, .url = kBoard});
    run();
    ASSERT_EQ(admin_.take_all<bus::ValueReply>().size(), 1U) << admin_.names();
  }

  /// The stored parts of all histories, without the erased ones.
  std::map<std::string, storage::Stored> parts() const {
    std::map<std::string, storage::Stored> found;
    for (const storage::ListEntry& entry : storage_.contents().list("", "", 100'000))
      if (storage::is_history_key(entry.object) && !entry.head.empty())
        found.emplace(entry.object, *storage_.stored(entry.object));
    return found;
  }

  /// Alice, without a subscription.
  Session admin_{bus_, "session:8", kAlice, 8};
};

}  // namespace syncline::room::testing

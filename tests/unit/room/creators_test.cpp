// Under a `creator` rule for reading, several clients write the same few keys concurrently. Each
// copy must show exactly its identity's values, and must never get a key that it has not written.
#include "support/seeds.hpp"
#include "unit/room/support.hpp"

namespace syncline::room::testing {
namespace {

class CreatorsRun : RoomTest {
 public:
  explicit CreatorsRun(std::uint64_t seed) : dice_(seed) {}
  void TestBody() override {
    create(Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": "read", "who": "creator", "path": "/*"},
      {"effect": "deny", "actions": "read", "who": "*", "path": "/*"},
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"}]})"));
    for (Device& device : devices_) join(device);
    for (int step = 0; step < 120 && !HasFailure(); ++step) act();
    for (Device& device : devices_) send(device);
    for (Device& device : devices_) check(device);
    for (Device& device : devices_) {
      join(device);
      check(device);
    }
  }

 private:
  struct Device {
    std::string identity;
    std::unique_ptr<Session> session = nullptr;
    std::vector<Bytes> unsent = {};
  };

  void join(Device& device) {
    if (device.session) device.session->leave();
    run();
    device.unsent.clear();
    device.session = std::make_unique<Session>(bus_, "session:" + std::to_string(++sessions_),
                                               device.identity, 1000 + dice_.below(1'000'000'000));
    device.session->send(kBoard,
                         bus::Subscribe{.request = 1, .url = kBoard, .takes_partial = true});
    run();
  }

  void send(Device& device) {
    for (Bytes& update : std::exchange(device.unsent, {})) {
      device.session->update(std::move(update));
      run();
      if (!device.session->has<bus::UpdateRefused>()) continue;
      EXPECT_EQ(device.session->take_one<bus::UpdateRefused>().reason, "hidden");
      return join(device);
    }
  }

  void act() {
    Device& device = devices_[dice_.below(devices_.size())];
    const std::string key =
        dice_.below(8) == 0 ? "secret of " + device.identity : std::string(1, "ab"[dice_.below(2)]);
    const std::string value = device.identity + " " + std::to_string(++values_);
    const std::uint64_t event = dice_.below(16);
    if (event < 4) {
      device.unsent.push_back(device.session->edit(key, value));
    } else if (event < 7) {
      Bytes update = device.session->make([&](crdt::Map data) { data.remove(key); });
      if (!update.empty()) device.unsent.push_back(std::move(update));
    } else if (event < 10) {
      if (key.size() == 1) request(device, {event < 9 ? "set" : "delete", "/" + key, value});
    } else if (event < 11) {
      join(device);
    } else {
      send(device);
      check(device);
    }
  }

  void request(Device& device, bus::EditOp op) {
    const Value before = read(alice_, op.pointer);
    const bool may_write =
        !before.string().starts_with("hyperty:") || before.string().starts_with(device.identity);
    const bool sets = op.op == "set";
    device.session->send(kBoard, bus::Edit{.request = 2, .url = kBoard, .ops = {op}});
    run();
    device.session->take_all<bus::Refused>();
    if (sets && may_write) {
      EXPECT_EQ(read(alice_, op.pointer), op.value);
    }
  }

  void check(Device& device) {
    Value expected = Value::parse(alice_.json());
    if (device.identity != kAlice) {
      std::erase_if(expected.members(), [&](const Value::Member& one) {
        return !one.second.string().starts_with(device.identity);
      });
      const Bytes state = device.session->doc().encode_state_as_update_v1();
      for (const char* const other : {kAlice, kBob, kCarol})
        EXPECT_TRUE(other == device.identity || text_of(state).find(other) == std::string::npos)
            << device.identity << " has a key or value of " << other;
    }
    EXPECT_EQ(device.session->json(), expected.to_json()) << device.identity;
  }

  simulation::SeededRandom dice_;
  std::array<Device, 5> devices_{{{kAlice}, {kBob}, {kBob}, {kBob}, {kCarol}}};
  int sessions_ = 10;
  int values_ = 0;
};

TEST(Creators, EachCopyHasItsOwnValuesAndNoOtherKey) {
  test::for_each_seed(2, [](std::uint64_t seed) { CreatorsRun(seed).TestBody(); });
}

}  // namespace
}  // namespace syncline::room::testing

// An object with a recovery code and files, on devices that meet at relays: crashes, partitions,
// full disks, a relay that fills up, and a device that is lost and replaced.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>

#include "support/seeds.hpp"
#include "support/simulated_peers.hpp"

namespace syncline::sim {
namespace {

using namespace std::chrono_literals;
using test::SimulatedPeer;

constexpr const char* kFileText = "a private picture ";
constexpr std::size_t kSmallQuota = std::size_t{3} << 19;

class FileScenario {
 public:
  explicit FileScenario(std::uint64_t seed) : net_(seed) {}

  void run() {
    try {
      set_up();
      for (int steps = 0; steps < 40; ++steps) step();
      replace_lost_device();
      for (int steps = 0; steps < 25; ++steps) step();
      heal();
      check();
    } catch (const Error& error) {
      ADD_FAILURE() << error.message();
    }
    if (::testing::Test::HasFailure() && std::getenv("SYNCLINE_SIM_SEED") != nullptr)
      std::cout << net_.lines;
  }

 private:
  enum class Fate {
    kKept,
    kDropped,
    /// The lost device has changed it last, and that was not confirmed.
    kUnknown,
  };
  struct Upload {
    Bytes content;
    const SimulatedPeer* by = nullptr;
    Fate fate = Fate::kKept;
  };

  static void note(const std::string& event) { log::info("test", "--- " + event); }

  SimulatedPeer& add_device(const std::string& name) {
    SimulatedPeer& device = net_.add(name);
    device.connect = {relay_.address()};
    device.listens = random_.chance(0.3);
    device.store.checkpoint_entries = 5 + random_.below(60);
    device.start();
    return device;
  }

  void set_up() {
    relay_.store = {.relay = true, .quota_bytes = random_.chance(0.6) ? kSmallQuota : 1U << 30};
    relay_.start();
    for (const char* name : {"laptop", "phone", "tablet"}) writers_.push_back(&add_device(name));
    reader_ = &add_device("reader");
    const Value founded =
        writers_[0]
            ->command("found",
                      {{"path", "notes"}, {"owners", Value::array({writers_[1]->identity()})}})
            .take_or_throw();
    url_ = founded["url"].string();
    code_ = founded["code"].string();
    writers_[0]->invite(url_, *writers_[2], "writer").take_or_throw();
    writers_[0]->invite(url_, *reader_, "reader").take_or_throw();
    net_.world.run_for(2s);
    for (SimulatedPeer* device : {writers_[1], writers_[2], reader_})
      device->get(url_).take_or_throw();
  }

  void step() {
    SimulatedPeer& writer = *writers_[random_.below(writers_.size())];
    SimulatedPeer& any = random_.chance(0.3) ? relay_ : random_.chance(0.2) ? *reader_ : writer;
    const std::uint64_t roll = random_.below(100);
    if (writer.process == nullptr || any.process == nullptr) {
      (writer.process == nullptr ? writer : any).start();
    } else if (roll < 25) {
      upload(writer);
    } else if (roll < 40) {
      drop(writer);
    } else if (roll < 52) {
      download(&any == &relay_ ? writer : any);
    } else if (roll < 67) {
      write(writer);
    } else if (roll < 77) {
      note(any.node.name() + " crashes");
      any.crash();
    } else if (roll < 85) {
      note(any.node.name() + " is cut off");
      net_.network.part({&any.node}, random_.chance(0.8) ? simulation::Partition::kBreak
                                                         : simulation::Partition::kStall);
    } else if (roll < 88) {
      note(any.node.name() + " has a full disk");
      any.disk.set_full(true);
    } else {
      repair();
    }
    net_.world.run_for(random_.between(0ms, random_.chance(0.2) ? 5s : 30ms));
  }

  void repair() {
    note("repair");
    net_.network.heal();
    for (SimulatedPeer& peer : net_.peers) peer.disk.set_full(false);
  }

  void upload(SimulatedPeer& writer) {
    const std::size_t size = random_.below(random_.chance(0.4) ? 3 * bus::kFilePartBytes : 2000);
    std::string text;
    while (text.size() < size) text += kFileText + std::to_string(random_.next());
    const Bytes content(text.begin(), text.end());
    const Result<std::string> file = writer.upload(url_, content);
    note(writer.node.name() + " uploads " + (file.ok() ? *file : file.error().message()));
    if (file.ok()) files_.emplace(*file, Upload{content, &writer});
  }

  std::pair<const std::string, Upload>* any_file() {
    if (files_.empty()) return nullptr;
    return &*std::next(files_.begin(), static_cast<std::ptrdiff_t>(random_.below(files_.size())));
  }

  void drop(SimulatedPeer& writer) {
    auto* const file = any_file();
    if (file == nullptr || file->second.fate == Fate::kDropped) return;
    const Result<void> dropped = writer.remove_file(url_, file->first);
    note(writer.node.name() + " drops " + file->first + (dropped.ok() ? "" : " in vain"));
    if (dropped.ok()) file->second = {file->second.content, &writer, Fate::kDropped};
  }

  /// It may fail, but never has other content.
  void download(SimulatedPeer& device) {
    const auto* const file = any_file();
    if (file == nullptr) return;
    note(device.node.name() + " downloads " + file->first);
    const Result<Bytes> content = device.download(url_, file->first);
    EXPECT_TRUE(!content.ok() || *content == file->second.content) << file->first;
  }

  void write(SimulatedPeer& writer) {
    const std::string member = "w" + std::to_string(++writes_);
    if (writer.set(url_, member, kFileText).ok()) members_.emplace(member, &writer);
  }

  void heal() {
    repair();
    for (SimulatedPeer* peer : {&relay_, reader_, writers_[0], writers_[1], writers_[2]})
      if (peer->process == nullptr) peer->start();
    net_.world.run_for(120s);
  }

  /// The laptop is lost. Whatever `wait` has confirmed of its work must stay.
  void replace_lost_device() {
    SimulatedPeer& lost = *writers_[0];
    heal();
    // Its last work reaches only the relay.
    for (SimulatedPeer* other : {reader_, writers_[1], writers_[2]}) other->crash();
    write(lost);
    upload(lost);
    const bool is_sent = lost.command("wait", {{"url", url_}, {"timeout", 20}}).ok();
    note(is_sent ? "the laptop is lost" : "the laptop is lost with unsent work");
    lost.crash();
    for (auto& [id, file] : files_)
      if (file.by == &lost && !is_sent) file.fate = Fate::kUnknown;
    std::erase_if(members_, [&](const auto& one) { return one.second == &lost && !is_sent; });

    SimulatedPeer& fresh = add_device("fresh");
    writers_[0] = &fresh;
    SimulatedPeer& by = random_.chance(0.5) ? fresh : *writers_[1];
    if (by.process == nullptr) by.start();
    const Value recovery = {{"url", url_},
                            {"code", code_},
                            {"remove", Value::array({lost.identity()})},
                            {"owners", Value::array({fresh.identity()})}};
    by.command("recover", recovery).take_or_throw();
    fresh.get(url_).take_or_throw();
    lost_ = &lost;
    if (random_.chance(0.5)) lost.start();
  }

  void check() {
    relay_.crash();
    relay_.store.quota_bytes = 1U << 30;
    relay_.start();
    net_.world.run_for(60s);
    const Value content = writers_[0]->get(url_).take_or_throw();
    for (const auto& [member, by] : members_) EXPECT_NE(content.find(member), nullptr) << member;
    for (SimulatedPeer* device : {reader_, writers_[0], writers_[1], writers_[2]}) {
      SCOPED_TRACE(device->node.name());
      EXPECT_EQ(device->get(url_).take_or_throw(), content);
      EXPECT_EQ(device->status_of(url_)["unsent"], Value(0));
      EXPECT_EQ(device->warnings(), "");
      EXPECT_TRUE(device->object(url_)->membership().is_former(lost_->keys.public_key));
      check_files(*device);
    }
    std::uint64_t parts = 0;
    for (const auto& [id, file] : relay_.process->core.files().of(relay_.object(url_)->id()).all)
      parts += file.stored_parts;
    EXPECT_EQ(relay_.stored_parts(), parts) << "the parts of dropped files are left";
    EXPECT_FALSE(relay_.disk_contains(kFileText));
  }

  void check_files(SimulatedPeer& device) {
    for (const auto& [id, file] : files_) {
      const Result<Bytes> content = device.download(url_, id);
      if (content.ok()) {
        EXPECT_TRUE(file.fate != Fate::kDropped && *content == file.content) << id;
      } else {
        EXPECT_NE(file.fate, Fate::kKept) << id << ": " << content.error().message();
      }
    }
  }

  test::PeerWorld net_;
  simulation::SeededRandom& random_ = net_.world.random();
  SimulatedPeer& relay_ = net_.add("relay");
  /// Two owners and a writer.
  std::vector<SimulatedPeer*> writers_;
  SimulatedPeer* reader_ = nullptr;
  SimulatedPeer* lost_ = nullptr;
  std::string url_;
  std::string code_;
  std::size_t writes_ = 0;
  /// The acknowledged members and files, with the device that has last changed each.
  std::map<std::string, const SimulatedPeer*> members_;
  std::map<std::string, Upload> files_;
};

TEST(PeerSimulation, FilesAndEditsSurviveFaultsAndALostDevice) {
  test::for_each_sim_seed({.seconds = 10, .cost = 12},
                          [](std::uint64_t seed) { FileScenario(seed).run(); });
}

}  // namespace
}  // namespace syncline::sim

// Random edits, reverts, compactions, pauses and crashes, compared with a list of the contents that
// the versions must have.
#include "content/rich_values.hpp"
#include "content/typed_form.hpp"
#include "history_support.hpp"
#include "support/seeds.hpp"

namespace syncline::room::testing {
namespace {

using crdt::TypeKind;

constexpr std::array<std::pair<const char*, TypeKind>, 4> kModelRoots{
    {{"data", TypeKind::kMap},
     {"list", TypeKind::kArray},
     {"text", TypeKind::kText},
     {"page", TypeKind::kXmlFragment}}};

Value typed_content(crdt::Doc& doc) {
  Value content = Value::object();
  for (const auto& [name, kind] : kModelRoots)
    content.set(name, content::to_typed(doc.root(name, kind).value()));
  return content;
}

/// Changes a document in ways that editors and programs do.
class RandomEditor {
 public:
  explicit RandomEditor(simulation::SeededRandom& random) : random_(random) {}

  void edit(crdt::Doc& doc) {
    const auto& [name, kind] = kModelRoots[random_.below(kModelRoots.size())];
    edit(*doc.root(name, kind).value());
  }

 private:
  void edit(crdt::SharedType& type) {
    if (content::is_text(type.kind())) return edit_text(crdt::Text(type));
    const bool xml = content::has_xml_children(type.kind());
    if (type.kind() == TypeKind::kMap || (type.kind() == TypeKind::kXmlElement && chance(0.2))) {
      crdt::Map map(type);
      const std::string key = word();
      if (map.has(key) && descends(*map.get(key))) return;
      return chance(0.3) ? map.remove(key) : void(map.set(key, xml ? Value(word()) : value()));
    }
    crdt::Array list(type);
    const std::size_t index = random_.below(list.size() + 1);
    if (index < list.size() && descends(list.get(index))) return;
    if (index < list.size() && chance(0.4)) return list.remove(index, 1).or_throw();
    list.insert(index, {xml ? node() : value()}).or_throw();
  }
  bool descends(const crdt::Element& element) {
    const auto* const nested = std::get_if<crdt::SharedType*>(&element);
    if (nested == nullptr || chance(0.3)) return false;
    edit(**nested);
    return true;
  }
  void edit_text(crdt::Text text) {
    const std::size_t index = random_.below(text.size() + 1);
    const std::size_t length = random_.below(text.size() - index + 1);
    const Value format =
        Value::object({{chance(0.5) ? "bold" : "link", chance(0.7) ? Value(word()) : Value()}});
    if (chance(0.5)) return text.insert(index, word() + " ");
    if (chance(0.5)) return text.format(index, length, format).or_throw();
    if (chance(0.7)) return text.remove(index, length);
    text.insert_embed(index, Value::object({{"image", word()}})).or_throw();
  }
  crdt::Input value() {
    if (chance(0.5)) return Value(word());
    if (chance(0.3)) return crdt::NewType{.kind = TypeKind::kText, .text = word()};
    return crdt::shared(Value::object({{word(), Value::array({word(), 1})}}));
  }
  crdt::Input node() {
    crdt::NewType text{.kind = TypeKind::kXmlText, .text = word()};
    if (chance(0.3)) return text;
    return crdt::NewType{.kind = TypeKind::kXmlElement,
                         .values = {std::move(text)},
                         .name = chance(0.5) ? "paragraph" : "heading"};
  }
  std::string word() { return std::array{"one", "two", "three", "fünf"}[random_.below(4)]; }
  bool chance(double probability) { return random_.chance(probability); }

  simulation::SeededRandom& random_;
};

class HistoryModel final : public HistoryFixture {
 public:
  explicit HistoryModel(std::uint64_t seed) : chance_(seed) {}

  void TestBody() override {
    create("open");
    crdt::Doc empty({});
    versions_.push_back(current_ = typed_content(empty));
    for (int step = 0; step < 20 && !HasFailure(); ++step) {
      const std::uint64_t choice = chance_.below(20);
      if (choice < 8) edit();
      if (choice >= 8 && choice < 12) revert();
      if (choice == 12 || choice == 13) crash_while_folding();
      if (choice == 14) restart();
      if (choice == 15) compact_and_crash();
      if (choice == 16 || choice == 17) edit_while_off();
      if (choice >= 18) expect_version(random_version());
    }
    restart();
    resume();
    for (std::uint64_t version = 1; version <= versions_.size(); ++version) expect_version(version);
  }

 private:
  std::unique_ptr<Session> join() {
    ++clients_;
    auto session =
        std::make_unique<Session>(bus_, "session:" + std::to_string(clients_), kBob, clients_);
    subscribe(*session);
    return session;
  }
  /// Returns the content after each update.
  std::vector<Value> write() {
    const std::unique_ptr<Session> writer = join();
    std::vector<Value> contents;
    for (std::uint64_t left = 1 + chance_.below(4); left > 0; --left) {
      const Bytes update = writer->make([&](crdt::Map data) {
        for (std::uint64_t edits = 1 + chance_.below(4); edits > 0; --edits)
          RandomEditor(chance_).edit(writer->doc());
        data.set("count", Value(++count_));
      });
      writer->update(update);
      contents.push_back(current_ = typed_content(writer->doc()));
    }
    writer->leave();
    run();
    return contents;
  }
  /// Makes the version that the first request after a pause makes.
  void resume() {
    if (std::exchange(paused_, false)) versions_.push_back(current_);
    EXPECT_EQ(last_version(), versions_.size());
  }
  void edit() {
    if (std::exchange(paused_, false)) versions_.push_back(current_);
    for (Value& content : write()) versions_.push_back(std::move(content));
  }
  void edit_while_off() {
    configure("[]");
    write();
    paused_ = true;
    if (chance_.chance(0.5)) crash_while_folding();
    configure(R"(["**"])");
  }
  void revert() {
    const std::uint64_t version = random_version();
    const std::unique_ptr<Session> editor = join();
    const Value wanted = versions_[version - 1];
    const Value result = ask_at("revert", version);
    if (result["changed"].boolean()) versions_.push_back(wanted);
    EXPECT_EQ(result["changed"], std::exchange(current_, wanted) != wanted);
    EXPECT_EQ(result["version"], versions_.size());
    EXPECT_EQ(typed_content(editor->doc()), wanted) << "after a revert to " << version;
    editor->leave();
  }
  /// Lets a random number of further commits reach the disk, and restarts.
  void crash() {
    for (std::uint64_t commits = chance_.below(5); commits > 0; --commits) {
      storage_.release_now();
      run();
    }
    table_.reset();
    storage_.fail();
    storage_.release();
    restart();
  }
  void crash_while_folding() {
    storage_.hold();
    fold();
    crash();
  }
  void compact_and_crash() {
    resume();
    storage_.hold();
    admin_.send(kBoard, bus::Compact{.request = 9, .url = kBoard});
    run();
    crash();
    admin_.inbox.clear();
  }
  std::uint64_t random_version() {
    resume();
    return 1 + chance_.below(versions_.size());
  }
  void expect_version(std::uint64_t version) {
    const Value state = ask_at("export", version);
    ASSERT_EQ(state.kind(), Value::Kind::kBinary) << state;
    crdt::Doc doc({.cleanup = false});
    ASSERT_TRUE(doc.apply_update_v1(state.binary()).ok());
    EXPECT_EQ(typed_content(doc), versions_[version - 1]) << "version " << version;
  }

  simulation::SeededRandom chance_;
  std::vector<Value> versions_;
  Value current_;
  /// There were changes while history was off.
  bool paused_ = false;
  std::uint64_t clients_ = 100;
  int count_ = 0;
};

TEST(HistoryProperty, EveryVersionKeepsItsContentAndARevertRestoresIt) {
  test::for_each_seed(3, [](std::uint64_t seed) { HistoryModel(seed).TestBody(); });
}

}  // namespace
}  // namespace syncline::room::testing

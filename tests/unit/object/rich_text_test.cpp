// Roots, rich text, XML and cursors of data objects, and repeating their edits elsewhere.
#include <random>

#include "content/rich_values.hpp"
#include "content/typed_form.hpp"
#include "object/difference.hpp"
#include "object/resume/apply.hpp"
#include "object_support.hpp"
#include "support/seeds.hpp"

namespace syncline::test {
namespace {

const Value kBold = {{"bold", true}};
const Value kImage = {{"image", "a.png"}};

/// Shows formatted runs between asterisks and embeds as #.
std::string marked_up(const LiveText& text) {
  std::string out;
  for (const TextOperation& run : text.delta()) {
    const std::string part = run.insert.is_string() ? run.insert.string() : "#";
    out += run.attributes.is_null() ? part : '*' + part + '*';
  }
  return out;
}

TEST(Roots, HaveTheTypeOfTheirContentOrFirstUse) {
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  EXPECT_FALSE(bob.object.root("list").exists());
  EXPECT_EQ(bob.object.root("list").size(), 0u);
  EXPECT_EQ(code_of([&] { bob.object.root("list").get(); }), Code::kNotFound);
  alice.object.root("list").push_back(1);
  alice.object.root("meta")["title"] = "Plan";
  alice.object.root("").text().insert(0, "hi");
  alice.object.root("xml").xml().insert_element(0, "p");
  ship(alice, bob);
  EXPECT_EQ(bob.object.roots(), (std::vector<std::string>{"", "list", "meta", "xml"}));
  EXPECT_EQ(bob.object.root("list")[0], 1);
  EXPECT_EQ(bob.object.root("meta")["title"], "Plan");
  EXPECT_TRUE(bob.object.root("").is_text() && bob.object.root("xml").is_xml());
  EXPECT_EQ(bob.object.root("xml"), "<p></p>");
  EXPECT_EQ(bob.object.get(), Value::object());
  EXPECT_EQ(message_of([&] { bob.object.root("meta").text(); }),
            "the top is a map, not a live text");
}

TEST(Roots, AreObservedApartFromTheTree) {
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  Transcript tree(bob.object);
  Transcript notes(bob.object.root("notes"));
  alice.object.root("notes").text().insert(0, "hi");
  ship(alice, bob);
  bob.object.root("notes").text().format(0, 1, kBold);
  EXPECT_EQ(notes.take(),
            (Calls{{R"(splice notes: at 0: "" -> "hi" by alice)"},
                   {R"(format notes: at 0: [{"retain":1,"attributes":{"bold":true}}] by bob)"}}));
  EXPECT_EQ(tree.take(), Calls());
}

TEST(RichText, ObserversOfTheTreeGetFormatsOnlyOnRequest) {
  const DataObject board = DataObject::local({{"notes", "hi"}});
  const LiveText notes = board["notes"].text();
  Transcript plain(board);
  Transcript formats(board, {Change::Type::kFormat});
  notes.format(0, 2, kBold);
  EXPECT_EQ(plain.take().size(), 0u);
  EXPECT_EQ(formats.take().size(), 1u);
}

TEST(RichText, ARemoteRemovalListsEmbedsInTheirPlaces) {
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  const LiveText notes = alice.object.root("notes").text();
  notes.insert(0, "abc");
  notes.insert_embed(1, kImage);
  ship(alice, bob);
  Transcript seen(bob.object.root("notes"));
  const std::string whole = notes.string();
  notes.erase(0, 4);
  ship(alice, bob);
  ASSERT_EQ(seen.last.size(), 1u);
  EXPECT_EQ(seen.last[0].removed, Value(whole));
}

TEST(RichText, OffsetsOfTheStringAreValidAfterAnEmbed) {
  const LiveText text = DataObject::local().root("t").text();
  text.insert(0, "a b");
  text.insert_embed(1, kImage);
  EXPECT_EQ(text.string(), "a\uFFFC b");
  EXPECT_EQ(text.size(), 4u);
  EXPECT_EQ(text.find("b", 1), 3u);
  EXPECT_FALSE(text.find("a", 1));
  text.assign(text.string() + "!");
  EXPECT_EQ(marked_up(text), "a# b!");
}

TEST(RichText, AssigningKeepsTheFormatsBetweenTwoChanges) {
  const DataObject board = DataObject::local();
  const LiveText text = board["t"].text();
  text.insert(0, "the quick brown fox jumps");
  text.format(10, 5, kBold);
  text.insert_embed(16, kImage);
  text.assign("The quick brown \uFFFCfox jumped");
  EXPECT_EQ(marked_up(text), "The quick *brown* #fox jumped");
  board["t"] = "A quick Brown fox jumped!";
  EXPECT_EQ(marked_up(text), "A quick *Brown* #fox jumped!");
}

TEST(RichText, ClipsRangesAndRejectsInvalidDeltasAsAWhole) {
  const LiveText text = DataObject::local().root("t").text();
  text.insert(0, "a\U0001F600b");
  text.format(2, 99, kBold);
  EXPECT_EQ(marked_up(text), "a*\U0001F600b*");
  EXPECT_EQ(code_of([&] { text.apply_delta({{.erase = 1}, {.retain = 1, .attributes = 5}}); }),
            Code::kSchema);
  EXPECT_EQ(code_of([&] { text.insert_embed(0, "text"); }), Code::kSchema);
  EXPECT_EQ(code_of([] { delta_from_value(Value::parse(R"([{"retain":-1}])")); }),
            Code::kMalformed);
  EXPECT_EQ(marked_up(text), "a*\U0001F600b*");
}

TEST(RichText, ACursorFollowsItsPlace) {
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  const LiveText ours = alice.object.root("x").xml().insert_element(0, "p").insert_text(0, "ab");
  const RelativePosition next = RelativePosition::from_value(ours.cursor(1).to_value());
  const RelativePosition previous = ours.cursor(1, RelativePosition::Side::kPrevious);
  EXPECT_FALSE(bob.object.locate(next));
  ours.insert(1, "12");
  EXPECT_EQ(ours.index_of(next), 3u);
  EXPECT_EQ(ours.index_of(previous), 1u);
  EXPECT_FALSE(alice.object["other"].text().index_of(next));
  ship(alice, bob);
  bob.object.root("x").xml().insert_element(0, "h1");
  const std::optional<CursorLocation> found = bob.object.locate(next);
  ASSERT_TRUE(found);
  EXPECT_EQ(found->root + to_pointer(found->path) + "@" + std::to_string(found->index), "x/1/0@3");
  EXPECT_EQ(code_of([] { RelativePosition::from_value(Value::object()); }), Code::kMalformed);
}

TEST(Xml, EditsElementsAndAttributes) {
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  const LiveXml body = alice.object["body"].xml();
  body.insert_element(0, "heading", {{"level", 1}, {"id", "a"}}).insert_text(0, "Plan");
  body.insert_element(1, "hr");
  ship(alice, bob);
  const LiveXml copy = bob.object["body"].xml();
  std::vector<std::string> records;
  const Handle watching = copy.observe([&](const Changes& changes) {
    for (const Change& change : changes)
      records.push_back(std::string(name(change.type)) + to_pointer(change.path));
  });
  body[0].set_attribute("level", 2);
  body[0].remove_attribute("id");
  body[0][0].text().insert(4, " B");
  body.erase(1);
  ship(alice, bob);
  EXPECT_EQ(records, (std::vector<std::string>{"splice/body", "delete/body/0/id",
                                               "update/body/0/level", "splice/body/0/0"}));
  EXPECT_EQ(copy.string(), R"(<heading level="2">Plan B</heading>)");
  EXPECT_EQ(copy.children().at(0).name(), "heading");
  EXPECT_EQ(copy[0].attribute("level"), Value(2));
  EXPECT_EQ(code_of([&] { copy[1].name(); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { copy.erase(0, 2); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { copy[0].text(); }), Code::kSchema);
  EXPECT_EQ(code_of([&] { copy[0][0].insert_element(0, "b"); }), Code::kSchema);
  EXPECT_EQ(code_of([&] { copy.set_attribute("a", 1); }), Code::kSchema);
}

/// Makes random edits in the roots "text", "xml" and "data".
class RandomEditor {
 public:
  explicit RandomEditor(std::uint64_t seed) : random_(seed) {}

  void edit(const LiveText& text) {
    const std::size_t at = below(text.size() + 1);
    const Value format = below(2) == 0 ? kBold : Value{{"color", below(2)}};
    switch (below(7)) {
      case 0:
        return text.insert(at, word());
      case 1:
        return text.insert(at, word(), format);
      case 2:
        return text.insert_embed(at, {{"image", below(2)}});
      case 3:
        return text.erase(at, below(4));
      case 4:
        return text.format(at, below(6), format);
      case 5:
        return text.format(at, below(6), {{"bold", nullptr}});
      default:
        const std::string assigned = word() + text.string() + word();
        text.assign(assigned);
        EXPECT_EQ(text.string(), assigned);
    }
  }

  void edit(const DataObject& object) {
    const LiveXml body = object.root("xml").xml();
    const std::size_t choice = below(8);
    if (choice < 2) return edit(object.root("text").text());
    if (choice == 2) return edit(object["notes"].text());
    if (choice == 3 || body.size() == 0)
      return void(body.insert_element(below(body.size() + 1), "p").insert_text(0, word()));
    const std::size_t index = below(body.size());
    if (choice == 4) return body.erase(index);
    if (choice == 5) return body[index].set_attribute("n", below(3));
    edit(body[index][0].text());
  }

 private:
  std::size_t below(std::size_t end) { return random_() % end; }
  std::string word() { return std::array{"a", "ab ", "\U0001F600", "b\n"}[below(4)]; }
  std::mt19937_64 random_;
};

std::unique_ptr<crdt::Doc> copy_of(const crdt::Doc& doc) {
  auto copy = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 9, .cleanup = false});
  copy->load_own_state(doc.encode_state_as_update_v1());
  return copy;
}

TEST(RichText, RecordsRepeatEveryChangeAsDeltas) {
  const std::uint64_t seed = unit_seed();
  SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
  RandomEditor editor(seed);
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  const LiveText text = alice.object.root("t").text();
  const LiveText mirror = DataObject::local().root("t").text();
  const Handle watching = text.observe([&](const Changes& changes) {
    for (const Change& change : changes) mirror.apply_delta(to_delta(change));
  });
  for (int round = 0; round < 40; ++round) {
    editor.edit(text);
    for (int i = 0; i < 2; ++i) editor.edit(bob.object.root("t").text());
    ship(alice, bob);
    ship(bob, alice);
    ASSERT_EQ(mirror.delta(), text.delta()) << "round " << round;
  }
}

TEST(RichText, ReapplyingADifferenceGivesTheSameDocument) {
  const std::uint64_t seed = unit_seed();
  SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
  RandomEditor editor(seed);
  Replica alice("alice", 1);
  alice.object.root("text").text();
  for (int round = 0; round < 25; ++round) {
    const auto before = copy_of(alice.live->doc());
    for (int i = 0; i < 5; ++i) editor.edit(alice.object);
    const object::Writes edit =
        object::to_writes(object::restorable_difference(*before, alice.live->doc()));
    object::ResumeMemory memory;
    object::RecordFinder records(edit, memory, {});
    for (const object::Write& change : edit) {
      content::Tree tree(object::open_root(*before, change.root, object::root_kind_for(change)));
      const Result<void> done = object::apply_write(change, tree, records);
      ASSERT_TRUE(done.ok()) << change << ": " << done.error().message();
    }
    for (const char* root : {"data", "text", "xml"})
      ASSERT_EQ(content::to_typed(&object::open_root(*before, root)),
                content::to_typed(&object::open_root(alice.live->doc(), root)))
          << "round " << round;
  }
}

}  // namespace
}  // namespace syncline::test

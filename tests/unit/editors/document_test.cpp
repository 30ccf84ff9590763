#include "editors/readable.hpp"
#include "support/seeds.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

constexpr Format kJson = Format::kProseMirror;

Value random_nodes(Chance& chance, int depth) {
  Value::Array nodes;
  for (std::size_t count = chance.below(5); count > 0; --count) {
    Value node = Value::object({{"type", "text"}});
    if (depth == 0 || chance.one_in(2)) {
      Value::Array marks;
      for (const char* type : {"bold", "comment"})
        if (chance.one_in(3)) marks.push_back(Value::object({{"type", type}}));
      if (chance.one_in(4))
        marks.push_back(Value::object(
            {{"type", "comment"}, {"attrs", Value::object({{"id", chance.value()}})}}));
      node.set("text", chance.text());
      node.set("marks", marks);
    } else {
      node.set("type", chance.pick({"paragraph", "paragraph", "code", "y-embed"}));
      if (chance.one_in(2)) node.set("attrs", Value::object({{"level", chance.value()}}));
      node.set("content", random_nodes(chance, depth - 1));
    }
    nodes.push_back(std::move(node));
  }
  return nodes;
}

/// Marks are a set, whose order depends on the history of a text.
Value with_sorted_marks(Value node) {
  for (auto& [name, member] : node.members()) {
    if (name == "marks") std::ranges::sort(member.items(), {}, &Value::to_json);
    if (name == "content")
      for (Value& child : member.items()) child = with_sorted_marks(child);
  }
  return node;
}

TEST(EditorDocument, AnyTreeSurvivesBothFormatsAndConcurrentWrites) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica ann(1), bea(2);
    for (int round = 0; round < 5; ++round) {
      const Value wanted = Value::object({{"type", "doc"}, {"content", random_nodes(chance, 3)}});
      Replica fresh(3), through_xml(4);
      fresh.write(kJson, wanted);
      const Value expected = with_sorted_marks(fresh.read(kJson));
      through_xml.write(Format::kXml, fresh.read(Format::kXml).string() + "\n");
      ASSERT_EQ(with_sorted_marks(through_xml.read(kJson)), expected) << fresh.read(Format::kXml);

      Replica& writer = chance.one_in(2) ? ann : bea;
      writer.write(kJson, wanted);
      ASSERT_EQ(with_sorted_marks(writer.read(kJson)), expected);
      if (chance.one_in(2)) writer.receive(&writer == &ann ? bea : ann);
      for (const Format format : {kJson, Format::kXml})
        ASSERT_EQ(writer.write(format, writer.read(format)), 0U) << writer.read(format);
    }
  });
}

TEST(EditorDocument, IsStoredAsTheBindingsStoreIt) {
  Replica replica;
  replica.write(kJson, Value::parse(R"({"type":"doc","content":[
    {"type":"heading","attrs":{"level":2,"id":null},"content":[
      {"type":"text","text":"a"},{"type":"text","text":"b","marks":[{"type":"bold"}]},
      {"type":"hardBreak","marks":[{"type":"bold"}]}]}]})"));
  EXPECT_EQ(content::to_typed(content::read_content(replica.at({0})).value()), Value::parse(R"(
    {"$type":"xml-element","name":"heading","attributes":{"level":2},"children":[
      {"$type":"xml-text","delta":[{"insert":"a"},{"insert":"b","attributes":{"bold":{}}}]},
      {"$type":"xml-element","name":"hardBreak","children":[]}]})"));
}

TEST(EditorDocument, KeepsEmptyAndAdjacentTextsAndHashedMarks) {
  Replica replica;
  replica.store("doc", R"([
    {"insert":{"$type":"xml-element","name":"p","attributes":{"id":null},"children":[
      {"$type":"xml-text","delta":[{"insert":"one ","attributes":{"c--AbC+/=12":{"id":1}}}]},
      {"$type":"xml-text","delta":[]},
      {"$type":"xml-text","delta":[{"insert":"two","attributes":{"c":{"id":1}}},{"insert":" six"}]}]}},
    {"insert":{"$type":"xml-element","name":"p","children":[{"$type":"xml-text","delta":[]}]}}])");
  EXPECT_EQ(replica.read(Format::kXml),
            R"(<p id="null"><c id="1" y-kind="mark">one two</c> six</p><p></p>)");
  for (const Format format : {kJson, Format::kXml})
    EXPECT_EQ(replica.write(format, replica.read(format)), 0U);

  replica.write(Format::kXml, "<p>on<em>e tw</em>o ten</p><p>new</p>");
  EXPECT_EQ(replica.read(Format::kXml), R"(<p id="null">on<em>e tw</em>o ten</p><p>new</p>)");
  EXPECT_EQ(crdt::Text(replica.at({0, 2})).string(), "two ten");
  EXPECT_EQ(crdt::Array(replica.at({1})).size(), 1U);
}

TEST(EditorDocument, ConcurrentTypingSurvivesInChangedAndUnchangedParagraphs) {
  Replica hub(1), user(2);
  hub.write(Format::kXml, "<p>the first one</p><p>red green blue</p><p>middle</p><p>gone</p>");
  user.receive(hub);
  crdt::Text(user.at({0, 0})).insert(4, "very ");
  crdt::Text(user.at({1, 0})).insert(4, "dark ");
  crdt::Text(user.at({2, 0})).insert(6, "!");
  crdt::Text(user.at({3, 0})).insert(4, "kept");
  hub.write(
      Format::kXml,
      "<p>new</p><p>a first <em>one</em></p><p>new</p><p>red green teal</p><p>middle</p><p/>");
  hub.receive(user);
  EXPECT_EQ(hub.read(Format::kXml),
            "<p>new</p><p>a very first <em>one</em></p><p>new</p><p>red dark green teal</p>"
            "<p>middle!</p><p>kept</p>");
}

std::string repeated(std::size_t count, const std::function<std::string(std::size_t)>& line) {
  std::string text;
  for (std::size_t i = 0; i < count; ++i) text += line(i);
  return text;
}

TEST(EditorDocument, TwoDistantEditsAmongEqualParagraphsMakeASmallUpdate) {
  const auto document = [](const std::string& more, const char* start, const char* end) {
    return repeated(1000, [&](std::size_t i) {
      return start + ("same text" + (i == 5 || i == 990 ? more : "")) + end;
    });
  };
  Replica tree, text;
  tree.write(Format::kXml, document("", "<p>", "</p>"));
  EXPECT_LT(tree.write(Format::kXml, document("s", "<p>", "</p>")), 40U);
  const auto delta = [&](const char* more) {
    return Value::array({Value::object({{"insert", document(more, "", "\n")}})});
  };
  text.write(Format::kDelta, delta(""));
  EXPECT_LT(text.write(Format::kDelta, delta("s")), 40U);
}

TEST(EditorDocument, ParagraphsKeepTheirIdentityWhenAllChangeAndHundredsAreInserted) {
  const auto paragraphs = [](const std::string& word) {
    return repeated(600, [&](std::size_t i) { return "<p>" + word + std::to_string(i) + "</p>"; });
  };
  Replica replica;
  replica.write(Format::kXml, paragraphs("old "));
  const crdt::ID before = replica.at({500}).id();
  replica.write(Format::kXml, paragraphs("other") + paragraphs("new "));
  EXPECT_EQ(replica.at({1100}).id(), before);
}

TEST(EditorDocument, DeltasKeepEmbedsFormatsAndNestedTypes) {
  const Value delta = Value::parse(R"([{"insert":"a😀","attributes":{"color":"red","n":{"a":[1]}}},
    {"insert":{"image":"x"},"attributes":{"width":5}},
    {"insert":{"$type":"value","value":{"$type":"mine"}}},{"insert":{"$type":"item","value":"s"}},
    {"insert":{"$type":"xml-text","attributes":{"k":null},"delta":[{"insert":"b"}]}}])");
  Replica replica(1), copy(2);
  replica.write(Format::kDelta, Value::object({{"ops", delta}}));
  copy.receive(replica);
  EXPECT_EQ(copy.read(Format::kDelta), delta);
  EXPECT_EQ(copy.write(Format::kDelta, delta), 0U);
}

TEST(EditorDocument, InvalidInputNamesItsPathAndChangesNothing) {
  Replica tree, text;
  tree.write(Format::kXml, "<p>a</p>");
  const auto rejected = [&](const std::string& node) {
    return tree.write_error(
        kJson, Value::parse(R"({"type":"doc","content":[{"type":"p","content":[)" + node + "]}]}"));
  };
  EXPECT_CONTAINS(rejected("5"), "at /content/0/content/0: expected an object with a \"type\"");
  EXPECT_CONTAINS(rejected(R"({"type":"text"})"), "expected a \"text\" string");
  EXPECT_CONTAINS(rejected(R"({"type":"p","children":[]})"), "unknown member \"children\"");
  EXPECT_CONTAINS(rejected(R"({"type":"p","attrs":[]})"), "/content/0/attrs: expected an object");
  EXPECT_CONTAINS(rejected(R"({"type":"text","text":"\ud83d"})"), "half of a surrogate pair");
  const std::string deep = repeated(300, [](auto) { return R"({"type":"q","content":[)"; }) +
                           repeated(300, [](auto) { return "]}"; });
  EXPECT_CONTAINS(rejected(deep), "deeper than 200 levels at /content/0/content/0");
  EXPECT_CONTAINS(tree.write_error(kJson, Value::array()), "expected {\"type\": \"doc\"");
  EXPECT_CONTAINS(
      text.write_error(Format::kDelta, Value::parse(R"([{"insert":"a"},{"retain":1}])")),
      "at /1: a document has only inserts");
  EXPECT_CONTAINS(text.write_error(Format::kDelta, Value::parse(R"([{"insert":{"$type":"doc"}}])")),
                  "at /0/insert: only a Yjs client");
}

TEST(EditorDocument, TheDeepestAcceptedTreeCanBeReadAndWrittenInBothFormats) {
  Replica replica;
  replica.write(Format::kXml, repeated(199, [](auto) { return "<q>"; }) + "a" +
                                  repeated(199, [](auto) { return "</q>"; }));
  EXPECT_EQ(replica.write(kJson, replica.read(kJson)), 0U);
}

TEST(EditorDocument, TheRootIsTheOnlyFittingOneOrHasTheUsualName) {
  constexpr const char* kTree = R"([{"insert":{"$type":"xml-element","name":"p"}}])";
  Replica replica;
  const auto chosen = [&](Format format) {
    const Result<FoundDocument> found = find_document(replica.doc, {format}, Purpose::kWrite);
    return found.ok() ? found->root : found.error().message();
  };
  EXPECT_EQ(chosen(kJson), "default");
  EXPECT_EQ(chosen(Format::kDelta), "quill");
  replica.store("body", kTree);
  EXPECT_EQ(chosen(kJson), "body");
  EXPECT_CONTAINS(chosen(Format::kDelta), "no root has a document to use as delta");
  replica.store("body", "[]");
  EXPECT_CONTAINS(chosen(kJson), "\"body\" (empty)");
  replica.store("body", kTree);
  replica.store("title", kTree);
  EXPECT_CONTAINS(chosen(kJson), "several roots");
  EXPECT_CONTAINS(chosen(kJson), "\"title\" (XML");
  replica.store("prosemirror", kTree);
  EXPECT_EQ(chosen(Format::kXml), "prosemirror");
  replica.store("prosemirror", "[]");
  EXPECT_EQ(chosen(Format::kXml), "prosemirror");
  EXPECT_CONTAINS(replica.read_error({Format::kDelta, "body"}), "it is XML");
  EXPECT_CONTAINS(replica.read_error({Format::kDelta, "data"}), "it is a map");
}

TEST(EditorDocument, APointerReachesAndCreatesDocumentsInsideMaps) {
  Replica replica;
  const DocumentPlace body{Format::kXml, "", {"body"}};
  ASSERT_TRUE(write_document(replica.doc, body, "<p>a</p>").ok());
  EXPECT_EQ(read_document(replica.doc, body).value(), "<p>a</p>");
  EXPECT_CONTAINS(replica.read_error({Format::kXml, "", {"none"}}), "nothing is at \"/none\"");
  EXPECT_CONTAINS(replica.read_error({Format::kXml, "", {"body", "0"}}), "inside a document");
}

TEST(ReadableJson, ShowsOnlyGarbledXmlInTypedForm) {
  Replica replica;
  replica.store("doc", R"([{"insert":{"$type":"map","entries":{"n":1,
    "plain":{"$type":"xml-element","name":"p","attributes":{"a":[1,2]}},
    "rich":{"$type":"xml-element","name":"p","attributes":{"a":{"b":1}}}}}}])");
  EXPECT_EQ(readable_json(&replica.at({0})).value(), Value::parse(R"({"n":1,
    "plain":"<p a=\"1,2\"></p>",
    "rich":{"$type":"xml-element","name":"p","attributes":{"a":{"b":1}},"children":[]}})"));
}

}  // namespace
}  // namespace syncline::editors::test

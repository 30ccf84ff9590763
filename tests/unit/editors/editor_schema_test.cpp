// Markdown writes with and without a stated editor: the names they use, and what they warn of.
#include "adapters/cmark/markdown_parser.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

class MarkdownEditor : public ::testing::Test {
 protected:
  MarkdownEditor() { install_markdown_parser(adapters::parse_markdown); }

  /// Returns the warnings, each on a line, or the error's reason and message.
  std::string write(const std::string& markdown, const std::string& editor = "") {
    const auto written =
        write_document(page_.doc, {Format::kMarkdown, root_, {}, editor}, markdown);
    if (!written.ok())
      return std::string(written.error().reason()) + ": " + written.error().message();
    EXPECT_EQ(page_.bytes_written([&] {
      write_document(page_.doc, {Format::kMarkdown, root_, {}, editor}, markdown).take_or_throw();
    }),
              0U)
        << "the same write again";
    std::string warnings;
    for (const std::string& warning : *written) warnings += warning + '\n';
    return warnings;
  }
  void store(const std::string& xml) {
    write_document(page_.doc, {Format::kXml, root_}, xml).take_or_throw();
  }
  std::string read(Format format, const std::string& editor = "") const {
    return read_document(page_.doc, {format, root_, {}, editor}).take_or_throw().string();
  }
  std::string markdown() const { return read(Format::kMarkdown); }
  std::string xml() const { return read(Format::kXml); }

  Replica page_;
  std::string root_ = "doc";
};

TEST_F(MarkdownEditor, MilkdownGetsItsOwnNamesAndShapes) {
  const std::string text =
      "*a* `b` ~~c~~\\\nd\n\n***\n\n- [x] e\n- f\n\n```js\ng\n```\n\n| h |\n| --- |\n| i |\n";
  EXPECT_EQ(write(text, "milkdown"), "");
  EXPECT_EQ(xml(),
            R"(<paragraph><emphasis y-kind="mark">a</emphasis> <inlineCode y-kind="mark">b)"
            R"(</inlineCode> <strike_through y-kind="mark">c</strike_through><hardbreak>)"
            R"(</hardbreak>d</paragraph><hr></hr><bullet_list><list_item checked="true">)"
            "<paragraph>e</paragraph></list_item><list_item><paragraph>f</paragraph></list_item>"
            R"(</bullet_list><code_block language="js">g</code_block><table><table_header_row>)"
            "<table_header><paragraph>h</paragraph></table_header></table_header_row><table_row>"
            "<table_cell><paragraph>i</paragraph></table_cell></table_row></table>");
  EXPECT_EQ(markdown(), text);
  EXPECT_CONTAINS(read(Format::kHtml), R"(<li><input type="checkbox" disabled checked><p>e)");
  EXPECT_EQ(write(text + "\n*new*\n"), "") << "the document shows its editor";
}

TEST_F(MarkdownEditor, WhatTheEditorLacksKeepsItsTextAndAddresses) {
  const std::string warnings = write(
      "![logo](a.png) [![ci](b.svg)](/ci) [`run`](/run) **`stop`**\n\n- [x] done\n\n"
      "| a | b |\n| - | - |\n| *1* | 2 |\n",
      "tiptap");
  EXPECT_EQ(
      markdown(),
      "[logo](a.png) [ci](/ci) [run](/run) `stop`\n\n- \\[x\\] done\n\na \\| b\n\n*1* \\| 2\n");
  for (const char* problem :
       {"became links", "those in links", "cannot combine", "no tasks", "no tables"})
    EXPECT_CONTAINS(warnings, problem);
}

TEST_F(MarkdownEditor, ADescriptionGivesOtherNames) {
  const std::string editor = R"({"nodes": {"paragraph": "p", "bulletList": "ul", "listItem": "li"},
      "marks": {"bold": "b", "code": true}, "excludes": {"b": ["code"]}})";
  EXPECT_CONTAINS(write("- **a** **`b`** *c*\n", editor), "no mark italic");
  EXPECT_EQ(xml(), R"(<ul><li><p><b y-kind="mark">a</b> <code>b</code> c</p></li></ul>)");
  EXPECT_EQ(read(Format::kMarkdown, editor), "- **a** `b` c\n");
  EXPECT_CONTAINS(write("# Title\n", editor), R"(the stated editor has no "heading")");
}

TEST_F(MarkdownEditor, AnInvalidOrWrongEditorIsAnError) {
  for (const auto& [editor, message] : std::initializer_list<std::pair<const char*, const char*>>{
           {"quill", "expected the preset tiptap, prosemirror or milkdown"},
           {"{", "invalid editor"},
           {R"({"node": {}})", "node"},
           {R"({"nodes": {"picture": true}})", "picture"},
           {R"({"nodes": {"image": "heading"}})", "an unused name"},
           {R"({"nodes": {"image": "x", "heading": "x"}})", "used twice"},
           {R"({"excludes": {"code": "_"}})", "excludes"},
           {R"({"inlineImages": 1})", "true or false"}})
    EXPECT_CONTAINS(write("a", editor), message);
  EXPECT_FALSE(write_document(page_.doc, {Format::kXml, "doc", {}, "tiptap"}, "").ok());
  store("<paragraph><bold>a</bold></paragraph>");
  EXPECT_CONTAINS(write("b", "milkdown"), R"(wrong_editor: )");
}

TEST_F(MarkdownEditor, AGuessNeverPutsOldTextAtRisk) {
  root_ = "prosemirror";
  const std::string before = "<paragraph>The roof is due on Friday.</paragraph>";
  store(before);
  EXPECT_CONTAINS(write("The roof is due on *Friday*."), "editor_required: ");
  EXPECT_CONTAINS(write("The roof is due on *Friday*."), "--editor");
  EXPECT_CONTAINS(write("| The roof is due on Friday. |\n| - |"), "editor_required: ");
  EXPECT_EQ(xml(), before);
  EXPECT_EQ(write("# The roof is due on [Friday](/f)."), "") << "all presets have these";
  EXPECT_CONTAINS(write("# The roof is due on [Friday](/f).\n\n*New*"), R"(without "em")");
}

TEST_F(MarkdownEditor, TiptapsRootHasItsStarterKit) {
  root_ = "default";
  store("<paragraph>Buy timber</paragraph>");
  EXPECT_EQ(write("- Buy *timber*"), "");
  EXPECT_CONTAINS(write("- [ ] Buy *timber*"), "editor_required: ");
  EXPECT_CONTAINS(write("- Buy *timber* ![a](a.png)"), "editor_required: ");
  EXPECT_CONTAINS(write("- Buy *timber*\n\n[`a`](/a)"), "no other mark on code");
}

TEST_F(MarkdownEditor, ANewTaskLeavesTheOtherItemsAlone) {
  for (const std::string editor : {"", "tiptap", "milkdown", kFullTiptap}) {
    store("");
    write("- a pond\n- a shed\n", editor);
    Replica bea(2);
    bea.receive(page_);
    crdt::Text(bea.at({0, 1, 0, 0})).insert(2, "red ");
    write("- a pond\n- a shed\n- [ ] ask for the prices of a pond and a shed\n", editor);
    page_.receive(bea);
    EXPECT_TRUE(markdown().starts_with("- a pond\n- a red shed\n")) << editor << markdown();
    EXPECT_CONTAINS(markdown(), "ask for the prices");
  }
}

TEST_F(MarkdownEditor, MilkdownsCheckboxIsAnAttribute) {
  write("- one\n- [x] two\n", "milkdown");
  const crdt::SharedType* const first = &page_.at({0, 0});
  write("- [ ] one\n- two\n", "milkdown");
  EXPECT_EQ(markdown(), "- [ ] one\n- two\n");
  EXPECT_EQ(&page_.at({0, 0}), first);
}

TEST_F(MarkdownEditor, ATickedTaskKeepsItsTyping) {
  write("- [x] Rent\n- [ ] Milk\n- [ ] Eggs\n", "milkdown");
  Replica bea(2);
  bea.receive(page_);
  crdt::Text(bea.at({0, 1, 0, 0})).insert(4, "shake");
  write("- [x] Milk\n- [ ] Eggs\n", "milkdown");
  page_.receive(bea);
  EXPECT_EQ(markdown(), "- [x] Milkshake\n- [ ] Eggs\n");
}

TEST_F(MarkdownEditor, MilkdownsSoftBreakIsASpace) {
  const std::string stored =
      R"(<paragraph>one<hardbreak isInline="true"></hardbreak>two</paragraph>)";
  store(stored);
  EXPECT_EQ(markdown(), "one two\n");
  write("one\ntwo\n", "milkdown");
  EXPECT_EQ(xml(), stored);
  write("onetwo\n", "milkdown");
  EXPECT_EQ(xml(), "<paragraph>onetwo</paragraph>");
}

TEST_F(MarkdownEditor, MilkdownsItemsHoldTheirNumbers) {
  const auto labels = [this] {
    std::string found;
    const Value document = read_document(page_.doc, {Format::kProseMirror, root_}).take_or_throw();
    for (const Value& item : document["content"].items()[0]["content"].items()) {
      const Value* const attributes = item.find("attrs");
      const bool is_ordered = attributes != nullptr && (*attributes)["listType"] == "ordered";
      found += (is_ordered ? (*attributes)["label"].string() : "-") + ' ';
    }
    return found;
  };
  for (const auto& [text, expected] : std::initializer_list<std::pair<const char*, const char*>>{
           {"1. dig\n2. pour\n", "1. 2. "},
           {"1. plan\n1. dig\n1. pour\n", "1. 2. 3. "},
           {"9. plan\n10. dig\n11. pour\n", "9. 10. 11. "},
           {"9. pour\n10. plan\n", "9. 10. "},
           {"- pour\n- plan\n", "- - "},
           {"1. pour\n2. plan\n", "1. 2. "}}) {
    EXPECT_EQ(write(text, "milkdown"), "");
    EXPECT_EQ(labels(), expected) << text;
  }
  write("1. pour\n2. plan\n3. wait\n");
  EXPECT_EQ(labels(), "1. 2. 3. ") << "the items show the editor";
  store("");
  write("1. dig\n", "prosemirror");
  EXPECT_EQ(labels(), "- ");
}

TEST_F(MarkdownEditor, ARenumberedItemKeepsItsTyping) {
  crdt::ClientId client = 1;
  for (const auto& [text, expected] : std::initializer_list<std::pair<const char*, const char*>>{
           {"1. Tea\n2. Rent\n3. Milk\n4. Eggs\n", "1. Tea\n2. Rent\n3. Milkshake\n4. Eggs\n"},
           {"1. Milk\n2. Eggs\n", "1. Milkshake\n2. Eggs\n"},
           {"1. Milk\n2. Eggs\n3. Tea\n", "1. Milkshake\n2. Eggs\n3. Tea\n"}}) {
    store("");
    write("1. Rent\n2. Milk\n3. Eggs\n", "milkdown");
    Replica bea(++client);
    bea.receive(page_);
    crdt::Text(bea.at({0, 1, 0, 0})).insert(4, "shake");
    write(text, "milkdown");
    page_.receive(bea);
    EXPECT_EQ(markdown(), expected);
  }
}

TEST_F(MarkdownEditor, AFootnoteStaysApartFromItsText) {
  const auto with_price = [](const std::string& price) {
    return "<paragraph>It costs " + price +
           R"(<footnote_reference label="1" y-string="label"></footnote_reference>(net)</paragraph>)"
           R"(<footnote_definition label="1" y-string="label"><paragraph>Euros</paragraph>)"
           "</footnote_definition>";
  };
  store(with_price("40"));
  EXPECT_EQ(markdown(), "It costs 40[^1]\\(net)\n\n[^1]: Euros\n");
  EXPECT_EQ(read(Format::kHtml),
            "<p>It costs 40<sup>[1]</sup>(net)</p><dl><dt>[1]</dt><dd><p>Euros</p></dd></dl>");
  const crdt::SharedType* const reference = &page_.at({0, 1});
  EXPECT_EQ(write("It costs 45[^1]\\(net)\n\n[^1]: Euros\n"), "");
  EXPECT_EQ(xml(), with_price("45"));
  EXPECT_EQ(&page_.at({0, 1}), reference);
  EXPECT_EQ(write("It costs 45[^1]\\(net)\n"), "");
  EXPECT_EQ(&page_.at({0, 1}), reference) << "it outlasts its definition";
}

TEST_F(MarkdownEditor, FootnotesKeepTheirLabelsAndPlaces) {
  const std::string text =
      "[^unused]: a\n\nb![^Note][^2] \\[^2\\] `[^2]` [^2](/c)\n\n[^2]: d\n\n    - e\n\n[^note]:\n\n"
      "> [^2]: again\n\n| f[^2] |\n| --- |\n| [^2] |\n";
  EXPECT_EQ(write(text, "milkdown"), "");
  EXPECT_EQ(markdown(), text);
  write("[^a-z] is no footnote[^1]\n[^1]: a\nb\n[^2]: c\n", "milkdown");
  EXPECT_EQ(markdown(), "\\[^a-z\\] is no footnote[^1]\n\n[^1]: a b\n\n[^2]: c\n");
}

TEST_F(MarkdownEditor, ALinkOrImageMayStartWithACaret) {
  const std::string text = "[^a](/a) [^&lt;b>](/b) [^c*d*](/c) ![\\^e](e.png)\n";
  EXPECT_EQ(write(text, "milkdown"), "");
  EXPECT_EQ(markdown(), text);
}

TEST_F(MarkdownEditor, OtherEditorsGetFootnotesAsText) {
  for (const auto& [root, editor] : std::initializer_list<std::pair<const char*, const char*>>{
           {"a", "tiptap"},
           {"b", R"({"extends": "milkdown", "nodes": {"table": false}})"},
           {"prosemirror", ""},
           {"quill", ""}}) {
    root_ = root;
    EXPECT_CONTAINS(write("*40[^1]*\n\n[^1]: Euros\n\n    net\n", editor), "footnotes need");
    EXPECT_EQ(markdown(), "*40\\[^1\\]*\n\n\\[^1\\]: Euros\n\nnet\n");
  }
}

TEST_F(MarkdownEditor, AnInlineFootnoteIsInBrackets) {
  store("<paragraph>40<footnote>1 kg</footnote></paragraph>");
  EXPECT_EQ(read(Format::kHtml), "<p>40[1 kg]</p>");
  EXPECT_EQ(markdown(), "40\\[1 kg\\]\n");
  write("45\\[1 kg\\]\n");
  EXPECT_EQ(xml(), "<paragraph>45<footnote>1 kg</footnote></paragraph>");
}

TEST_F(MarkdownEditor, ANewDocumentGoesToTheEditorsRootAndIsNeverEmpty) {
  root_ = "";
  write("", "milkdown");
  root_ = "prosemirror";
  EXPECT_EQ(xml(), "<paragraph></paragraph>");
}

TEST_F(MarkdownEditor, ATableWithAPictureCanBeRewritten) {
  write("| state | n |\n| - | - |\n| ![ok](ok.png) done | 1 |\n", kFullTiptap);
  write("| state | n |\n| - | - |\n| all ![ok](no.png) open | 2 |\n", kFullTiptap);
  EXPECT_EQ(markdown(), "| state | n |\n| --- | --- |\n| all<br>![ok](no.png)<br>open | 2 |\n");
}

TEST_F(MarkdownEditor, AHiddenMarkOutranksCode) {
  store("<paragraph><underline>a</underline> b</paragraph>");
  EXPECT_CONTAINS(write("`a` `b`", "tiptap"), "cannot combine");
  EXPECT_EQ(xml(), "<paragraph><underline>a</underline> <code>b</code></paragraph>");
}

TEST_F(MarkdownEditor, CommonFilesKeepTheirMeaning) {
  for (const std::string text :
       {"---\ntitle: Shed\ntags: [a, b]\n---\n\nBuy timber.\n", "+++\ntitle = 'Shed'\n+++\n",
        "---\n---\n\n#tag\n", "See https://example.org/~ann/_a_1?v=7&t=30 first.\n",
        "From $5 to $6 in `[[a]] $b_c$`.\n", "```\n[[a]] $$\n```\n"}) {
    EXPECT_EQ(write(text, "milkdown"), "") << text;
    EXPECT_EQ(markdown(), text);
  }
  write("---\r\ntitle: Shed\r\ndraft: true\r\n---\r\n", "milkdown");
  EXPECT_EQ(markdown(), "---\ntitle: Shed\ndraft: true\n---\n");
  write("---\nTitle\n---\n", "milkdown");
  EXPECT_EQ(markdown(), "***\n\n## Title\n");
  EXPECT_CONTAINS(write("[![Talk](a.png)](/talk)", "milkdown"), "cannot be a link");
  EXPECT_EQ(markdown(), "![Talk](a.png) [Talk](/talk)\n");
}

TEST_F(MarkdownEditor, WhatIsNotKeptIsAWarning) {
  for (const auto& [text, warning] : std::initializer_list<std::pair<const char*, const char*>>{
           {"See [[Other note]]", "wiki links"},
           {"> [!NOTE]\n> Careful", "callouts"},
           {"$a_1 \\\\ b$", "formulas"},
           {"<details>\n\na", "HTML"},
           {"a <kbd>b</kbd>", "HTML"},
           {"| a |\n| -: |\n| b |", "alignment"},
           {"| a |\n| - |\n| `b|c` |", "beyond its header"},
           {"```js title=a.js\nb\n```", "only the name"},
           {"[a](javascript:b)", "unsafe address"},
           {"![a](data:image/svg+xml,b)", "unsafe address"},
           {"[a]\n\n[a]: /a\n- [10:30]: standup", R"(nothing uses was left out: "- [10:30])"},
           {"[](/a)", "without text"},
           {"https://example.org/__init__.py", "bare address"}})
    EXPECT_CONTAINS(write(text, "milkdown"), warning);
}

TEST_F(MarkdownEditor, QuillWarnsOfWhatItFlattens) {
  root_ = "quill";
  EXPECT_EQ(write("# a\n\n- b\n  - [x] c\n"), "");
  EXPECT_CONTAINS(write("- a\n\n  b\n\n  > c\n"), "Quill has no nested blocks");
  EXPECT_CONTAINS(write("a", "tiptap"), "wrong_editor: ");
}

}  // namespace
}  // namespace syncline::editors::test

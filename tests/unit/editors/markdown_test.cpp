// Markdown and HTML: what a read shows, and what a write keeps.
#include "editors/markdown.hpp"
#include "adapters/cmark/markdown_parser.hpp"
#include "support/seeds.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

class Prose : public ::testing::Test {
 protected:
  Prose() { install_markdown_parser(adapters::parse_markdown); }

  std::string markdown() const { return ann_.read(Format::kMarkdown).string(); }
  std::string html() const { return ann_.read(Format::kHtml).string(); }
  std::string xml() const { return ann_.read(Format::kXml).string(); }
  /// Writes the document's Markdown with `from` replaced.
  std::string edit(const std::string& from, const std::string& to, const std::string& editor = "") {
    std::string text = markdown();
    text.replace(text.find(from), from.size(), to);
    const auto written = write_document(ann_.doc, {Format::kMarkdown, "doc", {}, editor}, text);
    return written.ok() ? "accepted" : written.error().message();
  }

  Replica ann_{1};
};

constexpr const char* kSample =
    "# Plan\n\nSome **bold**, *italic*, ~~old~~ and `code`,\\\nand a "
    "[link](https://example.org/?a=1 \"title\").\n\n"
    "- one\n  1. first\n  2. second\n- two\n\n> - [x] done\n> - [ ] open\n\n```js\nlet a = 1 < "
    "2\n```\n\n***\n\n"
    "![a cat](cat.png)\n\n| Name | Size |\n| --- | --- |\n| a\\|b |  |\n";

TEST_F(Prose, StandardNodesSurviveAWriteAndARead) {
  ann_.write(Format::kMarkdown, kSample);
  EXPECT_EQ(markdown(), kSample);
  EXPECT_EQ(
      html(),
      "<h1>Plan</h1><p>Some <strong>bold</strong>, <em>italic</em>, <s>old</s> and "
      "<code>code</code>,<br>and a "
      R"(<a href="https://example.org/?a=1" title="title">link</a>.</p>)"
      "<ul><li><p>one</p><ol><li><p>first</p></li><li><p>second</p></li></ol></li><li><p>two</p></"
      "li></ul>"
      R"(<blockquote><ul><li><input type="checkbox" disabled checked><p>done</p></li>)"
      R"(<li><input type="checkbox" disabled><p>open</p></li></ul></blockquote>)"
      R"(<pre><code class="language-js">let a = 1 &lt; 2</code></pre><hr><img src="cat.png" alt="a cat">)"
      "<table><tr><th><p>Name</p></th><th><p>Size</p></th></tr><tr><td><p>a|b</p></td><td><p></p></"
      "td></tr></table>");
  EXPECT_EQ(ann_.write(Format::kMarkdown, kSample), 0U);
}

TEST_F(Prose, UsersTextStaysText) {
  ann_.write(Format::kXml,
             "<paragraph># &lt;script&gt;*a* [b](c) &amp;amp;<link href=' "
             "JaVa&#9;Script:alert(1)'>x</link>"
             "<link href='/a\"onclick=\"b'>y</link></paragraph><image src='data:text/html,a' "
             "alt='&lt;z'></image>"
             "<codeBlock language='\"&gt;'>```</codeBlock>");
  EXPECT_EQ(markdown(),
            "\\# &lt;script>\\*a\\* \\[b\\](c) "
            "&amp;amp;x[y](/a\"onclick=\"b)\n\n&lt;z\n\n````\n```\n````\n");
  EXPECT_EQ(
      html(),
      R"(<p># &lt;script&gt;*a* [b](c) &amp;amp;x<a href="/a&quot;onclick=&quot;b">y</a></p>&lt;z<pre><code>```</code></pre>)");
  EXPECT_EQ(ann_.write(Format::kMarkdown, markdown()), 0U);
  Replica seeded(2);
  seeded.write(Format::kMarkdown, "[a](javascript:b) <img onerror=c>");
  EXPECT_EQ(seeded.read(Format::kXml), "<paragraph>a &lt;img onerror=c&gt;</paragraph>");
}

TEST_F(Prose, AWriteKeepsWhatMarkdownCannotShow) {
  ann_.write(Format::kXml,
             "<paragraph textAlign='center'><underline>red fox</underline> <link href='/a' "
             "rel='me'>runs</link> </paragraph>"
             "<paragraph></paragraph><video src='v'></video><paragraph>end</paragraph>");
  EXPECT_EQ(markdown(), "red fox [runs](/a)\n\nend\n");
  EXPECT_EQ(edit("red fox [runs](/a)", "## red **wolf** [runs](/b)", "tiptap"), "accepted");
  EXPECT_EQ(
      xml(),
      R"(<heading level="2" textAlign="center"><underline>red <bold>wolf</bold></underline> )"
      R"(<link href="/b" rel="me">runs</link> </heading><paragraph></paragraph><video src="v"></video><paragraph>end</paragraph>)");
}

TEST_F(Prose, TextKeepsItsHiddenMarksInAnotherBlock) {
  const std::string marked = "<underline>note</underline>";
  for (const auto& [from, to] :
       std::initializer_list<std::pair<const char*, const char*>>{{"first part", "- first part"},
                                                                  {"first part", "> first part"},
                                                                  {"part ", "part\n\n"},
                                                                  {"before\n\n", "before "}}) {
    ann_.write(Format::kXml, "<paragraph>the words before</paragraph><paragraph>first part " +
                                 marked + " z</paragraph>");
    EXPECT_EQ(edit(from, to, "tiptap"), "accepted");
    EXPECT_NE(xml().find(marked), std::string::npos) << xml();
  }
  EXPECT_EQ(edit("first part note z", "\n\n- nothing of that"), "accepted");
  EXPECT_EQ(xml().find("underline"), std::string::npos) << xml();
}

TEST_F(Prose, InputThatWouldExplodeOrIsNoUtf8IsRejected) {
  std::string table = "|";
  std::string rule = "\n|";
  std::string rows;
  for (int i = 0; i < 1000; ++i) {
    table += "x|";
    rule += "-|";
    rows += "\n|x";
  }
  Warnings warnings;
  const auto parse = [&](const std::string& text) {
    return read_markdown(text, unlimited(), warnings);
  };
  EXPECT_TRUE(parse(table + rule + "\n" + table).ok());
  EXPECT_EQ(parse(table + rule + rows).error().code(), Code::kTooLarge);
  EXPECT_EQ(parse("\x1f\x04@\x04").error().code(), Code::kMalformed);
}

TEST_F(Prose, AnUnknownNodeKeepsItsTextAndIsNeverRemoved) {
  ann_.write(Format::kXml,
             "<paragraph>Ask <mention id='7' label='Bea'></mention> today</paragraph>"
             "<details><summary>Why</summary><content><paragraph>Because</paragraph></content></"
             "details><paragraph>end</paragraph>");
  EXPECT_EQ(markdown(), "Ask @Bea today\n\nWhy\n\nBecause\n\nend\n");
  EXPECT_EQ(html(),
            "<p>Ask @Bea today</p><div><div>Why</div><div><p>Because</p></div></div><p>end</p>");
  const std::string before = xml();
  EXPECT_CONTAINS(edit("@Bea ", ""), R"(the node "mention" with the text "@Bea")");
  EXPECT_CONTAINS(edit("Ask @Bea today\n\n", ""), R"(the node "mention")");
  EXPECT_CONTAINS(edit("Why\n\nBecause\n\n", ""), R"(the node "details")");
  EXPECT_CONTAINS(edit("Why\n\n", "Why\n\n- new\n\n"), R"(the node "details")");
  EXPECT_EQ(xml(), before);
  EXPECT_EQ(edit("today\n\nWhy\n\nBecause", "now\n\nWhy not\n\nBecause *so*", "tiptap"),
            "accepted");
  EXPECT_EQ(xml(), R"(<paragraph>Ask <mention id="7" label="Bea"></mention> now</paragraph>)"
                   "<details><summary>Why not</summary><content><paragraph>Because "
                   "<italic>so</italic></paragraph></content></details>"
                   "<paragraph>end</paragraph>");
}

TEST_F(Prose, AConcurrentEditSurvivesAWrite) {
  ann_.write(Format::kMarkdown, "# Title\n\n- first item\n- second item\n");
  Replica bea(2);
  bea.receive(ann_);
  crdt::Text(bea.at({1, 1, 0, 0})).insert(0, "my ");
  ann_.write(Format::kMarkdown, "Intro\n\n# Title\n\n- zero\n- first item\n- second **thing**\n");
  ann_.receive(bea);
  EXPECT_EQ(markdown(), "Intro\n\n# Title\n\n- zero\n- first item\n- my second **thing**\n");
}

TEST_F(Prose, NewNodesGetTheNamesThatTheDocumentUses) {
  ann_.write(Format::kXml, "<paragraph><strong>a</strong></paragraph>");
  EXPECT_EQ(edit("**a**", "**a** ![c](d)\n\n3. e *b*"), "accepted");
  EXPECT_EQ(
      xml(),
      R"(<paragraph><strong>a</strong> <image alt="c" src="d"></image></paragraph>)"
      R"(<ordered_list order="3"><list_item><paragraph>e <em>b</em></paragraph></list_item></ordered_list>)");
  EXPECT_CONTAINS(edit("*b*", "~~b~~"), R"(basic schema has no "strike")");
}

TEST_F(Prose, QuillsLinesBecomeBlocksAndKeepTheirFormats) {
  ann_.store("doc",
             R"([{"insert":"Title"},{"insert":"\n","attributes":{"header":2,"align":"center"}},
      {"insert":"red","attributes":{"color":"red","bold":true}},{"insert":{"formula":"e=mc"}},{"insert":"\n\none"},
      {"insert":"\n","attributes":{"list":"bullet"}},{"insert":"two"},{"insert":"\n","attributes":{"list":"ordered","indent":1}},
      {"insert":"a"},{"insert":"\n","attributes":{"code-block":true}},{"insert":"b"},{"insert":"\n","attributes":{"code-block":true}},
      {"insert":"last"}])");
  EXPECT_EQ(markdown(), "## Title\n\n**red**e=mc\n\n- one\n  1. two\n\n```\na\nb\n```\n\nlast\n");
  EXPECT_EQ(html(),
            R"(<h2 style="text-align: center">Title</h2><p><strong>red</strong>e=mc</p><p></p>)"
            "<ul><li>one<ol><li>two</li></ol></li></ul><pre><code>a\nb</code></pre><p>last</p>");
  EXPECT_EQ(ann_.write(Format::kMarkdown, markdown()), 0U);
  EXPECT_CONTAINS(edit("e=mc", ""), R"(the node "formula")");
  EXPECT_EQ(edit("## Title\n\n**red**e=mc\n\n- one\n  1. two",
                 "# Title\n\nred e=mc\n\n- one\n  1. two\n  2. [three](/3)"),
            "accepted");
  EXPECT_EQ(ann_.read(Format::kDelta),
            Value::parse(
                R"([{"insert":"Title"},{"insert":"\n","attributes":{"header":1,"align":"center"}},
      {"insert":"red","attributes":{"color":"red"}},{"insert":" "},{"insert":{"formula":"e=mc"}},{"insert":"\n\none"},
      {"insert":"\n","attributes":{"list":"bullet"}},{"insert":"two"},{"insert":"\n","attributes":{"list":"ordered","indent":1}},
      {"insert":"three","attributes":{"link":"/3"}},{"insert":"\n","attributes":{"list":"ordered","indent":1}},
      {"insert":"a"},{"insert":"\n","attributes":{"code-block":true}},{"insert":"b"},{"insert":"\n","attributes":{"code-block":true}},
      {"insert":"last"}])"));
}

TEST_F(Prose, BadInputChangesNothing) {
  ann_.write(Format::kMarkdown, "text");
  EXPECT_CONTAINS(ann_.write_error(Format::kHtml, "<p>a</p>"), "HTML can only be read");
  EXPECT_CONTAINS(ann_.write_error(Format::kMarkdown, 1), "expected a string");
  EXPECT_CONTAINS(ann_.write_error(Format::kMarkdown, std::string(5000, '>') + "a"),
                  "nests deeper");
  install_markdown_parser(nullptr);
  EXPECT_CONTAINS(ann_.write_error(Format::kMarkdown, "a"), "only a hub");
}

/// Documents whose text is full of Markdown's syntax.
class RandomDocument {
 public:
  RandomDocument(std::uint64_t seed, bool unknown_nodes)
      : chance_(seed), unknown_nodes_(unknown_nodes) {}

  Value make() { return node("doc", blocks(3)); }

 private:
  static Value node(const char* type, Value::Array content, Value attributes = Value::object()) {
    return Value::object(
        {{"type", type}, {"attrs", std::move(attributes)}, {"content", std::move(content)}});
  }

  std::string text() {
    std::string text;
    for (std::size_t parts = 1 + chance_.below(3); parts > 0; --parts)
      text += chance_.one_in(2)
                  ? chance_.pick({"a", "word", " ", " ", "é", "中", "😀", "1"})
                  : chance_.pick({"*",    "**", "_", "`",   "~",  "~~",     "[",    "]",
                                  "[x] ", "(",  ")", "<b>", ">",  "&",      "&lt;", "\\",
                                  "|",    "#",  "-", "+",   "=",  "1.",     "!",    "^",
                                  "[^1]", "\"", ":", "\t",  "\n", "\u00a0", "。",   "---"});
    return text;
  }

  Value::Array inlines() {
    Value::Array nodes;
    for (std::size_t count = chance_.below(6); count > 0; --count) {
      Value::Array marks;
      for (const char* type : {"bold", "italic", "strike", "code", "underline"})
        if (chance_.one_in(4)) marks.push_back(Value::object({{"type", type}}));
      if (chance_.one_in(6))
        marks.push_back(Value::object(
            {{"type", "link"},
             {"attrs",
              Value::object({{"href", text()}, {"title", chance_.one_in(2) ? "" : text()}})}}));
      if (chance_.one_in(10))
        nodes.push_back(node("hardBreak", {}));
      else if (unknown_nodes_ && chance_.one_in(6))
        nodes.push_back(node("footnote_reference", {}, Value::object({{"label", text()}})));
      else if (unknown_nodes_ && chance_.one_in(10))
        nodes.push_back(node(chance_.pick({"mention", "image"}), {},
                             Value::object({{"label", text()}, {"src", text()}, {"alt", text()}})));
      else
        nodes.push_back(Value::object({{"type", "text"}, {"text", text()}, {"marks", marks}}));
    }
    return nodes;
  }

  Value list(int depth) {
    const std::string type = chance_.pick({"bulletList", "orderedList", "taskList"});
    Value::Array items;
    for (std::size_t count = 1 + chance_.below(3); count > 0; --count)
      items.push_back(node(type == "taskList" ? "taskItem" : "listItem", blocks(depth - 1),
                           Value::object({{"checked", chance_.one_in(2)}})));
    return node(type.c_str(), std::move(items),
                Value::object({{"start", chance_.pick({1, 1, 0, 9})}}));
  }

  Value table() {
    Value::Array rows;
    const std::size_t columns = 1 + chance_.below(3);
    for (std::size_t count = 1 + chance_.below(3); count > 0; --count) {
      Value::Array cells;
      while (cells.size() < columns) {
        const bool is_odd = unknown_nodes_ && chance_.one_in(5);
        cells.push_back(
            node("tableCell", is_odd ? blocks(1) : Value::Array{node("paragraph", inlines())},
                 Value::object({{chance_.pick({"colspan", "rowspan"}), is_odd ? 2 : 1}})));
      }
      rows.push_back(node("tableRow", std::move(cells)));
    }
    return node("table", std::move(rows));
  }

  Value::Array blocks(int depth) {
    Value::Array nodes;
    for (std::size_t count = chance_.below(4); count > 0; --count) {
      const std::size_t kind = chance_.below(depth > 1 ? 13 : 7);
      if (kind < 4) nodes.push_back(node("paragraph", inlines()));
      if (kind == 4)
        nodes.push_back(
            node("heading", inlines(), Value::object({{"level", 1 + chance_.below(6)}})));
      if (kind == 5)
        nodes.push_back(
            node("codeBlock", {Value::object({{"type", "text"}, {"text", text() + text()}})}));
      if (kind == 6) nodes.push_back(node("horizontalRule", {}));
      if (kind == 7) nodes.push_back(node("blockquote", blocks(depth - 1)));
      if (kind == 8 || kind == 9) nodes.push_back(list(depth));
      if (kind == 10) nodes.push_back(table());
      if (kind == 12 && unknown_nodes_)
        nodes.push_back(
            node("footnote_definition", blocks(depth - 1), Value::object({{"label", text()}})));
      if (kind == 11 && unknown_nodes_)
        nodes.push_back(node("callout", chance_.one_in(2) ? blocks(depth - 1) : inlines()));
    }
    return nodes;
  }

  Chance chance_;
  const bool unknown_nodes_;
};

TEST_F(Prose, ALinkThatBeginsLikeACheckboxIsNoTask) {
  const Value text = "- [\\[x\\] done](https://example.org)\n";
  Replica one;
  one.write(Format::kMarkdown, text);
  EXPECT_EQ(one.read(Format::kMarkdown), text);
}

TEST_F(Prose, WritingWhatWasReadChangesNothing) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    RandomDocument random(seed, true);
    for (int round = 0; round < 4; ++round) {
      Replica one;
      one.write(Format::kProseMirror, random.make());
      const Value text = one.read(Format::kMarkdown);
      const Bytes before = one.doc.encode_state_as_update_v1();
      const auto written = write_document(one.doc, {Format::kMarkdown, "doc"}, text);
      ASSERT_TRUE(written.ok()) << text << ' ' << written.error().message();
      ASSERT_TRUE(one.doc.encode_state_as_update_v1() == before) << text << '\n'
                                                                 << one.read(Format::kMarkdown);
    }
  });
}

TEST_F(Prose, AWriteGivesTheWantedMarkdown) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    RandomDocument random(seed, false);
    Replica target;
    for (int round = 0; round < 4; ++round) {
      Replica source;
      source.write(Format::kProseMirror, random.make());
      if (round % 2 == 0) target.write(Format::kProseMirror, random.make());
      const Value text = source.read(Format::kMarkdown);
      write_document(target.doc, {Format::kMarkdown, "doc", {}, kFullTiptap}, text).take_or_throw();
      ASSERT_EQ(target.read(Format::kMarkdown), text);
    }
  });
}

std::size_t count_of(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find(part, at)) != std::string::npos; ++at) ++count;
  return count;
}

TEST_F(Prose, NoWriteRemovesAnUnknownNode) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    RandomDocument random(seed, true);
    Chance chance(seed);
    Replica one;
    one.write(Format::kProseMirror, random.make());
    const auto unknown = [&one] {
      const std::string json = one.read(Format::kProseMirror).to_json();
      return count_of(json, R"("mention")") + count_of(json, R"("callout")");
    };
    const std::size_t before = unknown();
    for (int round = 0; round < 20; ++round) {
      std::string text = one.read(Format::kMarkdown).string();
      text.replace(chance.below(text.size() + 1), chance.below(12),
                   chance.pick({"", "new", "\n\n", "\n- "}));
      (void)write_document(one.doc, {Format::kMarkdown, "doc"}, text);
      ASSERT_EQ(unknown(), before) << text;
    }
  });
}

}  // namespace
}  // namespace syncline::editors::test

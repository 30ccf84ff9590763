#include "editors/xml.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

std::string rewritten(std::string_view xml) {
  const Result<EditorNode> tree = read_xml(xml, unlimited());
  return tree.ok() ? write_xml(*tree).value() : tree.error().message();
}

TEST(EditorXml, EscapesTextAndAttributes) {
  const std::string xml = R"(<p a="&lt;&amp;&quot;'&#10;">&lt;b&gt; &amp;amp; "😀"&#13;</p>)";
  const EditorNode element = read_xml(xml, unlimited()).value().children.at(0);
  EXPECT_EQ(element.value["a"], "<&\"'\n");
  EXPECT_EQ(element.children.at(0).text, "<b> &amp; \"😀\"\r");
  EXPECT_EQ(rewritten(xml), xml);
}

TEST(EditorXml, AttributesKeepTheirTypes) {
  const std::string xml = R"(<p a="1" b="1" c="1.10" d="[null]" e="true" y-string="b"></p>)";
  EXPECT_EQ(read_xml(xml, unlimited()).value().children.at(0).value,
            Value::parse(R"({"a":1,"b":"1","c":"1.10","d":[null],"e":true})"));
  EXPECT_EQ(rewritten(xml), xml);
}

TEST(EditorXml, TellsMarksElementsAndEmbedsApart) {
  const std::string xml =
      R"(<code y-kind="element"><bold y-value="true">a<note y-kind="mark">b</note>)"
      R"(<y-embed y-value="[1]"/></bold></code>)";
  const EditorNode element = read_xml(xml, unlimited()).value().children.at(0);
  ASSERT_EQ(element.children.size(), 3U);
  EXPECT_EQ(element.children[1].marks,
            (std::vector<Mark>{{"bold", true}, {"note", Value::object()}}));
  EXPECT_EQ(element.children[2].kind, EditorNode::Kind::kEmbed);
  EXPECT_EQ(rewritten(xml), xml);
}

TEST(EditorXml, IgnoresIndentationCommentsAndTheDeclaration) {
  EXPECT_EQ(
      rewritten("<?xml version='1.0'?>\r\n<ul>\r\n <!-- c -->\n <li a = 'x'> <![CDATA[<]]>&#x41;"
                "</li >\n</ul> <hr/>\n"),
      "<ul><li a=\"x\"> &lt;A</li></ul><hr></hr>");
}

TEST(EditorXml, ErrorsNameThePlace) {
  EXPECT_EQ(rewritten("<ul>\n<li>a</ul>"),
            "at /ul/li: expected the end tag of this element (line 2, column 6)");
  EXPECT_CONTAINS(rewritten("<p>a & b</p>"), "write a literal & as &amp;");
  EXPECT_CONTAINS(rewritten("<p>&#0;</p>"), "invalid character reference");
  EXPECT_CONTAINS(rewritten("<p a='1' a='2'/>"), "repeated");
  EXPECT_CONTAINS(rewritten("<p a='1"), "closing quote");
  EXPECT_CONTAINS(rewritten("</p>"), "no start tag");
  EXPECT_CONTAINS(rewritten("<link href='a'/>"), "add y-kind=\"element\"");
  EXPECT_CONTAINS(rewritten("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>"), "not supported");
  std::string deep;
  while (deep.size() < 30'000) deep += "<q>";
  EXPECT_CONTAINS(rewritten(deep), "deeper than 200 levels at /q/q/");
}

TEST(EditorXml, ALargeMarkAroundManyNodesIsRejected) {
  std::string xml = "<link href='" + std::string(100'000, 'x') + "'>";
  for (int i = 0; i < 1000; ++i) xml += "<br/>";
  EXPECT_EQ(
      read_xml(xml + "</link>", {std::uint64_t{1} << 29, content::kWriteCosts}).error().code(),
      Code::kTooLarge);
}

TEST(EditorXml, ContentThatXmlCannotExpressIsAnError) {
  Replica replica;
  const auto error_for = [&](const std::string& node) {
    replica.write(Format::kProseMirror, Value::parse(R"({"type":"doc","content":[)" + node + "]}"));
    return replica.read_error({Format::kXml, "doc"});
  };
  EXPECT_CONTAINS(error_for(R"({"type":"a b"})"), "at /0: \"a b\" cannot be a name in XML");
  EXPECT_CONTAINS(error_for(R"({"type":"text","text":"\u000b"})"), "does not allow the character");
}

}  // namespace
}  // namespace syncline::editors::test

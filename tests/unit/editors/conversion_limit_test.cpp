// Small inputs and small documents whose conversion would be huge or slow.
#include <thread>

#include "adapters/cmark/markdown_parser.hpp"
#include "content/budget.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

std::string times(std::size_t count, std::string_view part) {
  std::string text;
  while (count-- > 0) text += part;
  return text;
}

class ConversionLimit : public ::testing::Test {
 protected:
  static constexpr std::uint64_t kLimit = std::uint64_t{16} << 20;

  ConversionLimit() { install_markdown_parser(adapters::parse_markdown); }

  bool write_is_too_large(Format format, const Value& content, std::uint64_t limit = kLimit) {
    const Bytes before = page_.doc.encode_state_as_update_v1();
    const auto written = write_document(page_.doc, {format, "doc"}, content, limit);
    return !written.ok() && written.error().code() == Code::kTooLarge &&
           page_.doc.encode_state_as_update_v1() == before;
  }
  bool read_is_too_large(Format format) const {
    const Result<Value> read = read_document(page_.doc, {format, "doc"}, kLimit);
    return !read.ok() && read.error().reason() == content::kConversionTooLarge;
  }

  const std::string long_ = std::string(20'000, 'a');
  Replica page_;
};

TEST_F(ConversionLimit, ManyNodesAreRejectedInEveryFormat) {
  const auto list = [](std::string_view item) { return '[' + times(10'000, item) + "{}]"; };
  const auto without_last = [](Value items) {
    items.items().pop_back();
    return items;
  };
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, times(10'000, "a\n\n")));
  EXPECT_TRUE(write_is_too_large(Format::kXml, times(10'000, "<p/>")));
  EXPECT_TRUE(write_is_too_large(Format::kXml, "<p a='" + list("[[1]],") + "'/>"));
  EXPECT_TRUE(write_is_too_large(
      Format::kProseMirror,
      Value::object(
          {{"type", "doc"}, {"content", without_last(Value::parse(list(R"({"type":"p"},)")))}})));
  EXPECT_TRUE(write_is_too_large(
      Format::kSlate, without_last(Value::parse(list(R"({"children":[{"text":"a"}]},)")))));
  EXPECT_TRUE(
      write_is_too_large(Format::kDelta, without_last(Value::parse(list(R"({"insert":[1]},)")))));
  EXPECT_FALSE(write_is_too_large(Format::kMarkdown, times(1000, "A *few* words.\n\n")));
}

TEST_F(ConversionLimit, MarkdownThatExpandsIsRejected) {
  EXPECT_TRUE(
      write_is_too_large(Format::kMarkdown, "[i]: " + long_ + "\n\n" + times(500, "![i] ")));
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, "[" + times(500, "*a* ") + "](" + long_ + ")"));
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, "<div>" + times(20'000, "\na")));
  EXPECT_TRUE(write_is_too_large(
      Format::kMarkdown, times(45, "- ") + "```" + times(20'000, "\n") + times(90, " ") + "a"));
}

TEST_F(ConversionLimit, EveryUseOfAReferenceIsResolved) {
  page_.write(Format::kMarkdown, "[i]: /" + long_ + "\n\n- [x] a\n\n" + times(20, "[i] "));
  EXPECT_EQ(page_.read(Format::kMarkdown),
            "- [x] a\n\n" + times(19, "[i](/" + long_ + ") ") + "[i](/" + long_ + ")\n");
}

TEST_F(ConversionLimit, MarkdownThatMakesTheParserQuadraticIsRejected) {
  constexpr std::size_t kDepth = 100'000;
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, times(kDepth, "- ") + "a" + times(kDepth, "\n"),
                                 std::uint64_t{1} << 29));
}

TEST_F(ConversionLimit, AWriteThatWouldCopyAMarkToManyRunsIsRejected) {
  page_.write(Format::kXml,
              "<paragraph>" + times(500, "<underline>a</underline> ") + "</paragraph>");
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, "[" + times(500, "a ") + "](" + long_ + ")"));
  page_.write(Format::kXml, "<paragraph><underline id='" + long_ + "'>" +
                                times(500, "several words ") + "</underline></paragraph>");
  EXPECT_TRUE(write_is_too_large(Format::kMarkdown, times(500, "several words\n\n")));
}

TEST_F(ConversionLimit, AFormatAroundManyRunsCannotBeRead) {
  page_.write(Format::kXml, "<paragraph>" + times(500, "<bold>a</bold> ") + "</paragraph>");
  EXPECT_FALSE(read_is_too_large(Format::kXml));
  crdt::Text(page_.at({0, 0})).format(0, 1000, Value::object({{"link", long_}})).or_throw();
  for (const Format format : {Format::kProseMirror, Format::kXml, Format::kMarkdown, Format::kHtml})
    EXPECT_TRUE(read_is_too_large(format)) << name_of(format);
}

TEST_F(ConversionLimit, MarkdownThatIsMuchLargerThanItsDocumentCannotBeRead) {
  page_.write(Format::kXml, "<table><tableRow>" + times(100, "<tableCell colspan='20'/>") +
                                "</tableRow>" + times(100, "<tableRow/>") + "</table>");
  EXPECT_TRUE(read_is_too_large(Format::kMarkdown));
  page_.write(Format::kXml, times(100, "<blockquote>") + "<codeBlock>a" + times(20'000, "\n") +
                                "</codeBlock>" + times(100, "</blockquote>"));
  EXPECT_TRUE(read_is_too_large(Format::kMarkdown));
  EXPECT_FALSE(read_is_too_large(Format::kXml));
}

TEST_F(ConversionLimit, QuillsLinesCount) {
  page_.write(Format::kDelta, Value::array({Value::object({{"insert", times(50'000, "\n")}})}));
  EXPECT_TRUE(read_is_too_large(Format::kMarkdown));
  EXPECT_FALSE(read_is_too_large(Format::kDelta));
}

TEST_F(ConversionLimit, ParsesOnSeveralThreadsKeepTheirExtensions) {
  const auto count_struck = [](std::size_t count) {
    Warnings warnings;
    const EditorNode tree =
        read_markdown(times(count, "a~~b~~\n\n"), unlimited(), warnings).take_or_throw();
    EXPECT_EQ(std::ranges::count(tree.children, 2U,
                                 [](const EditorNode& line) { return line.children.size(); }),
              count);
  };
  std::atomic<bool> done = false;
  std::thread other([&] {
    while (!done) count_struck(1);
  });
  count_struck(30'000);
  done = true;
  other.join();
}

}  // namespace
}  // namespace syncline::editors::test

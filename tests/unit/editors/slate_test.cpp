// Slate's documents, and the values of all editors that JSON cannot express.
#include <limits>

#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

constexpr const char* kSlateValue =
    R"([{"type":"p","id":"a","children":[{"text":"Hello "},{"bold":true,"text":"you"},
        {"type":"a","url":"/x","children":[{"text":"link"}]}]},{"type":"hr","children":[{"text":""}]}])";

TEST(SlateDocument, ReadsBackAndKeepsAConcurrentEdit) {
  Replica ann(1), bea(2);
  ann.write(Format::kSlate, Value::parse(kSlateValue));
  EXPECT_EQ(ann.read(Format::kSlate), Value::parse(kSlateValue));
  EXPECT_EQ(ann.write(Format::kSlate, Value::parse(kSlateValue)), 0U);
  EXPECT_EQ(ann.write(Format::kDelta, ann.read(Format::kDelta)), 0U);
  bea.receive(ann);
  crdt::Text(bea.at({0})).insert(0, "Oh. ");
  Value changed = Value::parse(kSlateValue);
  changed[0]["type"] = "h1";
  changed[0]["children"][1]["text"] = "world";
  ann.write(Format::kSlate, changed);
  ann.receive(bea);
  changed[0]["children"][0]["text"] = "Oh. Hello ";
  EXPECT_EQ(ann.read(Format::kSlate), changed);
}

TEST(SlateDocument, InvalidInputNamesItsPlace) {
  Replica ann;
  EXPECT_CONTAINS(ann.write_error(Format::kSlate, Value::parse(R"([{"text":"a"}])")),
                  R"(at /0: expected an element with "children")");
  EXPECT_CONTAINS(ann.write_error(Format::kSlate, Value::parse(R"([{"children":[1]}])")),
                  "at /0/children/0");
  ann.write(Format::kDelta, Value::parse(R"([{"insert":"Quill"}])"));
  EXPECT_CONTAINS(ann.write_error(Format::kSlate, Value::parse(kSlateValue)), "read it as delta");
}

TEST(EditorValues, ThatJsonLacksAreReadAsStringifyDoesAndStayUntouched) {
  const Value nan = std::numeric_limits<double>::quiet_NaN();
  const Value undefined = Value::Undefined{};
  for (const Format format : {Format::kProseMirror, Format::kXml}) {
    Replica ann;
    ann.write(Format::kXml, "<cell>old text</cell>");
    crdt::Map cell(ann.at({0}));
    cell.set("start", nan);
    cell.set("widths", Value::array({undefined, 2}));
    cell.set("nothing", undefined);
    cell.set("bytes", Value(Value::Binary{7}));
    EXPECT_EQ(ann.read(Format::kProseMirror)["content"][0]["attrs"],
              Value::parse(R"({"start":null,"widths":[null,2],"bytes":{"0":7}})"));
    EXPECT_EQ(ann.write(format, ann.read(format)), 0U);
    const crdt::ID widths = cell.entry_id("widths").value();
    std::string json = ann.read(format).to_json();
    ann.write(format, Value::parse(json.replace(json.find("old"), 3, "new")));
    EXPECT_EQ(crdt::Text(ann.at({0, 0})).string(), "new text");
    EXPECT_EQ(cell.entry_id("widths"), widths);
    EXPECT_EQ(cell.size(), 4U);
  }
}

TEST(EditorValues, ThatTheBindingsDropAreAccepted) {
  Replica ann;
  ann.write(Format::kProseMirror,
            Value::parse(R"({"type":"doc","attrs":{"dir":"ltr"},"content":[{"type":"paragraph",
      "attrs":{"ychange":{}},"content":[{"type":"mention","marks":[{"type":"bold"}]}]}]})"));
  EXPECT_EQ(ann.read(Format::kXml), "<paragraph><mention></mention></paragraph>");
}

}  // namespace
}  // namespace syncline::editors::test

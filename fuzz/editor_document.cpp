// Fuzzes the readers of XML, ProseMirror JSON, Slate and deltas. A rejected document changes
// nothing. An accepted one reads back, and writing that again changes nothing, here or in a copy.
#include <cstddef>
#include <cstdint>

#include "editors/document.hpp"
#include "encoding/json.hpp"

namespace {

using namespace syncline;

void check_round_trip(editors::Format format, const Value& content) {
  const editors::DocumentPlace place{format, "fuzz"};
  crdt::Doc doc({.client = 1, .cleanup = false});
  if (!editors::write_document(doc, place, content).ok()) {
    SYNCLINE_CHECK(doc.roots().empty(), "a rejected document changes nothing");
    return;
  }
  const Result<Value> read = editors::read_document(doc, place);
  // XML cannot show all that JSON in an attribute can hold, and a root that starts with an embedded
  // type looks like a list or XML.
  if (!read.ok()) {
    SYNCLINE_CHECK(format != editors::Format::kProseMirror, "what was written can be read");
    return;
  }
  const Bytes state = doc.encode_state_as_update_v1();
  SYNCLINE_CHECK(editors::write_document(doc, place, *read).ok(), "what was read can be written");
  SYNCLINE_CHECK(doc.encode_state_as_update_v1() == state, "writing what was read changes nothing");
  crdt::Doc copy({.client = 2, .cleanup = false});
  SYNCLINE_CHECK(copy.apply_update_v1(state).ok(), "others can decode what was written");
  SYNCLINE_CHECK(editors::read_document(copy, place).value().to_json() == read->to_json(),
                 "others read the same");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input = text_of(ByteView(data, size));
  check_round_trip(editors::Format::kXml, input);
  if (const Result<Value> json = encoding::parse_json(input); json.ok()) {
    check_round_trip(editors::Format::kProseMirror, *json);
    check_round_trip(editors::Format::kDelta, *json);
    check_round_trip(editors::Format::kSlate, *json);
  }
  return 0;
}

// Fuzzes Markdown writes: a line with "%%%" divides the input into the document and the write. A
// rejected write changes nothing. An accepted one can be read, and repeating it changes nothing.
#include <cstddef>
#include <cstdint>

#include "adapters/cmark/markdown_parser.hpp"
#include "editors/document.hpp"

namespace {

using namespace syncline;

constexpr std::uint64_t kMemoryMax = std::uint64_t{64} << 20;

void check_write(crdt::Doc& doc, const editors::DocumentPlace& place, std::string_view markdown) {
  const Bytes before = doc.encode_state_as_update_v1();
  if (!editors::write_document(doc, place, markdown, kMemoryMax).ok()) {
    SYNCLINE_CHECK(doc.encode_state_as_update_v1() == before, "a rejected write changes nothing");
    return;
  }
  SYNCLINE_CHECK(editors::read_document(doc, place, kMemoryMax).ok(), "what was written is read");
  const Bytes after = doc.encode_state_as_update_v1();
  static_cast<void>(editors::write_document(doc, place, markdown, kMemoryMax));
  SYNCLINE_CHECK(doc.encode_state_as_update_v1() == after, "the same write changes nothing");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  editors::install_markdown_parser(adapters::parse_markdown);
  const std::string_view input = text_of(ByteView(data, size));
  const std::size_t split = input.find("\n%%%\n");
  constexpr const char* kExtended =
      R"({"extends": "tiptap", "nodes": {"image": true, "table": true, "taskList": true}})";
  for (const auto& [root, editor] : {std::pair{"default", ""},
                                     {"default", "tiptap"},
                                     {"default", kExtended},
                                     {"page", "prosemirror"},
                                     {"page", "milkdown"},
                                     {"quill", ""}}) {
    crdt::Doc doc({.client = 1, .cleanup = false});
    const editors::DocumentPlace place{editors::Format::kMarkdown, root, {}, editor};
    check_write(doc, place, input.substr(0, split));
    if (split != std::string_view::npos) check_write(doc, place, input.substr(split + 5));
  }
  return 0;
}

// Fuzzes documents as they are stored: any bytes, any content behind checksums that fit, any update
// in such a content. What cannot be read leaves a document as empty as it was; what can is the
// document of the update that is in it.
#include "crdt/stored_state.hpp"

#include <cstddef>
#include <cstdint>

#include "base/check.hpp"
#include "crdt/doc.hpp"

namespace {

using namespace syncline;
using namespace syncline::crdt;

/// Bigger updates take their time and find nothing new.
bool is_big(ByteView bytes) {
  std::size_t structs = 0;
  if (const auto update = decode_update_v2(bytes); update.ok())
    for (const auto& [client, items] : update->structs) structs += items.size();
  return structs > 20000;
}

void check(const Bytes& bytes) {
  Doc doc({.client = 2});
  const auto stored = StoredState::read(bytes);
  if (!stored.ok()) {
    SYNCLINE_CHECK(!doc.load_stored_state(bytes).ok(), "bytes that only a document can read");
    SYNCLINE_CHECK(doc.state_vector().empty() && doc.roots().empty(), "a document that is empty");
    return;
  }
  const std::string text(stored->text("t").text);
  const auto update = stored->update();
  if (!update.ok() || is_big(*update)) return;
  Doc other({.client = 2});
  // Nobody wrote that, whatever the checksums say: waking would abort.
  if (!other.apply_update_v2(*update).ok()) return;
  SYNCLINE_CHECK(doc.load_stored_state(bytes).ok(), "bytes that only a document cannot read");
  SYNCLINE_CHECK(Text(*doc.root("t", TypeKind::kText).value()).string() == text ||
                     stored->state_vector().get(2) > 0,
                 "a text that sleeps");
  SYNCLINE_CHECK(doc.encode_state_as_update_v2() == other.encode_state_as_update_v2(),
                 "another document than that of the update");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const Bytes bytes(data, data + size);
  check(bytes);
  check(seal_stored_state(Bytes(bytes.begin(), bytes.end())));
  check(seal_stored_state(write_stored_content({}, {{.root = "t", .length = 3, .text = "abc"}},
                                               {Bytes(bytes.begin(), bytes.end())})));
  return 0;
}

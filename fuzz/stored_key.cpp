// Fuzzes the stored keys that a restore sends, and the renaming of authors in their snapshots.
#include <cstddef>
#include <cstdint>

#include "stored/object_state.hpp"
#include "stored/stored_codec.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncline::stored;
  const auto stored = decode_stored("key", syncline::ByteView(data, size));
  if (!stored.ok()) return 0;
  SYNCLINE_CHECK(decode_stored("key", encode_stored(*stored)).value() == *stored,
                 "a key changes when it is encoded");
  // It is too long to occur in the input.
  const std::string alias(size + 2, 'x');
  if (const auto renamed = rename_in_snapshot(stored->snapshot, "a", alias);
      renamed.ok() && *renamed)
    SYNCLINE_CHECK(!rename_in_snapshot(**renamed, "a", alias).value(), "the old name is left");
  return 0;
}

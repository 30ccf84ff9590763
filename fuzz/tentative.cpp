// Fuzzes the stored marks of tentative writes: no input breaks the decoder, and accepted marks
// survive being encoded again.
#include "crdt/tentative.hpp"

#include <cstddef>
#include <cstdint>

#include "base/check.hpp"
#include "encoding/lib0.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using syncline::crdt::Tentative;
  syncline::encoding::Reader reader(syncline::ByteView(data, size));
  const Tentative marks = Tentative::read(reader);
  if (reader.failed()) return 0;
  syncline::encoding::Writer writer;
  marks.write(writer);
  const syncline::Bytes bytes = writer.take();
  syncline::encoding::Reader again(bytes);
  SYNCLINE_CHECK(Tentative::read(again) == marks && !again.failed(),
                 "the marks change when they are encoded");
  return 0;
}

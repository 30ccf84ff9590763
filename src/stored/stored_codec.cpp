#include "stored/stored_codec.hpp"

#include <algorithm>

#include "encoding/lib0.hpp"

namespace syncline::stored {

Bytes encode_stored(const storage::Stored& stored) {
  encoding::Writer writer;
  writer.var_bytes(stored.head);
  writer.var_bytes(stored.snapshot);
  writer.var_uint(stored.upto);
  for (const storage::Record& record : stored.tail) {
    writer.var_uint(record.seq);
    writer.var_string(record.author);
    writer.var_uint(static_cast<std::uint64_t>(std::max<std::int64_t>(record.time_ms, 0)));
    writer.var_bytes(record.bytes);
  }
  return writer.take();
}

Result<storage::Stored> decode_stored(const std::string& key, ByteView bytes) {
  encoding::Reader reader(bytes);
  const auto next_bytes = [&reader] {
    const ByteView view = reader.var_bytes();
    return Bytes(view.begin(), view.end());
  };
  storage::Stored stored{
      .head = next_bytes(), .snapshot = next_bytes(), .upto = reader.var_uint(), .tail = {}};
  while (!reader.failed() && !reader.at_end())
    stored.tail.push_back({.object = key,
                           .seq = reader.var_uint(),
                           .author = std::string(reader.var_string()),
                           .time_ms = static_cast<std::int64_t>(reader.var_uint()),
                           .bytes = next_bytes()});
  if (!std::ranges::is_sorted(stored.tail, {}, &storage::Record::seq))
    reader.fail("the log is out of order");
  if (reader.failed())
    return Error(Code::kMalformed, "invalid content for " + key + ": " + reader.error().message());
  return stored;
}

}  // namespace syncline::stored

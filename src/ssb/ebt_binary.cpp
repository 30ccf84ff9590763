// Syncline's binary EBT format (docs/reference/scuttlebutt.md).
#include "encoding/lib0.hpp"
#include "ssb/clock_summary.hpp"
#include "ssb/ebt_format.hpp"
#include "ssb/keys.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

using encoding::Reader;
using encoding::Writer;

constexpr std::uint8_t kNotesTag = 1;
constexpr std::uint8_t kEntriesTag = 2;
constexpr std::uint8_t kSummaryTag = 3;

void write_message(Writer& writer, const Notes& notes) {
  writer.u8(kNotesTag);
  for (const Note& note : notes) {
    writer.var_bytes(view_of(note.log));
    writer.var_uint(note.sequence.value() * 2 + (note.push ? 0 : 1));
  }
}

void write_message(Writer& writer, const EntryBatch& batch) {
  writer.u8(kEntriesTag);
  writer.var_bytes(view_of(batch.log));
  writer.var_uint(batch.first);
  for (const ByteView entry : batch.entries) writer.var_bytes(entry);
}

void write_message(Writer& writer, const Summary& summary) {
  writer.u8(kSummaryTag);
  writer.var_uint(summary.depth);
  for (const Summary::Bucket& bucket : summary.buckets) {
    writer.var_uint(bucket.index * 2 + (bucket.digest ? 1 : 0));
    if (bucket.digest) writer.raw(*bucket.digest);
  }
}

LogId read_log_id(Reader& reader) {
  const ByteView id = reader.var_bytes();
  if (!id.empty() && id.size() <= tuning::kLogIdBytesMax) return LogId(text_of(id));
  reader.fail("invalid length of a log id");
  return {};
}

bool has_another_item(Reader& reader, std::size_t count) {
  if (!reader.at_end() && count == tuning::kItemsPerFrameMax)
    reader.fail("too many items in a frame");
  return !reader.at_end();
}

Notes read_notes(Reader& reader) {
  Notes notes;
  while (has_another_item(reader, notes.size())) {
    LogId log = read_log_id(reader);
    const std::uint64_t state = reader.var_uint();
    notes.push_back({std::move(log), state / 2, state % 2 == 0});
  }
  return notes;
}

EntryBatch read_batch(Reader& reader) {
  EntryBatch batch;
  batch.log = read_log_id(reader);
  batch.first = reader.var_uint();
  while (has_another_item(reader, batch.entries.size())) {
    batch.entries.push_back(reader.var_bytes());
    if (batch.entries.back().empty()) reader.fail("empty entry");
  }
  if (batch.first == 0 || batch.entries.empty()) reader.fail("empty batch, or sequence 0");
  return batch;
}

Summary read_summary(Reader& reader) {
  Summary summary;
  const std::uint64_t depth = reader.var_uint();
  if (depth > tuning::kSummaryDepthMax) reader.fail("summary too deep");
  summary.depth = static_cast<unsigned>(depth);
  while (!reader.at_end()) {
    const std::uint64_t head = reader.var_uint();
    const std::uint64_t index = head / 2;
    if (index >= bucket_count(summary.depth) ||
        (!summary.buckets.empty() && index <= summary.buckets.back().index))
      reader.fail("invalid bucket index");
    const ByteView digest = reader.raw(head % 2 * sizeof(Summary::Digest));
    Summary::Bucket& bucket = summary.buckets.emplace_back();
    bucket.index = static_cast<std::uint32_t>(index);
    if (!digest.empty()) bucket.digest = to_array<sizeof(Summary::Digest)>(digest);
  }
  return summary;
}

class BinaryFormat final : public EbtFormat {
 public:
  const Traits& traits() const override { return traits_; }

  Bytes encode(const EbtMessage& message) const override {
    Writer writer;
    std::visit([&](const auto& content) { write_message(writer, content); }, message);
    return writer.take();
  }

  Result<EbtMessage> decode(const Body& body) const override {
    Reader reader(body.bytes);
    EbtMessage message;
    switch (reader.u8()) {
      case kNotesTag:
        message = read_notes(reader);
        break;
      case kEntriesTag:
        message = read_batch(reader);
        break;
      case kSummaryTag:
        message = read_summary(reader);
        break;
      default:
        reader.fail("unknown kind of replication frame");
    }
    if (reader.failed()) return reader.error();
    return message;
  }

 private:
  const Traits traits_{.method = "syncline.replicate",
                       .args = Value::Array(1, Value(1)),
                       .body_type = BodyType::kBinary,
                       .compact = true};
};

}  // namespace

const EbtFormat& binary_ebt_format() {
  static const BinaryFormat format;
  return format;
}

}  // namespace syncline::ssb

#include "stored/history/archive.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "base/log.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"

namespace syncline::stored {
namespace {

constexpr std::uint64_t kArchiveFormat = 1;

storage::Record label_record(std::string key, HistoryLabel label, const HistoryIndex* index) {
  encoding::Writer writer;
  writer.var_uint(kArchiveFormat);
  writer.u8(static_cast<std::uint8_t>(label.kind));
  writer.var_uint(label.version);
  if (index != nullptr) index->write(writer);
  return {.object = std::move(key), .kind = storage::RecordKind::kHead, .bytes = writer.take()};
}

storage::Record erasing_record(std::string key) {
  return {.object = std::move(key), .kind = storage::RecordKind::kReset};
}

}  // namespace

std::string history_prefix(std::string_view incarnation) {
  return std::string(storage::kHistoryPrefix).append(incarnation).append("/");
}

std::string history_key(std::string_view incarnation, HistorySlot slot) {
  return history_prefix(incarnation) + std::to_string(slot);
}

Result<std::optional<HistoryPart>> HistoryPart::decode(storage::Stored stored) {
  if (stored.head.empty()) return std::optional<HistoryPart>();
  encoding::Reader reader(stored.head);
  if (const std::uint64_t format = reader.var_uint(); format > kArchiveFormat)
    return Error(Code::kUnavailable,
                 "a history was stored by a newer version of Syncline (format " +
                     std::to_string(format) + "): run that version");
  HistoryPart part{.label = {static_cast<HistoryLabel::Kind>(reader.u8()), reader.var_uint()}};
  if (part.label.kind == HistoryLabel::Kind::kIndex) {
    part.index = HistoryIndex::read(reader);
  } else if (stored.tail.empty()) {
    reader.fail("a label has no content");
  } else {
    // Earlier records are left from writes that a crash interrupted.
    part.content = std::move(stored.tail.back().bytes);
  }
  if (reader.failed()) return reader.error();
  return std::optional(std::move(part));
}

std::vector<storage::Record> HistoryPart::records(const std::string& key) && {
  const bool is_index = label.kind == HistoryLabel::Kind::kIndex;
  std::vector<storage::Record> all{erasing_record(key)};
  if (!is_index) all.push_back({.object = key, .seq = 1, .bytes = std::move(content)});
  all.push_back(label_record(key, label, is_index ? &index : nullptr));
  return all;
}

std::vector<storage::Record> erasing_records(const std::vector<storage::ListEntry>& parts) {
  std::vector<storage::Record> records;
  for (const storage::ListEntry& part : parts)
    if (!part.head.empty()) records.push_back(erasing_record(part.object));
  return records;
}

Error HistoryArchive::failure(const Error& cause) const {
  if (cause.reason() == storage::kClusterFault) return cause;
  const bool damaged = cause.code() == Code::kMalformed || cause.reason() == storage::kDamaged;
  const std::string what =
      "the history of " + object_.url + (damaged ? " is damaged: " : " cannot be accessed: ");
  log::error("history", what + cause.message());
  return {Code::kInternal, "storage", what + "see the hub's log"};
}

void HistoryArchive::load(HistorySlot slot, Done<std::optional<HistoryPart>> done) {
  storage_.load(
      history_key(object_.incarnation, slot),
      scope_.bind([this, done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
        if (!stored.ok()) return done(failure(stored.error()));
        auto part = HistoryPart::decode(std::move(*stored).value_or(storage::Stored()));
        part.ok() ? done(std::move(part)) : done(failure(part.error()));
      }));
}

void HistoryArchive::read_index(Done<std::optional<HistoryIndex>> done) {
  load(kIndexSlot, [done = std::move(done)](Result<std::optional<HistoryPart>> part) {
    if (!part.ok()) return done(part.error());
    done(*part ? std::optional(std::move((*part)->index)) : std::nullopt);
  });
}

void HistoryArchive::read(HistorySlot slot, HistoryLabel label, Done<SharedBytes> done) {
  load(slot, [this, slot, label, done = std::move(done)](Result<std::optional<HistoryPart>> part) {
    if (!part.ok()) return done(part.error());
    if (*part && (*part)->label == label) return done(share(std::move((*part)->content)));
    done(failure({Code::kMalformed, history_key(object_.incarnation, slot) + " is missing"}));
  });
}

void HistoryArchive::write(std::vector<Entry> entries, const HistoryIndex& index,
                           const HistoryIndex& previous, Done<void> done) {
  std::vector<storage::Record> parts;
  for (Entry& entry : entries) {
    const std::string key = history_key(object_.incarnation, entry.slot);
    parts.push_back({.object = key, .seq = 1, .bytes = std::move(entry.content)});
    parts.push_back(label_record(key, entry.label, nullptr));
  }
  std::vector<storage::Record> rest{
      label_record(history_key(object_.incarnation, kIndexSlot), {}, &index)};
  const std::vector<HistorySlot> used = index.slots();
  for (const HistorySlot slot : previous.slots())
    if (!std::ranges::binary_search(used, slot))
      rest.push_back(erasing_record(history_key(object_.incarnation, slot)));
  if (parts.empty()) return append(std::move(rest), std::move(done));
  // In a cluster, an append to several keys is not atomic.
  append(std::move(parts),
         [this, rest = std::move(rest), done = std::move(done)](const Result<void>& stored) {
           stored.ok() ? append(rest, done) : done(stored);
         });
}

void HistoryArchive::append(std::vector<storage::Record> records, Done<void> done) {
  std::set<std::string> keys;
  for (const storage::Record& record : records) keys.insert(record.object);
  storage_.append(std::move(records),
                  scope_.bind([this, keys = std::move(keys),
                               done = std::move(done)](const Result<storage::Ticket>& stored) {
                    if (stored.ok()) return done({});
                    // A cluster takes no further append to a key until it is loaded again.
                    if (stored.error().reason() == storage::kClusterFault)
                      for (const std::string& key : keys) storage_.load(key, [](const auto&) {});
                    done(failure(stored.error()));
                  }));
}

void HistoryArchive::erase(storage::Storage& storage, const Head& tombstone) {
  if (!tombstone.history) return;
  const auto report = [url = tombstone.url](const auto& result) {
    if (!result.ok())
      log::warning("history", url + ": cannot erase the history of the deleted object: " +
                                  result.error().message());
  };
  storage.list(history_prefix(tombstone.origin().incarnation) + "*", {},
               std::numeric_limits<std::size_t>::max(),
               [&storage, report](const Result<std::vector<storage::ListEntry>>& parts) {
                 if (!parts.ok()) return report(parts);
                 std::vector<storage::Record> records = erasing_records(*parts);
                 if (records.empty()) return;
                 storage.append(std::move(records), report);
                 storage.scrub(storage::Scrub::kContent);
               });
}

}  // namespace syncline::stored

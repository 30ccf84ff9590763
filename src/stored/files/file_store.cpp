#include "stored/files/file_store.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

#include "base/log.hpp"
#include "bus/files.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "storage/file_space.hpp"
#include "stored/read_head.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

constexpr std::uint8_t kFileFormat = 1;
constexpr std::size_t kAllKeys = std::numeric_limits<std::size_t>::max();

std::string record_prefix(const std::string& incarnation) {
  return std::string(storage::kFileRecordPrefix) + incarnation + "/";
}

std::string part_prefix(const std::string& incarnation) {
  return std::string(storage::kFilePartPrefix) + incarnation + "/";
}

std::uint64_t part_number(std::string_view key) {
  std::uint64_t number = 0;
  std::from_chars(key.data() + key.rfind('/') + 1, key.data() + key.size(), number);
  return number;
}

bool uses_files_of(const Head& head, const Origin& object) {
  return head.deleted_ms ? head.restoring == object.incarnation : head.origin() == object;
}

storage::Record erasure_of(std::string key) {
  return {.object = std::move(key), .kind = storage::RecordKind::kErase};
}

}  // namespace

std::uint64_t FileRecord::parts() const {
  return (size + bus::kFilePartBytes - 1) / bus::kFilePartBytes;
}

Bytes FileRecord::encode() const {
  encoding::Writer writer;
  writer.var_uint(kFileFormat);
  writer.var_string(url);
  writer.u8(complete ? 1 : 0);
  writer.var_uint(size);
  writer.var_string(type);
  writer.var_string(by);
  writer.var_uint(static_cast<std::uint64_t>(std::max<std::int64_t>(created_ms, 0)));
  return writer.take();
}

Result<std::optional<FileRecord>> FileRecord::decode(ByteView bytes) {
  if (bytes.empty()) return std::optional<FileRecord>();
  encoding::Reader reader(bytes);
  if (const std::uint64_t format = reader.var_uint(); format > kFileFormat)
    return Error(Code::kUnavailable, "a file was stored by a newer version of Syncline (format " +
                                         std::to_string(format) + "): run that version");
  FileRecord record{.url = std::string(reader.var_string()),
                    .complete = reader.u8() != 0,
                    .size = reader.var_uint(),
                    .type = std::string(reader.var_string()),
                    .by = std::string(reader.var_string()),
                    .created_ms = static_cast<std::int64_t>(reader.var_uint())};
  if (reader.failed()) return reader.error();
  return std::optional(std::move(record));
}

FileKey FileKey::parse(std::string_view key) {
  key.remove_prefix(key.find('/', key.find('/') + 1) + 1);
  const std::string_view incarnation = key.substr(0, key.find('/'));
  key.remove_prefix(std::min(key.size(), incarnation.size() + 1));
  return {std::string(incarnation), std::string(key.substr(0, key.find('/')))};
}

std::string FileKey::record() const { return record_prefix(incarnation) + file; }

std::string FileKey::part(std::uint64_t number) const {
  return part_prefix(incarnation) + file + "/" + std::to_string(number);
}

Bytes restored_part_head(std::int64_t now_ms) {
  encoding::Writer writer;
  writer.u8(kFileFormat);
  writer.var_uint(static_cast<std::uint64_t>(now_ms + kRestoredPartsWaitMs));
  return writer.take();
}

bool awaits_restored_record(ByteView part_head, std::int64_t now_ms) {
  return part_head.size() > 1 &&
         std::cmp_less(now_ms, encoding::Reader(part_head.subspan(1)).var_uint());
}

std::vector<std::string> file_prefixes(const std::string& incarnation) {
  return {record_prefix(incarnation), part_prefix(incarnation)};
}

Error FileStore::failure(const Error& cause) const {
  if (cause.reason() == storage::kClusterFault) return cause;
  if (storage::is_no_space_for_files(cause)) {
    log::warning("files", "rejected an upload to " + object_.url + ": " + cause.message());
    return cause;
  }
  const bool damaged = cause.code() == Code::kMalformed || cause.reason() == storage::kDamaged;
  const std::string what =
      "a file of " + object_.url + (damaged ? " is damaged: " : " cannot be accessed: ");
  log::error("files", what + cause.message());
  return {Code::kInternal, "storage", what + "see the hub's log"};
}

Result<void> FileStore::check_space(std::uint64_t bytes) const {
  if (storage_->has_space_for_file(bytes)) return {};
  return storage::no_space_for_files();
}

void FileStore::list(Done<Records> done) const {
  storage_->list(
      record_prefix(object_.incarnation) + "*", {}, kAllKeys,
      [*this, done = std::move(done)](const Result<std::vector<storage::ListEntry>>& keys) {
        if (!keys.ok()) return done(failure(keys.error()));
        Records records;
        for (const storage::ListEntry& key : *keys) {
          auto record = FileRecord::decode(key.head);
          if (!record.ok()) {
            const Error error = failure(record.error());
            // One damaged record must not block the object's other files.
            if (record.error().code() != Code::kMalformed) return done(error);
          } else if (*record)
            records.emplace(FileKey::parse(key.object).file, **std::move(record));
        }
        done(std::move(records));
      });
}

void FileStore::load(const std::string& file, Done<std::optional<FileRecord>> done) const {
  storage_->load(key_of(file).record(), [*this, done = std::move(done)](
                                            const Result<std::optional<storage::Stored>>& stored) {
    if (!stored.ok()) return done(failure(stored.error()));
    auto record = FileRecord::decode(*stored ? ByteView((*stored)->head) : ByteView());
    record.ok() ? done(std::move(record)) : done(failure(record.error()));
  });
}

void FileStore::store(const std::string& file, const FileRecord& record, Done<void> done) const {
  append({{.object = key_of(file).record(),
           .kind = storage::RecordKind::kHead,
           .bytes = record.encode()}},
         std::move(done));
}

void FileStore::store_part(const std::string& file, std::uint64_t number, Bytes bytes,
                           Done<void> done) const {
  const std::string key = key_of(file).part(number);
  std::vector<storage::Record> records;
  records.push_back({.object = key, .seq = 1, .bytes = std::move(bytes)});
  records.push_back({.object = key, .kind = storage::RecordKind::kHead, .bytes = {kFileFormat}});
  append(std::move(records), std::move(done));
}

void FileStore::load_part(const std::string& file, std::uint64_t number,
                          Done<SharedBytes> done) const {
  storage_->load(key_of(file).part(number),
                 [*this, done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
                   if (!stored.ok()) return done(failure(stored.error()));
                   const bool exists = *stored && !(*stored)->tail.empty();
                   done(share(exists ? std::move((*stored)->tail.back().bytes) : Bytes()));
                 });
}

void FileStore::append(std::vector<storage::Record> records, Done<void> done) const {
  std::vector<std::string> keys;
  keys.reserve(records.size());
  for (const storage::Record& record : records) keys.push_back(record.object);
  storage_->append(std::move(records), [*this, keys = std::move(keys), done = std::move(done)](
                                           const Result<storage::Ticket>& stored) {
    if (stored.ok()) return done({});
    // A cluster takes no further append to a key until it is loaded again.
    if (stored.error().reason() == storage::kClusterFault)
      for (const std::string& key : keys) storage_->load(key, [](const auto&) {});
    done(failure(stored.error()));
  });
}

void FileStore::append_with_retries(const std::vector<storage::Record>& records, int retries,
                                    Done<void> done) const {
  append(records, [*this, records, retries, done = std::move(done)](const Result<void>& stored) {
    // A cluster has retried already.
    if (stored.ok() || retries == 0 || stored.error().reason() == storage::kClusterFault)
      return done(stored);
    append_with_retries(records, retries - 1, done);
  });
}

// An erasure that fails leaves its record, and the next FileSweep repeats it.

void FileStore::erase(const std::string& file, Done<void> marked,
                      std::function<void()> ended) const {
  const storage::Record incomplete{.object = key_of(file).record(),
                                   .kind = storage::RecordKind::kHead,
                                   .bytes = FileRecord{.url = object_.url}.encode()};
  append_with_retries({incomplete}, kErasureRetries,
                      [*this, file, marked = std::move(marked),
                       ended = std::move(ended)](const Result<void>& stored) {
                        stored.ok() ? erase_content({.files = {file}, .ended = ended}) : ended();
                        if (marked) marked(stored);
                      });
}

void FileStore::erase_if_incomplete(const std::string& file, std::function<void()> ended) const {
  load(file,
       [*this, file, ended = std::move(ended)](const Result<std::optional<FileRecord>>& record) {
         if (!record.ok()) return ended();
         // A cluster still lists a record whose erasure was interrupted.
         if (!*record) return erase_parts({.files = {file}, .ended = ended}, 0);
         (*record)->complete ? ended() : erase_content({.files = {file}, .ended = ended});
       });
}

void FileStore::erase_all() const {
  list([*this](const Result<Records>& records) {
    if (!records.ok()) return;
    Erasure erasure{.files = {}, .is_of_deleted_object = true};
    for (const auto& [file, record] : *records) erasure.files.push_back(file);
    erase_content(std::move(erasure));
  });
}

void FileStore::erase_if_orphaned(const std::string& file, std::function<void()> ended) const {
  // The list comes first, because a load would fence an upload that has just begun.
  storage_->list(
      key_of(file).record(), {}, 1,
      [*this, file, ended = std::move(ended)](const Result<std::vector<storage::ListEntry>>& keys) {
        if (!keys.ok() || (!keys->empty() && !keys->front().head.empty())) return ended();
        // A damaged record is listed as empty too, but fails to load.
        load(file, [*this, file, ended](const Result<std::optional<FileRecord>>& record) {
          record.ok() && !*record ? erase_content({.files = {file}, .ended = ended}) : ended();
        });
      });
}

void FileStore::erase_content(Erasure erasure) const {
  if (erasure.files.empty()) return erasure.ended();
  const std::string parts = part_prefix(object_.incarnation) + erasure.files.back() + "/*";
  auto on_keys = [*this, erasure = std::move(erasure)](
                     const Result<std::vector<storage::ListEntry>>& keys) mutable {
    if (!keys.ok()) return erasure.ended();
    std::uint64_t end = 0;
    for (const storage::ListEntry& key : *keys) end = std::max(end, part_number(key.object) + 1);
    // A cluster may have one more part, whose hub died before it was listed.
    erase_parts(std::move(erasure), end + 1);
  };
  storage_->list(parts, {}, kAllKeys, std::move(on_keys));
}

void FileStore::erase_parts(Erasure erasure, std::uint64_t end) const {
  if (!erasure.is_of_deleted_object) return erase_batch(std::move(erasure), end);
  // A second erasure may have finished the job, and a restore may be reusing the keys.
  auto on_head = [*this, erasure = std::move(erasure),
                  end](const Result<std::optional<Head>>& head) mutable {
    if (head.ok() ? *head && uses_files_of(**head, object_)
                  : head.error().code() != Code::kMalformed)
      return erasure.ended();
    erase_batch(std::move(erasure), end);
  };
  read_head(*storage_, object_.url, std::move(on_head));
}

void FileStore::erase_batch(Erasure erasure, std::uint64_t end) const {
  const FileKey key = key_of(erasure.files.back());
  const bool has_parts = end > 0;
  std::vector<storage::Record> records;
  while (end > 0 && records.size() < kErasedPartsAtOnce)
    records.push_back(erasure_of(key.part(--end)));
  if (!has_parts) {
    records.push_back(erasure_of(key.record()));
    erasure.files.pop_back();
  }
  append_with_retries(
      records, kErasureRetries,
      [*this, erasure = std::move(erasure), end, has_parts](const Result<void>& erased) mutable {
        if (!erased.ok()) return erasure.ended();
        if (!has_parts) storage_->scrub(storage::Scrub::kContent);
        has_parts ? erase_parts(std::move(erasure), end) : erase_content(std::move(erasure));
      });
}

}  // namespace syncline::stored

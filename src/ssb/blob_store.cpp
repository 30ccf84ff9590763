// A blob is one object: a head with its format, size and origin, and one record with its bytes.
#include "ssb/blob_store.hpp"

#include "encoding/lib0.hpp"
#include "ssb/stored_names.hpp"

namespace syncline::ssb {
namespace {

constexpr std::uint8_t kBlobFormat = 1;

Bytes encode_blob_head(const BlobStore::Entry& entry) {
  encoding::Writer writer;
  writer.u8(kBlobFormat);
  writer.var_uint(entry.size);
  writer.u8(entry.own ? 1 : 0);
  return writer.take();
}

}  // namespace

void BlobStore::load(Done done) {
  list_stored(storage_, kBlobPrefix,
              scope_.bind([this, done = std::move(done)](
                              const Result<std::vector<storage::ListEntry>>& listed) {
                done(listed.ok() ? restore(*listed) : listed.error());
              }));
}

Result<void> BlobStore::restore(const std::vector<storage::ListEntry>& entries) {
  for (const auto& [name, head, sizes] : entries) {
    SYNCLINE_TRY_ASSIGN(hash, stored_id(kBlobPrefix, name));
    encoding::Reader reader(head);
    const std::uint8_t format = reader.u8();
    const Entry entry{.size = static_cast<std::size_t>(reader.var_uint()), .own = reader.u8() != 0};
    if (format != kBlobFormat || reader.failed()) return damaged_object(name);
    index_[hash] = entry;
  }
  return {};
}

void BlobStore::put(const Hash& hash, Bytes bytes, bool own, Done done) {
  if (const auto [waiting, first] = writing_.try_emplace(hash); !first) {
    waiting->second.emplace_back([this, hash, bytes = std::move(bytes), own,
                                  done = std::move(done)] { put(hash, bytes, own, done); });
    return;
  }
  const auto known = index_.find(hash);
  const Entry entry{bytes.size(), own || (known != index_.end() && known->second.own)};
  const std::string name = stored_name(kBlobPrefix, hash);
  std::vector<storage::Record> records;
  if (known == index_.end())
    records.push_back({.object = name, .seq = 1, .bytes = std::move(bytes)});
  records.push_back({.object = name,
                     .seq = 1,
                     .kind = storage::RecordKind::kHead,
                     .bytes = encode_blob_head(entry)});
  storage_.append(std::move(records), scope_.bind([this, hash, entry, done = std::move(done)](
                                                      const Result<storage::Ticket>& stored) {
    if (stored.ok()) index_[hash] = entry;
    const auto waiting = writing_.extract(hash);
    for (const auto& retry : waiting.mapped()) retry();
    done(stored.ok() ? Result<void>() : stored.error());
  }));
}

void BlobStore::read(const Hash& hash, std::function<void(Result<Bytes>)> done) {
  const std::string name = stored_name(kBlobPrefix, hash);
  storage_.load(name, scope_.bind([this, hash, name, done = std::move(done)](
                                      Result<std::optional<storage::Stored>> stored) {
    if (!stored.ok()) return done(stored.error());
    if (!*stored || (*stored)->tail.empty() || crypto_.sha256((*stored)->tail[0].bytes) != hash)
      return done(damaged_object(name));
    done(std::move((*stored)->tail[0].bytes));
  }));
}

}  // namespace syncline::ssb

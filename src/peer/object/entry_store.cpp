#include "peer/object/entry_store.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "stored/object_state.hpp"

namespace syncline::peer {

Result<StoredObject> decode_stored(const ssb::Crypto& crypto, const storage::Stored& stored) {
  SYNCLINE_TRY_ASSIGN(head, stored::Head::decode(stored.head));
  SYNCLINE_TRY_ASSIGN(entries, unpack_entries(crypto, stored.snapshot));
  for (const storage::Record& record : stored.tail) {
    SYNCLINE_TRY_ASSIGN(appended, unpack_entries(crypto, record.bytes));
    std::ranges::move(appended, std::back_inserter(entries));
  }
  if (entries.empty()) return StoredObject();
  return StoredObject{std::move(head), std::move(entries)};
}

void EntryStore::load(std::function<void(Result<StoredObject>)> done) {
  storage_.load(
      url_,
      scope_.bind([this, done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
        if (!stored.ok()) return done(stored.error());
        if (!*stored) return done(StoredObject());
        seq_ = std::max(seq_, stored::last_seq(**stored));
        done(decode_stored(crypto_, **stored));
      }));
}

void EntryStore::append(std::span<const SharedBytes> entries, const stored::Head* head,
                        std::function<void(Result<void>)> done) {
  std::vector<storage::Record> records;
  if (!entries.empty())
    records.push_back(
        {.object = url_, .seq = ++seq_, .author = "entries", .bytes = pack_entries(entries)});
  if (head != nullptr)
    records.push_back(
        {.object = url_, .seq = seq_, .kind = storage::RecordKind::kHead, .bytes = head->encode()});
  write(std::move(records), std::move(done));
}

void EntryStore::rewrite(std::span<const SharedBytes> entries) {
  storage_.fold(url_, seq_, pack_entries(entries), seq_, [url = url_](const Result<void>& stored) {
    if (!stored.ok()) log::warning("peer", url + ": cannot prune: " + stored.error().message());
  });
}

void EntryStore::discard(std::function<void(Result<void>)> done) {
  const stored::Head tombstone{.url = url_, .deleted_ms = 0};
  write({{.object = url_, .kind = storage::RecordKind::kReset, .bytes = tombstone.encode()}},
        std::move(done));
}

void EntryStore::write(std::vector<storage::Record> records,
                       std::function<void(Result<void>)> done) {
  storage_.append(std::move(records),
                  scope_.bind([done = std::move(done)](const Result<storage::Ticket>& ticket) {
                    done(ticket.ok() ? Result<void>() : ticket.error());
                  }));
}

}  // namespace syncline::peer

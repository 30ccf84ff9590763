#include "row_storage.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/glob.hpp"
#include "encoding/lib0.hpp"
#include "storage/contents.hpp"

namespace syncline::browser {
namespace {

using storage::Record;
using storage::RecordKind;
using RowsRead = Result<std::vector<Rows::Row>>;

/// The rows that list() reads at once.
constexpr std::size_t kListPageRows = 1024;
/// How long writable() repeats a failure.
constexpr Duration kFailureMemory = std::chrono::seconds(5);

// A key is a space, the object, a zero byte and a tag. Names have their own space, so that a list
// reads no content.
constexpr char kNames = 'n';
constexpr char kHead = 'h';
/// Shows that an object without a head exists.
constexpr char kMark = 'm';
constexpr char kContent = 'c';
constexpr char kUpto = 'f';
constexpr char kSnapshot = 's';
constexpr char kUpdate = 'u';

std::string key_of(char space, const std::string& object, char tag) {
  return space + object + '\0' + tag;
}

Rows::Range range_of(char space, const std::string& object) {
  return {space + object + '\0', space + object + '\1'};
}

Rows::Change removal(Rows::Range range) {
  return {.key = std::move(range.first), .end = std::move(range.end)};
}

std::string big_endian(std::uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

Bytes encode_update(const Record& record) {
  encoding::Writer out;
  out.var_uint(record.seq);
  out.var_uint(static_cast<std::uint64_t>(record.time_ms));
  out.var_string(record.author);
  out.var_bytes(record.bytes);
  return out.take();
}

Result<storage::Stored> decode_object(const std::string& object, std::vector<Rows::Row> rows) {
  storage::Stored stored;
  for (Rows::Row& row : rows) {
    const char tag = row.key[object.size() + 2];
    encoding::Reader in(row.value);
    if (tag == kUpto) stored.upto = in.var_uint();
    if (tag == kUpdate) {
      Record& record = stored.tail.emplace_back(Record{.object = object, .seq = in.var_uint()});
      record.time_ms = static_cast<std::int64_t>(in.var_uint());
      record.author = in.var_string();
      const ByteView bytes = in.var_bytes();
      record.bytes.assign(bytes.begin(), bytes.end());
    }
    if (in.failed()) return storage::damage_error("storage: a row of " + object + " is damaged");
    if (tag == kHead) stored.head = std::move(row.value);
    if (tag == kSnapshot) stored.snapshot = std::move(row.value);
  }
  return stored;
}

}  // namespace

storage::Ticket RowStorage::append(std::vector<Record> records,
                                   std::function<void(Result<storage::Ticket>)> on_durable) {
  std::vector<Rows::Change> changes;
  for (Record& record : records) {
    const std::string& object = record.object;
    if (record.kind == RecordKind::kReset || record.kind == RecordKind::kErase)
      changes.push_back(removal(range_of(kContent, object)));
    if (record.kind == RecordKind::kErase) {
      changes.push_back(removal(range_of(kNames, object)));
    } else if (record.kind == RecordKind::kUpdate) {
      const std::string order = big_endian(record.seq) + big_endian(run_) + big_endian(updates_++);
      changes.push_back({key_of(kNames, object, kMark)});
      changes.push_back({key_of(kContent, object, kUpdate) + order, encode_update(record)});
    } else {
      changes.push_back({key_of(kNames, object, kHead), std::move(record.bytes)});
    }
  }
  const storage::Ticket ticket = ++last_ticket_;
  enqueue({.changes = std::move(changes),
           .on_written = [ticket, done = std::move(on_durable)](const Result<void>& written) {
             done(written.ok() ? Result<storage::Ticket>(ticket) : written.error());
           }});
  return ticket;
}

void RowStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                      std::uint64_t keep_from, std::function<void(Result<void>)> done) {
  encoding::Writer number;
  number.var_uint(upto);
  const std::string updates = key_of(kContent, object, kUpdate);
  Call call{.on_written = std::move(done), .fold = Fold{object, upto}};
  call.changes.push_back({key_of(kContent, object, kUpto), number.take()});
  call.changes.push_back({key_of(kContent, object, kSnapshot), std::move(snapshot)});
  call.changes.push_back(
      removal({updates, updates + big_endian(std::min(upto, keep_from)) + '\xff'}));
  enqueue(std::move(call));
}

void RowStorage::load(const std::string& object,
                      std::function<void(Result<std::optional<storage::Stored>>)> done) {
  const auto on_rows = scope_.bind([object, done = std::move(done)](RowsRead rows) {
    if (!rows.ok()) return done(rows.error());
    if (rows->empty()) return done({std::nullopt});
    Result<storage::Stored> stored = decode_object(object, *std::move(rows));
    stored.ok() ? done({*std::move(stored)}) : done(stored.error());
  });
  enqueue({.read = [this, object, on_rows] {
    rows_.read({range_of(kNames, object), range_of(kContent, object)}, on_rows);
  }});
}

struct RowStorage::Listing {
  std::string glob;
  std::string after;
  std::size_t limit = 0;
  std::function<void(Result<std::vector<storage::ListEntry>>)> done;
  std::vector<storage::ListEntry> found = {};
};

void RowStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                      std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  enqueue({.read = [this, listing = Listing{glob, after, limit, std::move(done)}] {
    list_page(listing);
  }});
}

void RowStorage::list_page(Listing listing) {
  const std::string prefix = kNames + std::string(glob_prefix(listing.glob));
  const Rows::Range range{std::max(prefix, range_of(kNames, listing.after).end), prefix + '\xff',
                          kListPageRows};
  auto on_rows = scope_.bind([this, page = std::move(listing)](RowsRead rows) mutable {
    if (!rows.ok()) return page.done(rows.error());
    for (Rows::Row& row : *rows) {
      // An object's head sorts before its mark, whose value is empty.
      std::string object = row.key.substr(1, row.key.size() - 3);
      if (std::exchange(page.after, object) != object && page.found.size() < page.limit &&
          (page.glob.empty() || glob_match(page.glob, object)))
        page.found.push_back({std::move(object), std::move(row.value)});
    }
    if (rows->size() < kListPageRows || page.found.size() == page.limit)
      return page.done(std::move(page.found));
    list_page(std::move(page));
  });
  rows_.read(range.first < range.end ? std::vector{range} : std::vector<Rows::Range>(),
             std::move(on_rows));
}

Result<void> RowStorage::writable() const {
  return recent_failure_ ? Result<void>(*recent_failure_) : Result<void>();
}

void RowStorage::enqueue(Call call) {
  calls_.push_back(std::move(call));
  if (!std::exchange(is_busy_, true)) executor_.post(scope_.bind([this] { advance(); }));
}

void RowStorage::advance() {
  for (; !calls_.empty() && calls_.front().read; calls_.pop_front()) calls_.front().read();
  is_busy_ = !calls_.empty();
  if (is_busy_) calls_.front().fold ? check_fold() : commit();
}

// The check is a transaction of its own, because a write must not wait for this thread: a frozen
// tab would then block the database.
void RowStorage::check_fold() {
  const Fold fold = *std::exchange(calls_.front().fold, std::nullopt);
  const auto on_rows = scope_.bind([this, fold](const RowsRead& rows) {
    const auto check = [&]() -> Result<void> {
      if (!rows.ok()) return rows.error();
      if (rows->empty()) return storage::no_such_object(fold.object);
      SYNCLINE_TRY_ASSIGN(stored, decode_object(fold.object, *rows));
      if (fold.upto < stored.upto) return storage::stale_fold(fold.object, fold.upto, stored.upto);
      return {};
    };
    const Result<void> checked = check();
    if (checked.ok()) return commit();
    std::vector<Call> refused{std::move(calls_.front())};
    calls_.pop_front();
    report(std::move(refused), checked);
  });
  const std::string upto = key_of(kContent, fold.object, kUpto);
  rows_.read({range_of(kNames, fold.object), {upto, upto + '\0'}}, on_rows);
}

void RowStorage::commit() {
  std::vector<Call> writes;
  std::vector<Rows::Change> changes;
  for (; !calls_.empty() && !calls_.front().read && !calls_.front().fold; calls_.pop_front()) {
    std::ranges::move(std::exchange(calls_.front().changes, {}), std::back_inserter(changes));
    writes.push_back(std::move(calls_.front()));
  }
  rows_.write(changes, scope_.bind([this, writes](const Result<void>& written) mutable {
    if (!written.ok()) {
      recent_failure_ = written.error();
      failure_timer_ = executor_.after(kFailureMemory, [this] { recent_failure_.reset(); });
      // The writes that wait fail too, so that no log has a hole.
      for (Call& call : std::exchange(calls_, {}))
        call.read ? calls_.push_back(std::move(call)) : writes.push_back(std::move(call));
    }
    report(std::move(writes), written);
  }));
}

void RowStorage::report(std::vector<Call> writes, const Result<void>& result) {
  executor_.post(scope_.bind([this] { advance(); }));
  const std::weak_ptr<const void> alive = scope_.watch();
  for (Call& write : writes)
    if (!alive.expired()) write.on_written(result);
}

}  // namespace syncline::browser

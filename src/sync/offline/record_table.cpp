#include "sync/offline/record_table.hpp"

#include <utility>

#include "base/log.hpp"
#include "encoding/lib0.hpp"
#include "storage/contents.hpp"

namespace syncline::sync {

void add_erasure(const std::string& key, std::vector<storage::Record>& records) {
  records.push_back(
      {.object = key, .kind = storage::RecordKind::kReset, .author = {}, .bytes = {kLocalFormat}});
  records.push_back(
      {.object = key, .kind = storage::RecordKind::kErase, .author = {}, .bytes = {}});
}

RecordTable::~RecordTable() {
  if (was_changed_ && log_bytes_ > row_bytes_ + (row_bytes_ / 4) + tuning::kTableSlackBytes) {
    log_bytes_ = 0;
    is_behind_ = true;
  }
  commit();
}

void RecordTable::read(Finished done) {
  const auto loaded = [this,
                       done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
    Result<void> decoded;
    if (!stored.ok()) decoded = stored.error();
    if (stored.ok() && *stored) decoded = decode(**std::move(stored));
    if (decoded.ok() || decoded.error().reason() != storage::kDamaged) return done(decoded);
    log::error("sync", key_ + " of the data file is damaged, and starts empty: " +
                           decoded.error().message());
    was_damaged_ = true;
    rows_.clear();
    row_bytes_ = log_bytes_ = 0;
    done({});
  };
  ports_.storage.load(key_, scope_.bind(loaded));
}

Result<void> RecordTable::decode(storage::Stored stored) {
  if (!stored.head.empty()) stored_format_ = stored.head.front();
  if (stored_format_ > format_)
    return Error(Code::kUnavailable,
                 "the data was written by a newer version of Syncline: run that version");
  for (storage::Record& record : stored.tail) {
    const SharedBytes owner = share(std::move(record.bytes));
    encoding::Reader reader(*owner);
    while (!reader.at_end() && !reader.failed()) {
      // A replaced log begins with all rows, in order.
      const auto row = rows_.try_emplace(rows_.end(), std::string(text_of(reader.var_bytes())));
      const ByteView bytes = reader.var_bytes();
      bytes.empty() ? void(rows_.erase(row)) : void(row->second = {bytes, owner});
    }
    if (reader.failed()) return storage::damage_error("a row is cut off");
    log_bytes_ += owner->size() + tuning::kTableRecordBytes;
    seq_ = record.seq;
  }
  for (const auto& [name, bytes] : rows_) row_bytes_ += name.size() + bytes.size();
  return {};
}

Value RecordTable::get(const std::string& name) const {
  const auto found = rows_.find(name);
  return found == rows_.end() ? Value() : encoding::Reader(found->second).any();
}

void RecordTable::set(const std::string& name, const Value& value) {
  encoding::Writer writer;
  writer.any(value);
  set_bytes(name, writer.take());
}

void RecordTable::set_bytes(const std::string& name, Bytes bytes) {
  erase(name);
  row_bytes_ += name.size() + bytes.size();
  const SharedBytes owner = share(std::move(bytes));
  rows_.emplace(name, RowBytes{*owner, owner});
  note_change(name);
}

void RecordTable::erase(const std::string& name) {
  const auto row = rows_.extract(name);
  if (row.empty()) return;
  row_bytes_ -= row.key().size() + row.mapped().size();
  note_change(row.key());
}

void RecordTable::clear() {
  rows_.clear();
  row_bytes_ = 0;
  note_change({});
  log_bytes_ = 0;
}

void RecordTable::note_change(const std::string& name) {
  if (ports_.is_volatile) return;
  changed_.insert(name);
  was_changed_ = true;
  if (!next_commit_) next_commit_ = ports_.executor.after({}, [this] { commit(); });
}

void RecordTable::commit() {
  if (changed_.empty() && !is_behind_) return;
  next_commit_.reset();
  is_behind_ = false;
  ++open_appends_;
  ports_.storage.append(take_records(), scope_.bind(std::bind_front(&RecordTable::appended, this)));
}

std::vector<storage::Record> RecordTable::take_records() {
  const std::set<std::string> changed = std::exchange(changed_, {});
  std::vector<storage::Record> records;
  if (rows_.empty()) {
    log_bytes_ = 0;
    add_erasure(key_, records);
    return records;
  }
  encoding::Writer writer;
  const auto write = [&](const std::string& name) {
    const auto found = rows_.find(name);
    writer.var_bytes(view_of(name));
    writer.var_bytes(found == rows_.end() ? ByteView() : ByteView(found->second));
  };
  if (log_bytes_ == 0 || log_bytes_ > (2 * row_bytes_) + tuning::kTableSlackBytes) {
    log_bytes_ = 0;
    records.push_back({.object = key_,
                       .seq = seq_,
                       .kind = storage::RecordKind::kReset,
                       .author = {},
                       .bytes = {format_}});
    for (const auto& [name, bytes] : rows_) write(name);
  } else {
    for (const std::string& name : changed) write(name);
  }
  records.push_back({.object = key_, .seq = ++seq_, .author = {}, .bytes = writer.take()});
  log_bytes_ += records.back().bytes.size() + tuning::kTableRecordBytes;
  return records;
}

void RecordTable::save(Finished done) {
  commit();
  if (open_appends_ == 0)
    return ports_.executor.post(scope_.bind([done = std::move(done)] { done({}); }));
  waiting_.push_back(std::move(done));
  if (ports_.hooks.hurry) ports_.hooks.hurry();
}

void RecordTable::appended(const Result<storage::Ticket>& result) {
  --open_appends_;
  if (result.ok()) {
    backoff_.reset();
  } else if (!std::exchange(is_behind_, true)) {
    log_bytes_ = 0;
    next_commit_ = ports_.executor.after(backoff_.next(), [this] { commit(); });
  }
  if (result.ok() && open_appends_ > 0) {
    if (!waiting_.empty() && ports_.hooks.hurry) ports_.hooks.hurry();
    return;
  }
  for (const Finished& done : std::exchange(waiting_, {}))
    done(result.ok() ? Result<void>() : result.error());
}

}  // namespace syncline::sync

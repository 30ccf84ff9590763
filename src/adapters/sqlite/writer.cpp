#include "adapters/sqlite/writer.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "adapters/sqlite/repair.hpp"
#include "adapters/sqlite/schema.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "base/log.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {

using storage::Record;
using storage::RecordKind;

namespace {

std::size_t bytes_of(const AppendCall& call) {
  std::size_t bytes = 0;
  for (const Record& record : call.records) bytes += record.bytes.size();
  return bytes;
}

/// The space that `call` needs; 0 if it only deletes or changes metadata.
std::size_t content_bytes_of(const AppendCall& call) {
  const auto is_update = [](const Record& record) { return record.kind == RecordKind::kUpdate; };
  return std::ranges::any_of(call.records, is_update)
             ? bytes_of(call) + (call.records.size() * kRowBytes)
             : 0;
}

std::int64_t file_bytes_of(const WriteCall& call) {
  const auto* const append = std::get_if<AppendCall>(&call);
  if (append == nullptr || append->records.empty() ||
      !storage::is_file_key(append->records.front().object))
    return 0;
  return static_cast<std::int64_t>(content_bytes_of(*append));
}

bool follows_failed_append(const AppendCall& call) {
  const Caller& caller = *call.caller;
  if (!caller.fails_by_key) return call.generation <= caller.failed_generation;
  return std::ranges::any_of(call.records, [&](const Record& record) {
    return caller.follows_failure(record.object, call.generation);
  });
}

}  // namespace

Result<std::unique_ptr<Writer>> Writer::start(Database database, Fresh& fresh, Progress& progress,
                                              Options options) {
  auto owned = std::make_unique<Database>(std::move(database));
  SYNCLINE_TRY_ASSIGN(objects, Names::open(*owned, "object"));
  SYNCLINE_TRY_ASSIGN(identities, Names::open(*owned, "identity"));
  std::unique_ptr<Writer> writer(new Writer(std::move(owned), fresh, progress, std::move(objects),
                                            std::move(identities), options));
  SYNCLINE_TRY(writer->prepare());
  SYNCLINE_TRY(writer->query_rows_.open());
  SYNCLINE_TRY(writer->find_fresh_rows());
  writer->database_->keep_log_on_close(false);
  writer->repairs_left_ = options.repairs ? kRepairsMax : 0;
  if (options.paces_commits) writer->pacer_.emplace();
  writer->handle_upkeep(writer->upkeep_.on_open());
  writer->thread_.emplace([self = writer.get(), options] { self->run(options.starts_quickly); });
  return writer;
}

Writer::Writer(std::unique_ptr<Database> database, Fresh& fresh, Progress& progress, Names objects,
               Names identities, Options options)
    : database_(std::move(database)),
      fresh_(fresh),
      progress_(progress),
      objects_(std::move(objects)),
      identities_(std::move(identities)),
      space_(*database_, options.keeps_reserve) {}

Writer::~Writer() {
  calls_.stop();
  thread_.reset();
  if (const Result<void> there = database_->in_place(); !there.ok())
    log::error("storage", there.error().message());
  // After a failed fsync the write-ahead log may be all that is left of what was acknowledged.
  if (distrusted_) database_->keep_log_on_close(true);
}

void Writer::push(WriteCall call) {
  space_.add_queued(file_bytes_of(call));
  calls_.push(std::move(call));
}

Result<void> Writer::prepare() {
  SYNCLINE_TRY(snapshots_.prepare(*database_));
  return database_->prepare({
      {statements_.begin, "BEGIN IMMEDIATE"},
      {statements_.commit, "COMMIT"},
      {statements_.append_log, "INSERT INTO log VALUES(?1,?2,?3,?4,?5,?6,?7)"},
      {statements_.append_head, "INSERT OR REPLACE INTO fresh_head VALUES(?1,?2,?3,?4)"},
      // In the order of the index, so that its pages are written once each.
      {statements_.index_log,
       "INSERT INTO entry SELECT object, id FROM log WHERE id > (SELECT indexed FROM state)"
       " ORDER BY object, id"},
      {statements_.index_heads,
       "UPDATE object SET head = newest.bytes, crc = newest.crc FROM"
       " (SELECT object, bytes, crc, max(id) FROM fresh_head GROUP BY object) AS newest"
       " WHERE object.id = newest.object"},
      {statements_.empty_heads, "DELETE FROM fresh_head"},
      {statements_.set_indexed, "UPDATE state SET indexed = ?1"},
      {statements_.snapshot_upto, "SELECT upto FROM snapshot WHERE object = ?1"},
      {statements_.entries, "SELECT row FROM entry WHERE object = ?1 ORDER BY row"},
      {statements_.seq_of_row, "SELECT seq FROM log WHERE id = ?1"},
      {statements_.drop_row, "DELETE FROM log WHERE id = ?1 AND seq <= ?2"},
      {statements_.drop_entry, "DELETE FROM entry WHERE object = ?1 AND row = ?2"},
      {statements_.discard_indexed,
       "DELETE FROM log WHERE object = ?1 AND id IN (SELECT row FROM entry WHERE object = ?1)"},
      {statements_.discard_entries, "DELETE FROM entry WHERE object = ?1"},
      {statements_.discard_row, "DELETE FROM log WHERE id = ?1"},
      {statements_.erase_heads,
       "DELETE FROM fresh_head WHERE object = ?1 AND id BETWEEN ?2 AND ?3"},
      {statements_.erase_object, "DELETE FROM object WHERE id = ?1"},
  });
}

Result<void> Writer::find_fresh_rows() {
  fresh_.objects.clear();
  fresh_.rows = 0;
  next_head_ = 1;
  SYNCLINE_TRY_ASSIGN(indexed, database_->query_integer("SELECT indexed FROM state"));
  // A fold may have dropped the newest rows, and the index must not see their ids again.
  next_row_ = indexed + 1;
  SYNCLINE_TRY_ASSIGN(log,
                      database_->prepare("SELECT object, id FROM log WHERE id > ?1 ORDER BY id"));
  log.bind(1, indexed);
  for (;;) {
    SYNCLINE_TRY_ASSIGN(row, log.step());
    if (!row) break;
    fresh_.objects[log.integer(0)].rows.push_back(log.integer(1));
    next_row_ = log.integer(1) + 1;
    ++fresh_.rows;
  }
  SYNCLINE_TRY_ASSIGN(heads, database_->prepare("SELECT object, id FROM fresh_head ORDER BY id"));
  for (;;) {
    SYNCLINE_TRY_ASSIGN(row, heads.step());
    if (!row) break;
    fresh_.objects[heads.integer(0)].add_head(heads.integer(1));
    next_head_ = heads.integer(1) + 1;
    ++fresh_.rows;
  }
  return {};
}

void Writer::index_fresh_rows() {
  if (distrusted_ || fresh_.rows <= kFreshRowsAtRest) return;
  if (const Result<void> indexed = drop_superseded(storage::Scrub::kContent); !indexed.ok())
    roll_back(indexed.error());
}

void Writer::run(bool starts_quickly) {
  if (starts_quickly) index_fresh_rows();
  for (;;) {
    const bool stopping = calls_.stopped();
    std::optional<Upkeep::Time> due = upkeep_.due();
    if (!due || (scrubs_.due() && *scrubs_.due() < *due)) due = scrubs_.due();
    if (distrusted_) due.reset();
    if (!pages_.empty()) due = std::min(due.value_or(pages_due_), pages_due_);
    std::vector<WriteCall> calls = due ? calls_.take_until(*due) : calls_.take();
    if (calls.empty() && stopping) break;
    next_commit_ = pace(calls);
    carry_out(calls);
    const bool was_large = std::exchange(open_bytes_, 0) >= kLargeCommitBytes;
    if (was_large) {
      // What has waited for that commit does not wait for its checkpoint too.
      calls = calls_.take_now();
      carry_out(calls);
    }
    keep_up(was_large);
    // Not a wait on the queue, so that the calls that arrive meanwhile wake no thread.
    if (next_commit_) std::this_thread::sleep_until(*next_commit_);
  }
  store_rows();
  if (!distrusted_ && scrubs_.due()) scrub();
  if (starts_quickly) index_fresh_rows();
  if (!distrusted_) handle_upkeep(upkeep_.on_close());
}

std::optional<CommitPacer::Time> Writer::pace(const std::vector<WriteCall>& calls) {
  if (!pacer_) return std::nullopt;
  for (const WriteCall& call : calls) {
    const auto* const append = std::get_if<AppendCall>(&call);
    if (append != nullptr && !append->records.empty() && bytes_of(*append) < kLargeCommitBytes &&
        append->records.front().kind != RecordKind::kErase)
      pacer_->add(append->records.front().object, append->called);
  }
  return pacer_->begin_commit(std::chrono::steady_clock::now());
}

void Writer::carry_out(std::vector<WriteCall>& calls) {
  std::vector<FoldCall> folds;
  std::size_t bytes = 0;
  std::uint64_t writes = 0;
  std::int64_t file_bytes = 0;
  space_.measure();
  for (WriteCall& call : calls) {
    if (const auto* const asked = std::get_if<ScrubCall>(&call)) {
      scrubs_.add(asked->what, std::chrono::steady_clock::now());
      continue;
    }
    if (auto* const page = std::get_if<storage::SmallPage>(&call)) {
      if (pages_.empty()) pages_due_ = std::chrono::steady_clock::now() + kQueryRowsPause;
      for (const storage::SmallObject& object : page->objects)
        page_bytes_ += object.row.size() + kRowBytes;
      pages_.push_back(std::move(*page));
      continue;
    }
    file_bytes += file_bytes_of(call);
    auto* const fold = std::get_if<FoldCall>(&call);
    if (fold == nullptr || bytes > kCommitBytesMax) {
      carry_out(std::exchange(folds, {}));
      bytes = 0;
    }
    if (auto* const asked = std::get_if<RepairCall>(&call)) {
      commit_appends();
      asked->repaired.set_value(fresh_.repairs != asked->repairs_seen || repair_file());
      continue;
    }
    ++writes;
    query_rows_.count_write();
    if (fold != nullptr) {
      bytes += fold->snapshot.size();
      folds.push_back(std::move(*fold));
    } else {
      carry_out(std::get<AppendCall>(call));
    }
  }
  carry_out(std::move(folds));
  commit_appends();
  if (space_.is_low()) space_.measure();
  space_.add_queued(-file_bytes);
  progress_.advance(writes);
  if (page_bytes_ >= kQueryRowsBytes || std::chrono::steady_clock::now() >= pages_due_)
    store_rows();
}

void Writer::store_rows() {
  if (pages_.empty()) return;
  const std::vector<storage::SmallPage> pages = std::exchange(pages_, {});
  const std::size_t bytes = std::exchange(page_bytes_, 0);
  // They leave as much for edits as files do.
  const std::optional<storage::Space> space = space_.usable();
  if (distrusted_ || health_ != WriteState::kWritable || (space && bytes >= space->for_files()))
    return;
  if (const Result<void> stored = query_rows_.store(pages); !stored.ok()) {
    roll_back(stored.error());
    if (is_corruption(stored.error())) repair_file();
  }
}

void Writer::carry_out(AppendCall& call) {
  if (call.generation > call.caller->failed_generation && !call.caller->failed_keys.empty())
    call.caller->failed_keys.clear();
  if (follows_failed_append(call)) return skip(call);
  if (distrusted_) return fail_appends(call, *distrusted_);
  const std::size_t bytes = bytes_of(call);
  // Small appends need not wait for a large one that came after them.
  if (bytes >= kLargeCommitBytes && open_bytes_ < kLargeCommitBytes) commit_appends();
  const std::size_t content_bytes = content_bytes_of(call);
  const Result<void> fits = make_space(content_bytes);
  if (follows_failed_append(call)) return skip(call);
  if (!fits.ok()) return fail_appends(call, give_up(fits.error(), bytes));
  if (open_.empty()) open_bytes_ = 0;
  open_.push_back(&call);
  open_bytes_ += bytes;
  if (Result<void> added = add(call); !added.ok()) return finish_appends(std::move(added));
  // A deletion must not fail with content that follows it.
  if (open_bytes_ >= kCommitBytesMax || (content_bytes == 0 && space_.is_tight())) commit_appends();
}

void Writer::skip(const AppendCall& call) {
  // Otherwise the report of the failure covers this append.
  if (!call.caller->fails_by_key) return;
  // Outcomes are reported in the order of the calls.
  commit_appends();
  fail_appends(call, storage::storage_error("storage: an earlier write to the object has failed"));
}

Result<void> Writer::make_space(std::size_t bytes) {
  if (bytes == 0 ? !space_.is_tight() : space_.admit(bytes)) return {};
  commit_appends();
  if (bytes == 0) space_.release_reserve();
  if (!distrusted_)
    if (const Result<bool> truncated = database_->truncate_log(); !truncated.ok())
      handle_upkeep(truncated.error());
  if (distrusted_) return *distrusted_;
  space_.measure();
  if (bytes == 0 || space_.admit(bytes)) return {};
  return storage::storage_error(
      "storage: " + database_->path() +
      ": the disk is full; the write was not stored: free space on the disk and try again");
}

Result<void> Writer::add(const AppendCall& call) {
  if (!database_->in_transaction()) SYNCLINE_TRY(statements_.begin.run());
  for (const Record& record : call.records) SYNCLINE_TRY(add(record));
  return {};
}

Result<void> Writer::add(const Record& record) {
  SYNCLINE_TRY(database_->skip_zeroing(record.kind == RecordKind::kErase || space_.is_low()));
  if (record.kind == RecordKind::kErase) return erase(record.object);
  SYNCLINE_TRY_ASSIGN(object, objects_.intern(record.object));
  SYNCLINE_TRY(query_rows_.note_change(object));
  if (record.kind == RecordKind::kReset) SYNCLINE_TRY(discard_content({object, record.object}));
  if (record.kind != RecordKind::kUpdate) {
    const auto [head, first] = heads_.try_emplace(object, next_head_);
    statements_.append_head.bind(1, head->second)
        .bind(2, object)
        .bind(3, record.bytes)
        .bind(4, std::int64_t{head_checksum(record.object, record.bytes)});
    SYNCLINE_TRY(statements_.append_head.run());
    if (first) added_.push_back({object, next_head_++, RecordKind::kHead});
    if (first) fresh_head_bytes_ += record.bytes.size();
    return {};
  }
  SYNCLINE_TRY_ASSIGN(author, identities_.intern(record.author));
  SYNCLINE_TRY(insert_update(statements_.append_log,
                             {.row = next_row_, .object = object, .author = author}, record));
  added_.push_back({object, next_row_++, RecordKind::kUpdate});
  return {};
}

Result<void> Writer::discard_content(ObjectKey object) {
  SYNCLINE_TRY(statements_.discard_indexed.bind(1, object.id).run());
  SYNCLINE_TRY(statements_.discard_entries.bind(1, object.id).run());
  std::vector<std::int64_t> unindexed;
  if (const auto fresh = fresh_.objects.find(object.id); fresh != fresh_.objects.end())
    unindexed = fresh->second.rows;
  for (const AddedRow& row : added_)
    if (row.object == object.id && row.kind == RecordKind::kUpdate) unindexed.push_back(row.row);
  for (const std::int64_t row : unindexed) SYNCLINE_TRY(statements_.discard_row.bind(1, row).run());
  added_.push_back({object.id, 0, RecordKind::kReset});
  return snapshots_.erase(object);
}

/// SQLite may give the key's id to the next new object, so no row may still refer to it.
Result<void> Writer::erase(const std::string& key) {
  SYNCLINE_TRY_ASSIGN(object, objects_.find(key));
  if (!object) return {};
  SYNCLINE_TRY(query_rows_.note_change(*object));
  SYNCLINE_TRY(discard_content({*object, key}));
  const auto fresh = fresh_.objects.find(*object);
  Fresh::Object heads = fresh == fresh_.objects.end() ? Fresh::Object{} : fresh->second;
  if (const auto open = heads_.extract(*object)) heads.add_head(open.mapped());
  SYNCLINE_TRY(
      statements_.erase_heads.bind(1, *object).bind(2, heads.first_head).bind(3, heads.head).run());
  objects_.forget(key);
  added_.push_back({*object, 0, RecordKind::kErase});
  ++erased_keys_;
  return statements_.erase_object.bind(1, *object).run();
}

void Writer::commit_appends() {
  if (!open_.empty()) finish_appends(commit());
}

/// Reports the outcome of the open transaction, after one more attempt if it failed.
void Writer::finish_appends(Result<void> outcome) {
  if (!outcome.ok() && recover(outcome.error())) outcome = redo_appends();
  // One report for each caller: that of its last append covers the earlier ones.
  std::vector<const AppendCall*> lasts;
  for (const AppendCall* call : open_) {
    const auto known = std::ranges::find(lasts, call->caller, &AppendCall::caller);
    known == lasts.end() ? lasts.push_back(call) : void(*known = call);
  }
  const std::vector<const AppendCall*> calls = std::exchange(open_, {});
  if (!outcome.ok()) {
    Error error = give_up(outcome.error(), open_bytes_);
    // The transaction may be whole in the write-ahead log, which the next start reads.
    if (distrusted_) error = storage::with_unknown_outcome(error);
    for (const AppendCall* call : calls) fail_appends(*call, error);
    return;
  }
  upkeep_.write_succeeded();
  report_durable(lasts);
}

void Writer::report_durable(const std::vector<const AppendCall*>& lasts) {
  const CommitPacer::Time began = std::chrono::steady_clock::now();
  const bool is_idle =
      next_commit_ && began + kDispatchTimeMax < *next_commit_ && open_bytes_ < kLargeCommitBytes;
  for (const AppendCall* last : lasts) {
    std::function<void()> task = last->caller->task_for(
        [ticket = last->ticket](Callbacks& callbacks) { callbacks.appends.durable_upto(ticket); });
    if (is_idle && dispatches_.allows(std::chrono::steady_clock::now())) {
      last->caller->executor.dispatch(std::move(task));
      dispatches_.spend(began, std::chrono::steady_clock::now());
    } else {
      last->caller->executor.post(std::move(task));
    }
  }
}

Result<void> Writer::redo_appends() {
  for (const AppendCall* call : open_) SYNCLINE_TRY(add(*call));
  return commit();
}

Result<void> Writer::commit(bool moves_index) {
  SYNCLINE_TRY(database_->in_place());
  // Indexing may need more space than a full disk has for a deletion.
  const bool is_due =
      fresh_.rows + added_.size() > kFreshRowsMax || fresh_head_bytes_ > kFreshHeadBytesMax;
  const bool index_moves = moves_index || (is_due && !space_.is_tight());
  if (index_moves) SYNCLINE_TRY(move_index());
  const std::lock_guard lock(fresh_.mutex);
  SYNCLINE_TRY(statements_.commit.run());
  if (index_moves) {
    fresh_.objects.clear();
    fresh_.rows = fresh_head_bytes_ = 0;
    next_head_ = 1;
  } else {
    for (const AddedRow& row : added_) {
      Fresh::Object& object = fresh_.objects[row.object];
      if (row.kind == RecordKind::kHead || row.kind == RecordKind::kUpdate) ++fresh_.rows;
      if (row.kind == RecordKind::kHead)
        object.add_head(row.row);
      else if (row.kind == RecordKind::kUpdate)
        object.rows.push_back(row.row);
      else
        fresh_.rows -= std::exchange(object.rows, {}).size();
      if (row.kind == RecordKind::kErase) fresh_.objects.erase(row.object);
    }
  }
  added_.clear();
  heads_.clear();
  return {};
}

Result<void> Writer::move_index() {
  SYNCLINE_TRY(statements_.index_log.run());
  SYNCLINE_TRY(statements_.index_heads.run());
  SYNCLINE_TRY(statements_.empty_heads.run());
  return statements_.set_indexed.bind(1, next_row_ - 1).run();
}

void Writer::fail_appends(const AppendCall& call, const Error& error) {
  Caller& caller = *call.caller;
  if (caller.fails_by_key) {
    ++caller.failed_generation;
    for (const Record& record : call.records)
      caller.failed_keys[record.object] = caller.failed_generation;
    return caller.report([error](Callbacks& callbacks) { callbacks.appends.oldest_failed(error); });
  }
  if (std::exchange(caller.failed_generation, call.generation) == call.generation) return;
  caller.report([generation = call.generation, error](Callbacks& callbacks) {
    callbacks.appends.failed(generation, error);
  });
}

/// In one transaction, since many objects fall idle at a time; where that fails, each in its own.
void Writer::carry_out(std::vector<FoldCall> folds) {
  if (folds.empty()) return;
  commit_appends();
  const auto follows_failure = [](const FoldCall& call) {
    return call.caller->follows_failure(call.object, call.generation);
  };
  Result<void> result;
  if (distrusted_)
    result = Error(*distrusted_);
  else if (std::ranges::any_of(folds, follows_failure))
    result = storage::fold_after_failure(folds.front().object);
  else if (result = fold(folds); !result.ok() && recover(result.error()))
    result = fold(folds);
  if (result.ok()) upkeep_.write_succeeded();
  if (!result.ok() && folds.size() > 1) {
    roll_back(result.error());
    for (FoldCall& fold : folds) {
      std::vector<FoldCall> alone;
      alone.push_back(std::move(fold));
      carry_out(std::move(alone));
    }
    return;
  }
  if (!result.ok()) result = give_up(result.error(), folds.front().snapshot.size());
  for (const FoldCall& fold : folds) {
    fold.caller->report([number = fold.call, result](Callbacks& callbacks) {
      callbacks.folds.answer(number, result);
    });
  }
}

Result<void> Writer::fold(const std::vector<FoldCall>& folds) {
  std::size_t bytes = 0;
  for (const FoldCall& fold : folds) bytes += fold.snapshot.size();
  SYNCLINE_TRY(make_space(bytes));
  SYNCLINE_TRY(database_->skip_zeroing(space_.is_low()));
  SYNCLINE_TRY(statements_.begin.run());
  Dropped dropped;
  for (const FoldCall& fold : folds) SYNCLINE_TRY(this->fold(fold, dropped));
  const std::lock_guard lock(fresh_.mutex);
  SYNCLINE_TRY(statements_.commit.run());
  for (const auto& [object, count] : dropped) {
    std::vector<std::int64_t>& rows = fresh_.objects[object].rows;
    rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(count));
    fresh_.rows -= count;
  }
  return {};
}

Result<void> Writer::fold(const FoldCall& call, Dropped& fresh_dropped) {
  SYNCLINE_TRY_ASSIGN(object, objects_.find(call.object));
  if (!object) return storage::no_such_object(call.object);
  {
    Statement& select = statements_.snapshot_upto;
    const StatementScope scope(select);
    SYNCLINE_TRY_ASSIGN(folded, select.bind(1, *object).step());
    const auto stored_upto = folded ? static_cast<std::uint64_t>(select.integer(0)) : 0;
    if (call.upto < stored_upto) return storage::stale_fold(call.object, call.upto, stored_upto);
  }
  SYNCLINE_TRY(query_rows_.note_change(*object));
  // Dropped first: on a full disk that may be what makes room for the snapshot.
  SYNCLINE_TRY_ASSIGN(dropped, drop_rows(*object, std::min(call.upto, call.keep_from)));
  // An earlier fold's are counted again.
  if (dropped > 0) fresh_dropped[*object] = std::max(fresh_dropped[*object], dropped);
  return snapshots_.write({*object, call.object}, call.upto, call.snapshot);
}

/// Drops the object's log rows up to a seq, oldest first. Returns how many of them were fresh.
Result<std::size_t> Writer::drop_rows(std::int64_t object, std::uint64_t upto) {
  std::vector<std::int64_t> entries;
  {
    Statement& select = statements_.entries;
    const StatementScope scope(select);
    select.bind(1, object);
    for (;;) {
      SYNCLINE_TRY_ASSIGN(found, select.step());
      if (!found) break;
      entries.push_back(select.integer(0));
    }
  }
  for (const std::int64_t row : entries) {
    SYNCLINE_TRY_ASSIGN(dropped, drop_row(row, upto));
    if (!dropped) return std::size_t{0};
    SYNCLINE_TRY(statements_.drop_entry.bind(1, object).bind(2, row).run());
  }
  std::size_t fresh_dropped = 0;
  const auto fresh = fresh_.objects.find(object);
  if (fresh == fresh_.objects.end()) return fresh_dropped;
  for (const std::int64_t row : fresh->second.rows) {
    SYNCLINE_TRY_ASSIGN(dropped, drop_row(row, upto));
    if (!dropped) break;
    ++fresh_dropped;
  }
  return fresh_dropped;
}

/// Drops one log row unless its seq is past `upto`. A row that is not there counts as dropped.
Result<bool> Writer::drop_row(std::int64_t row, std::uint64_t upto) {
  SYNCLINE_TRY(statements_.drop_row.bind(1, row).bind(2, static_cast<std::int64_t>(upto)).run());
  if (database_->changes() > 0) return true;
  Statement& select = statements_.seq_of_row;
  const StatementScope scope(select);
  SYNCLINE_TRY_ASSIGN(found, select.bind(1, row).step());
  return !found;
}

// ---- failures ----

/// Ends the open transaction, if there is one, after `error`.
void Writer::roll_back(const Error& error) {
  added_.clear();
  heads_.clear();
  query_rows_.rolled_back();
  objects_.forget();
  identities_.forget();
  if (database_->in_transaction()) static_cast<void>(database_->execute("ROLLBACK"));
  if (database_->in_transaction() || database_->sync_failed()) distrust(error);
}

/// Rolls back and tries to remove the cause of `error`. True: another attempt may succeed.
bool Writer::recover(const Error& error) {
  roll_back(error);
  if (distrusted_ || error.code() != Code::kInternal) return false;
  if (is_corruption(error)) return repair_file();
  // The write-ahead log may hold the last free space. Once failing, Upkeep tries this regularly.
  if (health_ != WriteState::kWritable) return false;
  const Result<bool> truncated = database_->truncate_log();
  return truncated.ok() && *truncated;
}

/// Rolls back a write of `bytes` for good. Returns the error to report.
Error Writer::give_up(const Error& error, std::size_t bytes) {
  roll_back(error);
  if (is_corruption(error)) distrust(error);
  if (distrusted_) return *distrusted_;
  if (error.code() == Code::kInternal) upkeep_.write_failed(bytes);
  return error;
}

bool Writer::repair_for_reader(int repairs_seen) {
  RepairCall call{.repairs_seen = repairs_seen, .repaired = {}};
  std::future<bool> repaired = call.repaired.get_future();
  push(std::move(call));
  return repaired.get();
}

bool Writer::repair_file() {
  if (distrusted_ || repairs_left_ == 0) return false;
  --repairs_left_;
  // Row ids change, so the reader must not start a transaction before `fresh_` is rebuilt.
  const std::lock_guard lock(fresh_.mutex);
  const Result<Repaired> repaired = repair(*database_, RepairMode::kAutomatic);
  if (!repaired.ok()) {
    log::error("storage", "automatic repair failed: " + repaired.error().message());
    if (database_->sync_failed()) distrust(repaired.error());
    return false;
  }
  log_repair(database_->path(), *repaired);
  objects_.forget();
  identities_.forget();
  if (const Result<void> found = find_fresh_rows(); !found.ok()) distrust(found.error());
  if (const Result<void> opened = query_rows_.open(); !opened.ok()) distrust(opened.error());
  ++fresh_.repairs;
  upkeep_.write_succeeded();
  return !distrusted_;
}

/// Stores nothing any more: after a failed fsync the kernel may have dropped the pages and say the
/// next time that all is well.
void Writer::distrust(const Error& error) {
  if (distrusted_) return;
  health_ = WriteState::kStopped;
  distrusted_ = storage::storage_error(
      error.message() +
      "; all writes fail until the database is reopened: check the disk, then restart");
  log::error("storage", distrusted_->message());
}

// ---- between commits ----

void Writer::keep_up(bool after_large_commit) {
  int wal_pages_max = kWalPagesMax;
  if (const std::int64_t keys = std::exchange(erased_keys_, 0); keys > 0 && !distrusted_) {
    handle_upkeep(upkeep_.release_erased(keys));
    wal_pages_max = kWalPagesWhileErasing;
  }
  if (!distrusted_ && (after_large_commit || database_->wal_pages() >= wal_pages_max ||
                       space_.is_checkpoint_due())) {
    const Result<void> done = database_->checkpoint();
    if (space_.is_low()) space_.measure();
    if (done.ok()) upkeep_warned_ = false;
    handle_upkeep(done);
  }
  if (!distrusted_ && scrubs_.due() && *scrubs_.due() <= std::chrono::steady_clock::now()) scrub();
  if (!distrusted_) handle_upkeep(upkeep_.run());
}

void Writer::scrub() {
  const Upkeep::Time now = std::chrono::steady_clock::now();
  const storage::Scrub what = scrubs_.take(now);
  space_.measure();
  // Indexing may need more space than a full disk has.
  if (space_.is_tight()) return scrubs_.add(what, now);
  if (const Result<void> dropped = drop_superseded(what); !dropped.ok()) {
    roll_back(dropped.error());
    scrubs_.add(what, now);
    return handle_upkeep(dropped);
  }
  upkeep_.write_succeeded();
  const Result<bool> truncated = database_->truncate_log();
  // A backup may still be reading the log.
  if (!truncated.ok() || !*truncated) scrubs_.add(storage::Scrub::kContent, now);
  if (!truncated.ok()) handle_upkeep(truncated.error());
}

Result<void> Writer::drop_superseded(storage::Scrub what) {
  if (what == storage::Scrub::kContent && fresh_.rows == 0) return {};
  SYNCLINE_TRY(database_->skip_zeroing(false));
  SYNCLINE_TRY(statements_.begin.run());
  if (what == storage::Scrub::kAuthors) {
    identities_.forget();
    SYNCLINE_TRY(
        database_->execute("DELETE FROM identity WHERE id NOT IN (SELECT author FROM log)"));
  }
  return commit(true);
}

void Writer::handle_upkeep(const Result<void>& outcome) {
  if (database_->sync_failed())
    return distrust(outcome.ok()
                        ? storage::storage_error("storage: " + database_->path() + ": fsync failed")
                        : outcome.error());
  if (outcome.ok() || (is_corruption(outcome.error()) && repair_file())) return;
  // Nothing is lost, the files only stay large. Logged once, because it is retried often.
  if (!std::exchange(upkeep_warned_, true)) log::warning("storage", outcome.error().message());
}

}  // namespace syncline::adapters

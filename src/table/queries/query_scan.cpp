#include "table/queries/query_scan.hpp"

#include <algorithm>

#include "base/glob.hpp"
#include "encoding/json.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/query_row.hpp"
#include "room/lists/small_fields.hpp"
#include "storage/attachment_keys.hpp"
#include "table/directory.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

template <typename Step>
auto QueryScan::then(Step step) {
  ++open_;
  return scope_.bind([this, step = std::move(step)](auto&&... arguments) mutable {
    --open_;
    step(std::forward<decltype(arguments)>(arguments)...);
    advance();
  });
}

QueryScan::QueryScan(const QuerySource& source, ListRounds& list, Results& results,
                     std::optional<std::vector<std::string>> urls, bool is_first)
    : source_(source),
      list_(list),
      results_(results),
      request_(room::row_request(*source.query)),
      is_whole_(!urls),
      may_refuse_(is_first),
      tenant_(source.ports.tenant_of(urls ? urls->front() : glob_prefix(list.request().glob))) {
  if (urls) {
    for (const std::string& url : *urls) queue_.push_back({source_.lease.rows->row(url), true});
    wait_for_turn();
    return;
  }
  after_ = list.request().after;
  source_.directory.survey(
      list.watch(), list.request().glob, list.request().after,
      scope_.bind([this](const Result<bus::Entries>& unstored) { surveyed(unstored); }));
}

QueryScan::~QueryScan() {
  // Closing a query does not take back the time that it has used.
  if (is_charged_) end_slice();
  while (!claimed_.empty()) release(Row(*claimed_.begin()));
}

void QueryScan::surveyed(const Result<bus::Entries>& unstored) {
  if (unstored.ok()) {
    if (unstored->depends_on_time) list_.watch_clock();
    for (const bus::Entry& entry : unstored->entries)
      queue_.push_back({source_.lease.rows->row(entry.url), true});
  } else {
    outcome_ = unstored.error();
  }
  wait_for_turn();
}

// ---- slices ----

void QueryScan::wait_for_turn() {
  turn_ = source_.turns.take(list_.watch().identity, tenant_.get(), !may_refuse_, [this] {
    slice_began_ = source_.ports.clock.now();
    slice_ends_ = slice_began_ + kScanSlice;
    slice_reads_ = 0;
    advance();
  });
}

void QueryScan::end_slice() {
  if (!turn_) return;
  const Duration time = source_.ports.clock.now() - slice_began_;
  time_ += time;
  if (std::exchange(is_charged_, false)) source_.turns.charge(*tenant_, time);
  if (next_tenant_) tenant_ = std::exchange(next_tenant_, nullptr);
  turn_.reset();
}

void QueryScan::advance() {
  // After a read, only the time in this call counts.
  if (slice_reads_ > 0) slice_ends_ = source_.ports.clock.now() + kScanSlice;
  while (outcome_.ok() && open_ < kEntryReadsPerList && slice_reads_ < kScanSliceReads &&
         !next_tenant_) {
    if (!queue_.empty())
      examine();
    else if (open_ == 0 && has_candidates())
      take_candidates();
    else
      break;
    if (source_.ports.clock.now() >= slice_ends_) break;
  }
  if (outcome_.ok()) read_batches();
  if (outcome_.ok() && open_ > 0) return;
  end_slice();
  if (outcome_.ok() && (!queue_.empty() || has_candidates())) return wait_for_turn();
  log_if_slow();
  results_.scan_ended(Result<void>(outcome_));
}

void QueryScan::log_if_slow() const {
  if (time_ < kSlowQuery) return;
  const std::string query = "a slow query of " + encoding::write_json_short(list_.request().glob) +
                            (tenant_ ? " in " + tenant_->title() : "");
  source_.slow_queries.warning(
      query, query + " took " + std::to_string(time_ / std::chrono::milliseconds(1)) +
                 " ms: it tested " + std::to_string(tested_) + " objects, of which " +
                 std::to_string(read_) + " were not cached");
}

// ---- candidates ----

bool QueryScan::has_candidates() const { return after_ && results_.needs_more_after(*after_); }

void QueryScan::take_candidates() {
  if (verdicts_.size() > kScanPage) verdicts_.clear();
  const std::string& glob = list_.request().glob;
  if (const ReaderIndex& readers = source_.directory.readers(); readers.is_ready())
    return add_candidates(
        readers.candidates(list_.caller(), glob_prefix(glob), *after_, kScanPage));
  source_.ports.storage.list(glob, *after_, kScanPage,
                             then([this, drops = source_.lease.rows->drops()](
                                      const Result<std::vector<storage::ListEntry>>& page) {
                               page.ok() ? add_listed(*page, drops) : void(outcome_ = page.error());
                             }));
}

void QueryScan::add_listed(const std::vector<storage::ListEntry>& page, std::uint64_t drops) {
  RowCache& rows = *source_.lease.rows;
  // The rows are taken only after the read, so the heads hold only if no notice has come since.
  const bool has_heads = rows.drops() == drops;
  std::size_t objects = 0;
  for (const storage::ListEntry& entry : page) {
    if (storage::is_attachment_key(entry.object)) continue;
    ++objects;
    RowCache::Row& row = *queue_.emplace_back(Item{rows.row(entry.object)}).row;
    if (!has_heads || row.has_head || row.is_busy) continue;
    ++source_.ports.counters.list_examined;
    rows.set_rights(row, entry.head);
    row.has_head = true;
  }
  after_ = objects == kScanPage ? std::optional(page.back().object) : std::nullopt;
}

void QueryScan::add_candidates(const std::vector<std::string_view>& urls) {
  after_ = urls.size() == kScanPage ? std::optional<std::string>(urls.back()) : std::nullopt;
  for (const std::string_view url : urls)
    if (glob_match(list_.request().glob, url)) queue_.push_back({source_.lease.rows->row(url)});
}

// ---- one row ----

void QueryScan::examine() {
  if (const RowCache::Row& first = *queue_.front().row; !first.has_head && !first.is_busy)
    return may_try_store(queue_.front()) ? read_stored_rows() : read_heads();
  Item item = std::move(queue_.front());
  queue_.pop_front();
  if (queue_.size() > kScanLookahead) queue_[kScanLookahead].row->prefetch();
  RowCache::Row& row = *item.row;
  if (!row.has_head) return wait_for(std::move(item));
  if (!row.rights) return item.is_named ? read_room(item.row, nullptr) : void();
  const Verdict& verdict = verdict_on(row);
  if (!verdict.may_read) return;
  if (!admit(row)) return queue_.push_front(std::move(item));
  if (use_cells(row, verdict.sight) || (!verdict.sight && use_stored_row(item))) return;
  if (row.is_busy && !std::exchange(item.has_waited, true)) return wait_for(std::move(item));
  if (!verdict.sight && may_try_store(item)) {
    queue_.push_front(std::move(item));
    return read_stored_rows();
  }
  if (verdict.sight || item.needs_room || !source_.unloaded.is_possible())
    return read_room(item.row, verdict.sight);
  ++slice_reads_;
  claim(item.row);
  batches_[source_.ports.bus.shard_of(row.url)].push_back(std::move(item.row));
}

bool QueryScan::admit(const RowCache::Row& row) {
  if (!tenant_) return true;
  // After a reload, the hub may have no tenants any more.
  if (!tenant_->has(row.url) && (next_tenant_ = source_.ports.tenant_of(row.url))) return false;
  is_charged_ = true;
  if (std::exchange(may_refuse_, false) && source_.turns.is_out_of_time(*tenant_))
    outcome_ = tenant_->refuse(stored::Tenant::kScanMs);
  return outcome_.ok();
}

const QueryScan::Verdict& QueryScan::verdict_on(const RowCache::Row& row) {
  const access::Token* const token = list_.watch().token.get();
  const auto [known, is_new] = verdicts_.try_emplace({row.rights, access::role_on(token, row.url)});
  Verdict& verdict = known->second;
  if (!is_new) return verdict;
  stored::Head& head = *row.rights;
  head.url = row.url;
  const ListCaller caller = list_.caller();
  if (reads_by_time(head, caller)) list_.watch_clock();
  const access::Subject subject = head.subject(caller.identity, token, caller.policy);
  const access::Circumstances now =
      head.circumstances(source_.ports.clock.wall_ms(), caller.policy);
  verdict.may_read = access::decide(head.rules, subject, access::Action::kRead, {}, now).allow;
  if (!verdict.may_read) return verdict;
  if (const auto sight = access::Sight::of(head.rules, subject, now))
    verdict.sight = std::make_shared<const Bytes>(sight->key());
  return verdict;
}

bool QueryScan::use_cells(RowCache::Row& row, const SightKey& sight) {
  cells_.clear();
  for (const ColumnId column : source_.lease.columns) cells_.push_back(row.cell(column, sight));
  if (std::ranges::count(cells_, nullptr) == 0) {
    results_.found(row.url, cells_);
    ++tested_;
  } else {
    const Value* const fields = row.cell(kFieldsColumn, sight);
    const bool searches = source_.query->search.has_words();
    if (fields == nullptr || (searches && cells_.back() == nullptr)) return false;
    std::optional<Value::Array> cells = room::attributes_in(fields->binary(), *source_.query);
    if (!cells) return false;
    if (searches) cells->push_back(*cells_.back());
    use(row, sight, {.cells = *std::move(cells), .is_shared = true});
  }
  ++source_.ports.counters.tested_cached;
  return true;
}

void QueryScan::use(RowCache::Row& row, const SightKey& sight, room::QueryRow read) {
  cells_.clear();
  for (const Value& cell : read.cells) cells_.push_back(&cell);
  results_.found(row.url, cells_);
  ++tested_;
  if (!read.is_shared) return;
  RowCache& rows = *source_.lease.rows;
  if (!read.fields.empty()) rows.put(row, kFieldsColumn, sight, std::move(read.fields));
  for (std::size_t i = 0; i < read.cells.size(); ++i)
    rows.put(row, source_.lease.columns[i], sight, std::move(read.cells[i]));
}

void QueryScan::read_batches() {
  for (auto& [shard, rows] : std::exchange(batches_, {})) {
    UnloadedBatch batch{.query = source_.query};
    batch.objects.reserve(rows.size());
    for (const Row& row : rows)
      batch.objects.push_back({row->url, row->head_hash, is_whole_, !row->has_stored_row});
    const auto on_read = [this, asked = std::move(rows)](UnloadedBatch& read) {
      for (std::size_t i = 0; i < asked.size(); ++i) {
        if (UnloadedBatch::Object& object = read.objects[i]; object.row) {
          ++read_;
          ++source_.ports.counters.tested_read;
          use(*asked[i], nullptr, *std::move(object.row));
        } else {
          queue_.push_front({.row = asked[i], .needs_room = true, .has_tried_store = true});
        }
        release(asked[i]);
      }
    };
    source_.unloaded.read(shard, std::move(batch), then(on_read));
  }
}

void QueryScan::wait_for(Item item) {
  const Row row = item.row;
  // The row owns the callback, and always posts it.
  row->waiting.emplace_back(then([this, item = std::move(item)] { queue_.push_front(item); }));
}

void QueryScan::claim(const Row& row) {
  if (!std::exchange(row->is_busy, true)) claimed_.insert(row);
}

void QueryScan::release(const Row& row) {
  if (claimed_.erase(row) == 0) return;
  row->is_busy = false;
  for (auto& waiting : std::exchange(row->waiting, {}))
    source_.ports.executor.post(std::move(waiting));
}

bool QueryScan::may_try_store(const Item& item) const {
  return is_whole_ && !item.has_tried_store && source_.unloaded.is_possible() &&
         source_.ports.storage.row_store()->has_rows();
}

// No room needs to hear of it: an object has a stored row only until its room's first change after
// a load or a read, and the room announces that one.
void QueryScan::read_stored_rows() {
  ++slice_reads_;
  std::vector<Item> items;
  std::vector<std::string> urls;
  const auto is_wanted = [this](const Item& item) {
    const auto lacks = [&item](ColumnId column) { return !item.row->cell(column, nullptr); };
    return !item.has_tried_store && !item.row->is_busy &&
           (!item.row->has_head || std::ranges::any_of(source_.lease.columns, lacks));
  };
  std::deque<Item> others;
  for (; !queue_.empty() && items.size() + others.size() < kScanPage; queue_.pop_front()) {
    Item& item = queue_.front();
    if (!items.empty() && !is_wanted(item)) {
      others.push_back(std::move(item));
      continue;
    }
    claim(item.row);
    urls.push_back(item.row->url);
    items.push_back(std::move(item));
  }
  queue_.insert(queue_.begin(), std::make_move_iterator(others.begin()),
                std::make_move_iterator(others.end()));
  const auto on_read = [this, asked = std::make_shared<std::vector<Item>>(std::move(items))](
                           Result<std::vector<Bytes>> rows) {
    // After an error, the objects report it.
    if (!rows.ok()) rows = std::vector<Bytes>(asked->size());
    for (std::size_t i = asked->size(); i-- > 0;) {
      Item& item = (*asked)[i];
      if (i < rows->size()) take_stored_row(item, std::move((*rows)[i]));
      release(item.row);
      queue_.push_front(std::move(item));
    }
  };
  source_.ports.storage.row_store()->read_rows(std::move(urls), then(on_read));
}

void QueryScan::take_stored_row(Item& item, Bytes bytes) {
  RowCache::Row& row = *item.row;
  item.has_tried_store = true;
  const std::optional<room::StoredRow> stored = room::StoredRow::read(bytes);
  if (stored && !row.has_head) {
    ++source_.ports.counters.list_examined;
    row.has_head = source_.lease.rows->set_rights(row, *stored);
  }
  row.has_stored_row = stored && row.has_head && stored->head_hash == row.head_hash;
  if (row.has_stored_row) item.stored = std::move(bytes);
}

bool QueryScan::use_stored_row(const Item& item) {
  const std::optional<room::StoredRow> stored = room::StoredRow::read(item.stored);
  std::optional<room::QueryRow> read = stored ? stored->cells_of(*source_.query) : std::nullopt;
  if (!read && stored && !stored->words && source_.query->search.has_words())
    item.row->has_stored_row = false;
  if (!read) return false;
  ++read_;
  ++source_.ports.counters.tested_stored;
  use(*item.row, nullptr, *std::move(read));
  return true;
}

void QueryScan::read_heads() {
  storage::HeadSource* const heads = source_.ports.storage.head_source();
  const std::size_t most = heads != nullptr ? kScanPage : 1;
  std::multimap<std::string, Row> rows;
  for (auto at = queue_.begin(); at != queue_.end() && rows.size() < most; ++at) {
    if (at->row->has_head || at->row->is_busy || may_try_store(*at)) continue;
    claim(at->row);
    rows.emplace(at->row->url, at->row);
  }
  std::vector<std::string> urls;
  for (const auto& [url, row] : rows)
    if (urls.empty() || urls.back() != url) urls.push_back(url);
  auto done =
      then([this, rows = std::move(rows)](const Result<std::vector<storage::ListEntry>>& page) {
        if (!page.ok()) return void(outcome_ = page.error());
        for (const storage::ListEntry& entry : *page) {
          ++source_.ports.counters.list_examined;
          for (auto [at, end] = rows.equal_range(entry.object); at != end; ++at)
            source_.lease.rows->set_rights(*at->second, entry.head);
        }
        for (const auto& [url, row] : rows) {
          row->has_head = true;
          release(row);
        }
      });
  // A URL is a glob that matches itself.
  if (heads == nullptr) return source_.ports.storage.list(urls.front(), {}, 1, std::move(done));
  heads->list_among(std::move(urls), {}, kScanPage, std::move(done));
}

void QueryScan::read_room(const Row& row, const SightKey& sight) {
  ++slice_reads_;
  Value request = request_;
  if (row->rights) {
    room::expect_sight(request, sight ? *sight : Bytes());
    claim(row);
  }
  list_.ask(row->url,
            bus::Inspect{.url = row->url, .op = room::kQueryRowOp, .arguments = std::move(request)},
            then([this, row, sight](Result<bus::Body> reply) {
              room_read(*row, sight, std::move(reply));
              release(row);
            }));
}

void QueryScan::room_read(RowCache::Row& row, const SightKey& sight, Result<bus::Body> reply) {
  Result<room::QueryRow> read = room::QueryRow::from(std::move(reply), *source_.query);
  if (read.ok()) {
    ++read_;
    ++source_.ports.counters.tested_read;
    if (read->is_shared) row.note_seq(read->seq);
    return use(row, sight, *std::move(read));
  }
  const Error& error = read.error();
  if (may_pass(error)) return void(outcome_ = error);
  // Only a room that has let the caller in finds a value too large.
  if (!means_unlisted(error) && (row.rights || error.code() == Code::kTooLarge))
    results_.found_unreadable(row.url);
}

}  // namespace syncline::table

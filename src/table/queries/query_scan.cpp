#include "table/queries/query_scan.hpp"

#include <algorithm>

#include "base/glob.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/query_row.hpp"
#include "storage/attachment_keys.hpp"
#include "table/directory.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

bool is_worth_a_retry(const Error& error) {
  return may_pass(error) && !stored::is_no_memory(error);
}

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
                     std::optional<std::vector<std::string>> urls)
    : source_(source), list_(list), results_(results), request_(room::row_request(source.query)) {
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
  turn_.reset();
  turn_ = source_.turns.take(list_.watch().identity, scope_.bind([this] {
    slice_ends_ = source_.ports.clock.now() + kScanSlice;
    slice_reads_ = 0;
    advance();
  }));
}

void QueryScan::advance() {
  // After a read, only the time in this call counts.
  if (slice_reads_ > 0) slice_ends_ = source_.ports.clock.now() + kScanSlice;
  while (outcome_.ok() && open_ < kEntryReadsPerList && slice_reads_ < kScanSliceReads) {
    if (!queue_.empty())
      examine();
    else if (open_ == 0 && has_candidates())
      take_candidates();
    else
      break;
    if (source_.ports.clock.now() >= slice_ends_) break;
  }
  if (outcome_.ok() && open_ > 0) return;
  if (outcome_.ok() && (!queue_.empty() || has_candidates())) return wait_for_turn();
  results_.scan_ended(Result<void>(outcome_));
}

// ---- candidates ----

bool QueryScan::has_candidates() const { return after_ && results_.needs_more_after(*after_); }

void QueryScan::take_candidates() {
  const std::string& glob = list_.request().glob;
  if (const ReaderIndex& readers = source_.directory.readers(); readers.is_ready())
    return add_candidates(
        readers.candidates(list_.caller(), glob_prefix(glob), *after_, kScanPage));
  // These heads are of no use, since their rows were not taken before the read.
  source_.ports.storage.list(glob, *after_, kScanPage,
                             then([this](const Result<std::vector<storage::ListEntry>>& page) {
                               if (!page.ok()) return void(outcome_ = page.error());
                               std::vector<std::string_view> urls;
                               for (const storage::ListEntry& entry : *page)
                                 if (!storage::is_attachment_key(entry.object))
                                   urls.push_back(entry.object);
                               add_candidates(urls);
                             }));
}

void QueryScan::add_candidates(const std::vector<std::string_view>& urls) {
  after_ = urls.size() == kScanPage ? std::optional<std::string>(urls.back()) : std::nullopt;
  for (const std::string_view url : urls)
    if (glob_match(list_.request().glob, url)) queue_.push_back({source_.lease.rows->row(url)});
}

// ---- one row ----

void QueryScan::examine() {
  if (const RowCache::Row& first = *queue_.front().row; !first.has_head && !first.is_busy)
    return read_heads();
  Item item = std::move(queue_.front());
  queue_.pop_front();
  if (queue_.size() > kScanLookahead) queue_[kScanLookahead].row->prefetch();
  const RowCache::Row& row = *item.row;
  if (!row.has_head) return wait_for(std::move(item));
  if (!row.rights) return item.is_named ? read_room(item.row, nullptr) : void();
  const Verdict& verdict = verdict_on(row);
  if (!verdict.may_read || use_cells(row, verdict.sight)) return;
  if (!row.is_busy || item.has_waited) return read_room(item.row, verdict.sight);
  item.has_waited = true;
  wait_for(std::move(item));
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

bool QueryScan::use_cells(const RowCache::Row& row, const SightKey& sight) {
  cells_.clear();
  for (const ColumnId column : source_.lease.columns)
    if (cells_.emplace_back(row.cell(column, sight)) == nullptr) return false;
  results_.found(row.url, cells_);
  return true;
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

void QueryScan::read_heads() {
  storage::HeadSource* const heads = source_.ports.storage.head_source();
  const std::size_t most = heads != nullptr ? kScanPage : 1;
  std::multimap<std::string, Row> rows;
  for (auto at = queue_.begin(); at != queue_.end() && rows.size() < most; ++at) {
    if (at->row->has_head || at->row->is_busy) continue;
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
  Result<room::QueryRow> read = room::QueryRow::from(std::move(reply), source_.query);
  if (read.ok()) {
    results_.found(row.url, read->cell_pointers());
    for (std::size_t i = 0; read->is_shared && i < read->cells.size(); ++i)
      source_.lease.rows->put(row, source_.lease.columns[i], sight, std::move(read->cells[i]));
    return;
  }
  const Error& error = read.error();
  if (is_worth_a_retry(error)) return void(outcome_ = error);
  // No notice says that the hub has the memory again.
  if (may_pass(error)) list_.watch_clock();
  // Only a room that has let the caller in finds a value too large.
  if (!means_unlisted(error) && (row.rights || error.code() == Code::kTooLarge))
    results_.found_unreadable(row.url);
}

}  // namespace syncline::table

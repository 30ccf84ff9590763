#include "table/queries/query_page.hpp"

#include <utility>

#include "bus/address.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/query_row.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

QueryPage::QueryPage(bus::Message watch, Hooks hooks, QuerySource source)
    : ListRounds(source.ports, std::move(watch), std::move(hooks)),
      source_(std::move(source)),
      entry_request_(room::row_request(query(), request().only)),
      ranking_(query().order, query().has_count) {}

QueryPage::~QueryPage() { session_bytes()->rankings -= counted_bytes_; }

void QueryPage::start_round(std::set<std::string> touched, bool is_all) {
  ruled_out_.clear();
  ranking_.resize(limit(), spare_ = kSpareRanks);
  if (is_all) {
    entries_.clear();
    failed_.clear();
    return scan(std::nullopt);
  }
  std::vector<std::string> outside;
  for (const std::string& url : touched) {
    failed_.erase(url);
    if (entries_.erase(url) > 0) {
      due_.push_back(url);
    } else {
      ranking_.remove(url);
      outside.push_back(url);
    }
  }
  outside.empty() ? continue_round() : scan(std::move(outside));
}

// ---- scans ----

void QueryPage::scan(std::optional<std::vector<std::string>> urls) {
  if (!urls) ranking_.clear();
  QueryScan::Results& results = *this;
  scan_ = std::make_unique<QueryScan>(source_, *this, results, std::move(urls),
                                      !std::exchange(has_scanned_, true));
}

void QueryPage::found(const std::string& url, query::Cells cells) {
  if (!outcome_.ok() || !query().matches(cells) || ruled_out_.contains(url)) return;
  if (const auto failed = failed_.find(url); failed != failed_.end())
    return ranking_.add({.url = url, .has_failed = true}, failed->second);
  query().order.assign(scratch_, url, cells);
  ranking_.add(scratch_);
  count_bytes(url);
}

void QueryPage::found_unreadable(const std::string& url) {
  if (!ruled_out_.contains(url)) ranking_.add({.url = url, .has_failed = true}, false);
}

bool QueryPage::needs_more_after(const std::string& url) const {
  return outcome_.ok() && !(query().order.empty() && ranking_.is_full_before(url));
}

void QueryPage::scan_ended(const Result<void>& result) {
  scan_.reset();
  if (!result.ok()) outcome_ = result;
  continue_round();
}

void QueryPage::count_bytes(const std::string& url) {
  const std::size_t bytes = ranking_.bytes() + (scan_ ? scan_->bytes() : 0);
  if (!scan_) ranking_bytes_.shrink_to(bytes);
  if (const Result<void> taken = ranking_bytes_.grow_to(bytes, url); !taken.ok()) outcome_ = taken;
  std::size_t& all = session_bytes()->rankings;
  const std::size_t before = std::exchange(counted_bytes_, ranking_.bytes());
  all = all - before + counted_bytes_;
  if (counted_bytes_ <= before || all <= kRankingBytesPerSession) return;
  outcome_ = Error(Code::kTooFast, "too_many_lists",
                   "the queries of this connection need more than " +
                       std::to_string(kRankingBytesPerSession) +
                       " bytes to sort and count: close one, or sort by shorter values");
}

// ---- the window ----

void QueryPage::continue_round() {
  if (outcome_.ok() && open_ == 0 && due_.empty()) {
    ranking_.settle();
    if (ranking_.is_short()) {
      // Many entries may fail in turn, and each scan visits all objects.
      ranking_.resize(limit(), spare_);
      spare_ *= 2;
      return scan(std::nullopt);
    }
    follow_window();
    count_bytes(ranking_.window().empty() ? std::string() : ranking_.window().begin()->url);
  }
  for (; outcome_.ok() && !due_.empty() && open_ < kEntryReadsPerList; due_.pop_back())
    read_entry(due_.back());
  if (open_ > 0) return;
  if (!outcome_.ok()) return fail_round();
  retries_ = 0;
  note_answer();
  publish_window();
  if (query().is_once) return stop({});
  finish_round(query().follows_all_edits() ? kSlowRoundPause : kListRoundPause);
}

void QueryPage::follow_window() {
  for (const std::string& url : ranking_.take_moved()) {
    changed_.insert(url);
    if (!ranking_.shows(url))
      entries_.erase(url);
    else if (!entries_.contains(url))
      due_.push_back(url);
  }
}

void QueryPage::read_entry(const std::string& url) {
  ++open_;
  ask(url, bus::Inspect{.url = url, .op = room::kQueryRowOp, .arguments = entry_request_},
      [this, url](Result<bus::Body> reply) {
        --open_;
        entry_read(url, std::move(reply));
        continue_round();
      });
}

void QueryPage::entry_read(const std::string& url, Result<bus::Body> reply) {
  const Result<room::QueryRow> row = room::QueryRow::from(std::move(reply), query());
  if (!row.ok() && may_pass(row.error())) return void(outcome_ = row.error());
  if (!row.ok() && !means_unlisted(row.error())) return describe_unreadable(url, row.error());
  if (!row.ok() || !query().matches(row->cell_pointers())) return set_entry(url, nullptr, {});
  query::Rank rank{.url = url, .has_failed = row->about.find("error") != nullptr};
  if (!rank.has_failed) query().order.assign(rank, url, row->cell_pointers());
  set_entry(url, &rank, row->about);
}

void QueryPage::describe_unreadable(const std::string& url, const Error& error) {
  ++open_;
  ask(bus::Address(bus::kRooms), bus::List{.glob = url, .limit = 1},
      [this, url, error](Result<bus::Body> reply) {
        --open_;
        auto* const page = reply.ok() ? std::get_if<bus::Entries>(&*reply) : nullptr;
        if (page == nullptr) {
          outcome_ = reply.ok() ? error : reply.error();
        } else if (page->entries.empty() || page->entries.front().url != url) {
          set_entry(url, nullptr, {});
        } else {
          const query::Rank last{.url = url, .has_failed = true};
          room::set_entry_error(page->entries.front().about, error);
          set_entry(url, &last, page->entries.front().about, false);
        }
        continue_round();
      });
}

void QueryPage::set_entry(const std::string& url, const query::Rank* rank, const Value& about,
                          bool is_match) {
  changed_.insert(url);
  failed_.erase(url);
  if (rank == nullptr) {
    ruled_out_.insert(url);
    return ranking_.remove(url);
  }
  if (rank->has_failed) failed_.emplace(url, is_match);
  ranking_.replace(*rank, is_match);
  entries_[url] = keep(url, about);
}

void QueryPage::publish_window() {
  // REST passes the first answer on in its order.
  if (!is_answered())
    for (const query::Rank& rank : ranking_.window()) show(rank.url, entries_.at(rank.url));
  for (const std::string& url : std::exchange(changed_, {})) {
    const auto entry = entries_.find(url);
    show(url, entry != entries_.end() ? entry->second : nullptr);
  }
  publish(ranking_.has_more(), query().has_count ? Value(ranking_.total()) : Value());
}

void QueryPage::note_answer() const {
  if (!is_answered()) source_.ports.counters.queries.add(source_.ports.clock.now() - opened_at_);
}

void QueryPage::fail_round() {
  const Error error = std::exchange(outcome_, {}).error();
  // A load that lacks memory has already waited for idle objects to leave.
  if (!may_pass(error) || stored::is_no_memory(error) || ++retries_ > kQueryRetries) {
    note_answer();
    return stop(error);
  }
  due_.clear();
  touch({});
  finish_round(kListRetryPause);
}

}  // namespace syncline::table

#include "sync/watched_lists.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/tuning.hpp"
#include "sync/list_messages.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Result<void> check_list_limit(std::uint64_t limit) {
  if (limit > 0 && limit <= query::kLimitMax) return {};
  return Error(Code::kMalformed, "invalid limit " + std::to_string(limit) +
                                     ": a live list has 1 to " + std::to_string(query::kLimitMax) +
                                     " entries");
}

Result<bus::ListChanged> page_in(Result<Answer> answer, const bus::WatchList& request) {
  if (!answer.ok() && answer.error().reason() == "unknown_message")
    return unsupported_by_hub(request.options.is_null() ? "live lists" : "queries");
  return expect<bus::ListChanged>(std::move(answer));
}

}  // namespace

Error closed_list_error() { return {Code::kUnavailable, "closed", "the list was closed"}; }

ListResult WatchedList::result() const {
  std::vector<std::pair<query::Rank, const ListEntry*>> ranked;
  std::vector<const Value*> cells;
  for (const auto& [url, entry] : entries) {
    query::Rank& rank = ranked.emplace_back(query::Rank{.url = url}, &entry).first;
    rank.has_failed = entry.error.has_value();
    if (rank.has_failed) continue;
    cells.clear();
    for (const query::Attribute& attribute : query.attributes)
      cells.push_back(&attribute.in(entry.about, entry.value));
    query.order.assign(rank, url, cells);
  }
  if (is_ranked)
    std::ranges::sort(
        ranked, [this](const auto& a, const auto& b) { return query.order(a.first, b.first); });
  ListResult listed{.more = more, .total = total};
  listed.entries.reserve(ranked.size());
  for (const auto& [rank, entry] : ranked) listed.entries.push_back(*entry);
  return listed;
}

Result<std::shared_ptr<WatchedList>> WatchedLists::make_list(const WatchListOptions& options) {
  SYNCLINE_TRY(check_list_limit(options.limit));
  SYNCLINE_TRY_ASSIGN(parsed, query::Query::parse(query_options(options)));
  auto list = std::make_shared<WatchedList>();
  list->query = std::move(parsed);
  list->is_ranked = is_query(options);
  return list;
}

void WatchedLists::add(std::uint64_t number, Open open, const std::shared_ptr<WatchedList>& list) {
  open.list = list;
  open_.emplace(number, std::move(open));
  list->watching = Handle(scope_.bind([this, number] {
    open_.erase(number);
    link_.send(bus::UnwatchList{number});
  }));
  list->set_limit = std::bind_front(&WatchedLists::set_limit, this, number);
}

void WatchedLists::ask_first_page(const std::string& glob, const WatchListOptions& options,
                                  const char* flag, Opened done) {
  const Result<std::shared_ptr<WatchedList>> list = make_list(options);
  if (!list.ok()) return executor_.post([done = std::move(done), list] { done(list); });
  const bus::WatchList request = watch_request(++last_list_, glob, options, flag);
  link_.request(request, Repeat::kYes,
                [this, request, open = std::pair(glob, options), list = *list,
                 is_live = flag == nullptr, done = std::move(done)](Result<Answer> answer) {
                  const Result<bus::ListChanged> page = page_in(std::move(answer), request);
                  if (!page.ok()) {
                    // After a timeout, the host may still open it.
                    if (!scope_.is_closed()) link_.send(bus::UnwatchList{request.list});
                    return done(page.error());
                  }
                  if (is_live) add(request.list, {open.first, open.second}, list);
                  apply(*page, *list);
                  done(list);
                });
}

void WatchedLists::open(const std::string& glob, const WatchListOptions& options, Opened done) {
  ask_first_page(glob, options, nullptr, std::move(done));
}

void WatchedLists::read(const std::string& glob, const WatchListOptions& options,
                        std::function<void(Result<ListResult>)> done) {
  ask_first_page(glob, options, "once",
                 [done = std::move(done)](const Result<std::shared_ptr<WatchedList>>& list) {
                   if (!list.ok()) return done(list.error());
                   (*list)->is_ranked = true;
                   done((*list)->result());
                 });
}

Result<std::shared_ptr<WatchedList>> WatchedLists::follow(const std::string& glob,
                                                          const WatchListOptions& options) {
  SYNCLINE_TRY_ASSIGN(list, make_list(options));
  const std::uint64_t number = ++last_list_;
  add(number, {glob, options}, list);
  if (is_up_) {
    reopen(number);
  } else if (down_) {
    open_.at(number).retry = executor_.after({}, [this, number] { fail(number, Error(*down_)); });
  }
  return list;
}

void WatchedLists::set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done) {
  if (const Result<void> valid = check_list_limit(limit); !valid.ok())
    return executor_.post([done, valid] { done(valid); });
  Open& open = open_.at(number);
  const std::uint64_t before = std::exchange(open.options.limit, limit);
  const bus::WatchList request = watch_request(number, open.glob, open.options, bus::kResizeOption);
  ask_page(request, Repeat::kYes, [this, number, before, done](const Result<void>& resized) {
    const auto still = open_.find(number);
    if (resized.ok() || still == open_.end()) return done(resized);
    // A new connection has opened the list again, behind this request.
    if (resized.error().reason() == "cancelled")
      return set_limit(number, still->second.options.limit, done);
    if (resized.error().reason() != "unknown_message") return done(resized);
    // A host without queries opens a plain list again.
    Open& plain = still->second;
    if (!is_query(plain.options))
      return ask_page(watch_request(number, plain.glob, plain.options), Repeat::kYes, done);
    plain.options.limit = before;
    done(resized);
  });
}

void WatchedLists::ask_page(const bus::WatchList& request, Repeat repeat, Resized done) {
  link_.request(request, repeat, [this, request, done = std::move(done)](Result<Answer> answer) {
    const Result<bus::ListChanged> page = page_in(std::move(answer), request);
    const std::shared_ptr<WatchedList> list = find(request.list);
    if (!list && !scope_.is_closed()) link_.send(bus::UnwatchList{request.list});
    if (!list) return done(closed_list_error());
    if (!page.ok()) return done(page.error());
    apply(*page, *list);
    done({});
  });
}

std::shared_ptr<WatchedList> WatchedLists::find(std::uint64_t number) const {
  const auto open = open_.find(number);
  return open == open_.end() ? nullptr : open->second.list.lock();
}

void WatchedLists::on_up() {
  is_up_ = true;
  for (const auto& [number, open] : open_) reopen(number);
}

void WatchedLists::on_down(const Error& why) {
  is_up_ = false;
  down_ = why;
  std::vector<std::uint64_t> numbers;
  numbers.reserve(open_.size());
  for (const auto& [number, open] : open_) numbers.push_back(number);
  for (const std::uint64_t number : numbers) fail(number, why);
}

void WatchedLists::close(const Error& why) {
  scope_.close();
  for (const auto& [number, open] : std::exchange(open_, {}))
    if (const auto list = open.list.lock()) {
      list->error = why;
      list->watching.reset();
    }
}

void WatchedLists::reopen(std::uint64_t number) {
  Open& open = open_.at(number);
  open.retry.reset();
  ask_page(watch_request(number, open.glob, open.options), Repeat::kNo,
           [this, number](const Result<void>& opened) {
             if (!opened.ok()) fail(number, opened.error());
           });
}

bool WatchedLists::receive(const bus::Body& body) {
  if (const auto* const ended = std::get_if<bus::ListEnded>(&body)) {
    fail(ended->list, {ended->code, ended->reason, ended->message});
    return true;
  }
  const auto* const change = std::get_if<bus::ListChanged>(&body);
  if (change == nullptr || change->request != 0) return false;
  if (const auto list = find(change->list)) apply(*change, *list);
  return true;
}

void WatchedLists::apply(const bus::ListChanged& change, WatchedList& list) {
  if (is_whole(change)) {
    list.entries.clear();
    list.error.reset();
  }
  // A change builds on an answer that this list has not got.
  if (list.error) return;
  for (const std::string& url : change.removed) list.entries.erase(url);
  for (const bus::Entry& entry : change.entries) list.entries[entry.url] = entry_from(entry);
  list.more = change.more;
  list.total = total_in(change);
  if (list.on_change) list.on_change();
}

void WatchedLists::fail(std::uint64_t number, const Error& why) {
  const std::shared_ptr<WatchedList> list = find(number);
  if (!list) return;
  open_.at(number).retry =
      is_up_ ? executor_.after(tuning::kListRetryPause, [this, number] { reopen(number); })
             : Handle();
  const bool is_news = !list->error || list->error->reason() != why.reason();
  list->error = why;
  if (is_news && list->on_change) list->on_change();
}

}  // namespace syncline::sync

#include "sync/lists/watched_lists.hpp"

#include <utility>
#include <vector>

#include "query/tuning.hpp"
#include "sync/lists/list_messages.hpp"
#include "sync/offline/local_work.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Result<void> check_list_limit(std::uint64_t limit) {
  if (limit > 0 && limit <= query::kLimitMax) return {};
  return Error(Code::kMalformed, "invalid limit " + std::to_string(limit) +
                                     ": a live list has 1 to " + std::to_string(query::kLimitMax) +
                                     " entries");
}

/// Keeps what an ending list shows.
void detach(WatchedList& list) {
  if (list.local != nullptr) list.shown();
  list.local = nullptr;
  list.is_confirmed = false;
}

}  // namespace

// ---- opening and closing ----

Result<std::shared_ptr<WatchedList>> WatchedLists::make_list(const WatchListOptions& options) {
  SYNCLINE_TRY(check_list_limit(options.limit));
  SYNCLINE_TRY_ASSIGN(parsed, query::Query::parse(query_options(options)));
  auto list = std::make_shared<WatchedList>();
  list->query = std::move(parsed);
  list->is_ranked = is_query(options);
  list->limit = options.limit;
  return list;
}

Result<std::shared_ptr<WatchedList>> WatchedLists::add(const std::string& glob,
                                                       WatchListOptions options) {
  const WatchListOptions given = options;
  options.limit = limit_of(given);
  SYNCLINE_TRY_ASSIGN(list, make_list(options));
  const LocalPorts& ports = work_.ports();
  if (options.keep && (!ports.options.has_data_file() || !options.search.empty()))
    return Error(Code::kMalformed, "keep needs a hub and a data file, and no search");
  const std::uint64_t number = ++last_list_;
  Open open{glob, options, list};
  if (!ports.options.has_own_host) {
    SYNCLINE_TRY_ASSIGN(selector, ListSelector::parse(glob, options));
    open.local = std::make_unique<LocalList>(work_, glob, given, std::move(selector), list->page,
                                             [this, number] { show(number); });
    list->local = open.local.get();
  }
  open_.emplace(number, std::move(open));
  list->watching = Handle(scope_.bind([this, number] { unwatch(number); }));
  list->set_limit = std::bind_front(&WatchedLists::set_limit, this, number);
  list->forget = [this, alive = scope_.watch(), glob, given](const Resized& done) {
    alive.expired() ? done(closed_list_error()) : forget(glob, given, done);
  };
  return list;
}

void WatchedLists::unwatch(std::uint64_t number) {
  if (const auto list = find(number)) detach(*list);
  open_.erase(number);
  work_.ports().context.send(bus::UnwatchList{number});
}

void WatchedLists::open(const std::string& glob, const WatchListOptions& options, Opened done) {
  const Result<std::shared_ptr<WatchedList>> list = add(glob, options);
  if (!list.ok()) return executor_.post([done = std::move(done), list] { done(list); });
  open_.at(last_list_).first = [list, done = std::move(done)](const Result<void>& opened) {
    opened.ok() ? done(list) : done(opened.error());
  };
  load(last_list_);
}

Result<std::shared_ptr<WatchedList>> WatchedLists::follow(const std::string& glob,
                                                          const WatchListOptions& options) {
  SYNCLINE_TRY_ASSIGN(list, add(glob, options));
  load(last_list_);
  return list;
}

void WatchedLists::read(const std::string& glob, const WatchListOptions& options,
                        std::function<void(Result<ListResult>)> done) {
  Result<std::shared_ptr<WatchedList>> list = make_list(options);
  if (options.keep) list = Error(Code::kMalformed, "keep needs a list that is watched");
  if (!list.ok()) return executor_.post([done = std::move(done), list] { done(list.error()); });
  const auto number = ++last_list_;
  work_.ports().session.request_for_caller(
      watch_request(number, glob, options, {{"once", true}}), Repeat::kYes,
      [this, number, list = *list, done = std::move(done)](Result<Answer> answer) {
        const Result<bus::ListChanged> page = expect<bus::ListChanged>(std::move(answer));
        if (!page.ok()) {
          // After a timeout, the host may still open it.
          if (!scope_.is_closed()) work_.ports().context.send(bus::UnwatchList{number});
          return done(page.error());
        }
        list->page->apply(*page, {});
        list->is_ranked = true;
        done(list->result());
      });
}

void WatchedLists::forget(const std::string& glob, const WatchListOptions& options, Finished done) {
  work_.forget_list(StoredLists::key_of(glob, options), std::move(done));
}

void WatchedLists::close(const Error& why) {
  scope_.close();
  for (const auto& [number, open] : std::exchange(open_, {})) {
    if (const auto list = open.list.lock()) {
      detach(*list);
      list->error = why;
      list->watching.reset();
    }
    if (open.first) open.first(why);
  }
}

WatchedLists::Open* WatchedLists::find_open(std::uint64_t number) {
  const auto found = open_.find(number);
  return found == open_.end() ? nullptr : &found->second;
}

std::shared_ptr<WatchedList> WatchedLists::find(std::uint64_t number) {
  const Open* const open = find_open(number);
  return open == nullptr ? nullptr : open->list.lock();
}

// ---- the first page ----

void WatchedLists::load(std::uint64_t number) {
  LocalList* const local = open_.at(number).local.get();
  if (local == nullptr) return start(number);
  local->load([this, number, local] {
    if (local->has_page() || !local->can_stand_in()) return start(number);
    work_.ports().session.after_attempt(scope_.bind([this, number] {
      if (find_open(number) != nullptr) start(number);
    }));
  });
}

void WatchedLists::start(std::uint64_t number) {
  Open& open = open_.at(number);
  const bool can_stand_in = open.local && open.local->can_stand_in();
  const bool stands_in = can_stand_in && (open.local->has_page() || !is_up_);
  if (open.first && !stands_in) return start_without_page(number);
  open.is_started = true;
  if (is_up_) reopen(number);
  if (stands_in) {
    if (!is_up_) find(number)->error = down_;
    open.local->stand_in();
  } else if (!is_up_ && down_) {
    open.retry = executor_.after({}, [this, number] { fail(number, Error(*down_)); });
  }
}

void WatchedLists::start_without_page(std::uint64_t number) {
  const LocalList* const local = open_.at(number).local.get();
  const bool can_stand_in = local != nullptr && local->can_stand_in();
  ask_page(number, can_stand_in ? Repeat::kNo : Repeat::kYes, false,
           [this, number, can_stand_in](const Result<void>& asked) {
             Open* const open = asked.ok() ? nullptr : find_open(number);
             if (open == nullptr) return;
             // The list ends with its caller's callback.
             can_stand_in && !is_up_ ? start(number) : std::exchange(open->first, nullptr)(asked);
           });
}

// ---- following the host ----

void WatchedLists::ask_page(std::uint64_t number, Repeat repeat, bool resizes, Resized done) {
  const Open& open = open_.at(number);
  const auto had =
      std::make_shared<const HubPage::Rows>(resizes ? HubPage::Rows() : find(number)->page->rows);
  Value further = Value::object({{bus::kHaveOption, HubPage::sums_of(*had).bytes}});
  if (resizes) further.set(bus::kResizeOption, true);
  const auto answered = [this, number, had, done = std::move(done)](Result<Answer> answer) {
    const Result<bus::ListChanged> page = expect<bus::ListChanged>(std::move(answer));
    const bool is_open = find_open(number) != nullptr;
    if (!is_open && !scope_.is_closed()) work_.ports().context.send(bus::UnwatchList{number});
    if (!is_open) return done(closed_list_error());
    if (!page.ok()) return done(page.error());
    apply(number, *page, *had);
    done({});
  };
  work_.ports().session.request_for_caller(watch_request(number, open.glob, open.options, further),
                                           repeat, answered);
}

void WatchedLists::set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done) {
  if (const Result<void> valid = check_list_limit(limit); !valid.ok())
    return executor_.post([done, valid] { done(valid); });
  open_.at(number).options.limit = limit;
  if (const auto list = find(number); list->local != nullptr && !list->is_confirmed)
    executor_.post(scope_.bind([this, number] { show(number); }));
  ask_page(number, Repeat::kYes, true, [this, number, done](const Result<void>& resized) {
    Open* const still = resized.ok() ? nullptr : find_open(number);
    if (still == nullptr) return done(resized);
    // A new connection has opened the list again, behind this request.
    if (resized.error().reason() == "cancelled")
      return set_limit(number, still->options.limit, done);
    done(resized);
  });
}

void WatchedLists::on_up() {
  is_up_ = true;
  for (const auto& [number, open] : open_)
    if (open.is_started) reopen(number);
}

void WatchedLists::on_down(const Error& why) {
  is_up_ = false;
  down_ = why;
  std::vector<std::uint64_t> numbers;
  for (const auto& [number, open] : open_)
    if (open.is_started) numbers.push_back(number);
  for (const std::uint64_t number : numbers) fail(number, why);
}

void WatchedLists::reopen(std::uint64_t number) {
  open_.at(number).retry.reset();
  ask_page(number, Repeat::kNo, false, [this, number](const Result<void>& opened) {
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
  apply(change->list, *change);
  return true;
}

void WatchedLists::apply(std::uint64_t number, const bus::ListChanged& change,
                         const HubPage::Rows& had) {
  const std::shared_ptr<WatchedList> list = find(number);
  // A change builds on an answer that this list has not got.
  if (!list || (!list->is_confirmed && !is_whole(change))) return;
  const std::vector<std::string> urls = list->page->apply(change, had);
  list->is_confirmed = true;
  list->error.reset();
  Open& open = open_.at(number);
  open.is_started = true;
  if (open.local) open.local->on_applied(urls);
  show(number);
}

void WatchedLists::fail(std::uint64_t number, const Error& why) {
  const std::shared_ptr<WatchedList> list = find(number);
  if (!list) return;
  Open& open = open_.at(number);
  open.retry = is_up_ ? executor_.after(tuning::kListRetryPause, [this, number] { reopen(number); })
                      : Handle();
  const bool is_news = !list->error || list->error->reason() != why.reason();
  list->error = why;
  const bool was_confirmed = std::exchange(list->is_confirmed, false);
  if (open.local) open.local->on_failed();
  if (open.local && (was_confirmed || (is_news && !is_up_))) open.local->stand_in();
  if (is_news) show(number);
}

void WatchedLists::show(std::uint64_t number) {
  const std::shared_ptr<WatchedList> list = find(number);
  if (!list) return;
  Open& open = open_.at(number);
  list->limit = open.options.limit;
  list->cached.reset();
  // It calls this again when it has read the copies, so that no entry jumps back meanwhile.
  if (!open.is_started || (open.local && open.local->is_reading())) return;
  if (open.first) return std::exchange(open.first, nullptr)({});
  if (list->on_change) list->on_change();
}

}  // namespace syncline::sync

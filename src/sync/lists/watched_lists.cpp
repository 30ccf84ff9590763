#include "sync/lists/watched_lists.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace syncline::sync {
namespace {

/// Returns the entries of a page that was read once, as the program gets them.
std::vector<ListEntry> sorted_entries(std::vector<HubEntry> entries, const query::Query& query) {
  std::vector<std::pair<query::Rank, ListEntry*>> ranked;
  std::vector<const Value*> cells(query.attributes.size());
  for (ListEntry& entry : entries) {
    query::Rank rank{.url = entry.url, .has_failed = entry.error.has_value()};
    for (std::size_t at = 0; at < cells.size(); ++at)
      cells[at] = &query.attributes[at].in(entry.about, entry.value);
    if (!rank.has_failed) query.order.assign(rank, entry.url, cells);
    ranked.emplace_back(std::move(rank), &entry);
    if (!query.has_versions)
      std::erase_if(entry.about.members(),
                    [](const Value::Member& member) { return member.first == "changed_ms"; });
  }
  std::ranges::sort(ranked,
                    [&](const auto& a, const auto& b) { return query.order(a.first, b.first); });
  std::vector<ListEntry> sorted;
  sorted.reserve(ranked.size());
  for (const auto& [rank, entry] : ranked) sorted.push_back(std::move(*entry));
  return sorted;
}

}  // namespace

WatchedLists::WatchedLists(Executor& executor, LocalWork& work)
    : executor_(executor),
      work_(work),
      ports_(work.ports()),
      rows_(work.rows()),
      fetcher_(ports_, rows_, work.copy_rows()),
      sources_(ports_, rows_, fetcher_) {
  rows_.set_hooks({.on_change = [this] { update_soon(); },
                   .on_overdue = [this](const Row& row) { sources_.on_overdue(row); }});
}

// ---- opening and closing ----

Result<ListSelector> WatchedLists::parse(const std::string& glob,
                                         const WatchListOptions& options) const {
  return ListSelector::parse(glob, options, ports_.context.identity());
}

Result<std::shared_ptr<WatchedList>> WatchedLists::add(const std::string& glob,
                                                       const WatchListOptions& options) {
  SYNCLINE_TRY_ASSIGN(selector, parse(glob, options));
  if (options.keep && (!ports_.options.has_data_file() || !options.search.empty()))
    return Error(Code::kMalformed, "keep needs a hub and a data file, and no search");
  const std::uint64_t number = ++last_list_;
  auto list = std::make_shared<WatchedList>();
  open_.try_emplace(number, std::move(selector), rows_, list);
  list->watching = Handle(scope_.bind([this, number] { unwatch(number); }));
  list->set_limit = std::bind_front(&WatchedLists::set_limit, this, number);
  list->forget = [this, alive = scope_.watch(), glob, options](const Resized& done) {
    alive.expired() ? done(closed_list_error()) : forget(glob, options, done);
  };
  // In a turn of its own, since the caller may be in a transaction.
  ports_.copies.when_ready(scope_.bind([this, number](const Result<void>&) { prepare(number); }));
  return list;
}

void WatchedLists::open(const std::string& glob, const WatchListOptions& options, Opened done) {
  const Result<std::shared_ptr<WatchedList>> list = add(glob, options);
  if (!list.ok()) return ports_.session.fail_later(done, list.error());
  open_.at(last_list_).first = [list, done = std::move(done)](const Result<void>& opened) {
    opened.ok() ? done(list) : done(opened.error());
  };
}

Result<std::shared_ptr<WatchedList>> WatchedLists::follow(const std::string& glob,
                                                          const WatchListOptions& options) {
  return add(glob, options);
}

WatchedLists::Open* WatchedLists::find(std::uint64_t number) {
  const auto found = open_.find(number);
  return found == open_.end() ? nullptr : &found->second;
}

void WatchedLists::prepare(std::uint64_t number) {
  const Open* const added = find(number);
  if (added == nullptr) return;
  work_.copy_rows().prepare(added->view.selector(), [this, number] {
    Open* const open = find(number);
    if (open == nullptr) return;
    const bool has_data_file = ports_.options.has_data_file();
    sources_.assign(open->view, open->first && !has_data_file ? Repeat::kYes : Repeat::kNo);
    if (has_data_file) probe_later(*open);
    update_soon();
  });
}

void WatchedLists::probe_later(Open& open) {
  open.probe = executor_.after(tuning::kListProbe, [this, &open] {
    if (ports_.context.up()) ports_.session.link().probe();
    probe_later(open);
  });
}

bool WatchedLists::can_start(const Open& open) {
  const ListView& view = open.view;
  const HubList& list = view.source()->list;
  if (!view.is_asked() || view.source()->keeper.is_confirmed()) return true;
  if (rows_.heads().contains(list.id()) && !list.is_following()) return true;
  if (list.error() && (!open.first || (ports_.options.has_data_file() && !ports_.context.up())))
    return true;
  return sources_.is_covered(view.selector());
}

void WatchedLists::set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done) {
  if (const Result<void> valid = check_list_limit(limit); !valid.ok())
    return executor_.post([done, valid] { done(valid); });
  open_.at(number).view.set_limit(limit);
  const Finished finish = work_.until_closed(done);
  const auto caught_up = [this, number, finish] {
    const Open* const open = find(number);
    if (open != nullptr && open->view.source()->keeper.is_catching_up()) return false;
    finish(open != nullptr ? Result<void>() : closed_list_error());
    return true;
  };
  wait([this, number, finish, caught_up] {
    const Open* const open = find(number);
    if (open == nullptr || !open->view.is_asked() || open->view.source()->list.has_all())
      return finish(open != nullptr ? Result<void>() : closed_list_error()), true;
    ListSource& source = *open->view.source();
    const bool is_covered =
        !source.list.is_following() && sources_.is_covered(open->view.selector());
    std::uint64_t most = 0;
    for (const ListView* const owner : source.owners) most = std::max(most, owner->limit());
    // A view may have turned to a kept list meanwhile, which closes its own.
    source.list.resize(most, scope_.bind([=, this](const Result<void>& resized) {
      resized.ok() || resized.error().reason() == "closed" ? wait(caught_up) : finish(resized);
    }));
    if (is_covered) finish({});
    return true;
  });
}

void WatchedLists::unwatch(std::uint64_t number) {
  const auto closed = open_.extract(number);
  if (const auto list = closed.mapped().list.lock()) list->is_confirmed = list->is_complete = false;
  sources_.release(closed.mapped().view);
  if (!waits_.empty()) update_soon();
}

void WatchedLists::forget(const std::string& glob, const WatchListOptions& options, Finished done) {
  const Finished finish = work_.until_closed(std::move(done));
  const auto start = [this, finish, selector = parse(glob, options)] {
    if (!selector.ok()) return finish(selector.error());
    sources_.delete_stored(selector->key);
    wait([this, finish] {
      if (fetcher_.is_evicting()) return false;
      ports_.copies.save(finish);
      return true;
    });
  };
  ports_.copies.when_ready(on_success(start, finish));
}

void WatchedLists::close(const Error& why) {
  scope_.close();
  fetcher_.close();
  sources_.close();
  waits_.clear();
  for (auto& [number, open] : std::exchange(open_, {})) {
    if (const auto list = open.list.lock()) {
      list->is_confirmed = list->is_complete = false;
      list->error = why;
      list->watching.reset();
    }
    if (open.first) open.first(why);
  }
}

// ---- updating ----

void WatchedLists::wait(Wait until) {
  waits_.push_back(std::move(until));
  update_soon();
}

void WatchedLists::update_soon() {
  if (!std::exchange(is_update_posted_, true)) executor_.post(scope_.bind([this] { update(); }));
}

void WatchedLists::update() {
  work_.copy_rows().update();
  std::set<std::string> urls;
  // A source that closes may drop rows, which the views must hear of in this turn.
  for (std::set<std::string> changed = rows_.take_changed();;) {
    sources_.update(changed);
    for (auto& [number, open] : open_)
      if (open.view.source()) sources_.assign(open.view, Repeat::kNo);
    urls.merge(changed);
    if ((changed = rows_.take_changed()).empty()) break;
  }
  is_update_posted_ = false;

  std::vector<std::function<void()>> events;
  for (auto& [number, open] : open_) {
    ListView& view = open.view;
    if (!view.source()) continue;
    const std::optional<Error>& error = view.source()->list.error();
    if (!view.is_started() && !can_start(open)) {
      if (error && open.first)
        events.emplace_back(std::bind_front(std::exchange(open.first, nullptr), *error));
      continue;
    }
    open.probe.reset();
    const bool is_confirmed = view.source()->keeper.is_confirmed();
    if (!view.update(urls, !is_confirmed && sources_.is_covered(view.selector()))) continue;
    if (open.first)
      events.emplace_back(std::bind_front(std::exchange(open.first, nullptr), Result<void>()));
    else
      events.emplace_back([weak = open.list] {
        if (const auto list = weak.lock(); list && list->watching && list->on_change)
          list->on_change();
      });
  }
  sources_.check();

  // A callback may close any list, or end the syncer.
  const std::weak_ptr<const void> alive = scope_.watch();
  for (const auto& event : events)
    if (!alive.expired()) event();
  if (alive.expired()) return;
  for (Wait& until : std::exchange(waits_, {}))
    if (!alive.expired() && !until()) waits_.push_back(std::move(until));
}

// ---- reading once ----

void WatchedLists::read(const std::string& glob, const WatchListOptions& options,
                        Done<ListResult> done) {
  Result<ListSelector> selector = parse(glob, options);
  if (options.keep) selector = Error(Code::kMalformed, "keep needs a list that is watched");
  if (!selector.ok()) return ports_.session.fail_later(done, selector.error());
  if (ports_.context.up() || rows_.heads().empty())
    return read_at_hub(*std::move(selector), std::move(done));
  const auto opened = [this, selector, done](const Result<std::shared_ptr<WatchedList>>& list) {
    if (list.ok() && (*list)->is_complete) return done((*list)->result);
    scope_.is_closed() ? done(list.error()) : read_at_hub(*selector, done);
  };
  ports_.session.after_attempt([=, this] {
    if (scope_.is_closed()) return done(closed_list_error());
    ports_.context.up() ? read_at_hub(*selector, done) : open(glob, options, opened);
  });
}

void WatchedLists::read_at_hub(ListSelector selector, Done<ListResult> done) {
  const std::uint64_t number = sources_.next_number();
  bus::WatchList request{.list = number,
                         .glob = selector.scope.glob,
                         .after = selector.scope.after,
                         .limit = selector.limit,
                         .only = selector.only,
                         .options = selector.options};
  request.options.set("once", true);
  const auto answered = [this, number, selector = std::move(selector),
                         done = std::move(done)](Result<Answer> answer) {
    const Result<bus::ListChanged> page = expect<bus::ListChanged>(std::move(answer));
    if (!page.ok()) {
      // After a timeout, the host may still open it.
      if (!scope_.is_closed()) ports_.context.send(bus::UnwatchList{number});
      return done(page.error());
    }
    std::vector<HubEntry> entries;
    std::vector<HubEntry> known;
    for (const bus::Entry& listed : page->entries) {
      entries.push_back(entry_from(listed));
      if (rows_.find(listed.url) != nullptr || ports_.copies.has_copy(listed.url))
        known.push_back(entries.back());
    }
    const auto result = std::make_shared<ListResult>(ListResult{
        sorted_entries(std::move(entries), selector.query), page->more, total_in(*page)});
    catch_up_with(known, selector.paths, [result, done](const Result<void>& caught_up) {
      caught_up.ok() ? done(std::move(*result)) : done(caught_up.error());
    });
  };
  ports_.session.request_for_caller(std::move(request), Repeat::kYes, answered);
}

void WatchedLists::catch_up_with(const std::vector<HubEntry>& entries, const Paths& paths,
                                 Finished done) {
  if (entries.empty()) return done({});
  const Finished finish = work_.until_closed(std::move(done));
  const auto merge = [this, entries, paths, finish] {
    const auto left = std::make_shared<std::size_t>(1);
    const Finished fetched = [left, finish](const Result<void>& result) {
      const Result<void> caught_up = unless_final(result);
      if (!caught_up.ok() || --*left == 0) finish(caught_up);
    };
    for (const HubEntry& entry : entries) {
      const Row* const known = rows_.find(entry.url);
      // The entry may be from before a deletion that the device has just seen.
      if (known == nullptr ||
          (known->hidden != Row::Hidden::kNo && rows_.ahead().contains(entry.url)))
        continue;
      const bool was_shown = known->copy && known->hidden == Row::Hidden::kNo;
      Row& row = rows_.merge(entry, paths);
      const bool must_fetch = !row.wanted.empty();
      was_shown && !must_fetch ? rows_.notify(entry.url) : rows_.commit(row);
      if (!must_fetch) continue;
      ++*left;
      fetcher_.fetch(entry.url, Fetcher::Wanted::kUpdates, fetched);
    }
    fetched({});
  };
  std::vector<std::string> urls;
  for (const HubEntry& entry : entries) urls.push_back(entry.url);
  work_.copy_rows().prepare(std::move(urls), merge);
}

}  // namespace syncline::sync

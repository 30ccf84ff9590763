#include "sync/watched_lists.hpp"

#include <utility>
#include <vector>

#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

ListEntry entry_from(const bus::Entry& listed) {
  ListEntry entry{.url = listed.url, .about = Value::object(), .value = Value::object()};
  if (!listed.about.is_object()) return entry;
  for (const auto& [name, member] : listed.about.members()) {
    if (name == "value")
      entry.value = member;
    else if (name != "error")
      entry.about.set(name, member);
  }
  try {
    if (const Value* const error = listed.about.find("error"))
      entry.error.emplace(code_from((*error)["code"].as<int>()), (*error)["reason"].string(),
                          (*error)["message"].string());
  } catch (const Error& invalid) {
    entry.error = invalid;
  }
  return entry;
}

}  // namespace

void WatchedLists::open(const std::string& glob, const WatchListOptions& options, Opened done) {
  const bus::WatchList request{.list = ++last_list_,
                               .glob = glob,
                               .after = options.after,
                               .limit = options.limit,
                               .only = options.only};
  link_.request(request, Repeat::kYes,
                [this, request, done = std::move(done)](Result<Answer> answer) {
                  const Result<bus::ListChanged> page = expect<bus::ListChanged>(std::move(answer));
                  if (!page.ok()) {
                    // After a timeout, the host may still open it.
                    if (!scope_.is_closed()) link_.send(bus::UnwatchList{request.list});
                    if (page.error().reason() != "unknown_message") return done(page.error());
                    return done(Error(Code::kMalformed, "unknown_message",
                                      "the hub does not support live lists: upgrade it"));
                  }
                  const auto list = std::make_shared<WatchedList>();
                  list->watching = Handle(scope_.bind([this, number = request.list] {
                    open_.erase(number);
                    link_.send(bus::UnwatchList{number});
                  }));
                  open_.emplace(request.list, Open{request, list});
                  apply(*page);
                  done(list);
                });
}

void WatchedLists::on_up() {
  is_up_ = true;
  for (const auto& [number, open] : open_) reopen(number);
}

void WatchedLists::on_down(const Error& why) {
  is_up_ = false;
  std::vector<std::uint64_t> numbers;
  numbers.reserve(open_.size());
  for (const auto& [number, open] : open_) numbers.push_back(number);
  for (const std::uint64_t number : numbers) fail(number, why);
}

void WatchedLists::close(const Error& why) {
  scope_.close();
  for (const auto& [number, open] : std::exchange(open_, {}))
    if (const auto list = open.list.lock()) list->error = why;
}

void WatchedLists::reopen(std::uint64_t number) {
  Open& open = open_.at(number);
  open.retry.reset();
  link_.request(open.request, Repeat::kNo, scope_.bind([this, number](Result<Answer> answer) {
    const Result<bus::ListChanged> page = expect<bus::ListChanged>(std::move(answer));
    if (!open_.contains(number)) return link_.send(bus::UnwatchList{number});
    page.ok() ? apply(*page) : fail(number, page.error());
  }));
}

bool WatchedLists::receive(const bus::Body& body) {
  if (const auto* const ended = std::get_if<bus::ListEnded>(&body)) {
    fail(ended->list, {ended->code, ended->reason, ended->message});
    return true;
  }
  const auto* const change = std::get_if<bus::ListChanged>(&body);
  if (change == nullptr || change->request != 0) return false;
  apply(*change);
  return true;
}

void WatchedLists::apply(const bus::ListChanged& change) {
  const auto open = open_.find(change.list);
  const auto list = open == open_.end() ? nullptr : open->second.list.lock();
  if (!list) return;
  if (change.request != 0) {
    list->entries.clear();
    list->error.reset();
  }
  // A change builds on an answer that this list has not got.
  if (list->error) return;
  for (const std::string& url : change.removed) list->entries.erase(url);
  for (const bus::Entry& entry : change.entries) list->entries[entry.url] = entry_from(entry);
  list->more = change.more;
  if (list->on_change) list->on_change();
}

void WatchedLists::fail(std::uint64_t number, const Error& why) {
  const auto open = open_.find(number);
  const auto list = open == open_.end() ? nullptr : open->second.list.lock();
  if (!list) return;
  open->second.retry.reset();
  if (is_up_)
    open->second.retry =
        executor_.after(tuning::kListRetryPause, [this, number] { reopen(number); });
  const bool is_news = !list->error || list->error->reason() != why.reason();
  list->error = why;
  if (is_news && list->on_change) list->on_change();
}

}  // namespace syncline::sync

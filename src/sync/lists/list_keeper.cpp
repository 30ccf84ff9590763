#include "sync/lists/list_keeper.hpp"

#include <utility>

namespace syncline::sync {
namespace {

/// Such a copy is in memory, and the data file lacks it.
bool is_unsaved(const Error& failure) { return failure.reason() == "storage"; }

}  // namespace

bool ListKeeper::is_due(const std::string& url) const {
  return behind_.contains(url) || missing_.contains(url) || fetching_.contains(url) ||
         failures_.contains(url);
}

const Error* ListKeeper::failure_of(const std::string& url) const {
  const auto found = failures_.find(url);
  return found == failures_.end() ? nullptr : &found->second;
}

void ListKeeper::update(const std::set<std::string>& urls) {
  for (const std::string& url : urls) classify(url);
  is_confirmed_ = list_.is_following() && (is_confirmed_ || behind_.empty());
  fetch_next();
}

void ListKeeper::classify(const std::string& url) {
  const Row* const row = rows_.find(url);
  const bool is_listed = row != nullptr && list_.has(*row) && row->hidden != Row::Hidden::kGone &&
                         !rows_.is_leaving(url);
  const bool is_behind = is_listed && fetcher_.is_behind(*row);
  const bool is_missing = is_listed && list_.selector().keeps && !row->has_whole_copy();
  const Error* const failure = failure_of(url);
  if (failure != nullptr && !is_behind && !is_missing && !(is_listed && is_unsaved(*failure)))
    failures_.erase(url);
  // The hub cannot read an object whose entry has no stamp.
  if (const Error* const error = is_missing && row->stamp.empty() ? list_.error_of(url) : nullptr)
    failures_.insert_or_assign(url, *error);
  const bool may_fetch = !failures_.contains(url);
  is_behind&& may_fetch ? void(behind_.insert(url)) : void(behind_.erase(url));
  is_missing&& may_fetch ? void(missing_.insert(url)) : void(missing_.erase(url));
}

void ListKeeper::fetch_next() {
  using enum Fetcher::Wanted;
  for (const std::set<std::string>* const due : {&behind_, &missing_})
    for (const std::string& url : *due) {
      if (!list_.is_following() || fetching_.size() >= tuning::kCopiesAtOnce) return;
      if (!fetching_.insert(url).second) continue;
      fetcher_.fetch(url, list_.selector().keeps ? kWholeCopy : kUpdates,
                     scope_.bind(std::bind_front(&ListKeeper::fetched, this, url, state_of(url))));
    }
}

std::string ListKeeper::state_of(const std::string& url) const {
  const Row* const row = rows_.find(url);
  return row == nullptr ? std::string() : row->wanted.empty() ? row->stamp : row->wanted;
}

void ListKeeper::fetched(const std::string& url, const std::string& state,
                         const Result<void>& result) {
  fetching_.erase(url);
  classify(url);
  rows_.notify(url);
  // A lost connection is the list's error.
  if (!list_.is_following()) return;
  if (!result.ok())
    failures_.insert_or_assign(url, result.error());
  else if (is_due(url) && state_of(url) == state)
    failures_.try_emplace(url, Code::kUnavailable, url + " could not be stored");
  classify(url);
  if (has_failures() && !retry_)
    retry_ = executor_.after(tuning::kQuietCopy, [this] { retry_failed(); });
}

void ListKeeper::retry_failed() {
  retry_.reset();
  if (list_.is_closed()) return;
  for (const auto& [url, failure] : std::exchange(failures_, {})) {
    classify(url);
    if (is_unsaved(failure) && list_.selector().keeps) missing_.insert(url);
    rows_.notify(url);
  }
  fetch_next();
}

}  // namespace syncline::sync

#include "sync/lists/list_keeper.hpp"

#include <utility>
#include <vector>

#include "sync/offline/row_fields.hpp"

namespace syncline::sync {

bool ListKeeper::is_subscribed(const std::string& url) const {
  const auto replica = ports_.copies.replica(url);
  return replica != nullptr && replica->listens() && !copies_.note(url).is_cache;
}

bool ListKeeper::is_noted(const ListEntry& entry) const {
  const Value* const version = entry.about.find("version");
  return version != nullptr && copies_.note(entry.url).version == *version &&
         ports_.copies.has_copy(entry.url);
}

bool ListKeeper::is_kept(const std::string& url) const {
  const ListEntry* const entry = page_.find(url);
  return entry == nullptr || is_noted(*entry) || is_subscribed(url);
}

const Error* ListKeeper::error(const std::string& url) const {
  const auto found = errors_.find(url);
  return found == errors_.end() || is_kept(url) ? nullptr : &found->second;
}

void ListKeeper::note(const ListEntry& entry) {
  CopyNote note = copies_.note(entry.url);
  note.version = field_in(entry.about, "version");
  note.created_ms = number_in(entry.about, "created_ms");
  note.changed_ms = number_in(entry.about, "changed_ms");
  copies_.set_note(entry.url, std::move(note));
}

void ListKeeper::pause() {
  is_active_ = false;
  fetch_times_.clear();
  timer_.reset();
}

void ListKeeper::update() {
  is_active_ = true;
  if (open_fetches_ > 0) return;
  const Duration now = ports_.context.now();
  std::erase_if(fetch_times_,
                [now](const auto& fetch) { return fetch.second + tuning::kKeepPause <= now; });
  std::vector<const ListEntry*> due;
  std::vector<const ListEntry*> retries;
  bool has_postponed = false;
  for (const auto& [url, row] : page_.rows) {
    if (due.size() == tuning::kCopiesAtOnce) break;
    // The hub cannot read an object whose entry has no version.
    if (row->entry.about.find("version") == nullptr || is_noted(row->entry)) continue;
    if (is_subscribed(url))
      note(row->entry);
    else if (fetch_times_.contains(url))
      has_postponed = true;
    else
      (errors_.contains(url) ? retries : due).push_back(&row->entry);
  }
  due.insert(due.end(), retries.begin(), retries.end());
  due.resize(std::min(due.size(), tuning::kCopiesAtOnce));
  timer_ = has_postponed
               ? ports_.context.executor().after(tuning::kListRetryPause, [this] { update(); })
               : Handle();
  open_fetches_ = due.size();
  for (const ListEntry* const entry : due) {
    fetch_times_[entry->url] = now;
    ports_.copies.sync_copy(entry->url,
                            scope_.bind(std::bind_front(&ListKeeper::fetched, this, *entry)));
  }
}

void ListKeeper::fetched(const ListEntry& entry, const Result<void>& result) {
  errors_.erase(entry.url);
  if (result.ok()) note(entry);
  // A lost connection is the list's error.
  if (!result.ok() && is_active_) errors_.emplace(entry.url, result.error());
  if (--open_fetches_ > 0) return;
  ports_.context.executor().post(scope_.bind([this] {
    if (is_active_) update();
    const auto on_progress = on_progress_;
    on_progress();
  }));
}

}  // namespace syncline::sync

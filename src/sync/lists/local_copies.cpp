#include "sync/lists/local_copies.hpp"

#include <cstdlib>
#include <limits>
#include <utility>

#include "sync/offline/row_fields.hpp"

namespace syncline::sync {

LocalCopies::LocalCopies(const LocalPorts& ports, const StoredRequests& requests)
    : ports_(ports), requests_(requests), table_(ports.storage, "syncline:notes") {}

void LocalCopies::read(Finished done) {
  table_.read([this, done = std::move(done)](const Result<void>& result) {
    for (const auto& [url, bytes] : table_.rows()) {
      const Value row = table_.get(url);
      notes_[url] = {.time_ms = number_in(row, "time_ms"),
                     .is_gone = flag_in(row, "gone"),
                     .is_cache = flag_in(row, "cache"),
                     .created_ms = number_in(row, "created_ms"),
                     .changed_ms = number_in(row, "changed_ms"),
                     .version = field_in(row, "version")};
    }
    std::erase_if(notes_, [this](const auto& entry) {
      const bool is_old = entry.second.is_gone &&
                          entry.second.time_ms < ports_.context.wall_ms() - tuning::kGoneNoteMs;
      if (is_old) table_.erase(entry.first);
      return is_old;
    });
    done(result);
  });
}

void LocalCopies::start() {
  if (std::exchange(is_started_, true)) return;
  for (const auto& replica : ports_.copies.replicas())
    if (is_unsent(replica->url())) own_[replica->url()];
  for (const std::string& url : requests_.unsent_urls()) own_[url];
}

Handle LocalCopies::observe(Listener listener) {
  listeners_.emplace(++last_listener_, std::move(listener));
  return Handle(scope_.bind([this, number = last_listener_] { listeners_.erase(number); }));
}

const CopyNote& LocalCopies::note(const std::string& url) const {
  static const CopyNote none;
  const auto found = notes_.find(url);
  return found == notes_.end() ? none : found->second;
}

void LocalCopies::set_note(const std::string& url, CopyNote note) {
  const Value before = table_.get(url);
  Value row = Value::object({{"gone", note.is_gone},
                             {"cache", note.is_cache},
                             {"created_ms", note.created_ms},
                             {"version", note.version}});
  // Each keystroke changes the times.
  const bool is_similar =
      std::abs(note.time_ms - number_in(before, "time_ms")) < tuning::kNoteSlackMs &&
      std::ranges::all_of(
          row.members(),
          [&](const Value::Member& member) {
            return field_in(before, member.first) == member.second;
          });
  row.set("time_ms", note.time_ms);
  row.set("changed_ms", note.changed_ms);
  if (!is_similar) table_.set(url, row);
  notes_[url] = std::move(note);
}

bool LocalCopies::claim(const std::string& url) {
  CopyNote claimed = note(url);
  if (!std::exchange(claimed.is_cache, false)) return false;
  set_note(url, std::move(claimed));
  // Ahead of the program's edits.
  table_.commit();
  return true;
}

std::set<std::string> LocalCopies::ahead_of(std::int64_t since_ms) const {
  std::set<std::string> urls;
  for (const auto& [url, timer] : own_) urls.insert(url);
  if (since_ms == std::numeric_limits<std::int64_t>::max()) return urls;
  for (const auto& [url, its] : notes_)
    if (its.time_ms > since_ms) urls.insert(url);
  if (since_ms >= 0) return urls;
  for (const auto& replica : ports_.copies.replicas()) urls.insert(replica->url());
  for (std::string& url : ports_.copies.closed_urls()) urls.insert(std::move(url));
  return urls;
}

void LocalCopies::forget(const std::string& url) {
  notes_.erase(url);
  table_.erase(url);
  touched_.erase(url);
  touch(url);
}

void LocalCopies::touch(const std::string& url, Change change) {
  if (!is_started_) return;
  if (touched_.empty()) ports_.context.executor().post(scope_.bind([this] { report(); }));
  Change& noted = touched_[url];
  if (change != Change::kNone && (change != Change::kRemote || noted != Change::kLocal))
    noted = change;
}

bool LocalCopies::is_unsent(const std::string& url) const {
  const auto replica = ports_.copies.replica(url);
  if (replica != nullptr && replica->resolver().held()) return false;
  return (replica != nullptr && (replica->has_unsent() || !replica->confirmed())) ||
         requests_.has_unsent(url) || requests_.is_leaving(url);
}

void LocalCopies::report() {
  std::vector<std::string> urls;
  for (const auto& [url, change] : std::exchange(touched_, {})) {
    update(url, change);
    urls.push_back(url);
  }
  // A listener may end any of them, or the syncer.
  const std::weak_ptr<const void> alive = scope_.watch();
  for (const auto& [number, listener] : std::map(listeners_))
    if (!alive.expired() && listeners_.contains(number)) listener(urls);
}

void LocalCopies::update(const std::string& url, Change change) {
  const auto own = own_.find(url);
  const bool is_answered = !is_unsent(url) && own != own_.end() && !own->second;
  // The lists show this change at once, so they would step back if they returned to the hub now.
  const bool is_shown = change != Change::kNone && own != own_.end();
  if (is_unsent(url)) {
    own_[url].reset();
  } else if (is_answered || is_shown || change == Change::kLocal) {
    own_[url] = ports_.context.executor().after(tuning::kListGrace, [this, url] {
      touch(url);
      own_.erase(url);
    });
  }
  if (change == Change::kNone && !(is_answered && notes_.contains(url))) return;
  CopyNote changed = note(url);
  changed.time_ms = ports_.context.wall_ms();
  if (change == Change::kLocal) changed.changed_ms = changed.time_ms;
  if (const auto replica = ports_.copies.replica(url);
      replica != nullptr && !replica->confirmed() && (changed.is_gone || changed.created_ms == 0))
    changed.created_ms = changed.time_ms;
  if (change != Change::kNone) changed.is_gone = change == Change::kGone;
  if (changed.is_gone) changed = {.time_ms = changed.time_ms, .is_gone = true};
  set_note(url, std::move(changed));
}

}  // namespace syncline::sync

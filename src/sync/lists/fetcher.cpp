#include "sync/lists/fetcher.hpp"

#include <memory>
#include <utility>

#include "access/tuning.hpp"

namespace syncline::sync {

// ---- copies ----

bool Fetcher::is_behind(const Row& row) const {
  if (row.wanted.empty()) return false;
  const auto replica = ports_.copies.replica(row.url);
  // A live copy gets no update for an edit that rules hide from it.
  return !replica || !replica->listens() || (row.has_whole_copy() && replica->is_partial_copy());
}

void Fetcher::fetch(const std::string& url, Wanted wanted, Finished done) {
  Copies& copies = ports_.copies;
  Row& row = rows_.get(url);
  const Duration now = ports_.context.now();
  const std::optional<Duration> last = std::exchange(row.fetched_at, now);
  const auto fetched = [this, url, stamp = row.copy ? row.wanted : row.stamp,
                        is_busy = last && now - *last < tuning::kQuietCopy,
                        borrowed = std::make_shared<Handle>(copies.borrow(url)),
                        done = std::move(done)](const Result<void>& result) {
    copy_rows_.touch(url);
    copy_rows_.update();
    if (Row* const still = rows_.find(url);
        result.ok() && still != nullptr && !stamp.empty() && still->wanted == stamp) {
      still->wanted.clear();
      rows_.commit(*still);
    }
    if (result.ok() && is_busy && lingering_.size() < tuning::kLingeringMax) linger(url);
    borrowed->reset();
    done(result);
  };
  // Copies may call back at once.
  const Finished later = scope_.bind([this, fetched](const Result<void>& result) {
    ports_.context.executor().post(scope_.bind([fetched, result] { fetched(result); }));
  });
  if (wanted == Wanted::kUpdates) return copies.refresh(url, later);
  if (!copies.has_copy(url) && !std::exchange(row.is_cache, true)) rows_.commit(row);
  copies.download(url, later);
}

void Fetcher::linger(const std::string& url) {
  const auto replica = ports_.copies.replica(url);
  if (!replica || !replica->listens()) return void(lingering_.erase(url));
  Lingering& its = lingering_[url];
  if (!its.borrowed) its.borrowed = ports_.copies.borrow(url);
  its.timer =
      ports_.context.executor().after(tuning::kQuietCopy, [this, url, seq = replica->seq()] {
        const auto still = ports_.copies.replica(url);
        // Both end this timer, which owns `url`.
        still && still->seq() != seq ? linger(still->url())
                                     : void(lingering_.erase(std::string(url)));
      });
}

void Fetcher::evict(const std::set<std::string>& urls) {
  const auto is_spare = [this](const std::string& url) {
    const Row* const row = rows_.find(url);
    return row != nullptr && rows_.is_spare(*row) && !rows_.is_leaving(url);
  };
  for (const std::string& url : urls) {
    if (!is_spare(url)) continue;
    lingering_.erase(url);
    if (!ports_.copies.is_closed(url) || !evicting_.insert(url).second) continue;
    const auto erased = [this, url](const Result<void>&) {
      evicting_.erase(url);
      rows_.wake();
    };
    // The program may open it while it is being read.
    ports_.copies.erase(url, scope_.bind(erased), std::bind_front(is_spare, url));
  }
}

// ---- entries ----

void Fetcher::verify() {
  std::set<std::string>& unsure = rows_.unsure();
  for (auto next = unsure.begin();
       next != unsure.end() && ports_.context.up() && asking_.size() < tuning::kCopiesAtOnce;) {
    // An eviction may make the question needless.
    if (asking_.contains(*next) || evicting_.contains(*next)) {
      ++next;
      continue;
    }
    if (const Row* const row = rows_.find(*next); row != nullptr && !row->is_new) ask(*row);
    next = unsure.erase(next);
  }
}

void Fetcher::ask(const Row& row) {
  const Paths lacking = row.paths.with(rows_.paths_for(row));
  std::vector<std::string> only = (row.copy ? lacking.outside(row.copy->held) : lacking).as_only();
  only.resize(std::min(only.size(), access::kSelectedPathsMax));
  asking_.insert(row.url);
  ports_.session.request(
      bus::Inspect{.url = row.url, .op = bus::kListEntryOp, .arguments = only}, Repeat::kNo,
      scope_.bind([this, url = row.url, paths = Paths(only)](Result<Answer> answer) {
        asking_.erase(url);
        if (const Row* const still = rows_.find(url); still != nullptr && !still->is_new)
          take_entry(url, paths, expect<bus::ValueReply>(std::move(answer)));
        rows_.wake();
      }));
}

void Fetcher::take_entry(const std::string& url, const Paths& paths,
                         const Result<bus::ValueReply>& reply) {
  const bool was_hidden = rows_.find(url)->hidden != Row::Hidden::kNo;
  if (!reply.ok()) {
    const Code code = reply.error().code();
    if (!ports_.context.up()) rows_.unsure().insert(url);
    if (code != Code::kDenied && code != Code::kNotFound && code != Code::kGone) return;
    rows_.set_gone(url);
    // The copy ends as any other does after a deletion or a kick.
    const bool ends_copy = code == Code::kGone || reply.error().reason() == "kicked";
    if (ends_copy && ports_.copies.is_closed(url) && !rows_.is_leaving(url))
      ports_.copies.refresh(url, [](const Result<void>&) {});
    return;
  }
  Row& row = rows_.merge(entry_from({url, reply->value}), paths);
  const bool must_fetch = is_behind(row);
  if (must_fetch && was_hidden) row.hidden = Row::Hidden::kAbsent;
  rows_.commit(row);
  if (!must_fetch) return;
  fetch(url, Wanted::kUpdates, [this, url](const Result<void>& fetched) {
    Row* const fresh = fetched.ok() ? rows_.find(url) : nullptr;
    if (fresh == nullptr || fresh->hidden != Row::Hidden::kAbsent) return;
    fresh->hidden = Row::Hidden::kNo;
    rows_.commit(*fresh);
  });
}

}  // namespace syncline::sync

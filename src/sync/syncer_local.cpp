// What a syncer does for its LocalWork.
#include <utility>

#include "sync/syncer.hpp"

namespace syncline::sync {

LocalPorts Syncer::local_ports() {
  const auto shelve = [this](const std::string& url, const Error& why) {
    const auto known = replica(url);
    if (!known || known->ended()) return;
    leaving_.erase(known.get());
    talks_.forget(url);
    flushes_.finish_later();
    closed_->shelve(*known, why);
  };
  const auto on_rejected = [this](const std::string& url, const Error& why) {
    if (options_.hooks.on_rejected) options_.hooks.on_rejected(url, why);
  };
  return {.context = context(),
          .replicas = replicas_,
          .closed = closed_.get(),
          .storage = {executor_, clock_, store_ ? *options_.storage : memory_,
                      options_.storage_hooks, !store_},
          .sha256 = options_.sha256,
          .has_own_host = options_.has_own_host,
          .after_attempt = std::bind_front(&Syncer::after_attempt, this),
          .sync_copy = std::bind_front(&Syncer::sync_copy, this),
          .shelve = shelve,
          .on_requests_changed = [this] { status_.note_write(); },
          .on_rejected = on_rejected};
}

void Syncer::after_attempt(std::function<void()> then) {
  if (link_.up() || down_ || final_) return then();
  attempt_waits_.push_back(std::move(then));
  if (!attempt_timer_)
    attempt_timer_ = executor_.after(tuning::kCreateOnline, [this] { end_attempt_waits(); });
}

void Syncer::end_attempt_waits() {
  attempt_timer_.reset();
  for (const auto& then : std::exchange(attempt_waits_, {})) then();
}

void Syncer::sync_copy(const std::string& url, Done<void> done) {
  const auto stored = [this, url, done](const Result<void>& current) {
    current.ok() ? journal(url)->saved(done) : done(current);
  };
  const auto catch_up = [this, url, stored] {
    flushes_.add({.url = url, .replica = replica(url), .made = 0, .done = stored});
  };
  if (follows(url)) return later(catch_up);
  if (load_first(url, catch_up, done)) return;
  LocalCopies& copies = local_.copies();
  CopyNote note = copies.note(url);
  note.is_cache = true;
  copies.set_note(url, std::move(note));
  get_copy(url, {}, scope_.bind([this, &copies, url, stored](const Result<Object>& opened) {
    if (!has_copy(url)) copies.forget(url);
    if (!opened.ok()) return stored(opened.error());
    if (const auto known = replica(url); known && copies.note(url).is_cache)
      closed_->release(*known);
    stored({});
  }));
}

bool Syncer::await_deletion(const std::string& url, std::function<void()> retry,
                            std::function<void()> fail) {
  // A remove() that is not answered yet would delete the object that is created after it.
  if (!local_.requests().is_leaving(url)) return false;
  const auto decide = [this, url, retry = std::move(retry), fail = std::move(fail)] {
    if (scope_.is_closed()) return fail();
    later([=, this] { local_.requests().has_deletion(url) ? fail() : retry(); });
  };
  after_attempt([this, url, decide] {
    scope_.is_closed() ? decide() : local_.requests().await_deletion(url, decide);
  });
  return true;
}

std::vector<std::string> Syncer::closed_copies_in_use() {
  std::vector<std::string> urls = closed_ ? closed_->urls() : std::vector<std::string>();
  std::erase_if(urls, [this](const std::string& url) {
    return local_.copies().note(url).is_cache || local_.requests().has_deletion(url);
  });
  return urls;
}

}  // namespace syncline::sync

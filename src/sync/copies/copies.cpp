#include "sync/copies/copies.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "base/log.hpp"
#include "object/client_id.hpp"
#include "sync/copies/damaged_copy.hpp"
#include "sync/offline/local_work.hpp"
#include "sync/own_url.hpp"
#include "sync/status_watch.hpp"
#include "sync/talks.hpp"

namespace syncline::sync {
namespace {

Error not_subscribed(const std::string& url) {
  return {Code::kNotFound, url + " is not subscribed here"};
}

/// Waits for the changes that are made meanwhile too.
constexpr std::uint64_t kAllChanges = std::numeric_limits<std::uint64_t>::max();

Error syncer_ended() { return {Code::kUnavailable, "the syncer ended"}; }

bool is_being_created(const Replica& replica) {
  return (!replica.confirmed() || replica.creation().is_joining()) && !replica.resolver().held() &&
         !replica.ended();
}

/// Returns nothing if the object at the replica's URL is the one that the program means.
std::optional<Error> why_not_created(const Replica& replica) {
  if (replica.ended()) return replica.ended();
  return replica.confirmed() || replica.creation().merges() ? std::nullopt
                                                            : replica.resolver().held();
}

}  // namespace

Result<void> unless_final(const Result<void>& refreshed) {
  if (refreshed.ok() || refreshed.error().reason() == "unsubscribed") return {};
  const Code code = refreshed.error().code();
  const bool may_pass =
      code == Code::kUnavailable || code == Code::kTimeout || code == Code::kTooFast;
  return may_pass ? refreshed : Result<void>();
}

void Copies::start() {
  if (ports_.store == nullptr) return opened({});
  LocalWork& local = ports_.local;
  const auto visit = [this, &local](const std::string& url, const Kept& kept) {
    ports_.context.rejected_entries().restore(url, kept);
    local.copy_rows().check(url, kept);
    const bool may_rest = ports_.options.load_on_demand || local.rows().is_cache(url);
    if (!kept.facts.followed || (may_rest && kept.is_settled()) ||
        local.requests().has_deletion(url))
      return;
    restore(url, kept);
    records_[url].users.emplace(kSubscriber, kept.facts.only);
  };
  const auto prepare = [this, &local](Finished next) {
    local.read([this, &local, next = std::move(next)](const Result<void>& read) {
      if (std::ranges::any_of(local.rows().under(""), &Row::is_cache)) skip_caches_at_start();
      next(read);
    });
  };
  ports_.store->open(ports_.context.identity(), visit,
                     session_.scope().bind(std::bind_front(&Copies::opened, this)), prepare);
}

void Copies::skip_caches_at_start() {
  ports_.store->use_index(std::bind_front(&Rows::is_cache, &ports_.local.rows()));
}

void Copies::opened(const Result<void>& read) {
  ready_ = read;
  if (read.ok()) {
    if (!ports_.local.rows().empty()) ports_.local.copy_rows().start();
    session_.link().start();
  } else {
    for (auto& [url, its] : records_) its.replica.reset();
    ports_.context.rejected_entries() = {};
    session_.set_ended(read.error());
  }
  for (const Done<void>& waiting : std::exchange(awaiting_store_, {})) waiting(read);
}

void Copies::abandon() {
  std::vector<Object> objects;
  for (const auto& replica : replicas()) objects.push_back(replica->live());
  for (const auto& replica : ended_) objects.push_back(replica->live());
  for (const Object& object : objects) object->abandon();
}

void Copies::detach() {
  for (const auto& replica : replicas()) replica->detach();
  for (const auto& replica : ended_) replica->detach();
}

void Copies::fail_all(const Error& why) {
  std::vector<Fail> waiting;
  const auto take = [&](auto& calls) { std::ranges::move(calls, std::back_inserter(waiting)); };
  for (auto& [url, record] : records_) {
    if (const auto reading = std::move(record.reading)) {
      take(reading->peeks);
      take(reading->loads);
    }
    if (const auto creating = std::move(record.creating)) take(creating->calls);
  }
  for (const Fail& fail : waiting) fail(why);
  for (const Done<void>& done : std::exchange(awaiting_store_, {})) done(why);
}

// ---- states ----

Copies::State Copies::state_of(const std::string& url) const {
  if (damaged(url) != nullptr) return State::kDamaged;
  if (ports_.local.requests().is_leaving(url)) return State::kDeleting;
  const Record& its = record(url);
  if (its.creating) return State::kCreating;
  if (its.replica && its.replica->ended()) return State::kEnded;
  if (its.replica)
    return its.is_leaving || unwanted_.contains(url) ? State::kLeaving : State::kOpen;
  if (is_closed(url)) return its.reading ? State::kLoading : State::kClosed;
  return its.subscribers.empty() ? State::kAbsent : State::kSubscribing;
}

Result<std::string> Copies::canonical(const std::string& typed) const {
  return own_url(typed, ports_.context.identity());
}

std::shared_ptr<Replica> Copies::find(const std::string& typed) const {
  const Result<std::string> url = canonical(typed);
  return url.ok() ? replica(*url) : nullptr;
}

bool Copies::is_closed(const std::string& url) const {
  return ports_.store != nullptr && !record(url).replica && ports_.store->has_copy(url);
}

const Error* Copies::damaged(const std::string& url) const {
  return ports_.store != nullptr ? ports_.store->damaged(url) : nullptr;
}

std::vector<std::string> Copies::closed_urls() const {
  if (ports_.store == nullptr) return {};
  std::vector<std::string> all = ports_.store->copies();
  std::erase_if(all, [this](const std::string& url) { return record(url).replica != nullptr; });
  return all;
}

std::vector<std::string> Copies::urls() const {
  std::vector<std::string> all = closed_urls();
  for (const auto& replica : replicas()) all.push_back(replica->url());
  std::erase_if(all, [&](const auto& url) { return ports_.local.requests().has_deletion(url); });
  std::ranges::sort(all);
  return all;
}

std::string Copies::awaited_creation(const bus::Body& request) const {
  const std::string* const typed = ports_.store != nullptr ? bus::url_in(request) : nullptr;
  const auto known = typed != nullptr ? find(*typed) : nullptr;
  return known && is_being_created(*known) ? known->url() : "";
}

bool Copies::Record::is_blank() const {
  return !replica && subscribers.empty() && !creating && !reading && last_object.expired() &&
         !denial;
}

const Copies::Record& Copies::record(const std::string& url) const {
  static const Record blank;
  const auto found = records_.find(url);
  return found == records_.end() ? blank : found->second;
}

void Copies::prune(const std::string& url) {
  const auto found = records_.find(url);
  if (found == records_.end()) return;
  Record& its = found->second;
  if (!its.replica && its.subscribers.empty()) its.users.clear();
  if (its.is_blank()) records_.erase(found);
}

void Copies::set_replica(const std::string& url, std::shared_ptr<Replica> replica) {
  Record& its = records_[url];
  // `url` may belong to the previous one.
  const auto previous = std::exchange(its.replica, std::move(replica));
  its.is_leaving = false;
  unwanted_.erase(url);
  prune(url);
}

std::shared_ptr<Replica> Copies::add(const std::string& url, std::unique_ptr<crdt::Doc> doc) {
  auto added = std::make_shared<Replica>(ports_.context, url, std::move(doc),
                                         ports_.store ? ports_.store->journal(url) : nullptr);
  set_replica(url, added);
  return added;
}

std::unique_ptr<Copies::Creating> Copies::take_creating(const std::string& url) {
  std::unique_ptr<Creating> creating = std::move(records_[url].creating);
  prune(url);
  return creating;
}

// ---- waiting ----

void Copies::when_ready(Done<void> done) {
  if (!ready_) return awaiting_store_.push_back(std::move(done));
  session_.later([done = std::move(done), ready = *ready_] { done(ready); });
}

void Copies::when_usable(const std::string& typed, Purpose purpose,
                         const std::function<void(const std::string& url)>& then,
                         const Fail& fail) {
  const Result<std::string> checked = canonical(typed);
  if (!checked.ok()) return session_.fail_later(fail, checked.error());
  const std::string& url = *checked;
  const auto retry = [=, this] { when_usable(url, purpose, then, fail); };
  if (!ready_ || !ready_->ok()) return when_ready(session_.withdrawable(on_success(retry, fail)));
  const auto refuse = [=] {
    if (purpose != Purpose::kCreate) return fail(deleted_error(typed));
    fail({Code::kConflict, "deleting", url + " cannot be created until the hub has its deletion"});
  };
  // A remove() that is not answered yet would delete the object that is created after it.
  if (purpose == Purpose::kCreate
          ? ports_.local.requests().is_leaving(url)
          : purpose == Purpose::kSubscribe && state_of(url) == State::kDeleting)
    return await_deletion(url, retry, refuse);
  if (purpose == Purpose::kCreate || !is_closed(url)) return then(url);
  // Its edits must not be sent.
  if (ports_.local.requests().has_deletion(url)) return session_.later(refuse);
  load(url, session_.withdrawable([=, this](const Result<void>& read) {
    read.ok() || damaged(url) != nullptr ? retry() : fail(read.error());
  }));
}

void Copies::await_deletion(const std::string& url, std::function<void()> retry,
                            std::function<void()> fail) {
  StoredRequests& requests = ports_.local.requests();
  const auto decide = [this, &requests, url, retry = std::move(retry), fail = std::move(fail)] {
    if (session_.scope().is_closed()) return fail();
    session_.later([=, &requests] { requests.has_deletion(url) ? fail() : retry(); });
  };
  session_.after_attempt([this, &requests, url, decide] {
    session_.scope().is_closed() ? decide() : requests.await_deletion(url, decide);
  });
}

void Copies::once_shared(const std::string& typed, Done<void> then) {
  const auto known = find(typed);
  if (!known || known->confirmed()) return then({});
  if (known->resolver().held()) return session_.fail_later(then, *known->resolver().held());
  // If it has ended, its create() has reported why.
  const auto again = [=, this] {
    known->ended() ? then(*known->ended()) : once_shared(typed, then);
  };
  ports_.flushes.add_with_timeout(
      {.targets = {{known, 0}}, .done = session_.withdrawable(on_success(again, then))});
}

void Copies::catch_up(const std::string& typed, Done<void> done, std::optional<std::uint64_t> seq) {
  when_ready([this, typed, seq, done = std::move(done)](const Result<void>& ready) {
    const Result<std::string> url = canonical(typed);
    if (!ready.ok() || !url.ok()) return done(ready.ok() ? url.error() : ready.error());
    if (const Record& its = record(*url); !its.replica) {
      if (its.denial) return done(*its.denial);
      if (const Object last = its.last_object.lock(); last && session_.down() == nullptr)
        return done(*last->ended());
    }
    await_updates(*url, done, seq, OwnEdits::kAwait);
  });
}

void Copies::refresh(const std::string& typed, Done<void> done, std::optional<std::uint64_t> seq) {
  const auto start = [this, done, seq](const std::string& url) {
    const auto known = replica(url);
    if (!known || (seq && known->listens() && known->seq() >= *seq)) return done({});
    const auto finish = [done, borrowed = std::make_shared<Handle>(borrow(url))](
                            const auto& result) { done(result); };
    await_updates(url, finish, seq, OwnEdits::kIgnore);
  };
  // The update may follow the answer that has named it.
  when_ready(on_success([=, this] { when_usable(typed, Purpose::kOther, start, done); }, done));
}

void Copies::await_updates(const std::string& url, Done<void> done,
                           std::optional<std::uint64_t> seq, OwnEdits own) {
  const auto known = replica(url);
  if (known) known->ask_for_grant();
  const auto made = [known, own] {
    return known && own == OwnEdits::kAwait ? known->edits().made() : 0;
  };
  const auto wait = [this, url, known, made, done] {
    ports_.flushes.add({.url = url, .replica = known, .made = made(), .done = done});
  };
  const auto in_step = [known, made] {
    const Result<bool> answer = known->in_step(made());
    return answer.ok() && *answer;
  };
  if (!known || !session_.link().up() || !in_step()) return wait();
  if (seq && *seq > known->seq()) known->refresh();
  if (seq) return wait();
  // What others wrote until now is on its way before the answer to this. Where that does not hold
  // (a slow reader is told later), a new subscription brings it.
  const auto compare = [known, in_step, wait, done](const Result<Value>& about) {
    // The room rejects requests before it ends the subscription, which waits for the disk.
    if (!about.ok() && about.error().reason() == "kicked") return done(about.error());
    const Value* const newest = about.ok() && about->is_object() ? about->find("seq") : nullptr;
    if (newest != nullptr && newest->is_number() && in_step() &&
        newest->number() > static_cast<double>(known->seq()))
      known->refresh();
    wait();
  };
  session_.request_value(bus::Describe{.url = url}, Repeat::kYes, compare);
}

Handle Copies::borrow(const std::string& url) {
  return Handle(session_.scope().bind([this, url, mark = borrowed_.insert(url)] {
    borrowed_.erase(mark);
    unload_later(url);
  }));
}

void Copies::save(Done<void> done) {
  const auto start = [this, done] {
    if (ports_.store == nullptr) return done({});
    ports_.store->saved(on_success([this, done] { ports_.local.save(done); }, done));
  };
  when_ready(on_success(start, std::move(done)));
}

// ---- ending ----

bool Copies::remove_user(Replica& replica, User user) {
  std::map<User, Value>& users = records_[replica.url()].users;
  if (users.erase(user) > 0 && !users.empty()) replica.select(selection_of(replica.url()));
  return !users.empty();
}

void Copies::release(const std::string& typed, User user) {
  const Result<std::string> url = canonical(typed);
  if (!url.ok() || !record(*url).users.contains(user)) return;
  const auto known = replica(*url);
  if (!known) return void(records_[*url].users.erase(user));
  if (remove_user(*known, user)) return;
  const auto ignore = [](const Result<void>&) {};
  if (ports_.options.has_data_file()) return close(*url, ignore);
  records_[*url].is_leaving = true;
  const auto leave = [this, known, ignore](const Result<void>&) {
    if (!known->ended() && is_leaving(*known)) unsubscribe_now(*known, ignore);
  };
  ports_.flushes.add(
      Flushes::Flush{.targets = {{known, kAllChanges}}, .done = session_.scope().bind(leave)});
}

void Copies::unsubscribe(const std::string& typed, Done<void> done, StoredCopy stored) {
  const bool keeps = stored == StoredCopy::kKeep && ports_.options.has_data_file();
  if (const std::optional<std::string> name = damaged_name(typed))
    return keeps ? session_.fail_later(done, *damaged(*name)) : discard_damaged(*name, done);
  const Result<std::string> url = canonical(typed);
  if (url.ok() && is_closed(*url)) {
    if (keeps) return ports_.store->saved(*url, std::move(done));
    return when_usable(*url, Purpose::kOther, [=, this](auto&) { unsubscribe(typed, done); }, done);
  }
  const auto known = find(typed);
  if (!known) return session_.fail_later(done, not_subscribed(typed));
  if (remove_user(*known, kSubscriber)) return when_ready(std::move(done));
  unwanted_.erase(*url);
  records_[*url].is_leaving = true;
  const bool has_store = ports_.store != nullptr;
  const auto leave = [=, this](const Result<void>& flushed) {
    const bool is_last_turn = session_.scope().is_closed();
    if (!is_last_turn && !known->ended() && !is_leaving(*known)) return done({});
    if (keeps && is_last_turn) return done(syncer_ended());
    if (keeps && !known->ended()) return close(known->url(), done);
    // With a data file, what is not acknowledged is listed as rejected, and not lost.
    unsubscribe_now(*known, [done, lost = has_store ? Result<void>() : flushed](
                                const Result<void>& saved) { done(lost.ok() ? saved : lost); });
  };
  if (has_store && session_.down() != nullptr) return session_.later([leave] { leave({}); });
  // Also for what is written until then: what is on its way when the copy ends would be listed as
  // rejected, too.
  ports_.flushes.add_with_timeout(
      {.targets = {{known, kAllChanges}}, .done = leave, .leaves = has_store});
}

void Copies::unsubscribe_now(Replica& replica, const Done<void>& done) {
  const bus::Channel channel = replica.channel();
  replica.end(unsubscribed_error(replica.url()));
  // The next run is to find it ended, with what the host lacks listed as rejected.
  const auto store = [this, alive = session_.scope().watch(), done](const Result<void>&) {
    alive.expired() ? done(syncer_ended()) : save(done);
  };
  // The connection's end was the subscription's.
  if (!session_.link().up() || channel == 0) return store({});
  session_.request_done(bus::Unsubscribe{.channel = channel}, Repeat::kNo, store);
}

void Copies::close(const std::string& typed, Done<void> done) {
  const Result<std::string> url = canonical(typed);
  if (!url.ok()) return session_.fail_later(done, url.error());
  if (!ports_.options.has_data_file())
    return session_.fail_later(
        done, {Code::kMalformed, "keep needs a data file: set data, or remove keep"});
  if (is_closed(*url)) return ports_.store->saved(*url, std::move(done));
  const auto known = replica(*url);
  if (!known) return session_.fail_later(done, not_subscribed(typed));
  if (remove_user(*known, kSubscriber)) return ports_.store->saved(*url, std::move(done));
  records_[*url].is_leaving = true;
  const auto end_object = [this, known, done] {
    if (known->ended() || !std::exchange(records_[known->url()].is_leaving, false))
      return ports_.store->saved(known->url(), done);
    const Object object = known->live();
    if (is_idle(*known)) {
      unload(*known);
    } else {
      known->renew_object();
      unwanted_.insert(known->url());
    }
    // Only now, since its listeners may open the copy again.
    object->retire(unsubscribed_error(known->url()));
    ports_.talks.forget(known->url());
    ports_.store->saved(known->url(), done);
  };
  // In a turn of its own, since the caller may be in a transaction or an observer.
  when_ready(on_success(end_object, std::move(done)));
}

void Copies::forget(const std::string& typed, Done<void> done) {
  const auto start = [this, typed, done] {
    const Result<std::string> url = canonical(typed);
    if (!url.ok()) return forget_now(typed, done);
    ports_.local.forget(*url);
    when_usable(*url, Purpose::kOther, [=, this](auto&) { forget_now(typed, done); }, done);
  };
  // In a turn of its own, as above.
  when_ready(on_success(start, std::move(done)));
}

void Copies::forget_now(const std::string& typed, const Done<void>& done) {
  if (const auto name = damaged_name(typed)) return discard_damaged(*name, done);
  const Result<std::string> url = canonical(typed);
  if (!url.ok()) return done(url.error());
  {
    // On disk, the copy and its rejected edits go in one step.
    const auto stored = ports_.store != nullptr ? ports_.store->journal(*url) : nullptr;
    const Journal::Batch batch(stored);
    if (auto released = ports_.context.rejected_entries().remove_all(*url); !released.empty())
      stored->write(std::move(released));
    if (const auto known = replica(*url)) {
      session_.leave(known->channel());
      known->erase();
    }
  }
  ports_.status.touch();
  save(done);
}

void Copies::remove(const std::string& typed, Done<void> done) {
  const Result<std::string> url = canonical(typed);
  if (!url.ok()) return session_.request_done(bus::Delete{.url = typed}, Repeat::kNo, done);
  const auto at_hub = [this, url = *url](const Done<void>& removed) {
    when_usable(url, Purpose::kOther, [=, this](auto&) { remove_at_hub(url, removed); }, removed);
  };
  ports_.local.remove(*url, at_hub, std::move(done));
}

void Copies::remove_at_hub(const std::string& url, const Done<void>& done) {
  const auto known = replica(url);
  unwanted_.erase(url);
  // An object that has taken the URL of a create() is not the one that the program means.
  if (known && !known->confirmed() && !known->creation().merges() &&
      (known->resolver().held() || (!session_.link().up() && known->creation().is_cancellable()))) {
    known->forget(deleted_error(url));
    return save(done);
  }
  const Done<void> deleted = [known, done](const Result<void>& result) {
    // The caller may create another one at once. The copy goes also if the host has no such
    // object.
    if (known && result.ok()) known->forget(deleted_error(known->url()));
    if (known && !result.ok() && result.error().code() == Code::kNotFound)
      known->end(deleted_error(known->url()));
    done(result);
  };
  const auto ask = [=, this] {
    session_.request_done(bus::Delete{.url = url}, Repeat::kNo, deleted);
  };
  once_shared(url, on_success(ask, deleted));
}

void Copies::shelve(const std::string& url, const Error& why) {
  const auto known = replica(url);
  if (!known || known->ended()) return;
  ports_.talks.forget(url);
  ports_.flushes.finish_later();
  unload(*known);
  known->live()->retire(why);
}

std::optional<std::string> Copies::damaged_name(const std::string& typed) const {
  const Result<std::string> url = canonical(typed);
  std::string name = url.ok() ? *url : typed;
  // Python passes the stored name of an encrypted object as that of a room.
  if (damaged(name) == nullptr) name.erase(0, name.rfind('/') + 1);
  return damaged(name) != nullptr ? std::optional(name) : std::nullopt;
}

void Copies::discard_damaged(const std::string& name, Done<void> done) {
  const auto discarded = [this, name, done](const Result<storage::Ticket>& written) {
    if (!written.ok()) return done(written.error());
    ports_.store->journal(name);  // From here on, the store accepts a new copy.
    ports_.local.copy_rows().touch(name);
    done({});
  };
  const auto check = [this, name, done = std::move(done),
                      discarded](const Result<std::optional<storage::Stored>>& stored) {
    const Error* const damage = damaged(name);
    if (damage == nullptr) return done({});
    if (!is_damaged_copy(stored)) return done(*damage);
    discard_damaged_copy(ports_.store->storage(), name, session_.scope().bind(discarded));
    if (ports_.options.storage_hooks.hurry) ports_.options.storage_hooks.hurry();
  };
  ports_.options.storage->load(name, session_.scope().bind(check));
}

// ---- closed copies ----

Replica& Copies::restore(const std::string& url, const Kept& kept) {
  // Earlier edits keep their client IDs, and later ones get a new one.
  const auto added =
      add(url, local_document(kept, object::draw_client_id(ports_.context.random())));
  added->restore(kept);
  if (kept.facts.creation) created_ms_ = std::max(created_ms_, kept.facts.creation->time_ms());
  return *added;
}

Copies::Reading& Copies::read(const std::string& url) {
  std::unique_ptr<Reading>& reading = records_[url].reading;
  if (reading) return *reading;
  reading = std::make_unique<Reading>();
  ++loading_;
  ports_.store->load(url, session_.scope().bind(std::bind_front(&Copies::loaded, this, url)));
  return *reading;
}

void Copies::load(const std::string& url, Done<void> done) {
  read(url).loads.push_back(std::move(done));
}

void Copies::peek(const std::string& url, std::function<void(const Result<Kept>&)> done) {
  read(url).peeks.push_back(std::move(done));
}

void Copies::erase(const std::string& url, Done<void> done, std::function<bool()> is_meant) {
  peek(url, [this, url, done = std::move(done),
             is_meant = std::move(is_meant)](const Result<Kept>& kept) {
    if (kept.ok() && is_closed(url) && (!is_meant || is_meant())) restore(url, *kept).erase();
    done(kept.ok() ? Result<void>() : kept.error());
  });
}

void Copies::loaded(const std::string& url, const Result<Kept>& kept) {
  const std::unique_ptr<Reading> waiting = std::move(records_[url].reading);
  --loading_;
  prune(url);
  for (const auto& done : waiting->peeks) done(kept);
  if (kept.ok() && is_closed(url) && !waiting->loads.empty()) {
    Replica& restored = restore(url, *kept);
    unwanted_.insert(url);
    if (session_.link().up()) restored.on_up();
    ports_.local.copy_rows().touch(url);
    unload_later(url);
  }
  for (const Done<void>& done : waiting->loads) done(kept.ok() ? Result<void>() : kept.error());
}

void Copies::unload_later(const std::string& url) {
  if (!unwanted_.contains(url)) return;
  if (unload_due_.empty())
    session_.later([this] {
      for (const std::string& due : std::exchange(unload_due_, {}))
        if (const auto known = replica(due);
            unwanted_.contains(due) && !borrowed_.contains(due) && is_idle(*known))
          unload(*known);
    });
  unload_due_.insert(url);
}

bool Copies::is_idle(const Replica& replica) const {
  if (replica.lacks_grant()) return !replica.has_unsent();
  const Result<bool> in_step = replica.in_step(replica.edits().made());
  if (!in_step.ok() || replica.is_missing()) return false;
  return session_.link().up() ? *in_step : replica.confirmed() && !replica.has_unsent();
}

void Copies::unload(Replica& replica) {
  ports_.local.copy_rows().on_closing(replica);
  session_.leave(replica.channel());
  ports_.store->journal(replica.url())->fold_if_loose();
  set_replica(replica.url(), nullptr);
  replica.suspend();
}

// ---- events ----

void Copies::on_up() {
  // The hub dates creations as they arrive. Subscribing runs no callback, so the replicas stay.
  std::vector<std::pair<std::int64_t, Replica*>> all;
  for (const auto& replica : replicas())
    all.emplace_back(replica->confirmed() ? 0 : replica->creation().time_ms(), replica.get());
  std::ranges::stable_sort(all, {}, &decltype(all)::value_type::first);
  for (const auto& [time_ms, replica] : all) replica->on_up();
}

void Copies::on_deleted(Replica& replica) {
  const Error why = deleted_error(replica.url());
  // The program has given up its earlier edits with the object.
  ports_.local.requests().is_leaving(replica.url()) ? replica.forget(why) : replica.end(why);
}

void Copies::on_down() {
  for (const std::string& url : unwanted_) unload_later(url);
  std::vector<std::string> begun;
  for (const auto& [url, its] : records_)
    if (its.creating) begun.push_back(url);
  for (const std::string& url : begun) create_offline(url);
}

void Copies::on_settled(const Replica& replica) {
  if (!is_being_created(replica))
    session_.requests().release(replica.url(), why_not_created(replica));
  ports_.flushes.finish_later();
  unload_later(replica.url());
}

void Copies::on_renamed(Replica& replica, const std::string& from) {
  set_replica(replica.url(), replica.shared_from_this());
  records_[replica.url()].is_leaving = record(from).is_leaving;
  records_[replica.url()].users = record(from).users;
  set_replica(from, nullptr);
  session_.requests().release(from, Error(Code::kConflict, "exists", from + " is another object"));
  log::info("sync", from + " was renamed to " + replica.url());
}

void Copies::on_ended(Replica& replica) {
  const std::string& url = replica.url();
  const Error& why = *replica.ended();
  Record& its = records_[url];
  its.denial = why.code() == Code::kDenied ? std::optional(why) : std::nullopt;
  // It keeps its URL, so that no new copy replaces its stored queue.
  if (replica.awaits_upgrade()) return void(unwanted_.erase(url));
  if (ended_.empty()) session_.later([this] { retire_ended(); });
  ended_.push_back(replica.shared_from_this());
  its.last_object = replica.live();
  if (its.replica.get() != &replica) return;
  set_replica(url, nullptr);
  on_not_created(replica, why);
}

/// The objects stay as long as the program holds them.
void Copies::retire_ended() {
  for (const auto& replica : std::exchange(ended_, {})) replica->live()->retire(*replica->ended());
  if (records_.size() < sweep_at_) return;
  std::erase_if(records_, [](const auto& entry) { return entry.second.is_blank(); });
  sweep_at_ = 2 * records_.size();
}

}  // namespace syncline::sync

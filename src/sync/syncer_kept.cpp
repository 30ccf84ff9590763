// The part of a syncer that deals with its data file: opening it, objects that begin there,
// rejected edits.
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/log.hpp"
#include "sync/damaged_copy.hpp"
#include "sync/own_url.hpp"
#include "sync/syncer.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Error no_rejected_edit(const std::string& url, std::uint64_t id) {
  return {Code::kNotFound, url + " has no rejected edit with the ID " + std::to_string(id)};
}

/// Whether the hub may lack content of `replica`, and waiting can change that. Without a hub in
/// reach, only the content counts that it is known to lack.
bool is_behind(const Replica& replica, bool has_hub) {
  const Result<bool> in_step = replica.in_step(replica.edits().made());
  return in_step.ok() && !*in_step && (has_hub || replica.has_unsent());
}

}  // namespace

void Syncer::open_store() {
  const auto visit = [this](const std::string& url, const Kept& kept) {
    rejected_.restore(url, kept);
    const bool may_rest = options_.load_on_demand || local_.copies().note(url).is_cache;
    if (kept.facts.followed && !(may_rest && kept.is_settled()) &&
        !local_.requests().has_deletion(url))
      closed_->restore(url, kept);
  };
  const auto done = scope_.bind([this](const Result<void>& read) { opened(read); });
  store_->open(identity_, visit, done, [this](Finished next) { local_.read(std::move(next)); });
}

void Syncer::opened(const Result<void>& read) {
  ready_ = read;
  if (read.ok()) {
    if (!options_.has_own_host) local_.copies().start();
    link_.start();
  } else {
    replicas_.clear();
    rejected_ = {};
    final_ = read.error();
  }
  for (const Done<void>& waiting : std::exchange(waiting_, {})) waiting(*ready_);
}

void Syncer::when_ready(Done<void> done) {
  if (!ready_) {
    waiting_.push_back(std::move(done));
  } else {
    later([done = std::move(done), ready = *ready_] { done(ready); });
  }
}

// ---- closed copies ------------------------------------------------------------------------------

bool Syncer::load_first(const std::string& url, std::function<void()> retry,
                        const Done<void>& fail) {
  const Result<std::string> canonical = own_url(url, identity_);
  if (!canonical.ok() || !is_closed(*canonical)) return false;
  // Its edits must not be sent.
  if (local_.requests().has_deletion(*canonical)) {
    later([fail, url] { fail(Error(Code::kGone, url + " was deleted")); });
    return true;
  }
  closed_->load(*canonical, withdrawable([this, url = *canonical, retry = std::move(retry),
                                          fail](const Result<void>& loaded) {
    loaded.ok() || damaged(url) != nullptr ? retry() : fail(loaded);
  }));
  return true;
}

void Syncer::close(const std::string& url, Done<void> done) {
  const Result<std::string> canonical = own_url(url, identity_);
  const auto fail = [&](const Error& error) { later([done, error] { done(error); }); };
  if (!canonical.ok()) return fail(canonical.error());
  if (!replica_options_.has_data_file)
    return fail({Code::kMalformed, "keep needs a data file: set data, or remove keep"});
  if (is_closed(*canonical)) return save(std::move(done));
  const auto known = replica(*canonical);
  if (!known) return fail({Code::kNotFound, url + " is not subscribed here"});
  leaving_.insert(known.get());
  // In a turn of its own, since the caller may be in a transaction or an observer.
  when_ready([this, known, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done(ready);
    if (leaving_.erase(known.get()) > 0 && !known->ended()) {
      closed_->close(*known, unsubscribed_error(known->url()));
      talks_.forget(known->url());
    }
    save(done);
  });
}

// ---- deleting copies ----------------------------------------------------------------------------

std::optional<std::string> Syncer::damaged_name(const std::string& url) const {
  const Result<std::string> canonical = own_url(url, identity_);
  std::string name = canonical.ok() ? *canonical : url;
  // Python passes the stored name of an encrypted object as that of a room.
  if (damaged(name) == nullptr) name.erase(0, name.rfind('/') + 1);
  return damaged(name) != nullptr ? std::optional(name) : std::nullopt;
}

void Syncer::discard_damaged(const std::string& name, Done<void> done) {
  const auto discarded = [this, name, done](const Result<storage::Ticket>& written) {
    if (!written.ok()) return done(written.error());
    store_->journal(name);  // From here on, the store accepts a new copy.
    done({});
  };
  const auto loaded = [this, name, done = std::move(done),
                       discarded](const Result<std::optional<storage::Stored>>& stored) {
    const Error* const damage = damaged(name);
    if (damage == nullptr) return done({});
    if (!is_damaged_copy(stored)) return done(*damage);
    discard_damaged_copy(store_->storage(), name, scope_.bind(discarded));
    if (options_.storage_hooks.hurry) options_.storage_hooks.hurry();
  };
  options_.storage->load(name, scope_.bind(loaded));
}

void Syncer::forget(const std::string& url, Done<void> done) {
  // In a turn of its own, since the caller may be in a transaction or an observer.
  when_ready([this, url, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done(ready);
    if (const Result<std::string> canonical = own_url(url, identity_); canonical.ok())
      local_.forget(*canonical);
    if (!load_first(url, [=, this] { forget_now(url, done); }, done)) forget_now(url, done);
  });
}

void Syncer::forget_now(const std::string& name, const Done<void>& done) {
  if (const auto damaged = damaged_name(name)) return discard_damaged(*damaged, done);
  const Result<std::string> canonical = own_url(name, identity_);
  if (!canonical.ok()) return done(canonical.error());
  {
    const std::string& url = *canonical;
    // On disk, the copy and its rejected edits go in one step.
    const std::shared_ptr<Journal> stored = store_ ? journal(url) : nullptr;
    const Journal::Batch batch(stored);
    if (auto released = rejected_.remove_all(url); !released.empty())
      stored->write(std::move(released));
    if (const auto known = replica(url)) {
      if (known->channel() != 0)
        request(bus::Unsubscribe{.channel = known->channel()}, Repeat::kNo,
                [](const Result<Answer>&) {});
      known->erase();
    }
  }
  status_.touch();
  save(done);
}

// ---- objects that begin here --------------------------------------------------------------------

void Syncer::create_kept(const std::string& url, std::unique_ptr<crdt::Doc> doc, bus::Create create,
                         Done<Object> done) {
  // Done is copyable, so what it holds is shared.
  const auto held = std::make_shared<std::unique_ptr<crdt::Doc>>(std::move(doc));
  when_ready(withdrawable([this, url, held, create = std::move(create),
                           done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done(ready.error());
    const auto refuse = [url, done] {
      done(Error(Code::kConflict, "deleting",
                 url + " cannot be created until the hub has its deletion"));
    };
    if (await_deletion(
            url, [=, this] { create_kept(url, std::move(*held), create, done); }, refuse))
      return;
    if (const Error* damage = damaged(url)) return done(*damage);
    if (has_copy(url))
      return done(Error(Code::kConflict, "exists", "this syncer already has a copy of " + url));
    const auto made =
        std::make_shared<Replica>(context(), url, std::move(*held), store_->journal(url));
    replicas_[url] = made;
    local_.copies().claim(url);
    on_queued(*made);
    Creating& creating = creating_[url];
    creating.done = done;
    creating.timeout = executor_.after(tuning::kCreateOnline, [this, url] { create_offline(url); });
    made->begin({.nonce = create.nonce,
                 .access = create.access,
                 .invite = create.invite,
                 .durable = create.durable,
                 .is_unsent = !link_.up()},
                share(create.state), create.schema);
    if (!link_.up() && link_.tried()) create_offline(url);
  }));
}

void Syncer::create_offline(const std::string& url) {
  auto found = creating_.extract(url);
  if (found.empty()) return;
  auto finish = [creating = std::move(found.mapped().done),
                 subscribing = std::move(found.mapped().subscribing),
                 // Its own journal holds this.
                 weak = std::weak_ptr(replica(url))](const Result<void>& saved) {
    Result<Object> object =
        Error(Code::kUnavailable, "the object was closed before it finished loading");
    const auto known = weak.lock();
    if (known) object = known->live();
    if (known && !saved.ok() && !known->confirmed()) {
      // A later subscriber may have written. Its writes become rejected edits.
      known->edits().made() > 0 ? known->end(saved.error()) : known->forget(saved.error());
      object = saved.error();
    }
    creating(object);
    for (const Done<Object>& done : subscribing) done(object);
  };
  // In a turn of its own, since it may write to the journal that reports a failure.
  journal(url)->saved(scope_.bind([this, finish = std::move(finish)](const Result<void>& saved) {
    later([finish, saved] { finish(saved); });
  }));
}

void Syncer::on_created(Replica& replica) {
  auto found = creating_.extract(replica.url());
  if (found.empty()) return;
  later([creating = std::move(found.mapped().done),
         subscribing = std::move(found.mapped().subscribing), live = replica.live()] {
    creating(live);
    for (const Done<Object>& done : subscribing) done(live);
  });
}

bool Syncer::on_not_created(Replica& replica, const Error& error) {
  auto found = creating_.extract(replica.url());
  if (found.empty()) return false;
  later([this, url = replica.url(), creating = std::move(found.mapped().done),
         subscribing = std::move(found.mapped().subscribing), error] {
    creating(error);
    for (const Done<Object>& done : subscribing) get_copy(url, {}, done);
  });
  return true;
}

void Syncer::on_renamed(Replica& replica, const std::string& from) {
  replicas_[replica.url()] = replica.shared_from_this();
  replicas_.erase(from);
  talks_.rename(from, replica.url());
  local_.requests().on_renamed(from, replica.url());
  local_.copies().forget(from);
  local_.copies().touch(replica.url(), LocalCopies::Change::kLocal);
  requests_.release(from, Error(Code::kConflict, "exists", from + " is another object"));
  log::info("sync", from + " was renamed to " + replica.url());
}

std::shared_ptr<Journal> Syncer::journal(const std::string& url) { return store_->journal(url); }

// ---- what waits for a decision ------------------------------------------------------------------

std::vector<RejectedEdit> Syncer::rejected() const {
  std::vector<RejectedEdit> all;
  for (const auto& [url, replica] : replicas_)
    if (replica->resolver().undecided())
      all.push_back({.url = url, .id = 0, .why = *replica->resolver().undecided()});
  std::ranges::move(rejected_.list(identity_), std::back_inserter(all));
  std::ranges::move(local_.requests().rejected(), std::back_inserter(all));
  return all;
}

Losses Syncer::take_losses() {
  // A copy that was in step when the wait ended loses nothing, even if it is catching up again.
  const bool awaits_hub = !std::exchange(was_in_step_, false) && link_.up();
  Losses losses{.unsent = local_.requests().unsent_urls(), .rejected = {}, .cause = {}};
  for (const auto& [url, replica] : replicas_) {
    // A restored hub may lack the object, or edits that it had acknowledged.
    if (!replica->has_unsent() && !replica->is_missing() && !is_behind(*replica, awaits_hub))
      continue;
    losses.unsent.insert(url);
    if (const Error* const why = replica->unknown()) losses.cause = why->message();
  }
  // The wait has ended before the hub was asked about all closed copies.
  if (awaits_hub && losses.unsent.empty())
    for (std::string& url : closed_copies_in_use()) losses.unsent.insert(std::move(url));
  if (down_) losses.cause = down_->message();
  for (const RejectedEdit& edit : rejected()) {
    losses.rejected.insert(edit.url);
    // Waiting does not help a copy that needs a decision.
    if (edit.id == 0 && !down_) losses.cause = edit.why.message();
  }
  return losses;
}

void Syncer::prepare_sign_out(Duration timeout, Done<void> done) {
  when_ready([this, timeout, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done({});
    link_.connect_now();
    for (const auto& [url, replica] : replicas_)
      if (replica->has_unsent()) replica->ask_for_grant();
    const auto closed = std::make_shared<std::vector<std::string>>(closed_copies_in_use());
    continue_sign_out(
        {.timeout = timeout,
         .connect_by = clock_.now() + tuning::kSignOutConnect,
         .deadline = clock_.now() + timeout,
         .copies = replicas_.size() + closed->size() + local_.requests().unsent_count(),
         .closed = closed,
         .done = done});
  });
}

void Syncer::continue_sign_out(SignOut wait) {
  const Duration now = clock_.now();
  const bool has_hub = link_.up() || (link_.connecting() && now < wait.connect_by);
  // A restored hub may lack a part of a closed copy too.
  std::vector<std::string>& closed = *wait.closed;
  for (; link_.up() && !closed.empty() && closed_->in_transit() < tuning::kSignOutCopies;
       closed.pop_back())
    if (is_closed(closed.back())) closed_->load(closed.back(), [](const Result<void>&) {});
  auto copies = static_cast<std::size_t>(std::ranges::count_if(
      replicas_, [&](const auto& entry) { return is_behind(*entry.second, has_hub); }));
  if (has_hub && closed_) copies += closed.size() + closed_->loading();
  if (has_hub) copies += local_.requests().unsent_count();
  if (copies < wait.copies) {
    wait.copies = copies;
    wait.deadline = now + wait.timeout;
  }
  was_in_step_ = copies == 0;
  if (copies == 0 || now >= wait.deadline || hopeless() != nullptr) return wait.done({});
  executor_
      .after(tuning::kSignOutPoll,
             scope_.bind([this, wait = std::move(wait)] { continue_sign_out(wait); }))
      .release();
}

void Syncer::resume(const std::string& url, std::uint64_t id, Done<void> done) {
  later([this, url, id, done = std::move(done)] {
    const Result<std::string> canonical = own_url(url, identity_);
    if (!canonical.ok()) return done(canonical.error());
    if (local_.requests().resume(*canonical, id)) return done({});
    if (!load_first(url, [=, this] { resume_now(*canonical, id, done); }, done))
      resume_now(*canonical, id, done);
  });
}

void Syncer::resume_now(const std::string& url, std::uint64_t id, const Done<void>& done) {
  status_.touch();
  const auto known = replica(url);
  if (!known && rejected_.find(url, id) == nullptr) return done(no_rejected_edit(url, id));
  if (!known) return resume_closed(url, id, clock_.now() + tuning::kCreateOnline, done);
  if (id == 0) {
    known->resume_by_request();
    return done({});
  }
  const RejectedEntry* const edit = rejected_.find(url, id);
  if (edit == nullptr) return done(no_rejected_edit(url, id));
  // Observers run during the call, so it gets a copy.
  done(known->remake(RejectedEntry(*edit)));
}

void Syncer::resume_closed(const std::string& url, std::uint64_t id, Duration deadline,
                           Done<void> done) {
  if (link_.up())
    return subscribe(url, [=, this, alive = scope_.watch()](const Result<Object>& opened) {
      if (!opened.ok()) return done(opened.error());
      alive.expired() ? done(unsubscribed_error(url)) : resume_now(url, id, done);
    });
  if (link_.tried() || clock_.now() >= deadline)
    return done(Error(Code::kNotFound,
                      "the edit cannot be reapplied offline, because this "
                      "syncer has no copy of " +
                          url));
  executor_
      .after(tuning::kSignOutPoll,
             scope_.bind([=, this] { resume_closed(url, id, deadline, done); }))
      .release();
}

void Syncer::discard(const std::string& url, std::uint64_t id, Done<void> done) {
  later([this, url, id, done = std::move(done)] {
    const Result<std::string> canonical = own_url(url, identity_);
    if (!canonical.ok()) return done(canonical.error());
    status_.touch();
    if (local_.requests().discard(*canonical, id)) return done({});
    if (id == 0) {
      const auto known = replica(*canonical);
      if (!known || !known->resolver().undecided())
        return done(Error(Code::kNotFound, url + " has no conflict to resolve"));
      known->discard();
      return done({});
    }
    if (!rejected_.remove(*canonical, id)) return done(no_rejected_edit(url, id));
    store_->journal(*canonical)->write({Released{id}});
    done({});
  });
}

void Syncer::save(Done<void> done) {
  when_ready([this, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done(ready.error());
    if (!store_) return done({});
    store_->saved(
        [this, done](const Result<void>& saved) { saved.ok() ? local_.save(done) : done(saved); });
  });
}

}  // namespace syncline::sync

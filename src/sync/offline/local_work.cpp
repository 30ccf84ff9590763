#include "sync/offline/local_work.hpp"

#include <memory>
#include <utility>

#include "bus/incarnation.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {

LocalWork::LocalWork(LocalPorts ports, Transfers& transfers)
    : ports_(std::move(ports)),
      store_(ports_.storage, ports_.context.random()),
      requests_(ports_, store_,
                {.on_deleted =
                     [this](const std::string& url, bool is_spared) {
                       if (!is_spared) copy_rows_.on_deleted(url);
                     },
                 .on_changed = [this](const std::string& url) { copy_rows_.touch(url); }}),
      attachments_(ports_, store_, requests_, transfers),
      rows_(ports_, requests_),
      copy_rows_(ports_, rows_) {}

void LocalWork::read(Finished done) {
  store_.read([this, done = std::move(done)](const Result<void>& requests) {
    requests.ok() ? rows_.read(done) : done(requests);
  });
}

void LocalWork::save(Finished done) {
  // Rows are only a cache, so a failure to write them fails no call.
  rows_.stored().await_writes([this, done = std::move(done)] { store_.save(done); });
}

void LocalWork::close(const Error& why) {
  scope_.close();
  copy_rows_.close();
  attachments_.close(why);
  requests_.close(why);
  for (const auto& [number, done] : std::exchange(open_calls_, {})) done(why);
}

Finished LocalWork::until_closed(Finished done) {
  open_calls_.emplace(++last_call_, std::move(done));
  return scope_.bind([this, number = last_call_](const Result<void>& result) {
    if (const auto call = open_calls_.extract(number)) call.mapped()(result);
  });
}

// ---- deleting objects ----

void LocalWork::remove(const std::string& url, std::function<void(Finished)> at_hub,
                       Finished done) {
  const auto leaving = std::make_shared<Handle>(requests_.mark_leaving(url));
  const Finished finish =
      until_closed([leaving, done = std::move(done)](const Result<void>& result) {
        leaving->reset();
        done(result);
      });
  const bool stores = ports_.options.has_data_file();
  const auto store_or = [this, url, finish](const std::function<void()>& otherwise) {
    store_deletion(url, [finish, otherwise](const Result<bool>& stored) {
      if (!stored.ok()) return finish(stored.error());
      *stored ? finish({}) : otherwise();
    });
  };
  const auto answered = scope_.bind([=, this](const Result<void>& removed) {
    if (removed.ok()) {
      requests_.cancel_if(url, [](const StoredRequest& request) { return !request.rejection; });
      copy_rows_.on_deleted(url);
      return finish({});
    }
    const Code code = removed.error().code();
    if (!stores || (code != Code::kUnavailable && code != Code::kTimeout)) return finish(removed);
    store_or([finish, removed] { finish(removed); });
  });
  const auto ask = [at_hub = std::move(at_hub), answered] { at_hub(answered); };
  if (!stores) return ask();
  ports_.session.after_attempt(scope_.bind([this, url, store_or, ask] {
    ports_.context.up() && !requests_.has_deletion(url) ? ask() : store_or(ask);
  }));
}

void LocalWork::store_deletion(const std::string& url, std::function<void(Result<bool>)> done) {
  find_target(url, [this, url, done = std::move(done)](StoredRequest::Target target) {
    if (requests_.has_deletion(url))
      return store_.save([done](const Result<void>& saved) {
        done(saved.ok() ? Result<bool>(true) : saved.error());
      });
    if (target.empty()) return done(false);
    requests_.add({.url = url, .target = std::move(target)},
                  [this, url, done](const Result<void>& saved) {
                    if (!saved.ok()) return done(saved.error());
                    ports_.copies.shelve(url, deleted_error(url));
                    done(true);
                  });
  });
}

void LocalWork::find_target(const std::string& url,
                            std::function<void(StoredRequest::Target)> done) {
  const auto with_facts = [this, url, done = std::move(done)](const Facts& facts) {
    // The object at that URL is not the one that a create() has made.
    if (facts.creation && !facts.creation->merges()) return done({});
    StoredRequest::Target target;
    target.base = bus::base_of(facts.incarnation);
    if (const Row* const row = rows_.listed(url); row != nullptr && !row->is_new)
      target.created_ms = number_in(row->about, "created_ms");
    done(std::move(target));
  };
  if (const auto replica = ports_.copies.replica(url)) return with_facts(replica->facts());
  if (!ports_.copies.is_closed(url)) return with_facts({});
  ports_.copies.peek(url, scope_.bind([with_facts](const Result<Kept>& kept) {
    with_facts(kept.ok() ? kept->facts : Facts());
  }));
}

// ---- deleting from the device ----

void LocalWork::on_ended(const Replica& replica) {
  requests_.on_ended(replica);
  if (!replica.awaits_upgrade()) copy_rows_.on_ended(replica);
}

void LocalWork::forget(const std::string& url) {
  requests_.cancel_if(url, [](const StoredRequest&) { return true; });
}

}  // namespace syncline::sync

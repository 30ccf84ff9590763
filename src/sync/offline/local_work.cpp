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
                       is_spared ? copies_.forget(url)
                                 : copies_.touch(url, LocalCopies::Change::kGone);
                     },
                 .on_changed = [this](const std::string& url) { copies_.touch(url); }}),
      attachments_(ports_, store_, requests_, transfers),
      copies_(ports_, requests_),
      lists_(ports_.storage) {}

void LocalWork::read(Finished done) {
  store_.read([this, done = std::move(done)](const Result<void>& requests) {
    if (!requests.ok()) return done(requests);
    copies_.read(
        [this, done](const Result<void>& notes) { notes.ok() ? lists_.read(done) : done(notes); });
  });
}

void LocalWork::close(const Error& why) {
  scope_.close();
  copies_.close();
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
      copies_.touch(url, LocalCopies::Change::kGone);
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
    const auto target = std::make_shared<StoredRequest::Target>();
    target->base = bus::base_of(facts.incarnation);
    const auto visit = [url, target](const RecordTable& list) {
      if (target->created_ms == 0) target->created_ms = number_in(list.get(url), "created_ms");
    };
    lists_.visit(false, visit, scope_.bind([target, done](const Result<void>&) { done(*target); }));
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
  if (replica.awaits_upgrade()) return;
  const Error& why = *replica.ended();
  copies_.forget(replica.url());
  if (why.code() == Code::kGone || why.code() == Code::kDenied)
    copies_.touch(replica.url(), LocalCopies::Change::kGone);
}

void LocalWork::forget(const std::string& url) {
  requests_.cancel_if(url, [](const StoredRequest&) { return true; });
}

void LocalWork::forget_list(const std::string& key, Finished done) {
  lists_.remove(key, [this, done = until_closed(std::move(done))](const Result<void>& removed) {
    removed.ok() ? sweep(done) : done(removed);
  });
}

void LocalWork::sweep(Finished done) {
  const auto unkept = std::make_shared<std::set<std::string>>();
  for (const auto& [url, note] : copies_.notes())
    if (note.is_cache) unkept->insert(url);
  if (unkept->empty()) return done({});
  const auto visit = [unkept](const RecordTable& list) {
    std::erase_if(*unkept, [&](const std::string& url) { return list.rows().contains(url); });
  };
  const auto evict = [this, unkept, done = std::move(done)](const Result<void>& visited) {
    const auto left = std::make_shared<std::size_t>(1);
    const Finished erased = [left, done, visited](const Result<void>&) {
      if (--*left == 0) done(visited);
    };
    for (const std::string& url : visited.ok() ? *unkept : std::set<std::string>()) {
      if (!ports_.copies.is_closed(url) || requests_.has_deletion(url)) continue;
      ++*left;
      // The program may open it while it is being read.
      ports_.copies.erase(url, erased, [this, url] { return copies_.note(url).is_cache; });
    }
    erased({});
  };
  lists_.visit(true, visit, scope_.bind(evict));
}

}  // namespace syncline::sync

// The public Syncer: the core's, on a real thread or the caller's, with a hub far away or a host of
// its own.
#include "syncline/syncer.hpp"

#include <optional>
#include <utility>

#include "access/claims.hpp"
#include "adapters/openssl/hmac.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/sqlite_storage.hpp"
#include "adapters/sqlite/wipe.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "host/loopback_connector.hpp"
#include "storage/memory.hpp"
#include "sync/queue/delayed_storage.hpp"
#include "sync/token_subject.hpp"
#include "syncline/ask_identity.hpp"
#include "syncline/closing.hpp"
#include "syncline/create_request.hpp"
#include "syncline/edition.hpp"
#include "syncline/encryption/encrypted_storage.hpp"
#include "syncline/late_shutdown.hpp"
#include "syncline/peer_commands.hpp"
#include "syncline/secret_file.hpp"
#include "syncline/syncer_impl.hpp"
#include "syncline/token_source.hpp"

namespace syncline {
namespace {

/// How long a syncer that ends waits for its last changes to be acknowledged, and its host for
/// everyone to leave.
constexpr Duration kFlushTimeout = std::chrono::seconds(2);
constexpr Duration kStopTimeout = std::chrono::seconds(20);
/// A longer timeout of sign_out() would overflow the clock.
constexpr std::chrono::milliseconds kSignOutTimeoutMax = std::chrono::years(100);
constexpr std::chrono::hours kSaveIntervalMax{24};

HubRoute route_of(const SyncerOptions& options) { return {options.proxy, options.headers}; }

void check(const SyncerOptions& options) {
  check_edition(options.edition);
  for (const auto& [is_on, name] : {std::pair(options.strict_defaults, "strict_defaults"),
                                    std::pair(options.strict_resume, "strict_resume"),
                                    std::pair(options.local_first, "local_first")})
    if (!is_on)
      throw Error(Code::kMalformed, std::string(name) + " is always on: remove the option");
  if (options.peer && !(options.hub.empty() && options.identity.empty()))
    throw Error(Code::kMalformed,
                "peer cannot be set with hub or identity: a peer's identity is its key");
  if (options.async_token && options.identity.empty() && options.token.empty() &&
      !options.new_token)
    throw Error(Code::kMalformed,
                "async_token, or a token callback in C, needs a known identity: set identity");
  if (options.hub.empty()) {
    const auto reject = [](bool is_set, const std::string& name) {
      if (is_set) throw Error(Code::kMalformed, name + " needs a hub: set hub, or remove " + name);
    };
    reject(options.on_conflict != nullptr, "on_conflict");
    reject(!options.proxy.empty(), "proxy");
    reject(!options.headers.empty(), "headers");
    reject(!options.data_key.empty(), "data_key");
    reject(options.merge_when_slow, "merge_when_slow");
    reject(options.load_on_demand, "load_on_demand");
    reject(options.save_interval.count() != 0, "save_interval");
    return;
  }
  if (!options.data_key.empty() && options.data.empty())
    throw Error(Code::kMalformed, "data_key needs a data file: set data, or remove data_key");
  if (options.load_on_demand && options.data.empty())
    throw Error(Code::kMalformed,
                "load_on_demand needs a data file: set data, or remove load_on_demand");
  if (options.save_interval.count() < 0 || options.save_interval > kSaveIntervalMax)
    throw Error(Code::kMalformed, "invalid save_interval of " +
                                      std::to_string(options.save_interval.count()) +
                                      " ms: expected 0 to 24 hours");
  if (!options.listen.empty()) {
    throw Error(
        Code::kMalformed,
        "hub and listen cannot both be set: a syncer either uses a hub or hosts its objects");
  }
}

ConflictHook guarded(const Runtime& runtime, ConflictHook hook) {
  if (!hook) return {};
  return [&runtime, hook = std::move(hook)](const Conflict& conflict) {
    return runtime.abandoned() ? Resolution::undecided() : hook(conflict);
  };
}

/// Whoever the token is for, where the program does not say who it is.
sync::StoreOwner user_of(const SyncerOptions& options) {
  const bool has_token = !options.token.empty() || options.new_token || options.async_token;
  if (!options.identity.empty())
    return {options.identity, std::string(has_token ? sync::kOtherToken : "")};
  const std::string token = options.new_token ? options.new_token() : options.token;
  if (!options.hub.empty() && access::has_foreign_subject(token))
    return {ask_identity(options.hub, route_of(options), token), sync::subject_of(token)};
  return {access::bearer_of(token), sync::subject_of(token)};
}

/// `dropped` has the number of changes for each URL.
Result<void> require_none(const std::map<std::string, std::size_t>& dropped) {
  if (dropped.empty()) return {};
  const auto& [url, count] = *dropped.begin();
  const std::string more = " and those of " + std::to_string(dropped.size() - 1) + " more objects";
  return Error(Code::kConflict, "unsent_edits",
               url + ": the syncer has ended before the hub acknowledged " +
                   sync::changes_text(count) + (dropped.size() > 1 ? more : "") +
                   ", which may be lost; wait for flush(), or for save() with a data file");
}

}  // namespace

Syncer::Impl::Impl(SyncerOptions options)
    : identity(options.peer || (options.identity.empty() && !options.data.empty())
                   ? std::string()
                   : checked_identity(user_of(options).identity)),
      runtime(std::make_shared<Runtime>(options.poll)),
      has_hub_(!options.hub.empty()),
      data_file_(options.data.empty() ? "" : adapters::absolute_path(options.data)) {
  try {
    if (!options.data.empty()) open_data(options);
    if (options.peer) start_peer(options);
    open(options);
    if (storage && !host)
      wait_for<Unit>(*runtime,
                     [&](auto done) { syncer->copies().when_ready(unit(std::move(done))); });
  } catch (...) {
    tear_down();
    throw;
  }
}

void Syncer::Impl::open_data(SyncerOptions& options) {
  const std::shared_ptr<DataCipher> cipher = DataCipher::for_key(options.data_key);
  {
    const Executor::Guard guard = runtime->executor().enter();
    const auto open =
        options.peer ? adapters::SqliteStorage::open_directory : adapters::SqliteStorage::open_file;
    storage = open(options.data, runtime->executor(), {.starts_quickly = options.load_on_demand})
                  .take_or_throw();
    storage = with_encryption(std::move(storage), cipher);
    if (cipher) storage_hooks_.stored_name = std::bind_front(&DataCipher::name_of, cipher);
    if (options.save_interval.count() > 0) {
      auto delayed = std::make_unique<sync::DelayedStorage>(std::move(storage), runtime->executor(),
                                                            options.save_interval);
      storage_hooks_.hurry = std::bind_front(&sync::DelayedStorage::flush, delayed.get());
      storage = std::move(delayed);
    }
  }
  const bool hosts = options.hub.empty();
  std::optional<sync::StoreOwner> known;
  try {
    known = wait_for<std::optional<sync::StoreOwner>>(
        *runtime, [&](auto done) { sync::read_owner(*storage, std::move(done)); });
  } catch (const Error& error) {
    if (!hosts || error.reason() != "other_use") throw;
  }
  if (hosts && known)
    throw Error(Code::kConflict, "other_use",
                options.data + " is the client data file of " + known->identity +
                    ": set hub, or choose another file");
  if (options.peer || (known && !identity.empty())) return;
  const sync::StoreOwner user =
      known ? sync::StoreOwner{file_user_.identify(options, *known)} : user_of(options);
  identity = checked_identity(user.identity);
  if (user.subject.empty() || hosts) return;
  // The syncer may end before its first connection, which would store the subject.
  std::optional<sync::ReplicaStore> store;
  wait_for<Unit>(*runtime, [&](auto done) {
    store.emplace(
        sync::JournalPorts{runtime->executor(), runtime->executor(), *storage, storage_hooks_});
    store->open(identity, [](const auto&...) {}, unit(std::move(done)));
  });
  const Executor::Guard guard = runtime->enter();
  store->note_subject(user.subject);
  store.reset();
}

void Syncer::Impl::start_peer(const SyncerOptions& options) {
  {
    adapters::AsioExecutor& executor = runtime->executor();
    const Executor::Guard guard = executor.enter();
    if (!storage) storage = std::make_unique<storage::MemoryStorage>(executor);
    peer = detail::open_peer({*runtime, *storage, options.data, *options.peer});
    identity = peer->identity();
    host = std::make_unique<host::Host>(executor, executor, runtime->random(), peer->storage(),
                                        host::HostOptions{.replicator = &peer->replicator()});
  }
  peer->start(*host);
}

void Syncer::Impl::open(const SyncerOptions& options) {
  const Executor::Guard guard = runtime->executor().enter();
  std::string url = "loopback:";
  if (options.hub.empty()) {
    host_objects(options);
    connector = std::make_unique<host::LoopbackConnector>(runtime->executor(), *host);
  } else {
    url = sync_url(options.hub);
    transport::ConnectorOptions connecting = connector_options(options.hub, route_of(options));
    connecting.tls = &runtime->tls();
    connecting.compression = options.compression;
    connector = std::make_unique<transport::WebSocketConnector>(
        runtime->executor(), runtime->network(), runtime->random(), std::move(connecting));
    // Deciding about conflicts takes knowing what was there before.
    if (!storage && options.on_conflict)
      storage = std::make_unique<storage::MemoryStorage>(runtime->executor());
  }
  sync::SyncerHooks hooks;
  hooks.on_invitation = [this](const bus::Invitation& invitation) {
    invitations.call({.url = invitation.url, .from = invitation.from});
  };
  hooks.on_offer = [this](const bus::Offer& offer) {
    offers.call({.url = offer.url, .from = offer.from, .until_ms = offer.until_ms});
  };
  hooks.on_declined = [this](const bus::Declined& declined) {
    declines.call(
        {.url = declined.url, .what = declined.what, .by = declined.by, .reason = declined.reason});
  };
  hooks.on_rejected = [this](const std::string& object, const Error& error) {
    if (rejections.empty()) {
      const Error unheard_error(error.code(), std::string(error.reason()),
                                "a write to " + object + " was rejected (" +
                                    std::string(error.reason()) + "): " + error.message());
      log::warning("sync", unheard_error.message());
      if (host || !has_data()) unheard.add(unheard_error);
    }
    rejections.call(object, error);
  };
  hooks.on_throttled = [this](const Error& why) {
    log::warning("sync", why.message());
    throttles.call(why);
  };
  hooks.on_violation = [this](const std::string& object, const Error& error) {
    violations.call(object, error);
  };
  hooks.on_ended = [this](const std::string&, const Error&) { has_deleted = true; };
  const auto token_wait = std::make_shared<TokenWait>(*runtime);
  hooks.on_connection = [this, token_wait](const Error* down) {
    token_wait->on_connection(down);
    note_connection(down);
  };
  syncer = std::make_unique<sync::Syncer>(
      runtime->executor(), runtime->executor(), runtime->random(), *connector,
      sync::Options{.link = {.url = url,
                             .identity = identity,
                             .token = options.token,
                             .new_token = token_source(*runtime, options, token_wait),
                             .app_version = options.app_version},
                    .wait_for_host = true,
                    .hooks = std::move(hooks),
                    .storage = host ? nullptr : storage.get(),
                    .on_conflict = guarded(*runtime, options.on_conflict),
                    .unlocked = [this](FunctionRef<void()> work) { runtime->unlocked(work); },
                    .typed_forms = options.typed_forms,
                    .strict_lists = options.strict_lists,
                    .is_storage_volatile = options.data.empty(),
                    .merge_when_slow = options.merge_when_slow,
                    .load_on_demand = options.load_on_demand,
                    .storage_hooks = storage_hooks_,
                    .host_work = peer ? [this] { return peer->unsettled_work(); }
                                      : decltype(sync::Options::host_work)(),
                    .sha256 = adapters::sha256});
  updater = std::make_shared<object::Updater>(runtime, *syncer);
  updater->has_hub = !host;
  if (!host) updater->hub_url = url;
  if (hub) updater->hub_url = "ws://" + hub->address();
}

void Syncer::Impl::host_objects(const SyncerOptions& options) {
  adapters::AsioExecutor& executor = runtime->executor();
  if (!storage) storage = std::make_unique<storage::MemoryStorage>(executor);
  if (!host)
    host = std::make_unique<host::Host>(executor, executor, runtime->random(), *storage,
                                        host::HostOptions{.sha256 = adapters::sha256});
  host->file_sweep()->start();
  if (options.listen.empty()) return;
  const std::string secret = has_data() ? data_file_ + (peer ? "/" : "-") + kLinkSecretFile : "";
  host->links().configure(link_secret_at(secret, runtime->random()), adapters::hmac_sha256);
  hub = std::make_unique<hub::Hub>(
      executor, executor, runtime->random(), runtime->network(), *host,
      hub::HubOptions{.listen = options.listen, .compression = options.compression});
  hub->start().or_throw();
}

Syncer::Impl::~Impl() {
  if (is_stopped_) return;
  if (const Result<void> stopped = stop(); !stopped.ok())
    log::warning("syncline", stopped.error().message());
}

void Syncer::Impl::destroy(Impl* impl) {
  if (impl->is_stopped_ || !impl->runtime->inside()) return delete impl;
  const Executor::Guard guard = impl->runtime->enter();  // A token function runs without the lock.
  impl->closed = true;
  impl->runtime->abandon();
  impl->syncer->copies().abandon();
  impl->runtime->finish_awaited();
  shut_down_later(impl->runtime, [impl] { delete impl; });
}

void Syncer::Impl::save(sync::Done<void> done) {
  if (!has_data())
    return done(
        Error(Code::kMalformed, "save() needs the option \"data\"; flush() waits for the hub"));
  host ? syncer->save_at_host(std::move(done)) : syncer->copies().save(std::move(done));
}

/// A disk that is only slow has not failed: the storage finishes its writes before it closes.
bool Syncer::Impl::can_save() {
  const auto is_saved = std::make_shared<std::optional<bool>>();
  {
    const Executor::Guard guard = runtime->executor().enter();
    save([is_saved](const Result<void>& saved) { *is_saved = saved.ok(); });
  }
  runtime->executor().run_until([is_saved] { return is_saved->has_value(); }, kFlushTimeout);
  const Executor::Guard guard = runtime->executor().enter();
  return is_saved->value_or(true);
}

void Syncer::Impl::flush_until(Duration deadline) {
  const auto flushed = std::make_shared<bool>(false);
  adapters::AsioExecutor& executor = runtime->executor();
  {
    const Executor::Guard guard = executor.enter();
    // What is kept need not wait for a host that is not there.
    if (storage && !host && !syncer->connected()) *flushed = true;
    syncer->flush([flushed](Result<void>) { *flushed = true; });
  }
  executor.run_until([flushed] { return *flushed; }, deadline - executor.now());
}

/// Lets the journals drop the bytes of deleted content. A journal waits for its running fold, and
/// then reads itself back. The storage answers an empty list after each of those steps, and
/// finishes the resulting fold before it closes.
void Syncer::Impl::finish_deletions() {
  for (int step = 0; step < 2; ++step) {
    const auto finished = std::make_shared<bool>(false);
    {
      const Executor::Guard guard = runtime->enter();
      if (!has_deleted || !has_hub_ || data_file_.empty()) return;
      storage->list({}, {}, 0, [finished](const auto&) { *finished = true; });
    }
    runtime->executor().run_until([finished] { return *finished; }, kStopTimeout);
  }
}

void Syncer::Impl::require_wipeable(const std::string& call) const {
  if (!has_hub_)
    throw Error(Code::kMalformed,
                call + " needs a hub: the data of a hosting syncer or a peer may be the only copy");
  if (runtime->inside())
    throw Error(Code::kConflict, "inside",
                call + " cannot be called inside a callback or transaction: call it afterwards");
}

Pending<Unit> Syncer::Impl::prepare_sign_out(std::chrono::milliseconds timeout) {
  require_wipeable("sign_out()");
  return ask<Unit>([&](auto done) {
    syncer->sign_out().prepare(std::min(timeout, kSignOutTimeoutMax), unit(std::move(done)));
  });
}

void Syncer::Impl::sign_out(std::chrono::milliseconds timeout) {
  require_wipeable("sign_out()");
  if (timeout.count() > 0) prepare_sign_out(timeout).get();
  Executor::Guard guard = runtime->enter();
  require_open();
  syncer->sign_out().take_losses().require_none().or_throw();
  if (const Result<void> told = unheard.tell(unheard.told()); !told.ok())
    throw Error(Code::kConflict, "rejected_edits", "cannot sign out: " + told.error().message());
  // Under the same guard, so that no other thread writes after the check.
  closed = true;
  syncer->copies().abandon();
  guard.reset();
  wipe();
}

void Syncer::Impl::wipe() {
  require_wipeable("wipe()");
  if (is_stopped_.exchange(true)) throw Error(Code::kUnavailable, "the syncer was wiped");
  (void)stop();
  runtime->note_wipe();
  runtime->locked([this] { wipes.call(); });
  if (!data_file_.empty()) adapters::wipe_database(data_file_).or_throw();
}

void Syncer::Impl::close() {
  if (is_stopped_.exchange(true)) return;
  stop().or_throw();
  unheard.tell(unheard.told()).or_throw();
}

Result<void> Syncer::Impl::stop() {
  // A running token function holds up the syncer's thread, and must not use up the time to flush.
  runtime->enter_between_tasks().reset();
  finish_deletions();
  const Duration deadline = runtime->executor().now() + kFlushTimeout;
  flush_until(deadline);
  // Other threads and callbacks may have written meanwhile, and may go on until the objects end.
  Executor::Guard ending = runtime->enter_between_tasks();
  bool is_kept = true;
  if (!syncer->unacknowledged().empty()) {
    closed = true;
    syncer->copies().abandon();
    ending.reset();
    flush_until(deadline);
    is_kept = can_save();
    ending = runtime->enter_between_tasks();
  }
  const Result<void> outcome = is_kept ? Result<void>() : require_none(syncer->unacknowledged());
  const auto stopped = std::make_shared<bool>(host == nullptr);
  {
    const Executor::Guard guard = std::move(ending);
    closed = true;
    end_syncer();
    const auto done = [stopped] { *stopped = true; };
    if (hub) {
      hub->shutdown(done);
    } else if (host) {
      host->shutdown(done);
    }
  }
  runtime->executor().run_until([stopped] { return *stopped; }, kStopTimeout);
  tear_down();
  return outcome;
}

void Syncer::Impl::end_syncer() {
  // Its destructor answers the open requests of the updates.
  syncer.reset();
  if (updater) updater->updates.reset();
}

void Syncer::Impl::tear_down() {
  {
    const Executor::Guard guard = runtime->enter_between_tasks();
    end_syncer();
    connector.reset();
    hub.reset();
    host.reset();
    peer.reset();
    storage.reset();
  }
  runtime->stop();
}

Syncer::Syncer(SyncerOptions options) {
  check(options);
  if (!options.data.empty() || !options.listen.empty() || options.peer) wait_for_late_shutdowns();
  impl_ = std::shared_ptr<Impl>(new Impl(std::move(options)), &Impl::destroy);
}

Syncer::~Syncer() = default;

const std::string& Syncer::identity() const { return impl_->identity; }

std::string Syncer::address() const {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->hub ? "ws://" + impl_->hub->address() : std::string();
}

bool Syncer::connected() const {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->syncer->connected();
}

Pending<Unit> Syncer::reconnect() {
  return impl_->ask<Unit>([&](auto done) { impl_->syncer->reconnect(unit(std::move(done))); });
}

Pending<DataObject> Syncer::create(const std::string& url, const Value& initial,
                                   CreateOptions options) {
  return impl_->ask<DataObject>([&](auto done) {
    impl_->syncer->copies().create(url, initial.is_null() ? Value::object() : initial,
                                   request_of(std::move(options)), impl_->handle(std::move(done)));
  });
}

Pending<DataObject> Syncer::subscribe(const std::string& url) {
  return impl_->ask<DataObject>(
      [&](auto done) { impl_->syncer->copies().subscribe(url, impl_->handle(std::move(done))); });
}

Pending<DataObject> Syncer::subscribe(const std::string& url, const SubscribeOptions& options) {
  Value only;
  if (const auto& paths = options.only.paths) only = Value::Array(paths->begin(), paths->end());
  return impl_->ask<DataObject>([&](auto done) {
    impl_->syncer->copies().subscribe(url, impl_->handle(std::move(done)), only);
  });
}

Pending<Unit> Syncer::unsubscribe(const std::string& url) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->copies().unsubscribe(url, unit(std::move(done)),
                                        sync::Copies::StoredCopy::kKeep);
  });
}

Pending<Unit> Syncer::unsubscribe(const std::string& url, const UnsubscribeOptions& options) {
  return impl_->ask<Unit>([&](auto done) {
    // A host or a peer keeps its objects anyway.
    if (!options.keep || impl_->host)
      return impl_->syncer->copies().unsubscribe(url, unit(std::move(done)));
    impl_->syncer->copies().close(url, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::forget(const std::string& url) {
  return impl_->ask<Unit>([&](auto done) {
    if (impl_->host)
      return done(Error(Code::kMalformed,
                        "forget() needs a hub, since this may be the only copy: use remove(), or "
                        "a peer's drop_copy()"));
    impl_->has_deleted = true;
    impl_->syncer->copies().forget(url, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::remove(const std::string& url) {
  return impl_->ask<Unit>(
      [&](auto done) { impl_->syncer->copies().remove(url, unit(std::move(done))); });
}

Pending<Unit> Syncer::set_access(const std::string& url, Value access, std::uint64_t if_epoch) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().set_access(url, std::move(access), if_epoch, unit(std::move(done)));
  });
}

Pending<CompactResult> Syncer::compact(const std::string& url) {
  return impl_->ask<CompactResult>([&](auto done) {
    impl_->syncer->calls().compact(url, [done = std::move(done)](const Result<Value>& sizes) {
      if (!sizes.ok()) return done(sizes.error());
      const auto size = [&](const char* name) {
        const Value* const bytes = sizes->is_object() ? sizes->find(name) : nullptr;
        return bytes != nullptr && bytes->is_number() ? static_cast<std::uint64_t>(bytes->number())
                                                      : 0;
      };
      done(CompactResult{size("bytes_before"), size("bytes_after")});
    });
  });
}

Pending<Unit> Syncer::set_auto_compact(const std::string& url, bool enabled) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().set_auto_compact(url, enabled, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::flush() {
  Impl& impl = *impl_;
  const auto result = std::make_shared<detail::PendingState<Unit>>();
  const Executor::Guard guard = impl.runtime->executor().enter();
  impl.require_open();
  impl.syncer->flush(
      [&impl, awaited = std::weak_ptr(result), told = impl.unheard.told()](Result<void> flushed) {
        // A caller that has given up hears of no rejection.
        const auto state = awaited.lock();
        if (!state || state->done) return;
        if (flushed.ok()) flushed = impl.unheard.tell(told);
        if (flushed.ok()) {
          state->value = std::make_unique<Unit>();
        } else {
          state->error = std::make_unique<Error>(flushed.error());
        }
        impl.runtime->complete(*state);
      });
  return {result, impl.runtime};
}

Pending<Unit> Syncer::catch_up(const std::string& url) {
  return impl_->ask<Unit>(
      [&](auto done) { impl_->syncer->copies().catch_up(url, unit(std::move(done))); });
}

Pending<Unit> Syncer::save() {
  return impl_->ask<Unit>([&](auto done) { impl_->save(unit(std::move(done))); });
}

void Syncer::Impl::list_hosted(std::vector<std::string> urls,
                               std::function<void(Result<std::vector<std::string>>)> done) {
  const std::string after = urls.empty() ? "" : urls.back();
  syncer->calls().list("", after, 0,
                       [this, urls = std::move(urls),
                        done = std::move(done)](Result<std::vector<bus::Entry>> page) mutable {
                         if (!page.ok()) return done(page.error());
                         if (page->empty()) return done(std::move(urls));
                         for (bus::Entry& entry : *page) urls.push_back(std::move(entry.url));
                         list_hosted(std::move(urls), std::move(done));
                       });
}

Pending<std::vector<std::string>> Syncer::objects() {
  return impl_->ask<std::vector<std::string>>([&](auto done) {
    if (impl_->host) return impl_->list_hosted({}, done);
    impl_->syncer->copies().when_ready(
        [syncer = impl_->syncer.get(), done](const Result<void>& ready) {
          done(ready.ok() ? Result<std::vector<std::string>>(syncer->copies().urls())
                          : Result<std::vector<std::string>>(ready.error()));
        });
  });
}

void Syncer::wipe() {
  // A copy, because a callback may destroy this syncer meanwhile.
  const Pointer impl = impl_;
  impl->wipe();
}

void Syncer::sign_out(std::chrono::milliseconds timeout) {
  const Pointer impl = impl_;  // As in wipe().
  impl->sign_out(timeout);
}

std::vector<RejectedEdit> Syncer::rejected() const {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->syncer->rejected_work().list();
}

Pending<Unit> Syncer::resume(const RejectedEdit& edit) {
  if (impl_->peer && edit.id == sync::kUndoneEditsId)
    return PeerCommands(*this).resume_rejected(edit.url);
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->rejected_work().resume(edit.url, edit.id, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::discard(const RejectedEdit& edit) {
  if (impl_->peer && edit.id == sync::kUndoneEditsId)
    return PeerCommands(*this).discard_rejected(edit.url);
  return impl_->ask<Unit>([&](auto done) {
    impl_->has_deleted = true;
    impl_->syncer->rejected_work().discard(edit.url, edit.id, unit(std::move(done)));
  });
}

Handle Syncer::on_rejected(Callback<void(const std::string& url, const Error&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->rejections.add(impl_->runtime, std::move(callback));
}

Handle Syncer::on_throttled(Callback<void(const Error&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->throttles.add(impl_->runtime, std::move(callback));
}

Handle Syncer::on_violation(Callback<void(const std::string& url, const Error&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->violations.add(impl_->runtime, std::move(callback));
}

void Syncer::poll() { impl_->runtime->poll(); }

Pending<Unit> prepare_sign_out(Syncer& syncer, std::chrono::milliseconds timeout) {
  return syncer.impl_->prepare_sign_out(timeout);
}

void close_syncer(Syncer& syncer) { syncer.impl_->close(); }

void trace_messages(Syncer& syncer, MessageTrace trace) {
  Syncer::Impl& impl = *syncer.impl_;
  const Executor::Guard guard = impl.runtime->enter();
  impl.syncer->trace_messages(std::move(trace));
}

}  // namespace syncline

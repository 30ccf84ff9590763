#include "server/hub_process.hpp"

#include <mutex>
#include <utility>

#include "adapters/openssl/hmac.hpp"
#include "adapters/os/memory_limit.hpp"
#include "adapters/sqlite/sqlite_storage.hpp"
#include "host/authorizer.hpp"
#include "host/webhooks.hpp"
#include "storage/memory.hpp"
#include "sync/replica_store.hpp"
#include "syncline/secret_file.hpp"

namespace syncline::server {
namespace {

/// Longer than host and server need for an orderly end.
constexpr Duration kEndTimeout = std::chrono::seconds(20);

/// A lock for the layers that may not use a mutex.
std::function<Handle()> make_lock() {
  return [mutex = std::make_shared<std::mutex>()] {
    mutex->lock();
    return Handle([locked = mutex.get()] { locked->unlock(); });
  };
}

}  // namespace

HubProcess::HubProcess(HubProcessOptions options)
    : memory_(
          [bytes = options.settings.limits.memory_bytes] {
            return bytes != 0 ? bytes : adapters::os::memory_limit();
          },
          make_lock(), {adapters::os::memory_used, adapters::os::trim_heap}),
      quotas_(make_lock()),
      tenants_(make_lock()),
      threads_(options.threads),
      keys_(options.http_client) {
  SYNCLINE_CHECK(options.threads == 1 || (options.threads > 1 && (options.data || options.cluster)),
                 "only a store on disk serves several threads");
  try {
    if (options.catches_signals)
      options.on_signal = [this](int signal) { signalled_.push_back(signal); };
    if (options.on_signal) {
      const Executor::Guard guard = first().executor().enter();
      signals_ = std::make_unique<adapters::SignalWatch>(first().executor(), options.on_signal);
    }
    options.hub.limits = options.settings.limits;
    options.hub.totals = std::make_shared<transport::WebSocketTotals>(make_lock());
    options.hub.totals->gate = [this](std::size_t bytes) { return memory_.admit_buffer(bytes); };
    if (options.settings.certificate && !options.peer)
      options.hub.certificate_end_ms = [this] { return tls_->certificate().end_ms(); };
    if (options.data) open_data(*options.data, options.peer.has_value());
    open(options);
  } catch (...) {
    tear_down();
    throw;
  }
}

HubProcess::~HubProcess() { stop(); }

void HubProcess::open_data(const std::string& directory, bool is_peer) {
  {
    Executor& executor = first().executor();
    const Executor::Guard guard = executor.enter();
    // A peer relies on the order of appends across keys.
    auto storage = adapters::SqliteStorage::open_directory(
                       directory, executor,
                       {.repairs = true,
                        .paces_commits = true,
                        .keeps_reserve = true,
                        .fails_by_key = !is_peer,
                        .check_snapshot =
                            [this, is_peer](std::uint64_t bytes) {
                              return is_peer ? Result<void>() : memory_.check_read(bytes);
                            }})
                       .take_or_throw();
    for (std::size_t i = 1; i < threads_.size(); ++i)
      threads_[i].storage = storage->share_with(threads_[i].runtime.executor());
    threads_.front().storage = std::move(storage);
  }
  std::optional<sync::StoreOwner> owner;
  try {
    owner = wait_for<std::optional<sync::StoreOwner>>(
        first(), [&](auto done) { sync::read_owner(*threads_.front().storage, std::move(done)); });
  } catch (const Error& error) {
    if (error.reason() != "other_use") throw;  // It is a host's: what it has to be.
  }
  if (owner)
    throw Error(Code::kConflict, "other_use",
                directory + " holds the client data file of " + owner->identity +
                    ": choose another directory for the hub's data");
}

void HubProcess::open_peer(const HubProcessOptions& options) {
  detail::PeerSetup setup{first(), *threads_.front().storage, options.data.value_or(""),
                          *options.peer};
  if (tls_)
    setup.accept_tls = [this](std::unique_ptr<transport::Stream> stream, ByteView early) {
      return tls_->certificate().accept(first().executor(), std::move(stream), early);
    };
  peer_ = detail::open_peer(std::move(setup));
}

void HubProcess::open(const HubProcessOptions& options) {
  std::vector<Executor*> executors;
  for (Thread& thread : threads_) executors.push_back(&thread.runtime.executor());
  const auto group = std::make_shared<host::ShardGroup>(std::move(executors));
  std::vector<hub::Hub*> others;
  for (std::size_t shard = 0; shard < threads_.size(); ++shard) {
    Thread& thread = threads_[shard];
    adapters::AsioExecutor& executor = thread.runtime.executor();
    const Executor::Guard guard = executor.enter();
    if (options.cluster) thread.cluster = options.cluster(thread.runtime, shard);
    if (!thread.storage) thread.storage = std::make_unique<storage::MemoryStorage>(executor);
    transport::Network* network = &thread.runtime.network();
    if (shard == 0 && options.settings.certificate) {
      tls_.emplace(executor, *network, *options.settings.certificate);
      if (!options.peer) network = &*tls_;
    }
    if (options.peer) open_peer(options);
    storage::Storage* storage = peer_ ? &peer_->storage() : thread.storage.get();
    if (thread.cluster) storage = &thread.cluster->storage();
    // Other hubs may reach the rooms before apply().
    thread.policy = options.settings.policy;
    thread.history = options.settings.history;
    const access::Verifier* verifier = nullptr;
    if (options.settings.keys)
      verifier = &keys_.add_thread(executor, thread.policy, [&thread] {
        if (thread.host) thread.host->verify_again();
      });
    thread.host = std::make_unique<host::Host>(
        executor, executor, thread.runtime.random(), *storage,
        host::HostOptions{.verifier = verifier,
                          .policy = &thread.policy,
                          .history = &thread.history,
                          .handshake = options.hub.limits.handshake,
                          .stalled = options.hub.limits.stalled,
                          .object_bytes = options.hub.limits.object_bytes,
                          .conversion_bytes = options.hub.limits.conversion_bytes,
                          .files = options.hub.limits.files,
                          .cluster = thread.cluster.get(),
                          .workers = &workers_,
                          .group = group,
                          .shard = shard,
                          .replicator = peer_ ? &peer_->replicator() : nullptr,
                          .quotas = &quotas_,
                          .memory = peer_ ? nullptr : &memory_,
                          .tenants = peer_ ? nullptr : &tenants_,
                          .audits = !peer_,
                          .sha256 = adapters::sha256});
    if (shard == 0 && !options.cluster)
      default_link_secret_ = link_secret_at(
          options.data ? *options.data + "/" + kLinkSecretFile : "", thread.runtime.random());
    if (options.http_client) thread.http_client = options.http_client(executor);
    thread.hub = std::make_unique<hub::Hub>(executor, executor, thread.runtime.random(), *network,
                                            *thread.host, options.hub);
    if (shard > 0) others.push_back(thread.hub.get());
  }
  apply(options.settings);
  if (peer_) peer_->start(*threads_.front().host);
  const Executor::Guard guard = first().enter();
  threads_.front().hub->start(std::move(others)).or_throw();
  // A cluster sweeps whenever its hubs change.
  if (!options.cluster) threads_.front().host->file_sweep()->start();
  address_ = threads_.front().hub->address();
}

int HubProcess::wait_for_signal() {
  first().wait([this] { return !signalled_.empty(); }, Duration::max());
  const Executor::Guard guard = first().executor().enter();
  const int signal = signalled_.front();
  signalled_.pop_front();
  return signal;
}

void HubProcess::apply(const Settings& settings) {
  quotas_.configure(settings.quotas, settings.tenants);
  tenants_.configure(settings.tenants);
  for (Thread& thread : threads_) {
    const Executor::Guard guard = thread.runtime.enter();
    const bool has_new_policy = thread.policy.rules() != settings.policy.rules() ||
                                thread.policy.groups() != settings.policy.groups() ||
                                thread.policy.roles() != settings.policy.roles();
    thread.policy = settings.policy;
    thread.history = settings.history;
    thread.host->rooms().renew_rights(has_new_policy);
    thread.host->links().configure(settings.link_secret.value_or(default_link_secret_),
                                   adapters::hmac_sha256);
    thread.host->webhooks().configure(settings.webhooks, thread.http_client.get(),
                                      adapters::hmac_sha256);
    thread.host->authorizer().configure(settings.authorization, thread.http_client.get(),
                                        adapters::hmac_sha256);
  }
  // After the policy, because grants may name its groups.
  if (settings.keys) {
    keys_.set(settings);
  } else {
    // For the links. keys_.set() does the same.
    for (Thread& thread : threads_) {
      const Executor::Guard guard = thread.runtime.enter();
      thread.host->verify_again();
    }
  }
  const Executor::Guard guard = first().enter();
  threads_.front().host->webhooks().recover();
  threads_.front().host->directory()->tenant_census().restart();
  if (settings.certificate) tls_->set_certificate(*settings.certificate);
}

void HubProcess::stop() {
  if (!threads_.front().hub) return;
  for (Thread& thread : threads_) {
    const Executor::Guard guard = thread.runtime.enter();
    thread.hub->shutdown([&thread] { thread.stopped = true; });
  }
  const Duration deadline = first().executor().now() + kEndTimeout;
  for (Thread& thread : threads_)
    thread.runtime.wait([&thread] { return thread.stopped; }, deadline - first().executor().now());
  tear_down();
}

void HubProcess::tear_down() {
  keys_.stop();
  // The first hub refers to the others, so it goes first.
  for (Thread& thread : threads_) {
    const Executor::Guard guard = thread.runtime.enter();
    thread.hub.reset();
    thread.host.reset();
    thread.http_client.reset();
    peer_.reset();
    thread.cluster.reset();
    // The last one blocks until what was appended is stored.
    thread.storage.reset();
  }
  {
    const Executor::Guard guard = first().enter();
    signals_.reset();
  }
  for (Thread& thread : threads_) thread.runtime.stop();
}

}  // namespace syncline::server

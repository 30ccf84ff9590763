#include "syncline/hub_process.hpp"

#include <utility>

#include "adapters/sqlite/sqlite_storage.hpp"
#include "storage/memory.hpp"
#include "sync/replica_store.hpp"

namespace syncline {
namespace {

/// Longer than host and server need for an orderly end.
constexpr Duration kEndTimeout = std::chrono::seconds(20);

}  // namespace

HubProcess::HubProcess(HubProcessOptions options) : runtime_(std::make_shared<Runtime>(false)) {
  try {
    if (options.catches_signals)
      options.on_signal = [this](int signal) { signalled_.push_back(signal); };
    if (options.on_signal) {
      const Executor::Guard guard = runtime_->executor().enter();
      signals_ = std::make_unique<adapters::SignalWatch>(runtime_->executor(), options.on_signal);
    }
    if (options.data) open_data(*options.data);
    open(std::move(options));
  } catch (...) {
    tear_down();
    throw;
  }
}

HubProcess::~HubProcess() { stop(); }

void HubProcess::open_data(const std::string& directory) {
  {
    Executor& executor = runtime_->executor();
    const Executor::Guard guard = executor.enter();
    storage_ = adapters::SqliteStorage::open_directory(directory, executor, {.repairs = true})
                   .take_or_throw();
  }
  std::optional<std::string> owner;
  try {
    owner = wait_for<std::optional<std::string>>(
        *runtime_, [&](auto done) { sync::read_identity(*storage_, std::move(done)); });
  } catch (const Error& error) {
    if (error.reason() != "other_use") throw;  // It is a host's: what it has to be.
  }
  if (owner)
    throw Error(Code::kConflict, "other_use",
                directory + " holds the client data file of " + *owner +
                    ": choose another directory for the hub's data");
}

void HubProcess::open(HubProcessOptions options) {
  Executor& executor = runtime_->executor();
  const Executor::Guard guard = executor.enter();
  if (!storage_) storage_ = std::make_unique<storage::MemoryStorage>(executor);
  policy_ = std::move(options.policy);
  if (options.keys)
    verifier_ =
        std::make_unique<adapters::TokenVerifier>(std::move(*options.keys), runtime_->executor());
  host_ = std::make_unique<host::Host>(
      executor, runtime_->executor(), runtime_->random(), *storage_,
      host::HostOptions{.verifier = verifier_.get(),
                        .policy = &policy_,
                        .handshake = options.hub.limits.handshake,
                        .stalled = options.hub.limits.stalled,
                        .object_bytes = options.hub.limits.object_bytes,
                        .workers = &workers_});
  hub_ = std::make_unique<hub::Hub>(executor, runtime_->executor(), runtime_->random(),
                                    runtime_->network(), *host_, std::move(options.hub));
  hub_->start().or_throw();
  address_ = hub_->address();
}

int HubProcess::wait_for_signal() {
  runtime_->wait([this] { return !signalled_.empty(); }, Duration::max());
  const Executor::Guard guard = runtime_->executor().enter();
  const int signal = signalled_.front();
  signalled_.pop_front();
  return signal;
}

void HubProcess::set_policy(access::Policy policy) {
  const Executor::Guard guard = runtime_->executor().enter();
  policy_ = std::move(policy);
  host_->rooms().renew_rights();
}

void HubProcess::set_keys(adapters::KeySet keys) {
  const Executor::Guard guard = runtime_->executor().enter();
  verifier_->set_keys(std::move(keys));
  host_->verify_again();
}

void HubProcess::stop() {
  if (!hub_) return;
  const auto stopped = std::make_shared<bool>(false);
  {
    const Executor::Guard guard = runtime_->executor().enter();
    hub_->shutdown([stopped] { *stopped = true; });
  }
  runtime_->wait([stopped] { return *stopped; }, kEndTimeout);
  tear_down();
}

void HubProcess::tear_down() {
  {
    const Executor::Guard guard = runtime_->executor().enter();
    hub_.reset();
    host_.reset();
    // Blocks until what was appended is stored.
    storage_.reset();
    signals_.reset();
  }
  runtime_->stop();
}

}  // namespace syncline

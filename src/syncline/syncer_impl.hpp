// The inside of the public Syncer, for the files that implement it.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/callbacks.hpp"
#include "host/host.hpp"
#include "hub/hub.hpp"
#include "storage/storage.hpp"
#include "sync/syncer.hpp"
#include "syncline/conditional_writes.hpp"
#include "syncline/file_user.hpp"
#include "syncline/local_peer.hpp"
#include "syncline/message_trace.hpp"
#include "syncline/runtime.hpp"
#include "syncline/syncer.hpp"
#include "syncline/unheard_rejections.hpp"
#include "transport/connector.hpp"

namespace syncline {

/// Wraps a program's callback, which must not run once its syncer's destructor has returned.
/// `runtime` must outlive all calls.
template <typename Function>
auto unless_abandoned(const Runtime& runtime, Function function) {
  return [&runtime, function = std::move(function)](const auto&... arguments) {
    if (!runtime.abandoned()) function(arguments...);
  };
}

/// Callbacks with handles, called in order of registration. Thread: the syncer's executor.
template <typename... Arguments>
class Callbacks {
 public:
  using Function = std::function<void(Arguments...)>;

  Handle add(const std::shared_ptr<Runtime>& runtime, Function function) {
    const auto entry = std::make_shared<Entry>(unless_abandoned(*runtime, std::move(function)));
    entries_->push_back(entry);
    return Handle([runtime, weak = std::weak_ptr(entries_), entry] {
      const Executor::Guard guard = runtime->enter();
      entry->ended = true;
      if (const auto entries = weak.lock()) entries->remove(entry);
    });
  }
  bool empty() const { return entries_->empty(); }
  void call(Arguments... arguments) const {
    const auto copy = *entries_;  // Keeps a function that ends itself until it has returned.
    for (const auto& entry : copy)
      if (!entry->ended) call_contained([&] { entry->function(arguments...); });
  }

 private:
  struct Entry {
    explicit Entry(Function its_function) : function(std::move(its_function)) {}
    const Function function;
    bool ended = false;
  };
  using List = std::list<std::shared_ptr<Entry>>;
  std::shared_ptr<List> entries_ = std::make_shared<List>();
};

/// Callbacks for what the hub tells an identity once it is there: what comes before anybody asks is
/// kept for whoever asks first. Thread: the syncer's executor.
template <typename Notice>
class Notices {
 public:
  Handle add(const std::shared_ptr<Runtime>& runtime, std::function<void(const Notice&)> function) {
    Handle handle = callbacks_.add(runtime, std::move(function));
    if (!waiting_->empty())
      runtime->executor().post([callbacks = callbacks_, waiting = waiting_] {
        if (callbacks.empty()) return;
        for (const Notice& notice : std::exchange(*waiting, {})) callbacks.call(notice);
      });
    return handle;
  }
  void call(const Notice& notice) {
    if (!callbacks_.empty()) return callbacks_.call(notice);
    // The hub repeats itself at each connection.
    if (std::ranges::find(*waiting_, notice) == waiting_->end()) waiting_->push_back(notice);
  }

 private:
  Callbacks<const Notice&> callbacks_;
  std::shared_ptr<std::vector<Notice>> waiting_ = std::make_shared<std::vector<Notice>>();
};

class Syncer::Impl {
 public:
  explicit Impl(SyncerOptions options);
  ~Impl();
  /// Deletes `impl`: at once, or after the callback or transaction that the calling thread is in.
  static void destroy(Impl* impl);

  /// As syncline::prepare_sign_out(), Syncer::sign_out() and Syncer::wipe().
  Pending<Unit> prepare_sign_out(std::chrono::milliseconds timeout);
  void sign_out(std::chrono::milliseconds timeout);
  void wipe();
  /// As syncline::close_syncer().
  void close();
  /// As Syncer::save(). Under the executor.
  void save(sync::Done<void> done);
  /// Throws kUnavailable once the syncer is closed.
  void require_open() const;

  /// As syncline::ask, for a request that Pending::cancel() can withdraw.
  template <typename T, typename Start>
  Pending<T> ask(Start start) {
    const auto withdrawal = std::make_shared<sync::Withdrawal>();
    return syncline::ask<T>(
        runtime,
        [&](auto done) {
          require_open();  // Another thread may have wiped the syncer.
          syncer->session().withdrawably(withdrawal, [&] { start(std::move(done)); });
        },
        [withdrawal] {
          return withdrawal->withdraw(
              {Code::kUnavailable, sync::Withdrawal::kCancelled, "the request was cancelled"});
        });
  }

  std::string identity;
  const std::shared_ptr<Runtime> runtime;
  Notices<InvitationNotice> invitations;
  Notices<OfferNotice> offers;
  Notices<DeclinedNotice> declines;
  Callbacks<const std::string&, const Error&> rejections;
  UnheardRejections unheard;
  Callbacks<const std::string&, const Error&> violations;
  Callbacks<const Error&> throttles;
  Callbacks<const ConnectionStatus&> connection_changes;
  Callbacks<const SyncStatus&> status_counts;
  Callbacks<> wipes;
  /// Nullopt until the first attempt to connect has ended.
  std::optional<ConnectionStatus> connection;
  /// Set before `syncer` is destroyed, so that the callbacks which that runs cannot reach it.
  std::atomic<bool> closed = false;
  /// Whether a copy has ended or a rejected edit was discarded. Under the executor.
  bool has_deleted = false;
  std::unique_ptr<storage::Storage> storage;
  std::unique_ptr<detail::LocalPeer> peer;
  std::unique_ptr<host::Host> host;
  std::unique_ptr<hub::Hub> hub;
  std::unique_ptr<transport::Connector> connector;
  std::unique_ptr<sync::Syncer> syncer;
  std::shared_ptr<object::Updater> updater;

  /// As syncline::handle, and lets the object use `updater`.
  sync::Done<sync::Object> handle(std::function<void(Result<DataObject>)> done) const {
    return [weak = std::weak_ptr(updater),
            done = syncline::handle(std::move(done))](Result<sync::Object> object) {
      if (object.ok()) (*object)->updater() = weak;
      done(std::move(object));
    };
  }
  /// Records the status, and calls back if it has changed. `down` is null while connected.
  void note_connection(const Error* down);
  /// Goes on behind the last of `urls` until there are no more.
  void list_hosted(std::vector<std::string> urls,
                   std::function<void(Result<std::vector<std::string>>)> done);
  bool has_data() const { return !data_file_.empty(); }

 private:
  void open_data(SyncerOptions& options);
  void start_peer(const SyncerOptions& options);
  void open(const SyncerOptions& options);
  void host_objects(const SyncerOptions& options);
  void require_wipeable(const std::string& call) const;
  void flush_until(Duration deadline);
  void finish_deletions();
  bool can_save();
  /// Errors: kConflict "unsent_edits", for the writes that neither the hub nor `data` has.
  Result<void> stop();
  void end_syncer();
  void tear_down();

  const bool has_hub_;
  /// An absolute path, or empty.
  const std::string data_file_;
  sync::StorageHooks storage_hooks_;
  FileUser file_user_;
  std::atomic<bool> is_stopped_ = false;
};

}  // namespace syncline

// The parts of the public Syncer for programs with an event loop: opening, the status of the
// connection and of the edits, and waking up.
#include <utility>

#include "base/log.hpp"
#include "bus/address.hpp"
#include "syncline/create_request.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {

std::string room_url(std::string_view name) { return bus::room_url(name).take_or_throw(); }

Syncer::Impl* Syncer::Pointer::operator->() const {
  if (get() == nullptr) throw Error(Code::kUnavailable, "the syncer was moved from or destroyed");
  get()->require_open();
  return get();
}

void Syncer::Impl::require_open() const {
  if (!closed) return;
  throw Error(Code::kUnavailable, runtime->is_wiped() ? "the syncer was wiped"
                                                      : "the syncer was moved from or destroyed");
}

Pending<DataObject> Syncer::open(const std::string& url, const Value& initial,
                                 CreateOptions options) {
  return impl_->ask<DataObject>([&](auto done) {
    impl_->syncer->copies().open(url, initial.is_null() ? Value::object() : initial,
                                 request_of(std::move(options)), impl_->handle(std::move(done)));
  });
}

void Syncer::Impl::note_connection(const Error* down) {
  // No warning: being offline is normal, and Python prints warnings by default.
  if (runtime->set_offline_cause(down != nullptr ? down->message() : ""))
    log::info("sync", down != nullptr ? "not connected: " + down->message() : "connected");
  const bool same =
      connection &&
      (down == nullptr ? connection->connected
                       : connection->error && connection->error->code() == down->code() &&
                             connection->error->reason() == down->reason());
  if (same) return;
  connection = {.connected = down == nullptr,
                .error = down != nullptr ? std::optional(*down) : std::nullopt};
  // Posted, because the syncer has yet to resume its objects and requests.
  runtime->executor().post([this, status = *connection] {
    if (!closed) connection_changes.call(status);
  });
}

SyncStatus Syncer::sync_status() const {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->syncer->status().current();
}

Handle Syncer::on_sync_status(Callback<void(const SyncStatus&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  impl_->syncer->status().report_to([impl = impl_.get()](const SyncStatus& status) {
    if (!impl->closed) impl->status_counts.call(status);
  });
  const auto listener = std::make_shared<decltype(callback)>(std::move(callback));
  const auto last = std::make_shared<std::optional<SyncStatus>>();
  return impl_->status_counts.add(impl_->runtime, [listener, last](const SyncStatus& status) {
    if (std::exchange(*last, status) != status) (*listener)(status);
  });
}

Handle Syncer::on_connection(Callback<void(const ConnectionStatus&)> callback) {
  const std::shared_ptr<Runtime> runtime = impl_->runtime;
  const Executor::Guard guard = runtime->enter();
  // It joins behind the changes that are already posted, and starts with their result.
  const auto joined = std::make_shared<bool>(false);
  const auto listener = std::make_shared<decltype(callback)>(std::move(callback));
  const auto ended = std::make_shared<bool>(false);
  Handle listening =
      impl_->connection_changes.add(runtime, [joined, listener](const ConnectionStatus& status) {
        if (*joined) (*listener)(status);
      });
  runtime->executor().post(
      [joined, listener, ended, &owner = *runtime, status = impl_->connection] {
        *joined = true;
        if (status && !*ended && !owner.abandoned()) call_contained([&] { (*listener)(*status); });
      });
  return Handle([runtime, ended, held = nest(std::move(listening))] {
    const Executor::Guard inside = runtime->enter();
    *ended = true;
    held->reset();
  });
}

NativeHandle Syncer::descriptor() { return impl_->runtime->wakeup().descriptor(); }

Handle Syncer::on_wakeup(Callback<void()> callback) {
  const std::shared_ptr<Runtime> runtime = impl_->runtime;
  Handle listening = runtime->wakeup().listen(
      [call = unless_abandoned(*runtime, std::move(callback))] { call_contained(call); });
  return Handle([runtime, held = nest(std::move(listening))] { held->reset(); });
}

}  // namespace syncline

// The calls of DataObject that upload, attach, download, link, list and delete files.
#include <algorithm>
#include <memory>
#include <utility>

#include "syncline/local_files.hpp"
#include "syncline/syncer_impl.hpp"
#include "transport/connector.hpp"

namespace syncline {
namespace {

/// Throws kUnavailable for an object without a syncer. Under the object's lock.
std::shared_ptr<object::Updater> file_updater(object::LiveObject& object) {
  std::shared_ptr<object::Updater> updater = object.updater().lock();
  if (updater && updater->updates) return updater;
  throw object.ended().value_or(
      Error(Code::kUnavailable, "files need a hub, but the object has no syncer"));
}

/// How a syncer with a hub carries out a transfer. Without `start`, it goes straight to the host.
struct OnDevice {
  sync::Attachments::Id (sync::Attachments::*start)(sync::Transfer, bool keep) = nullptr;
  bool keep = false;
};

/// Starts the transfer that `prepare(transfer, done, random)` fills in, unless that returns an
/// error.
template <typename T, typename Prepare>
Pending<T> start_transfer(object::LiveObject& object, const std::string& url,
                          Callback<void(const TransferProgress&)> on_progress, OnDevice on_device,
                          Prepare prepare) {
  const Executor::Guard guard = object.enter();
  const std::shared_ptr<object::Updater> updater = file_updater(object);
  const auto id = std::make_shared<sync::Transfers::Id>(0);
  const bool is_on_device = on_device.start != nullptr && updater->has_hub;
  const auto start = [&](auto done) {
    sync::Transfer transfer{.url = url};
    if (on_progress)
      transfer.on_progress =
          unless_abandoned(*updater->runtime, [on_progress](const TransferProgress& progress) {
            call_contained([&] { on_progress(progress); });
          });
    if (const Result<void> prepared = prepare(transfer, done, updater->runtime->random());
        !prepared.ok())
      return done(prepared.error());
    *id = is_on_device
              ? (updater->attachments.*on_device.start)(std::move(transfer), on_device.keep)
              : updater->transfers.start(std::move(transfer));
  };
  return ask<T>(updater->runtime, start, [id, is_on_device, weak = std::weak_ptr(updater)] {
    const auto alive = weak.lock();
    return alive && alive->updates &&
           (is_on_device ? alive->attachments.cancel(*id) : alive->transfers.cancel(*id));
  });
}

// These return a `prepare` for an upload, which refers to their arguments.

auto from_bytes(Value::Binary& bytes, const std::string& type) {
  return [&](sync::Transfer& transfer, auto done, Random&) -> Result<void> {
    transfer.type = type;
    transfer.size = bytes.size();
    const SharedBytes all = share(std::move(bytes));
    transfer.read = [all, rest = ByteView(*all)](std::size_t count) mutable -> Result<Bytes> {
      const ByteView part = rest.first(std::min(count, rest.size()));
      rest = rest.subspan(part.size());
      return Bytes(part.begin(), part.end());
    };
    transfer.done = std::move(done);
    return {};
  };
}

auto from_path(const std::string& path, const std::string& type) {
  return [&](sync::Transfer& transfer, auto done, Random&) {
    transfer.type = type;
    transfer.done = std::move(done);
    return read_from_path(path, transfer);
  };
}

/// Makes `download` collect its bytes for `done`.
void write_to_memory(sync::Transfer& download, sync::Done<Value::Binary> done) {
  const auto all = std::make_shared<Bytes>();
  download.write = [all](ByteView part) -> Result<void> {
    all->insert(all->end(), part.begin(), part.end());
    return {};
  };
  download.done = [all, done = std::move(done)](const Result<Value>& result) {
    result.ok() ? done(std::move(*all)) : done(result.error());
  };
}

/// Returns the HTTP URL of `path` at a hub. It keeps a proxy's path prefix, and drops the query,
/// which may hold a token.
Result<std::string> http_url_at(const std::string& hub_url, std::string_view path) {
  SYNCLINE_TRY_ASSIGN(hub, transport::parse_websocket_url(hub_url));
  std::string prefix = hub.target.substr(0, hub.target.find('?'));
  if (prefix.ends_with("/sync") || prefix.ends_with('/')) prefix.resize(prefix.rfind('/'));
  return (hub.secure ? "https://" : "http://") + hub.authority + prefix + std::string(path);
}

}  // namespace

Pending<Value> DataObject::upload(Value::Binary bytes, UploadOptions options) const {
  return start_transfer<Value>(*checked(), url(), std::move(options.on_progress), {},
                               from_bytes(bytes, options.type));
}

Pending<Value> DataObject::upload_from(const std::string& path, UploadOptions options) const {
  return start_transfer<Value>(*checked(), url(), std::move(options.on_progress), {},
                               from_path(path, options.type));
}

Pending<Value> DataObject::attach(Value::Binary bytes, const AttachOptions& options) const {
  return start_transfer<Value>(*checked(), url(), {}, {&sync::Attachments::attach, options.keep},
                               from_bytes(bytes, options.type));
}

Pending<Value> DataObject::attach_from(const std::string& path,
                                       const AttachOptions& options) const {
  return start_transfer<Value>(*checked(), url(), {}, {&sync::Attachments::attach, options.keep},
                               from_path(path, options.type));
}

Pending<Value::Binary> DataObject::download(const Value& file, DownloadOptions options) const {
  const auto prepare = [&](sync::Transfer& transfer, auto done, Random&) -> Result<void> {
    SYNCLINE_TRY_ASSIGN(id, sync::file_id(file));
    transfer.file = std::move(id);
    transfer.size = sync::file_size(file).value_or(0);
    write_to_memory(transfer, std::move(done));
    return {};
  };
  return start_transfer<Value::Binary>(*checked(), url(), std::move(options.on_progress),
                                       {&sync::Attachments::download, options.keep}, prepare);
}

Pending<Unit> DataObject::download_to(const Value& file, const std::string& path,
                                      DownloadOptions options) const {
  const auto prepare = [&](sync::Transfer& transfer, auto done, Random& random) -> Result<void> {
    SYNCLINE_TRY_ASSIGN(id, sync::file_id(file));
    transfer.file = std::move(id);
    transfer.size = sync::file_size(file).value_or(0);
    transfer.done = [done](const Result<Value>& result) {
      result.ok() ? done(Unit()) : done(result.error());
    };
    return write_to_path(path, random, transfer);
  };
  return start_transfer<Unit>(*checked(), url(), std::move(options.on_progress),
                              {&sync::Attachments::download, options.keep}, prepare);
}

Pending<std::string> DataObject::file_url(const Value& file, FileUrlOptions options) const {
  const Executor::Guard guard = checked()->enter();
  const std::shared_ptr<object::Updater> updater = file_updater(*object_);
  return ask<std::string>(updater->runtime, [&](auto done) {
    const Result<std::string> id = sync::file_id(file);
    if (!id.ok()) return done(id.error());
    updater->transfers.link(url(), *id, options,
                            [done, hub = updater->hub_url](const Result<std::string>& path) {
                              done(path.ok() ? http_url_at(hub, *path) : path);
                            });
  });
}

Pending<Unit> DataObject::remove_file(const Value& file) const {
  const Executor::Guard guard = checked()->enter();
  const std::shared_ptr<object::Updater> updater = file_updater(*object_);
  return ask<Unit>(updater->runtime, [&](auto done) {
    const Result<std::string> id = sync::file_id(file);
    id.ok() ? updater->attachments.remove(url(), *id, unit(std::move(done))) : done(id.error());
  });
}

Pending<Unit> DataObject::forget_file(const Value& file) const {
  const Executor::Guard guard = checked()->enter();
  const std::shared_ptr<object::Updater> updater = file_updater(*object_);
  return ask<Unit>(updater->runtime, [&](auto done) {
    const Result<std::string> id = sync::file_id(file);
    id.ok() ? updater->attachments.forget(url(), *id, unit(std::move(done))) : done(id.error());
  });
}

Pending<Value::Binary> Syncer::rejected_file(const RejectedEdit& edit) {
  return impl_->ask<Value::Binary>([&](auto done) {
    sync::Transfer transfer{.url = edit.url};
    write_to_memory(transfer, std::move(done));
    impl_->syncer->attachments().read_rejected(std::move(transfer), edit.id);
  });
}

Pending<std::vector<Value>> DataObject::files() const {
  const Executor::Guard guard = checked()->enter();
  const std::shared_ptr<object::Updater> updater = file_updater(*object_);
  return ask<std::vector<Value>>(
      updater->runtime, [&](auto done) { updater->transfers.list(url(), {}, std::move(done)); });
}

}  // namespace syncline

#include "syncline/client.hpp"

#include <optional>
#include <utility>

#include "access/claims.hpp"
#include "bus/creation_access.hpp"
#include "crdt/inspect.hpp"
#include "crdt/pending_structs.hpp"
#include "object/live_object.hpp"
#include "syncline/ask_identity.hpp"
#include "syncline/create_request.hpp"
#include "transport/connector.hpp"

namespace syncline {
namespace {

constexpr std::uint64_t kListPage = 1000;
/// Every request ends by itself, and its syncer knows how slow the line is.
constexpr std::chrono::milliseconds kAnyTime = std::chrono::hours(12);

/// How long a command that is interrupted waits for the answer to what it asked before.
constexpr std::chrono::seconds kLastAnswer{1};

Error interruption() { return {Code::kUnavailable, "interrupted"}; }

/// `done`, the first time.
template <typename T>
std::function<void(Result<T>)> once(std::function<void(Result<T>)> done) {
  return [done = std::move(done), over = std::make_shared<bool>(false)](Result<T> result) {
    if (!std::exchange(*over, true)) done(std::move(result));
  };
}

}  // namespace

Client::Client(ClientOptions options)
    : runtime_(std::make_shared<Runtime>(false)),
      refused_(std::make_shared<std::unique_ptr<Error>>()) {
  if (options.identity.empty() && access::has_foreign_subject(options.token))
    options.identity = ask_identity(options.hub, options.route, options.token);
  sync::Syncer::Options syncer{.link = {.url = sync_url(options.hub),
                                        .identity = checked_identity(options.identity),
                                        .token = options.token,
                                        .app_version = bus::kHighestAppVersion},
                               .wait_for_host = false,
                               .hooks = std::move(options.hooks)};
  syncer.hooks.on_rejected = [refused = refused_, also = std::move(syncer.hooks.on_rejected)](
                                 const std::string& url, const Error& error) {
    *refused = std::make_unique<Error>(error);
    if (also) also(url, error);
  };
  transport::ConnectorOptions connecting = connector_options(options.hub, options.route);
  connecting.tls = &runtime_->tls();
  const Executor::Guard guard = runtime_->executor().enter();
  connector_ = std::make_unique<transport::WebSocketConnector>(
      runtime_->executor(), runtime_->network(), runtime_->random(), std::move(connecting));
  syncer_ = std::make_unique<sync::Syncer>(runtime_->executor(), runtime_->executor(),
                                           runtime_->random(), *connector_, std::move(syncer));
}

Client::~Client() {
  {
    const Executor::Guard guard = runtime_->executor().enter();
    syncer_.reset();
    connector_.reset();
  }
  runtime_->stop();
}

DataObject Client::create(const std::string& url, const Value& initial,
                          const CreateOptions& options) {
  return created(
      url, [&](auto done) { syncer_->create(url, initial, request_of(options), std::move(done)); });
}

/// Removes the object again if a signal interrupts the call, so that a second attempt finds the URL
/// free.
DataObject Client::created(const std::string& url,
                           const std::function<void(sync::Done<sync::Syncer::Object>)>& start) {
  refused_->reset();
  bool interrupted = false;
  std::function<void()> interrupt;
  Handle patience;
  std::optional<adapters::SignalWatch> signals;
  DataObject object =
      ask<DataObject>(runtime_, [&](auto done) {
        const auto answer = once<DataObject>(std::move(done));
        // The hub may have made it already: its answer is waited for, but not long.
        interrupt = [&, answer] {
          patience = runtime_->executor().after(kLastAnswer, [answer] { answer(interruption()); });
        };
        signals.emplace(runtime_->executor(), [&](int) {
          interrupted = true;
          interrupt();
        });
        start(handle(answer));
      }).get(kAnyTime);
  try {
    ask<Unit>(runtime_, [&](auto done) {
      const auto end = once<Unit>(std::move(done));
      interrupt = [end] { end(interruption()); };
      interrupted ? interrupt() : syncer_->catch_up(url, unit(end));
    }).get(kAnyTime);
    throw_refused();
  } catch (const Error&) {
    signals.reset();
    try {
      remove(url);
    } catch (const Error&) {
      // What went wrong first is what there is to say.
    }
    throw;
  }
  return object;
}

void Client::throw_refused() {
  const Executor::Guard guard = runtime_->executor().enter();
  if (*refused_) throw Error(**refused_);
}

DataObject Client::subscribe(const std::string& url) {
  return ask<DataObject>(runtime_,
                         [&](auto done) { syncer_->subscribe(url, handle(std::move(done))); })
      .get(kAnyTime);
}

void Client::remove(const std::string& url) {
  ask<Unit>(runtime_, [&](auto done) {
    syncer_->remove(url, unit(std::move(done)));
  }).get(kAnyTime);
}

void Client::request(const std::function<void(sync::Syncer&, sync::Done<void>)>& start) {
  ask<Unit>(runtime_, [&](auto done) { start(*syncer_, unit(std::move(done))); }).get(kAnyTime);
}

Value Client::execute(const std::string& url, const std::string& method, const Value& parameters) {
  return ask<Value>(runtime_,
                    [&](auto done) { syncer_->execute(url, method, parameters, std::move(done)); })
      .get(kAnyTime);
}

Value Client::read(const std::string& url, const bus::Place& place) {
  return ask<Value>(runtime_, [&](auto done) { syncer_->read(url, place, std::move(done)); })
      .get(kAnyTime);
}

Value Client::describe(const std::string& url) {
  return ask<Value>(runtime_, [&](auto done) { syncer_->describe(url, std::move(done)); })
      .get(kAnyTime);
}

Value Client::compact(const std::string& url) {
  return ask<Value>(runtime_, [&](auto done) { syncer_->compact(url, std::move(done)); })
      .get(kAnyTime);
}

Value Client::history(const std::string& url, const std::string& op, const Value& arguments) {
  return ask<Value>(runtime_,
                    [&](auto done) { syncer_->history(url, op, arguments, std::move(done)); })
      .get(kAnyTime);
}

Value Client::query(bus::Body request) {
  return ask<Value>(runtime_,
                    [&](auto done) { syncer_->query(std::move(request), std::move(done)); })
      .get(kAnyTime);
}

std::vector<bus::Entry> Client::list(const std::string& glob) {
  std::vector<bus::Entry> all;
  for (;;) {
    const std::string after = all.empty() ? std::string() : all.back().url;
    auto page = ask<std::vector<bus::Entry>>(runtime_, [&](auto done) {
                  syncer_->list(glob, after, kListPage, std::move(done));
                }).get(kAnyTime);
    if (page.empty()) return all;
    std::move(page.begin(), page.end(), std::back_inserter(all));
  }
}

EditResult Client::edit(const std::string& url, const bus::Place& place,
                        std::vector<bus::EditOp> ops) {
  const auto start = [&](auto done) { syncer_->edit(url, place, std::move(ops), std::move(done)); };
  return ask<bus::Edited>(runtime_, start).get(kAnyTime).result;
}

Bytes Client::fetch(const std::string& url) {
  return ask<Bytes>(runtime_, [&](auto done) { syncer_->fetch(url, std::move(done)); })
      .get(kAnyTime);
}

Result<bool> has_all_of(const crdt::Doc& doc, ByteView state) {
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(state));
  crdt::drop_pending(update, doc);
  crdt::drop_known(update, doc);
  return update.structs.empty() &&
         crdt::all_parts(doc, update.deletes, [](const crdt::UnitView* unit, const crdt::IdRange&) {
           return unit != nullptr && (unit->deleted || unit->is_gc());
         });
}

bool Client::import(const std::string& url, const Bytes& update, const CreateOptions& options) {
  std::optional<Error> why;
  try {
    created(url, [&](auto done) {
      syncer_->create_from(url, update, request_of(options), std::move(done));
    });
    return true;
  } catch (const Error& error) {
    why = error;
  }
  const DataObject object = ask<DataObject>(runtime_, [&](auto done) {
                              syncer_->subscribe_existing(url, *why, handle(std::move(done)));
                            }).get(kAnyTime);
  if (bus::restricts(options.access) && object.owner().empty() &&
      bus::is_open_room("", describe(url)["access"]))
    throw bus::open_room_error(url);
  refused_->reset();
  bool is_known = false;
  {
    const Executor::Guard guard = runtime_->executor().enter();
    is_known = has_all_of(object.live()->doc(), update).take_or_throw();
    syncer_->import(url, update).or_throw();
  }
  flush();
  throw_refused();
  return !is_known;
}

void Client::flush() {
  ask<Unit>(runtime_, [&](auto done) { syncer_->flush(unit(std::move(done))); }).get(kAnyTime);
}

}  // namespace syncline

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

template <typename T, typename Start>
T answer_to(const std::shared_ptr<Runtime>& runtime, Start start) {
  return ask<T>(runtime, std::move(start)).get(kAnyTime);
}

}  // namespace

Client::Client(ClientOptions options)
    : runtime_(std::make_shared<Runtime>(false)),
      refused_(std::make_shared<std::unique_ptr<Error>>()) {
  if (options.identity.empty() && access::has_foreign_subject(options.token))
    options.identity = ask_identity(options.hub, options.route, options.token);
  sync::Options syncer{.link = {.url = sync_url(options.hub),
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
      url, [&](auto done) { syncer_->copies().create(url, initial, request_of(options), done); });
}

/// Removes the object again if a signal interrupts the call, so that a second attempt finds the URL
/// free.
DataObject Client::created(const std::string& url,
                           const std::function<void(sync::Done<sync::Object>)>& start) {
  refused_->reset();
  bool interrupted = false;
  std::function<void()> interrupt;
  Handle patience;
  std::optional<adapters::SignalWatch> signals;
  DataObject object = answer_to<DataObject>(runtime_, [&](auto done) {
    const auto answer = once<DataObject>(done);
    // The hub may have made it already: its answer is waited for, but not long.
    interrupt = [&, answer] {
      patience = runtime_->executor().after(kLastAnswer, [answer] { answer(interruption()); });
    };
    signals.emplace(runtime_->executor(), [&](int) {
      interrupted = true;
      interrupt();
    });
    start(handle(answer));
  });
  try {
    answer_to<Unit>(runtime_, [&](auto done) {
      const auto end = once<Unit>(done);
      interrupt = [end] { end(interruption()); };
      interrupted ? interrupt() : syncer_->copies().catch_up(url, unit(end));
    });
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
  return answer_to<DataObject>(runtime_,
                               [&](auto done) { syncer_->copies().subscribe(url, handle(done)); });
}

void Client::remove(const std::string& url) {
  answer_to<Unit>(runtime_, [&](auto done) { syncer_->copies().remove(url, unit(done)); });
}

void Client::request(const std::function<void(sync::Syncer&, sync::Done<void>)>& start) {
  answer_to<Unit>(runtime_, [&](auto done) { start(*syncer_, unit(done)); });
}

Value Client::execute(const std::string& url, const std::string& method, const Value& parameters) {
  return answer_to<Value>(
      runtime_, [&](auto done) { syncer_->calls().execute(url, method, parameters, done); });
}

Value Client::read(const std::string& url, const bus::Place& place) {
  return answer_to<Value>(runtime_, [&](auto done) { syncer_->calls().read(url, place, done); });
}

Value Client::describe(const std::string& url) {
  return answer_to<Value>(runtime_, [&](auto done) { syncer_->calls().describe(url, done); });
}

Value Client::compact(const std::string& url) {
  return answer_to<Value>(runtime_, [&](auto done) { syncer_->calls().compact(url, done); });
}

Value Client::history(const std::string& url, const std::string& op, const Value& arguments) {
  return answer_to<Value>(runtime_,
                          [&](auto done) { syncer_->calls().history(url, op, arguments, done); });
}

Value Client::query(bus::Body request) {
  return answer_to<Value>(runtime_,
                          [&](auto done) { syncer_->calls().query(std::move(request), done); });
}

std::vector<bus::Entry> Client::list(const std::string& glob) {
  std::vector<bus::Entry> all;
  for (;;) {
    const std::string after = all.empty() ? std::string() : all.back().url;
    auto page = answer_to<std::vector<bus::Entry>>(
        runtime_, [&](auto done) { syncer_->calls().list(glob, after, kListPage, done); });
    if (page.empty()) return all;
    std::move(page.begin(), page.end(), std::back_inserter(all));
  }
}

EditResult Client::edit(const std::string& url, const bus::Place& place,
                        std::vector<bus::EditOp> ops) {
  const auto start = [&](auto done) { syncer_->calls().edit(url, place, std::move(ops), done); };
  return answer_to<bus::Edited>(runtime_, start).result;
}

Bytes Client::fetch(const std::string& url) {
  return answer_to<Bytes>(runtime_, [&](auto done) { syncer_->calls().fetch(url, done); });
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
      syncer_->copies().create_from(url, update, request_of(options), done);
    });
    return true;
  } catch (const Error& error) {
    why = error;
  }
  // What builds on something begins no object, but may go on with one.
  const bool is_gap = why->reason() == "gap";
  if (!is_gap && why->reason() != "exists") throw Error(*why);
  const DataObject object = [&] {
    try {
      return subscribe(url);
    } catch (const Error& error) {
      throw is_gap && error.code() == Code::kNotFound ? *why : error;
    }
  }();
  if (bus::restricts(options.access) && object.owner().empty() &&
      bus::is_open_room("", describe(url)["access"]))
    throw bus::open_room_error(url);
  refused_->reset();
  bool is_known = false;
  {
    const Executor::Guard guard = runtime_->executor().enter();
    is_known = has_all_of(object.live()->doc(), update).take_or_throw();
    syncer_->copies().import(url, update).or_throw();
  }
  flush();
  throw_refused();
  return !is_known;
}

void Client::flush() {
  answer_to<Unit>(runtime_, [&](auto done) { syncer_->flush(unit(done)); });
}

}  // namespace syncline

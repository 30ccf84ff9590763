// The C functions that start a syncer, and manage its subscriptions and rejected edits.
#include <algorithm>
#include <map>
#include <mutex>

#include "results.hpp"
#include "syncline/edition.hpp"
#include "syncline/named_requests.hpp"
#include "syncline/notices.hpp"

using namespace syncline;
using namespace syncline::c;

namespace {

PeerOptions peer_options(const Value& members) {
  Options given(members, "option peer");
  PeerOptions options;
  given.read("gossip", options.gossip);
  given.read("connect", options.connect);
  given.read("pub", options.pub);
  given.read("lan", options.lan);
  given.read("relay", options.relay);
  given.read("allow", options.allow);
  given.read("quota_mib", options.quota_mib);
  given.read("network", options.network);
  given.read("announce", options.announce);
  given.read("offline", options.offline);
  given.reject_others();
  return options;
}

SyncerOptions syncer_options(Options given) {
  SyncerOptions options;
  given.read("identity", options.identity);
  given.read("hub", options.hub);
  given.read("token", options.token);
  given.read("data", options.data);
  given.read("listen", options.listen);
  given.read("proxy", options.proxy);
  given.read("poll", options.poll);
  given.read("compression", options.compression);
  given.read("typed_forms", options.typed_forms);
  given.read("strict_lists", options.strict_lists);
  given.read("strict_defaults", options.strict_defaults);
  given.read("strict_resume", options.strict_resume);
  given.read("local_first", options.local_first);
  if (Value edition; given.read("edition", edition)) check_edition(edition);
  given.read("merge_when_slow", options.merge_when_slow);
  given.read("app_version", options.app_version);
  given.read("save_interval", options.save_interval);
  given.read("load_on_demand", options.load_on_demand);
  if (Value peer; given.read("peer", peer)) options.peer = peer_options(peer);
  if (std::map<std::string, std::string> headers; given.read("headers", headers))
    options.headers = {headers.begin(), headers.end()};
  if (std::string key; given.read("data_key", key))
    options.data_key = key_from_hex(key, "option data_key");
  given.reject_others();
  return options;
}

CreateOptions create_options(const char* json) {
  Options given(json);
  CreateOptions options;
  given.read("access", options.access);
  given.read("invite", options.invite);
  given.read("durable", options.durable);
  given.read("schema", options.schema);
  given.read("typed_forms", options.typed_forms);
  given.read("min_app_version", options.min_app_version);
  if (Value members; given.read("members", members)) options.members = named::members_from(members);
  given.reject_others();
  return options;
}

/// Gives the object of `pending` to `receiver`, or else waits for it.
template <typename Opened>
void hand_over(Pending<Opened> pending, const Receiver& receiver, syncline_object** object,
               const JsonForm& form) {
  if (!receiver) return void(*object = new_handle<syncline_object>(pending.get(), form));
  pending.then([receiver, form](
                   Opened opened) { receiver.send(nullptr, new_handle(std::move(opened), form)); },
               [receiver](const Error& error) { receiver.fail(error); });
}

/// As request(), for one whose result is an object. `start` gets a function that takes its Pending.
template <typename Start>
int request_object(const syncline_callback* done, syncline_object** object, char** out,
                   JsonForm form, const Start& start) noexcept {
  if (object != nullptr) *object = nullptr;
  return guarded(out, [&] {
    const Receiver receiver(done);
    if (!receiver) required(object, "object");
    start([&](auto pending) { hand_over(std::move(pending), receiver, object, form); });
  });
}

/// What a waiting syncline_change() shares with its function.
struct ChangeCall {
  std::recursive_mutex mutex;
  bool is_abandoned = false;
};

Value failures_value(const std::vector<ChangeFailure>& failures) {
  Value::Array all;
  for (const auto& [url, error] : failures) all.push_back(notices::notice_of(url, error));
  return all;
}

}  // namespace

int syncline_new(const char* options, const syncline_callback* token, syncline_syncer** syncer,
                 char** out) {
  if (syncer != nullptr) *syncer = nullptr;
  return guarded(out, [&] {
    const Receiver receiver(token);
    required(syncer, "syncer");
    Options given(options);
    JsonForm form;
    given.read("exact_values", form.is_exact);
    if (!form.is_exact) form.shown = std::make_shared<ShownKinds>();
    SyncerOptions chosen = syncer_options(std::move(given));
    if (receiver)
      chosen.async_token = [receiver](const TokenRequest& asked) {
        receiver.send(nullptr, new_handle(AnyQuestion(asked)));
      };
    *syncer = new_handle<syncline_syncer>(Syncer(std::move(chosen)), form);
  });
}

int syncline_identity(syncline_syncer* syncer, char** out) {
  return guarded(out, [&] { return held(syncer).identity(); });
}

int syncline_address(syncline_syncer* syncer, char** out) {
  return guarded(out, [&] { return held(syncer).address(); });
}

int syncline_reconnect(syncline_syncer* syncer, const syncline_callback* done, char** out) {
  return request(done, out, [&] { return held(syncer).reconnect(); });
}

int syncline_poll(syncline_syncer* syncer, char** out) {
  return guarded(out, [&] { held(syncer).poll(); });
}

int syncline_descriptor(syncline_syncer* syncer, intptr_t* descriptor, char** out) {
  return guarded(out, [&] {
    required(descriptor, "descriptor");
#ifdef _WIN32
    *descriptor = reinterpret_cast<intptr_t>(held(syncer).descriptor());
#else
*descriptor = held(syncer).descriptor();
#endif
  });
}

int syncline_sign_out(syncline_syncer* syncer, const char* options, char** out) {
  return guarded(out, [&] {
    Options given(options);
    std::chrono::milliseconds timeout{};
    const bool has_timeout = given.read("timeout", timeout);
    given.reject_others();
    has_timeout ? held(syncer).sign_out(timeout) : held(syncer).sign_out();
  });
}

int syncline_wipe(syncline_syncer* syncer, char** out) {
  return guarded(out, [&] { held(syncer).wipe(); });
}

int syncline_rekey_data(const char* path, const char* old_key, const char* new_key, char** out) {
  return guarded(out, [&] {
    rekey_data(required(path, "path"), old_key ? key_from_hex(old_key, "old_key") : Value::Binary(),
               new_key ? key_from_hex(new_key, "new_key") : Value::Binary());
  });
}

int syncline_open(syncline_syncer* syncer, const char* url, const char* initial,
                  const char* options, const syncline_callback* done, syncline_object** object,
                  char** out) {
  return request_object(done, object, out, form_of(syncer), [&](const auto& deliver) {
    deliver(held(syncer).open(required(url, "url"),
                              initial ? form_of(syncer).read(initial, "initial") : Value::object(),
                              create_options(options)));
  });
}

int syncline_subscribe(syncline_syncer* syncer, const char* url, const char* options,
                       const syncline_callback* done, syncline_object** object, char** out) {
  return request_object(done, object, out, form_of(syncer), [&](const auto& deliver) {
    Options given(options);
    SubscribeOptions chosen;
    given.read("only", chosen.only.paths);
    bool holds = false;
    given.read("hold", holds);
    given.reject_others();
    holds ? deliver(held(syncer).hold(required(url, "url"), chosen))
          : deliver(held(syncer).subscribe(required(url, "url"), chosen));
  });
}

int syncline_change(syncline_syncer* syncer, const char* urls,
                    int (*body)(void* context, const char* url, syncline_object* object),
                    void* context, const syncline_callback* done, char** out) {
  return guarded(out, [&]() -> std::optional<Value> {
    const Receiver receiver(done);
    required(body, "body");
    const Value given = parsed(urls, "urls");
    if (!given.is_array() || !std::ranges::all_of(given.items(), &Value::is_string))
      throw_invalid("urls", "expected a JSON array of strings");
    const auto call = std::make_shared<ChangeCall>();
    const auto edit = [call, body, context, form = form_of(syncer)](const DataObject& object) {
      const std::lock_guard lock(call->mutex);
      if (call->is_abandoned) throw Error(Code::kTimeout, "the caller has stopped waiting");
      Held handle{object, form};
      if (const int result =
              body(context, object.url().c_str(), reinterpret_cast<syncline_object*>(&handle)))
        throw Error(Code::kConflict, "rolled_back",
                    "the function of the change returned " + std::to_string(result));
    };
    auto pending = held(syncer).change_all(given.as<std::vector<std::string>>(), edit);
    if (receiver) {
      pending.then([receiver](const auto& failures) { receiver.send(failures_value(failures)); },
                   [receiver](const Error& error) { receiver.fail(error); });
      return std::nullopt;
    }
    // `context` may end with this call.
    const Handle abandon([call] {
      const std::lock_guard lock(call->mutex);
      call->is_abandoned = true;
    });
    return failures_value(pending.get(kRequestTimeout));
  });
}

int syncline_unsubscribe(syncline_syncer* syncer, const char* url, const syncline_callback* done,
                         char** out) {
  return request(done, out, [&] { return held(syncer).unsubscribe(required(url, "url")); });
}

int syncline_forget(syncline_syncer* syncer, const char* url, const syncline_callback* done,
                    char** out) {
  return request(done, out, [&] { return held(syncer).forget(required(url, "url")); });
}

int syncline_flush(syncline_syncer* syncer, const syncline_callback* done, char** out) {
  return request(done, out, [&] { return held(syncer).flush(); });
}

int syncline_save(syncline_syncer* syncer, const syncline_callback* done, char** out) {
  return request(done, out, [&] { return held(syncer).save(); });
}

int syncline_rejected(syncline_syncer* syncer, char** out) {
  return guarded(out,
                 [&] { return form_of(syncer).tagged(notices::rejected_edits(held(syncer))); });
}

int syncline_resume(syncline_syncer* syncer, const char* url, uint64_t id,
                    const syncline_callback* done, char** out) {
  return request(done, out,
                 [&] { return held(syncer).resume({.url = required(url, "url"), .id = id}); });
}

int syncline_discard(syncline_syncer* syncer, const char* url, uint64_t id,
                     const syncline_callback* done, char** out) {
  return request(done, out,
                 [&] { return held(syncer).discard({.url = required(url, "url"), .id = id}); });
}

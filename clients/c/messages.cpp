// The C functions for notices, presence, events and methods.
#include "results.hpp"
#include "syncline/notices.hpp"

using namespace syncline;
using namespace syncline::c;

namespace {

/// Returns nullopt unless `name` is a notice of the whole syncer.
std::optional<Handle> listen_to_syncer(Syncer& syncer, const std::string& name, const auto& send) {
  if (name == "connection") return syncer.on_connection(send);
  if (name == "sync_status") return syncer.on_sync_status(send);
  if (name == "rejected") return syncer.on_rejected(send);
  if (name == "throttled") return syncer.on_throttled(send);
  if (name == "invitation") return syncer.on_invitation(send);
  if (name == "offer") return syncer.on_offer(send);
  if (name == "declined") return syncer.on_declined(send);
  return std::nullopt;
}

Handle listen_to(syncline_syncer* handle, syncline_object* object, const std::string& name,
                 const Receiver& receiver) {
  Syncer& syncer = held(handle);
  const auto send = [receiver, form = form_of(handle)](const auto&... arguments) {
    receiver.send(form.tagged(notices::notice_of(arguments...)));
  };
  if (object == nullptr)
    if (std::optional<Handle> listening = listen_to_syncer(syncer, name, send))
      return *std::move(listening);
  if (name == "presence") return syncer.on_presence(held(object).url(), send);
  if (name == "event") return syncer.on_event(held(object).url(), send);
  if (name == "ended")
    return DataObject(held(object)).on_end([receiver](const Error& why) {
      receiver.send(notices::to_value(why));
    });
  throw_invalid(
      "name \"" + name + '"',
      object == nullptr
          ? "expected connection, sync_status, rejected, throttled, invitation, offer or declined"
          : "expected presence, event or ended; for a notice of the whole "
            "syncer, pass NULL as the object");
}

Error refusal(int code, const Value& given) {
  const Value* const reason = given.find("reason");
  const Value* const message = given.find("message");
  if (message == nullptr || !message->is_string() || (reason != nullptr && !reason->is_string()))
    throw_invalid("json", "an error has the string \"message\", and optionally \"reason\"");
  return {code_from(code), reason != nullptr ? reason->string() : "", message->string()};
}

}  // namespace

int syncline_on(syncline_syncer* syncer, syncline_object* object, const char* name,
                const syncline_callback* callback, syncline_listener** listener, char** out) {
  return add_listener(callback, listener, out, [&](const Receiver& receiver) {
    return listen_to(syncer, object, required(name, "name"), receiver);
  });
}

int syncline_presence(syncline_syncer* syncer, const char* url, char** out) {
  return guarded(out, [&] {
    return form_of(syncer).tagged(notices::notice_of(held(syncer).presence(required(url, "url"))));
  });
}

int syncline_set_presence(syncline_syncer* syncer, const char* url, const char* json, char** out) {
  return guarded(
      out, [&] { held(syncer).set_presence(required(url, "url"), form_of(syncer).read(json)); });
}

int syncline_send_event(syncline_syncer* syncer, const char* url, const char* name,
                        const char* json, const syncline_callback* done, char** out) {
  return request(done, out, [&] {
    return held(syncer).send_event(required(url, "url"), required(name, "name"),
                                   form_of(syncer).read(json));
  });
}

int syncline_execute(syncline_syncer* syncer, const char* url, const char* method, const char* json,
                     const char* options, const syncline_callback* done, char** out) {
  const JsonForm form = form_of(syncer);
  const auto start = [&] {
    required(url, "url");
    required(method, "method");
    Options given(options);
    std::chrono::milliseconds deadline{};
    const bool has_deadline = given.read("deadline", deadline);
    given.reject_others();
    return has_deadline ? held(syncer).execute(url, method, form.read(json), deadline)
                        : held(syncer).execute(url, method, form.read(json));
  };
  return request(done, out, start, kRequestTimeout, form);
}

int syncline_on_execute(syncline_syncer* syncer, const char* url, const char* method,
                        const syncline_callback* callback, syncline_listener** listener,
                        char** out) {
  return add_listener(callback, listener, out, [&](const Receiver& receiver) {
    return held(syncer).on_execute(required(url, "url"), required(method, "method"),
                                   [receiver, form = form_of(syncer)](const Question& question) {
                                     receiver.send(form.tagged(notices::notice_of(question)),
                                                   new_handle(AnyQuestion(question), form));
                                   });
  });
}

int syncline_answer(syncline_question* question, int code, const char* json, char** out) {
  return guarded(out, [&] {
    const AnyQuestion asked = held(question);
    Value given = form_of(question).read(json);
    if (code != 0) {
      std::visit([&](const auto& any) { any.refuse(refusal(code, given)); }, asked);
    } else if (const auto* const token = std::get_if<TokenRequest>(&asked)) {
      if (!given.is_string()) throw_invalid("json", "a token must be a JSON string");
      token->answer(given.string());
    } else {
      std::get<Question>(asked).answer(std::move(given));
    }
  });
}

// Binds Session: starting a syncer with its hooks, polling it, and delivering its events.
#include "arguments.hpp"
#include "bindings.hpp"
#include "syncline/edition.hpp"
#include "syncline/file_user.hpp"

namespace syncline::python {
namespace {

/// Calls a method of the dispatcher from inside the library, on a thread that may lack the GIL.
/// Throws `failure` with the message of a Python exception.
Value call_hook(Session& session, const char* method, const Value& argument, Code failure) {
  if (session.is_closed()) throw Error(Code::kUnavailable, "closed", "the syncer is closed");
  const Handle gil = take_gil();
  try {
    return from_python(call_python(session.dispatcher().attr(method), to_python(argument)));
  } catch (const std::exception& error) {
    throw Error(failure, error.what());
  }
}

Resolution resolve(Session& session, const Conflict& conflict) {
  constexpr const char* kCauses[] = {"concurrent", "refused", "exists"};
  Value::Array path;
  for (const Step& step : conflict.path)
    path.push_back(std::visit([](const auto& name) { return Value(name); }, step));
  Value given = Value::object({{"cause", kCauses[static_cast<int>(conflict.cause)]},
                               {"url", conflict.url},
                               {"path", path}});
  if (conflict.base) given.set("base", *conflict.base);
  if (conflict.local) given.set("local", *conflict.local);
  if (conflict.remote) given.set("remote", *conflict.remote);
  if (conflict.error) given.set("error", to_value(*conflict.error));

  const Value decision = call_hook(session, "resolve_conflict", given, Code::kInternal);
  const std::string& choice = decision["choice"].string();
  if (choice == "merge") return Resolution::merge();
  if (choice == "keep") return Resolution::keep();
  if (choice == "drop") return Resolution::drop();
  if (choice == "use") return Resolution::use(decision["value"]);
  if (choice == "rename") return Resolution::rename(decision["value"].string());
  return Resolution::undecided();
}

PeerOptions peer_options(const Arguments& given) {
  return {.gossip = given.optional_text("gossip"),
          .connect = given.texts("connect"),
          .pub = given.texts("pub"),
          .lan = given.flag("lan"),
          .relay = given.flag("relay"),
          .allow = given.texts("allow"),
          .quota_mib = static_cast<std::size_t>(given.count("quota_mib")),
          .network = given.optional_text("network"),
          .announce = given.texts("announce"),
          .offline = given.flag("offline")};
}

std::string data_path(const Arguments& given) {
  std::string path(given.bytes("data"));
  if (path.find('\0') != std::string::npos) throw nb::value_error("data has a null byte");
  return path;
}

Value::Binary data_key(const Arguments& given, const char* name) {
  const std::string_view key = given.has(name) ? given.bytes(name) : "";
  return {key.begin(), key.end()};
}

void rekey(const nb::kwargs& keywords) {
  const Arguments given(keywords);
  const std::string path = data_path(given);
  const Value::Binary old_key = data_key(given, "old_key");
  const Value::Binary new_key = data_key(given, "new_key");
  without_gil([&] { rekey_data(path, old_key, new_key); });
}

void request_token(Session& session, const TokenRequest& request) {
  if (session.is_closed()) throw Error(Code::kUnavailable, "closed", "the syncer is closed");
  const Handle gil = take_gil();
  try {
    call_python(session.dispatcher().attr("request_token"), nb::cast(TokenRequest(request)));
  } catch (const std::exception& error) {
    request.refuse(error.what());
  }
}

void start(Session& session, const nb::kwargs& keywords) {
  const Arguments given(keywords);
  check_edition(given.value("edition"));
  const auto is_on = [&](const char* name) { return !given.has(name) || given.flag(name); };
  SyncerOptions options{.identity = given.optional_text("identity"),
                        .hub = given.optional_text("hub"),
                        .listen = given.optional_text("listen"),
                        .token = given.optional_text("token"),
                        .compression = given.flag("compression"),
                        .typed_forms = given.flag("typed_forms"),
                        .strict_lists = is_on("strict_lists"),
                        .strict_defaults = is_on("strict_defaults"),
                        .app_version = given.count("app_version"),
                        .proxy = given.optional_text("proxy"),
                        .data_key = data_key(given, "data_key"),
                        .merge_when_slow = given.flag("merge_when_slow"),
                        .save_interval = given.duration("save_interval"),
                        .load_on_demand = given.flag("load_on_demand"),
                        .strict_resume = is_on("strict_resume"),
                        .local_first = is_on("local_first")};
  if (given.has("data")) options.data = data_path(given);
  const std::vector<std::string> headers = given.texts("headers");
  for (std::size_t at = 0; at + 1 < headers.size(); at += 2)
    options.headers.emplace_back(headers[at], headers[at + 1]);
  if (given.has("peer"))
    options.peer = peer_options(Arguments(nb::cast<nb::dict>(given.object("peer"))));
  if (given.flag("asks_for_tokens")) {
    options.new_token =
        TimedTokenFunction{[&session](std::optional<std::chrono::milliseconds> timeout) {
          const Value seconds =
              timeout ? Value(std::chrono::duration<double>(*timeout).count()) : Value();
          return call_hook(session, "new_token", seconds, Code::kUnauthenticated).string();
        }};
    options.async_token = std::bind_front(request_token, std::ref(session));
  }
  if (given.flag("resolves_conflicts"))
    options.on_conflict = [&session](const Conflict& conflict) {
      return resolve(session, conflict);
    };
  session.start(std::move(options));
}

void deliver(const std::shared_ptr<Session>& session, nb::handle run) {
  try {
    session->events().deliver([&](Event event) {
      const nb::object question =
          event.question ? nb::cast(Guarded(session, *std::move(event.question))) : nb::none();
      call_python(run, nb::int_(event.receiver), to_python(event.payload), question);
    });
  } catch (...) {
    // After Ctrl-C, the syncer's thread runs the rest.
    session->announce();
    throw;
  }
}

/// Returns `read(syncer)` as a method of Session.
template <typename Read>
auto reading_syncer(Read read) {
  return [read](Session& session) {
    const Session::Entry entry(session);
    return to_python(read(session.syncer()));
  };
}

}  // namespace

void bind_session(nb::module_& module) {
  nb::class_<Session>(module, "Session")
      .def(nb::new_([](nb::handle dispatcher) { return std::make_shared<Session>(dispatcher); }))
      .def("start", start)
      .def("close", &Session::close)
      .def("wipe", &Session::wipe)
      .def("poll", &Session::poll)
      .def("keep_polling", &Session::keep_polling)
      .def("await_events", &Session::await_events)
      .def("announce", &Session::announce)
      .def("deliver", deliver)
      .def("await_delivery", [](Session& session) { session.events().await_delivery(); })
      .def("require_outside", &Session::require_outside)
      .def("__enter__", &Session::enter)
      .def("__exit__", [](Session& session, const nb::args&) { session.leave_and_deliver(); })
      .def("set_lock_timeout",
           [](Session& session, double seconds) { session.lock_timeout = Seconds(seconds); })
      .def_prop_ro(
          "finished",
          [](Session& session) { return session.is_closed() && session.events().is_idle(); })
      .def_prop_ro("closed", &Session::is_closed)
      .def("identity", reading_syncer([](Syncer& syncer) { return syncer.identity(); }))
      .def("address", reading_syncer([](Syncer& syncer) { return syncer.address(); }))
      .def("connected", reading_syncer([](Syncer& syncer) { return syncer.connected(); }))
      .def("sync_status",
           reading_syncer([](Syncer& syncer) { return notice_of(syncer.sync_status()); }))
      .def("rejected", reading_syncer(rejected_edits));

  nb::class_<TokenRequest>(module, "TokenRequest")
      .def("answer", &TokenRequest::answer)
      .def("refuse", nb::overload_cast<const std::string&>(&TokenRequest::refuse, nb::const_));
  module.def("rekey_data", rekey);

  [[maybe_unused]] const nb::class_<Registration> opaque(module, "Registration");
}

}  // namespace syncline::python

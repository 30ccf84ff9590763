// Binds the calls that return a Pending, by their names. src/syncline/named_requests.hpp has those
// that the C API shares.
#include <functional>
#include <string_view>

#include "arguments.hpp"
#include "bindings.hpp"
#include "content/likeness.hpp"
#include "syncline/closing.hpp"

namespace syncline::python {
namespace {

using named::Running;
using Request = Guarded<Running>;

/// Gives a value, and the operation that tests for it. Python's own form may differ from what is
/// stored, as None does from undefined.
Running get(const named::Call& call) {
  const std::string pointer = call.given.text("pointer");
  return {call.syncer.edit(call.given.url(), {{.op = "get", .pointer = pointer}}),
          [pointer](EditResult read) {
            Value& value = read.results.front();
            Value test = Value::object({{"op", "test"}, {"pointer", pointer}});
            if (!value.is_undefined()) test.set("value", content::as_json(value));
            return Value::object({{"value", std::move(value)}, {"test", std::move(test)}});
          }};
}

Running hold(const named::Call& call) {
  SubscribeOptions options;
  if (call.given.has("only")) options.only = call.given.texts("only");
  return {call.syncer.hold(call.given.url(), options), [](Hold held) {
            return std::vector{HeldObject{.hold = std::make_shared<Hold>(std::move(held))}};
          }};
}

Running begin_change(const named::Call& call) {
  std::vector<std::string> urls = call.given.texts("urls");
  for (std::string& url : urls)
    if (url.find("://") == std::string::npos)
      if (const Result<std::string> room = bus::named_object(url); room.ok()) url = *room;
  return {detail::Holding::begin(call.syncer, std::move(urls)), std::identity()};
}

/// Returns a tuple for each: its URL, and its error or else its object and what ends its hold.
nb::object held_objects(const std::shared_ptr<Session>& session, std::vector<HeldObject>& all) {
  nb::list tuples;
  for (auto& [url, error, held] : all)
    tuples.append(
        error ? nb::make_tuple(to_python(url), to_python(to_value(*error)), nb::none(), nb::none())
              : nb::make_tuple(to_python(url), nb::none(), view_of(session, held->object),
                               Registration(session, std::move(held->handle))));
  return tuples;
}

/// Starts one of the requests that only Python has.
Running start_own(const std::string& name, const Arguments& given, const named::Call& call) {
  const std::identity as_it_is;
  if (name == "get") return get(call);
  if (name == "prepare_sign_out")
    return {prepare_sign_out(call.syncer, given.duration("timeout")), as_it_is};
  if (name == "watch_list")
    return {call.syncer.watch_list(given.text("glob"), named::list_options(given)), as_it_is};
  if (name == "hold") return hold(call);
  if (name == "change") return begin_change(call);
  if (name == "finish_change") return {detail::Holding::finish(call.syncer), as_it_is};
  if (name == "set_limit")
    return {
        nb::cast<const Guarded<LiveList>&>(given.object("list"))->set_limit(given.count("limit")),
        as_it_is};
  if (name == "forget_watched_list")
    return {nb::cast<const Guarded<LiveList>&>(given.object("list"))->forget(), as_it_is};
  if (name != "upload" && name != "attach")
    throw std::logic_error("a syncer has no request " + name);
  const std::string_view content = given.bytes("content");
  if (name == "attach")
    return {call.object->attach({content.begin(), content.end()},
                                {given.text("type"), given.flag("keep")}),
            as_it_is};
  return {
      call.object->upload({content.begin(), content.end()}, {given.text("type"), call.on_progress}),
      as_it_is};
}

Request start_request(const std::shared_ptr<Session>& session, const std::string& name,
                      const nb::dict& keywords) {
  session->require_outside();
  const Session::Entry entry(*session);
  const Arguments given(keywords);
  named::Call call{given, session->syncer()};
  if (given.has("object"))
    call.object = &nb::cast<Place&>(given.object("object")).document()->object();
  if (given.has("progress"))
    call.on_progress = [to = session.get(),
                        receiver = given.count("progress")](const TransferProgress& progress) {
      to->post({receiver, Value::array({progress.bytes, progress.total})});
    };
  const named::Request* const shared = named::find_request(name);
  return {session, shared != nullptr ? shared->start(call) : start_own(name, given, call)};
}

/// REQUIRES: the lock.
nb::object result_of(const Request& request) {
  if (!request->ready()) throw std::logic_error("the request has no result yet");
  Running::Outcome outcome = request->get({});
  if (auto* const object = std::get_if<DataObject>(&outcome))
    return view_of(request.session(), std::move(*object));
  if (auto* const list = std::get_if<LiveList>(&outcome))
    return nb::cast(Guarded<LiveList>(request.session(), std::move(*list)));
  if (auto* const held = std::get_if<std::vector<HeldObject>>(&outcome))
    return held_objects(request.session(), *held);
  const auto* const value = std::get_if<Value>(&outcome);
  return value != nullptr ? to_python(*value) : nb::none();
}

}  // namespace

void bind_requests(nb::module_& module) {
  module.def("start_request", start_request);
  nb::class_<Request>(module, "Request")
      .def("wait",
           [](const Request& request, double timeout) {
             return request.session()->wait(request->ready, Seconds(timeout));
           })
      .def("notify",
           [](const Request& request, std::uint64_t receiver) {
             Session& session = *request.session();
             const Session::Entry entry(session);
             request->when_done([&session, receiver] { session.post({receiver}); });
           })
      .def("is_ready",
           [](const Request& request) {
             const Session::Entry entry(*request.session());
             return request->ready();
           })
      .def("cancel",
           [](const Request& request) {
             const Session::Entry entry(*request.session());
             return request->cancel();
           })
      .def("result", [](const Request& request) {
        const Session::Entry entry(*request.session());
        return result_of(request);
      });
}

}  // namespace syncline::python

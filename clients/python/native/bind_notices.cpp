// Binds the callbacks of Syncer by their names, and presence and the answers to questions.

#include "arguments.hpp"
#include "bindings.hpp"

namespace syncline::python {
namespace {

/// A callback of any signature that posts its arguments.
struct Poster {
  Session& session;
  std::uint64_t receiver;

  void operator()(const Question& question) const {
    session.post({receiver, notice_of(question), question});
  }
  void operator()(const auto&... arguments) const {
    session.post({receiver, notice_of(arguments...)});
  }
};

Registration listen(const std::shared_ptr<Session>& session, const std::string& name,
                    const nb::dict& keywords, std::uint64_t receiver) {
  const Arguments given(keywords);
  const Session::Entry entry(*session);
  Syncer& syncer = session->syncer();
  const Poster post{*session, receiver};
  if (name == "connection") return {session, syncer.on_connection(post)};
  if (name == "sync_status") return {session, syncer.on_sync_status(post)};
  if (name == "invitation") return {session, syncer.on_invitation(post)};
  if (name == "offer") return {session, syncer.on_offer(post)};
  if (name == "declined") return {session, syncer.on_declined(post)};
  if (name == "rejected") return {session, syncer.on_rejected(post)};
  if (name == "throttled") return {session, syncer.on_throttled(post)};
  if (name == "violation") return {session, syncer.on_violation(post)};
  const std::string url = given.url();
  if (name == "event") return {session, syncer.on_event(url, post)};
  if (name == "presence") return {session, syncer.on_presence(url, post)};
  if (name == "subscribe") return {session, syncer.on_subscribe(url, post)};
  if (name == "execute") return {session, syncer.on_execute(url, given.text("method"), post)};
  throw std::logic_error("a syncer has no callback " + name);
}

}  // namespace

void bind_notices(nb::module_& module) {
  module.def("listen", listen);
  module.def("set_presence", [](Session& session, const nb::kwargs& keywords) {
    const Arguments given(keywords);
    const Session::Entry entry(session);
    session.syncer().set_presence(given.url(), given.value("state"));
  });
  module.def("presence", [](Session& session, const nb::kwargs& keywords) {
    const Session::Entry entry(session);
    return to_python(notice_of(session.syncer().presence(Arguments(keywords).url())));
  });

  nb::class_<Guarded<Question>>(module, "Question")
      .def(
          "answer",
          [](const Guarded<Question>& question, nb::handle result) {
            Value value = from_python(result);
            const Session::Entry entry(*question.session());
            question->answer(std::move(value));
          },
          kAny)
      .def("refuse", [](const Guarded<Question>& question, int code, const std::string& reason,
                        const std::string& message) {
        const Session::Entry entry(*question.session());
        question->refuse(Error(code_from(code), reason, message));
      });
}

}  // namespace syncline::python

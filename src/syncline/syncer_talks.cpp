// What hyperties ask each other through the public Syncer: to come, to own, to go, to carry
// something out; events and presence.
#include <utility>

#include "sync/own_url.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

std::string checked_url(const std::string& url, const std::string& identity) {
  return sync::own_url(url, identity).take_or_throw();
}

std::vector<Presence> others(const sync::Awareness& awareness) {
  std::vector<Presence> out;
  for (const auto& [session, state] : awareness.states())
    if (session != awareness.client()) out.push_back({.session = session, .state = state});
  return out;
}

/// The handle, ended where the syncer's own thread cannot be in the middle of using it.
Handle entered(const std::shared_ptr<Runtime>& runtime, Handle handle) {
  return Handle([runtime, held = nest(std::move(handle))] {
    const Executor::Guard guard = runtime->enter();
    held->reset();
  });
}

}  // namespace

// ---- questions ----

struct Question::State {
  std::shared_ptr<Runtime> runtime;
  std::string url;
  std::string by;
  Value value;
  sync::Talk::Reply reply;

  void finish(Result<Value> result) {
    const Executor::Guard guard = runtime->enter();
    if (const sync::Talk::Reply once = std::exchange(reply, nullptr)) once(std::move(result));
  }
};

const std::string& Question::url() const { return state_->url; }
const std::string& Question::by() const { return state_->by; }
const Value& Question::value() const { return state_->value; }

void Question::answer(Value result) const { state_->finish(std::move(result)); }
void Question::refuse(const std::string& reason) const {
  refuse(Error(Code::kDenied, "refused", reason));
}
void Question::refuse(const Error& error) const { state_->finish(error); }

Handle Syncer::handle_action(const std::string& url, const std::string& action,
                             Callback<void(const Question&)> callback) {
  const std::string canonical = checked_url(url, identity());
  const Executor::Guard guard = impl_->runtime->enter();
  sync::Talk& talk = impl_->syncer->talk(canonical);
  return entered(
      impl_->runtime, talk.handle(action, [runtime = std::weak_ptr(impl_->runtime), &talk,
                                           callback = std::move(callback)](
                                              const bus::Asked& asked, sync::Talk::Reply reply) {
        const Question question(std::make_shared<Question::State>(
            runtime.lock(), talk.url(), asked.by, asked.value, std::move(reply)));
        if (question.state_->runtime->abandoned())
          return question.refuse(
              Error(Code::kUnavailable, "no_handler", "the handler's syncer was destroyed"));
        try {
          callback(question);
        } catch (const Error& error) {
          question.refuse(error);
        } catch (const std::exception& error) {
          question.refuse(Error(Code::kInternal, error.what()));
        } catch (...) {
          question.refuse(Error(Code::kInternal,
                                "the handler threw an exception that is not a std::exception"));
        }
      }));
}

Handle Syncer::on_execute(const std::string& url, const std::string& method,
                          Callback<void(const Question&)> callback) {
  return handle_action(url, "execute:" + method, std::move(callback));
}

Handle Syncer::on_subscribe(const std::string& url, Callback<void(const Question&)> callback) {
  if (url.starts_with("peer://"))
    throw Error(Code::kMalformed, "unsupported",
                url + " gets no join requests: peers join by ticket or invitation");
  return handle_action(url, "subscribe", std::move(callback));
}

Pending<Value> Syncer::execute(const std::string& url, const std::string& method,
                               Value parameters) {
  return impl_->ask<Value>([&](auto done) {
    impl_->syncer->calls().execute(url, method, std::move(parameters), std::move(done));
  });
}

Pending<Value> Syncer::execute(const std::string& url, const std::string& method, Value parameters,
                               std::chrono::milliseconds deadline) {
  // Calls time out long before this, and the sum with a clock cannot overflow.
  const auto time = std::clamp<std::chrono::milliseconds>(deadline, {}, std::chrono::hours(24));
  return impl_->ask<Value>([&](auto done) {
    impl_->syncer->calls().execute_within(time, url, method, std::move(parameters),
                                          std::move(done));
  });
}

// ---- who comes, who goes, whose it is ----

Pending<Unit> Syncer::invite(const std::string& url, const std::string& identity) {
  return impl_->ask<Unit>(
      [&](auto done) { impl_->syncer->calls().invite(url, identity, unit(std::move(done))); });
}

Pending<Unit> Syncer::kick(const std::string& url, const std::string& identity,
                           const std::string& reason) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().kick(url, identity, reason, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::transfer(const std::string& url, const std::string& to,
                               TransferOptions options) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().transfer(
        url, to, {.at_once = options.at_once, .leave = options.leave, .if_epoch = options.if_epoch},
        unit(std::move(done)));
  });
}

Pending<DataObject> Syncer::accept(const InvitationNotice& invitation) {
  return subscribe(invitation.url);
}

Pending<Unit> Syncer::accept(const OfferNotice& offer) {
  return impl_->ask<Unit>(
      [&](auto done) { impl_->syncer->calls().take_over(offer.url, unit(std::move(done))); });
}

Pending<Unit> Syncer::decline(const InvitationNotice& invitation, const std::string& reason) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().decline(invitation.url, bus::kInvitation, reason, unit(std::move(done)));
  });
}

Pending<Unit> Syncer::decline(const OfferNotice& offer, const std::string& reason) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().decline(offer.url, bus::kOwnership, reason, unit(std::move(done)));
  });
}

Handle Syncer::on_invitation(Callback<void(const InvitationNotice&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->invitations.add(impl_->runtime, std::move(callback));
}

Handle Syncer::on_offer(Callback<void(const OfferNotice&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->offers.add(impl_->runtime, std::move(callback));
}

Handle Syncer::on_declined(Callback<void(const DeclinedNotice&)> callback) {
  const Executor::Guard guard = impl_->runtime->enter();
  return impl_->declines.add(impl_->runtime, [impl = impl_.get(), callback = std::move(callback)](
                                                 const DeclinedNotice& declined) {
    callback(declined);
    if (impl->syncer)
      impl->syncer->calls().heard({declined.url, declined.what, declined.by, declined.reason});
  });
}

// ---- events and presence ----

Pending<Unit> Syncer::send_event(const std::string& url, const std::string& name, Value value) {
  return impl_->ask<Unit>([&](auto done) {
    impl_->syncer->calls().send_event(url, name, std::move(value), unit(std::move(done)));
  });
}

Handle Syncer::on_event(const std::string& url, Callback<void(const EventNotice&)> callback) {
  const std::string canonical = checked_url(url, identity());
  const Executor::Guard guard = impl_->runtime->enter();
  sync::Talk& talk = impl_->syncer->talk(canonical);
  return entered(
      impl_->runtime,
      talk.listen([&talk, callback = unless_abandoned(*impl_->runtime, std::move(callback))](
                      const bus::Event& event) {
        call_contained([&] {
          callback(EventNotice{
              .url = talk.url(), .name = event.name, .value = event.value, .by = event.by});
        });
      }));
}

void Syncer::set_presence(const std::string& url, Value state) {
  const std::string canonical = checked_url(url, identity());
  const Executor::Guard guard = impl_->runtime->enter();
  impl_->syncer->talk(canonical).set_presence(std::move(state)).or_throw();
}

std::vector<Presence> Syncer::presence(const std::string& url) const {
  const std::string canonical = checked_url(url, identity());
  const Executor::Guard guard = impl_->runtime->enter();
  return others(impl_->syncer->talk(canonical).presence());
}

Handle Syncer::on_presence(const std::string& url,
                           Callback<void(const std::vector<Presence>&)> callback) {
  const std::string canonical = checked_url(url, identity());
  const Executor::Guard guard = impl_->runtime->enter();
  sync::Awareness& awareness = impl_->syncer->talk(canonical).presence();
  return entered(impl_->runtime,
                 awareness.on_change([&awareness, callback = unless_abandoned(*impl_->runtime,
                                                                              std::move(callback))](
                                         const sync::AwarenessChange&, const Value& origin) {
                   if (origin != Value("local"))
                     call_contained([&] { callback(others(awareness)); });
                 }));
}

}  // namespace syncline

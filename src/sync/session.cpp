#include "sync/session.hpp"

#include <utility>

#include "sync/tuning.hpp"

namespace syncline::sync {

Done<void> on_success(std::function<void()> then, Fail fail) {
  return [then = std::move(then), fail = std::move(fail)](const Result<void>& result) {
    result.ok() ? then() : fail(result.error());
  };
}

Session::Session(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
                 const LinkOptions& options, LinkEvents& events, Hooks hooks)
    : executor_(executor),
      hooks_(std::move(hooks)),
      renews_token_(options.new_token != nullptr),
      requests_(executor, clock, hooks_.send, [this] { return link_.busy(); }),
      link_(executor, clock, random, connector, options, events) {}

const Error* Session::hopeless() const {
  if (ended_) return ended();
  return down_ && down_->code() == Code::kUnauthenticated && !renews_token_ ? down() : nullptr;
}

void Session::after_attempt(std::function<void()> then) {
  if (link_.up() || down_ || ended_) return then();
  attempt_waits_.push_back(std::move(then));
  if (!attempt_timer_)
    attempt_timer_ = executor_.after(tuning::kCreateOnline, [this] { end_attempt_waits(); });
}

void Session::end_attempt_waits() {
  attempt_timer_.reset();
  for (const auto& then : std::exchange(attempt_waits_, {})) then();
}

void Session::request(bus::Body body, Repeat repeat, Requests::Done done) {
  if (const Error* const why = hopeless()) return fail_later(std::move(done), *why);
  requests_.add(std::move(body), repeat, std::move(done));
}

void Session::request_for_caller(bus::Body body, Repeat repeat, Requests::Done done) {
  if (const Error* const why = hopeless()) return fail_later(std::move(done), *why);
  const std::string held_by = hooks_.awaited_creation(body);
  requests_.add(std::move(body), repeat, std::move(done), std::move(withdrawal_), held_by);
}

void Session::request_done(bus::Body body, Repeat repeat, Done<void> done) {
  request_for_caller(std::move(body), repeat, [done = std::move(done)](Result<Answer> answer) {
    const Result<bus::Done> finished = expect<bus::Done>(std::move(answer));
    done(finished.ok() ? Result<void>() : Result<void>(finished.error()));
  });
}

void Session::request_value(bus::Body body, Repeat repeat, Done<Value> done) {
  request_for_caller(std::move(body), repeat, [done = std::move(done)](Result<Answer> answer) {
    if (answer.ok() && std::holds_alternative<bus::Done>(answer->body)) return done(Value());
    Result<bus::ValueReply> reply = expect<bus::ValueReply>(std::move(answer));
    if (!reply.ok()) return done(reply.error());
    done(std::move(reply->value));
  });
}

void Session::leave(bus::Channel channel) {
  if (channel != 0)
    request(bus::Unsubscribe{.channel = channel}, Repeat::kNo, [](const Result<Answer>&) {});
}

void Session::withdrawably(std::shared_ptr<Withdrawal> withdrawal, FunctionRef<void()> start) {
  withdrawal_.swap(withdrawal);
  const Handle restore([&] { withdrawal_ = std::move(withdrawal); });
  start();
}

Done<void> Session::withdrawable(Done<void> next) {
  const std::shared_ptr<Withdrawal> withdrawal = std::move(withdrawal_);
  if (!withdrawal) return next;
  const auto once = std::make_shared<Done<void>>(std::move(next));
  withdrawal->arm([weak = std::weak_ptr(once)](const Error& why) {
    if (const auto waiting = weak.lock()) std::exchange(*waiting, nullptr)(why);
  });
  return [this, withdrawal, once](const Result<void>& result) {
    const Done<void> step = std::exchange(*once, nullptr);
    if (!step) return;
    withdrawal->disarm();
    withdrawably(withdrawal, [&] { step(result); });
  };
}

const std::shared_ptr<Withdrawal>& Session::withdrawal() {
  if (!withdrawal_) withdrawal_ = std::make_shared<Withdrawal>();
  return withdrawal_;
}

void Session::fail_later(Fail fail, const Error& error) {
  later([fail = std::move(fail), error] { fail(error); });
}

}  // namespace syncline::sync

#include "sim/visitor.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "sim/plan.hpp"

namespace syncline::sim {
namespace {

using Moment = Chronicle::Moment;
using Object = sync::Object;

const std::set<Code> kRefusals = {Code::kNotFound, Code::kGone, Code::kDenied};
/// Also: the object began here, and somebody else's has its URL.
const std::set<Code> kOwnersRefusals = {Code::kNotFound, Code::kGone, Code::kDenied,
                                        Code::kConflict};

/// As "private", but the invited write.
Value by_invitation() {
  return Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "event", "execute"],
       "who": ["owner", "invited"]},
      {"effect": "allow", "actions": ["invite", "delete", "administer"], "who": "owner"}]})");
}

}  // namespace

Visitor::Visitor(simulation::Node& node, sync::Syncer& syncer, Calls& calls, Chronicle& chronicle,
                 Options options)
    : node_(node),
      random_(node.random()),
      syncer_(syncer),
      calls_(calls),
      chronicle_(chronicle),
      options_(options),
      url_(chronicle.url()),
      me_(syncer.identity()) {
  sync::Talk& talk = syncer.talk(url_);
  handles_.push_back(talk.handle(
      "execute:echo", [this](const auto& asked, const auto& reply) { carry_out(asked, reply); }));
  handles_.push_back(talk.handle("subscribe", [this](const auto&, const auto& reply) {
    answer(reply,
           random_.chance(0.5) ? Result<Value>(true) : Error(Code::kDenied, "refused", "no"));
  }));
  handles_.push_back(talk.listen([this](const bus::Event& event) {
    const auto sent = event.value.as<Moment>();
    EXPECT_TRUE(was_let_in(sent, me_) && was_let_in(sent, event.by))
        << me_ << " heard " << event.by << " at " << url_;
  }));
  subscribe();
}

void Visitor::act() {
  // It looks at the hub's disk so that most calls can succeed.
  const State& state = chronicle_.state();
  if (random_.chance(state.exists() ? 0.02 : 0.3)) return create();
  if (random_.chance(copy_ && !ended_ ? 0.02 : 0.4)) return subscribe();
  if (random_.chance(state.head.owner == me_ ? 0.4 : 0.02)) {
    if (random_.chance(0.2)) return remove();
    return random_.chance(0.6) ? invite(somebody_else()) : kick(somebody_else());
  }
  switch (random_.below(12)) {
    case 0:
      return unsubscribe();
    case 1:
      return read();
    case 2:
      return send_event();
    case 3:
      return drop_held();
    case 4:
    case 5:
      return execute();
    default:
      return write();
  }
}

void Visitor::let_go() {
  watching_.reset();
  handles_.clear();
  copy_.reset();
}

std::string Visitor::somebody_else() {
  const std::string one = identity_of(random_.below(options_.participants - 1));
  return one == me_ ? identity_of(options_.participants - 1) : one;
}

// ---- beginning and ending -----------------------------------------------------------------------

void Visitor::create() {
  const Life life = chronicle_.new_life();
  const Value initial = Value::object({{chronicle_.new_mark(life), true}});
  sync::CreateRequest request{.access = random_.chance(0.5) ? "open" : by_invitation()};
  if (random_.chance(0.5)) request.invite.push_back(somebody_else());
  const auto check = promises([life](const State& then) { return then.life == life; });
  calls_.make<Object>(
      "create life " + std::to_string(life) + " of " + url_, {Code::kConflict, Code::kGone},
      [&](auto done) { syncer_.copies().create(url_, initial, request, done); },
      [this, check, endings = endings_](const Result<Object>& object) {
        if (!object.ok()) return;
        if (!options_.keeps) check({});  // Else it may have begun here.
        take(*object, endings);
      });
}

void Visitor::subscribe() {
  ++subscribes_;
  calls_.make<Object>(
      "subscribe " + url_, kRefusals, [&](auto done) { syncer_.copies().subscribe(url_, done); },
      [this, endings = endings_](const Result<Object>& object) {
        if (object.ok()) take(*object, endings);
      });
}

void Visitor::take(const Object& object, std::uint64_t endings) {
  // This may be one that has ended, and another is followed by now.
  if (endings != endings_ && follows()) return subscribe();
  copy_.emplace(object);
  ended_ = !follows();
  watching_ = copy_->observe([this](const Changes&) { life_of(copy_->get()); });
}

void Visitor::unsubscribe() {
  calls_.make<void>(
      "unsubscribe " + url_, {Code::kNotFound, Code::kGone},
      [&](auto done) { syncer_.copies().unsubscribe(url_, done); },
      [this, copy = copy_, subscribes = subscribes_](const Result<void>&) {
        // A later subscribe may have kept the copy.
        if (!copy || subscribes != subscribes_) return;
        EXPECT_THROW((*copy)["left"] = true, Error);
      });
}

void Visitor::remove() {
  ++removals_;
  calls_.make<void>(
      "delete " + url_, kOwnersRefusals, [&](auto done) { syncer_.copies().remove(url_, done); },
      [this, check = promises(&State::deleted)](const Result<void>& done) {
        --removals_;
        // A data file stores the deletion, or cancels a creation, with all that was written.
        if (!options_.keeps) return check(done);
        if (done.ok()) written_.clear();
      });
}

void Visitor::on_ended(const Error& why) {
  node_.world().trace([&] { return node_.name() + ": ended: " + why.message(); });
  ended_ = true;
  ++endings_;
  if (removals_ > 0 && why.code() == Code::kGone) written_.clear();
  if (why.code() == Code::kDenied) check_refusal(0, why);
}

void Visitor::drop_held() {
  for (const RejectedEdit& parked : syncer_.rejected_work().list()) {
    if (parked.url != url_ || parked.id != 0) continue;
    calls_.make<void>(
        "drop " + url_, {Code::kNotFound},
        [&](auto done) { syncer_.rejected_work().discard(url_, 0, done); },
        [this](const Result<void>&) { written_.clear(); });
  }
}

/// Never so that one object's content is written to another.
Resolution Visitor::decide(const Conflict& conflict) {
  if (conflict.cause != Conflict::Cause::kExists) return Resolution::keep();
  written_.clear();
  return Resolution::drop();
}

// ---- content ------------------------------------------------------------------------------------

void Visitor::write() {
  const Life life = copy_ ? life_of(copy_->get()) : 0;
  if (life == 0) return;
  const std::string mark = chronicle_.new_mark(life);
  try {
    (*copy_)[mark] = true;
    node_.world().trace([&] { return node_.name() + " writes " + mark + " to " + url_; });
    EXPECT_FALSE(ended_) << me_ << " wrote a copy of " << url_ << " that has ended";
    written_.insert(mark);
  } catch (const Error& error) {
    node_.world().trace([&] { return node_.name() + " cannot write: " + error.message(); });
  }
}

void Visitor::on_rejected() {
  if (!options_.keeps) written_.clear();
}

void Visitor::read() {
  calls_.make<Value>(
      "read " + url_, kRefusals, [&](auto done) { syncer_.calls().read(url_, {}, done); },
      [this, since = chronicle_.now()](const Result<Value>& tree) {
        if (!tree.ok()) return check_refusal(since, tree.error());
        EXPECT_TRUE(chronicle_.was(since, [this, life = life_of(*tree)](const State& then) {
          return then.life == life && then.lets_in(me_);
        }));
      });
}

// ---- people -------------------------------------------------------------------------------------

void Visitor::invite(const std::string& guest) {
  calls_.make<void>(
      "invite " + guest + " to " + url_, kOwnersRefusals,
      [&](auto done) { syncer_.calls().invite(url_, guest, done); },
      promises([guest](const State& then) { return then.awaits(guest) && then.lets_in(guest); }));
}

void Visitor::on_invitation() {
  EXPECT_TRUE(chronicle_.was(0, [&](const State& then) { return then.awaits(me_); }))
      << "nobody invited " << me_ << " to " << url_;
  invited_ = chronicle_.now();
  if (handles_.empty() || random_.chance(0.2)) return;
  random_.chance(0.6) ? subscribe() : decline();
}

void Visitor::decline() {
  calls_.make<void>(
      "decline " + url_, {Code::kNotFound, Code::kGone},
      [&](auto done) { syncer_.calls().decline(url_, bus::kInvitation, "not " + me_, done); },
      promises([this](const State& then) { return !then.awaits(me_); }));
}

void Visitor::on_declined(const bus::Declined& declined) {
  EXPECT_EQ(declined.reason, "not " + declined.by);
  declined_[declined.by] = chronicle_.now();
  if (random_.chance(0.5)) syncer_.calls().heard(declined);
}

void Visitor::kick(const std::string& guest) {
  calls_.make<void>(
      "kick " + guest + " out of " + url_, kOwnersRefusals,
      [&](auto done) { syncer_.calls().kick(url_, guest, "enough", done); },
      promises([guest](const State& then) { return then.kicked(guest) && !then.awaits(guest); }));
}

// ---- events and methods -------------------------------------------------------------------------

void Visitor::send_event() {
  calls_.make<void>("event at " + url_, kOwnersRefusals, [&](auto done) {
    syncer_.calls().send_event(url_, "now", chronicle_.now(), done);
  });
}

void Visitor::execute() {
  const std::size_t number = chronicle_.executions().size();
  chronicle_.executions().push_back({.by = me_, .called = chronicle_.now()});
  std::set<Code> errors = kOwnersRefusals;
  errors.insert(Code::kSchema);  // The method's own.
  calls_.make<Value>(
      "execute " + std::to_string(number) + " at " + url_, errors,
      [&](auto done) { syncer_.calls().execute(url_, "echo", number, done); },
      [this, number, endings = endings_](const Result<Value>& result) {
        Chronicle::Execution& execution = chronicle_.executions()[number];
        if (result.ok() || result.error().code() == Code::kSchema) {
          EXPECT_EQ(result.ok() ? result->to_json() : result.error().message(),
                    std::to_string(number));
          return;
        }
        const Error& error = result.error();
        // A call that waits for a creation fails if the program cancels that.
        if (endings == endings_) check_refusal(execution.called, error);
        execution.refused = kRefusals.contains(error.code()) || error.reason() == "no_handler";
        EXPECT_FALSE(execution.refused && execution.runs > 0) << "and yet it was carried out";
      });
}

void Visitor::carry_out(const bus::Asked& asked, const sync::Talk::Reply& reply) {
  SCOPED_TRACE(me_ + " carries out " + asked.value.to_json() + " at " + url_);
  Chronicle::Execution& execution = chronicle_.executions().at(asked.value.as<std::size_t>());
  EXPECT_LE(++execution.runs, options_.disorderly ? 2 : 1);
  EXPECT_FALSE(execution.refused);
  EXPECT_EQ(asked.by, execution.by);
  EXPECT_TRUE(chronicle_.was(execution.called, [&](const State& then) {
    return then.head.owner == me_ && then.lets_in(asked.by);
  }));
  answer(reply, random_.chance(0.8) ? Result<Value>(asked.value)
                                    : Error(Code::kSchema, asked.value.to_json()));
}

void Visitor::answer(const sync::Talk::Reply& reply, const Result<Value>& result) {
  if (random_.chance(0.6)) return reply(result);
  if (random_.chance(0.1)) return;
  handles_.push_back(node_.after(random_.between(Duration{0}, std::chrono::seconds(3)),
                                 [reply, result] { reply(result); }));
}

// ---- checks -------------------------------------------------------------------------------------

sync::Done<void> Visitor::promises(Chronicle::Fact fact) const {
  return [this, since = chronicle_.now(), fact = std::move(fact)](const Result<void>& done) {
    EXPECT_TRUE(!done.ok() || chronicle_.was(since, fact)) << "the hub's disk never said so";
  };
}

void Visitor::check_refusal(Moment since, const Error& error) const {
  const auto is_so = [&](const State& then) {
    if (error.code() == Code::kNotFound) return then.life == 0;
    if (error.code() == Code::kGone) return then.deleted();
    if (error.reason() == "kicked") return then.kicked(me_);
    return error.code() != Code::kDenied || !then.lets_in(me_);
  };
  EXPECT_TRUE(chronicle_.was(since, is_so)) << "the hub's disk never said: " << error.message();
}

bool Visitor::was_let_in(Moment since, const std::string& identity) const {
  return chronicle_.was(since, [&](const State& then) { return then.lets_in(identity); });
}

bool Visitor::follows() const { return std::ranges::count(syncer_.copies().urls(), url_) > 0; }

std::string Visitor::differences(const storage::Contents& disk) const {
  const State& state = chronicle_.state();
  const std::string who = me_ + " at " + url_;
  if (state.awaits(me_) &&
      chronicle_.was(invited_, [&](const State& then) { return !then.awaits(me_); }))
    return who + " has not heard of its invitation";
  for (const stored::Declined& no : state.head.declined) {
    if (no.to != me_ || !state.exists()) continue;
    const Moment heard = declined_.contains(no.by) ? declined_.at(no.by) : 0;
    if (chronicle_.was(heard, [&](const State& then) { return !then.declined(no.by); }))
      return who + " has not heard the no of " + no.by;
  }
  if (!follows()) return copy_ && !ended_ ? who + " was not told that its copy has ended" : "";
  // A stored deletion has ended the object. The hub has rejected it, so the copy stays, closed.
  if ((!copy_ || copy_->ended()) && syncer_.copies().is_closed(url_)) return {};
  // What a hub has lost with an old backup, a data file keeps.
  if (state.life == 0 && options_.keeps) return {};
  if (!state.lets_in(me_)) return who + " follows what is deleted, or closed to it";
  if (!copy_ || ended_) return who + " follows what it was not given";
  if (copy_->unacknowledged() > 0) return who + " waits for an acknowledgement";
  const Value there = chronicle_.content(disk);
  if (copy_->get() == there) return {};
  return who + " has " + copy_->get().to_json() + " and not " + there.to_json();
}

void Visitor::check_written(const std::string& parked) const {
  for (const std::string& mark : written_)
    EXPECT_TRUE(chronicle_.was_stored(mark) || parked.find(mark) != std::string::npos)
        << mark << " of " << url_ << " is lost, and " << me_ << " was not told";
}

}  // namespace syncline::sim

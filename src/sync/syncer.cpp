// The syncer's switchboard: requests to the host, answers to whoever asked, everything else to the
// replica it is about.
#include "sync/syncer.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "bus/grants.hpp"
#include "sync/own_url.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Error too_large(const std::string& url) {
  return {Code::kTooLarge,
          (url.empty() ? "the request" : url + ": the change") +
              " exceeds the hub's message size limit: split it into smaller writes"};
}

Error offline_for_files(const Error& why) {
  return {Code::kUnavailable, "offline", "files need a connection to the hub: " + why.message()};
}

bool is_storage_error(const bus::Body& body) {
  const auto says_so = [](const auto* one) { return one != nullptr && one->reason == "storage"; };
  return says_so(std::get_if<bus::Unsubscribed>(&body)) ||
         says_so(std::get_if<bus::UpdateRefused>(&body)) ||
         says_so(std::get_if<bus::Refused>(&body));
}

bool is_being_created(const Replica& replica) {
  return (!replica.confirmed() || replica.creation().is_joining()) && !replica.resolver().held() &&
         !replica.ended();
}

/// Returns nothing if the object at the replica's URL is the one that the program means.
std::optional<Error> why_not_created(const Replica& replica) {
  if (replica.ended()) return replica.ended();
  return replica.confirmed() || replica.creation().merges() ? std::nullopt
                                                            : replica.resolver().held();
}

/// What a host answers that does not want the message.
bus::Body refusal_of(const bus::Body& body, const Error& why) {
  const std::string reason(why.reason());
  if (const auto* update = std::get_if<bus::Update>(&body))
    return bus::UpdateRefused{.channel = update->channel,
                              .sequence = update->sequence,
                              .code = why.code(),
                              .reason = reason,
                              .message = why.message()};
  return bus::Refused{.request = bus::request_of(body),
                      .code = why.code(),
                      .reason = reason,
                      .message = why.message(),
                      .rule = {}};
}

/// Calls `done` once each of `left` is subscribed or has failed, or the link is down. It waits for
/// one at a time, since `flushes` visits all that wait.
void await_each(Flushes& flushes, const Link& link,
                const std::shared_ptr<std::vector<std::shared_ptr<Replica>>>& left,
                Done<void> done) {
  for (; link.up() && !left->empty(); left->pop_back()) {
    const std::shared_ptr<Replica> replica = left->back();
    if (const Result<bool> in_step = replica->in_step(0); !in_step.ok() || *in_step) continue;
    left->pop_back();
    auto next = [&flushes, &link, left, done = std::move(done)](const Result<void>&) {
      await_each(flushes, link, left, done);
    };
    return flushes.add(
        {.url = replica->url(), .replica = replica, .made = 0, .done = std::move(next)});
  }
  done({});
}

}  // namespace

Syncer::Syncer(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
               Options options)
    : executor_(executor),
      clock_(clock),
      random_(random),
      identity_(options.link.identity),
      options_(std::move(options)),
      replica_options_{.typed_forms = static_cast<content::TypedForms>(options_.typed_forms),
                       .has_strict_lists = options_.strict_lists,
                       .merges_when_slow = options_.merge_when_slow,
                       .has_data_file = has_data_file(),
                       .app_version = options_.link.app_version,
                       .on_conflict = options_.on_conflict},
      store_(options_.storage == nullptr
                 ? nullptr
                 : std::make_unique<ReplicaStore>(
                       JournalPorts{executor, clock, *options_.storage, options_.storage_hooks},
                       options_.load_on_demand)),
      requests_(
          executor, clock, [this](const bus::Body& body) { send_request(body); },
          [this] { return link_.busy(); }),
      link_(executor, clock, random, connector, options_.link, *this),
      closed_(store_ ? std::make_unique<ClosedCopies>(context(), *store_, replicas_) : nullptr),
      talks_(context(), clock),
      flushes_(executor, [this] {
        return Flushes::Connection{.is_up = link_.up(),
                                   .is_busy = link_.busy(),
                                   .down = down_ ? &*down_ : nullptr,
                                   .hopeless = hopeless()};
      }) {
  if (options_.storage != nullptr) {
    open_store();
  } else {
    opened({});
  }
}

Syncer::~Syncer() {
  scope_.close();
  link_.stop();
  for (const auto& [url, replica] : replicas_) replica->detach();
  for (const auto& replica : ended_) replica->detach();
  const Error ended(Code::kUnavailable, "the syncer was destroyed");
  local_.close(ended);
  if (closed_) closed_->fail_all(ended);
  lists_.close(ended);
  transfers_.fail_all(ended);
  requests_.fail_all(ended);
  flushes_.close(ended);
  for (auto& [url, creating] : std::exchange(creating_, {})) {
    creating.done(ended);
    for (const Done<Object>& done : creating.subscribing) done(ended);
  }
  for (const Done<void>& waiting : std::exchange(waiting_, {})) waiting(ended);
  end_attempt_waits();
}

void Syncer::abandon() {
  std::vector<Object> objects;
  for (const auto& [url, replica] : replicas_) objects.push_back(replica->live());
  for (const auto& replica : ended_) objects.push_back(replica->live());
  for (const Object& object : objects) object->abandon();
}

std::map<std::string, std::size_t> Syncer::unacknowledged() const {
  std::map<std::string, std::size_t> counts;
  for (const auto& [url, replica] : replicas_)
    if (const std::size_t count = replica->live()->unacknowledged()) counts.emplace(url, count);
  for (const std::string& url : local_.requests().unsent_urls()) ++counts[url];
  return counts;
}

// ---- the link ----

void Syncer::reconnect(Done<void> done) {
  when_ready([this, done = std::move(done)](const Result<void>& ready) {
    if (!ready.ok()) return done(ready);
    if (final_) return done(*final_);
    if (std::ranges::any_of(replicas_, [](const auto& one) { return one.second->lacks_grant(); }))
      grant_timer_ = executor_.after(tuning::kCachedDenial, [this] {
        for (const auto& [url, replica] : replicas_) replica->ask_for_grant();
      });
    link_.reconnect([this, done](const Result<void>& accepted) {
      accepted.ok() ? await_subscriptions(done) : done(accepted);
    });
  });
}

void Syncer::await_subscriptions(Done<void> done) {
  const auto left = std::make_shared<std::vector<std::shared_ptr<Replica>>>();
  for (const auto& [url, replica] : replicas_) {
    replica->ask_for_grant();
    left->push_back(replica);
  }
  await_each(flushes_, link_, left, std::move(done));
}

void Syncer::on_up(const bus::Welcome& welcome) {
  trace(true, bus::Hello{});
  trace(false, welcome);
  down_.reset();
  if (store_) store_->note_subject(link_.subject());
  if (options_.hooks.on_connection) options_.hooks.on_connection(nullptr);
  requests_.on_up();
  // Subscribing calls nobody back, so the map stays as it is.
  for (const auto& [url, replica] : replicas_) replica->on_up();
  lists_.on_up();
  local_.requests().on_up();
  end_attempt_waits();
  flushes_.finish_later();
}

void Syncer::on_down(const Error& why, bool final) {
  channels_.clear();
  talks_.on_down();
  for (const auto& [url, replica] : replicas_) replica->on_down();
  // Who keeps objects goes on with them.
  if (final) final_ = why;
  down_ = why;
  flushes_.on_down();
  if (closed_) closed_->unload_later();
  while (!creating_.empty()) create_offline(creating_.begin()->first);
  if (options_.hooks.on_connection) options_.hooks.on_connection(&why);
  lists_.on_down(why);
  transfers_.fail_all(hopeless() != nullptr || !options_.wait_for_host ? why
                                                                       : offline_for_files(why));
  if (hopeless() != nullptr || !options_.wait_for_host) {
    requests_.fail_all(why);
  } else {
    requests_.on_down(why);
  }
  if (hopeless() != nullptr) local_.requests().fail_waits(why);
  end_attempt_waits();
}

void Syncer::on_sent() {
  for (const auto& [url, waiting] : std::exchange(held_back_, {})) {
    if (const auto replica = waiting.lock()) replica->pump();
  }
}

void Syncer::on_body(bus::Body body) {
  trace(false, body);
  status_.touch();
  if (const auto* invitation = std::get_if<bus::Invitation>(&body)) {
    if (options_.hooks.on_invitation) options_.hooks.on_invitation(*invitation);
    return;
  }
  if (const auto* offer = std::get_if<bus::Offer>(&body)) {
    if (options_.hooks.on_offer) options_.hooks.on_offer(*offer);
    return;
  }
  if (const auto* declined = std::get_if<bus::Declined>(&body)) {
    if (options_.hooks.on_declined) options_.hooks.on_declined(*declined);
    return;
  }
  if (lists_.receive(body)) return;
  if (is_storage_error(body)) flushes_.on_storage_error(url_of(body));
  const bus::RequestId id = bus::request_of(body);
  if (const auto* notice = std::get_if<bus::Refused>(&body);
      notice != nullptr && id == 0 && notice->code == Code::kTooFast) {
    const SyncerHooks& hooks = options_.hooks;
    if (hooks.on_throttled)
      return hooks.on_throttled({notice->code, notice->reason, notice->message});
    hooks.on_warning ? hooks.on_warning(notice->message) : log::warning("sync", notice->message);
  } else if (id == 0) {
    to_replica(body);
  } else if (std::holds_alternative<bus::Provisional>(body)) {
    requests_.prolong(id);
  } else {
    on_answer(std::move(body));
  }
}

void Syncer::on_answer(bus::Body body) {
  if (auto* subscribed = std::get_if<bus::Subscribed>(&body)) load_first_state(*subscribed);
  bus::Channel opened = 0;
  if (const auto* subscribed = std::get_if<bus::Subscribed>(&body)) opened = subscribed->channel;
  if (const auto* created = std::get_if<bus::Created>(&body)) opened = created->channel;
  const auto* asked = std::get_if<bus::Subscribe>(requests_.find(bus::request_of(body)));
  const auto known = asked != nullptr && asked->live ? replica(asked->url) : nullptr;
  const bool displaced = known && known->listens();
  // Only replicas and stored deletions see this reason. Programs get "not_found".
  const auto* described = std::get_if<bus::Describe>(requests_.find(bus::request_of(body)));
  const bool is_own =
      known || (described != nullptr && local_.requests().has_deletion(described->url));
  if (auto* refused = std::get_if<bus::Refused>(&body); is_own && refused != nullptr &&
                                                        refused->code == Code::kNotFound &&
                                                        refused->rule == bus::kGrantRule)
    refused->reason = bus::kNoGrant;
  requests_.answer(std::move(body));
  loaded_ = {};
  // Whoever asked has given up the request, or the object, meanwhile.
  if (opened != 0 && !channels_.contains(opened)) send(bus::Unsubscribe{.channel = opened});
  // Granted or not, a subscription ends the one before without a word: also that of a copy which
  // began after it was asked for.
  if (displaced) known->refresh();
}

void Syncer::to_replica(const bus::Body& body) {
  const auto find = [this](bus::Channel channel) -> std::shared_ptr<Replica> {
    const auto found = channels_.find(channel);
    return found == channels_.end() ? nullptr : found->second.lock();
  };
  const auto hand = [&](const auto& message, auto handler) {
    if (const auto replica = find(message.channel)) ((*replica).*handler)(message);
  };
  if (const auto* updated = std::get_if<bus::Updated>(&body)) {
    if (const auto replica = find(updated->channel)) {
      local_.copies().touch(replica->url(), LocalCopies::Change::kRemote);
      replica->on_updated(*updated);
    }
  } else if (const auto* ack = std::get_if<bus::Ack>(&body)) {
    hand(*ack, &Replica::on_ack);
    // An undo may have waited for this answer.
    if (const auto replica = find(ack->channel);
        replica && (options_.merge_when_slow || replica->edits().outbox().in_flight() == 0))
      replica->pump();
  } else if (const auto* refused = std::get_if<bus::UpdateRefused>(&body)) {
    hand(*refused, &Replica::on_update_refused);
  } else if (const auto* current = std::get_if<bus::Current>(&body)) {
    hand(*current, &Replica::on_current);
  } else if (const auto* changed = std::get_if<bus::Changed>(&body)) {
    hand(*changed, &Replica::on_changed);
  } else if (const auto* unsubscribed = std::get_if<bus::Unsubscribed>(&body)) {
    hand(*unsubscribed, &Replica::on_unsubscribed);
  } else if (const auto* deleted = std::get_if<bus::Deleted>(&body)) {
    if (const auto replica = find(deleted->channel))
      replica->end({Code::kGone, replica->url() + " was deleted"});
  } else {
    talks_.deliver(url_of(body), body, link_.host_clock());
  }
}

// ---- what replicas need ----

bool Syncer::may_send(Replica& replica) {
  const bool is_slow = options_.merge_when_slow && !is_releasing_ &&
                       replica.edits().outbox().in_flight_since(clock_.now() - tuning::kSlowAck);
  if (!is_slow && link_.up() && link_.queued_bytes() < tuning::kSendAheadBytes) return true;
  held_back_.insert_or_assign(replica.url(), replica.weak_from_this());
  return false;
}

void Syncer::send(const bus::Body& body) {
  if (!link_.up()) return;
  if (options_.merge_when_slow &&
      (bus::request_of(body) != 0 || std::holds_alternative<bus::Answer>(body))) {
    is_releasing_ = true;
    on_sent();
    is_releasing_ = false;
  }
  if (link_.send(body)) return trace(true, body);
  if (const auto* answer = std::get_if<bus::Answer>(&body)) {
    // Whoever asked waits.
    return send(bus::Answer{.channel = answer->channel,
                            .question = answer->question,
                            .ok = false,
                            .value = {},
                            .code = Code::kTooLarge,
                            .reason = "too_large",
                            .message = "the result exceeds the hub's message size limit"});
  }
  // The host would end the connection, and hear the same on the next. So its answer is given here.
  later([this, refusal = refusal_of(body, too_large(url_of(body)))] { on_body(refusal); });
}

/// A deadline is on this syncer's clock until it is sent.
void Syncer::send_request(const bus::Body& body) {
  const auto* const call = std::get_if<bus::Execute>(&body);
  if (call == nullptr || call->deadline_ms == 0) return send(body);
  const Duration deadline = std::chrono::milliseconds(call->deadline_ms);
  if (clock_.now() >= deadline)
    return later([this, refusal = refusal_of(body, bus::missed_deadline())] { on_body(refusal); });
  bus::Execute sent = *call;
  sent.deadline_ms = link_.host_clock().earliest_at(deadline);
  send(sent);
}

void Syncer::request_file(bus::File request, Requests::Done done) {
  if (down_)
    return later(
        [done = std::move(done),
         error = hopeless() != nullptr ? *down_ : offline_for_files(*down_)] { done(error); });
  const std::string url = request.url;
  once_shared(url, [this, request = std::move(request),
                    done = std::move(done)](const Result<void>& shared) {
    shared.ok() ? this->request(request, Repeat::kNo, done) : done(shared.error());
  });
}

void Syncer::withdrawably(std::shared_ptr<Withdrawal> withdrawal, FunctionRef<void()> start) {
  withdrawal_.swap(withdrawal);
  const Handle restore([&] { withdrawal_ = std::move(withdrawal); });
  start();
}

Done<void> Syncer::withdrawable(Done<void> next) {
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

void Syncer::request_for_caller(bus::Body body, Repeat repeat, Requests::Done done) {
  if (hopeless() != nullptr) return request(std::move(body), repeat, std::move(done));
  std::string held_by;
  if (const std::string* const url = store_ ? bus::url_in(body) : nullptr) {
    const Result<std::string> canonical = own_url(*url, identity_);
    const auto known = canonical.ok() ? replica(*canonical) : nullptr;
    if (known && is_being_created(*known)) held_by = *canonical;
  }
  requests_.add(std::move(body), repeat, std::move(done), std::move(withdrawal_), held_by);
}

void Syncer::request(bus::Body body, Repeat repeat, Requests::Done done) {
  if (const Error* why = hopeless()) {
    later([done, error = *why] { done(error); });
    return;
  }
  requests_.add(std::move(body), repeat, std::move(done));
}

const Error* Syncer::hopeless() const {
  if (final_) return &*final_;
  const bool revoked = down_ && down_->code() == Code::kUnauthenticated && !options_.link.new_token;
  return revoked ? &*down_ : nullptr;
}

void Syncer::once_shared(const std::string& url, Done<void> then) {
  const Result<std::string> canonical = own_url(url, identity_);
  const auto known = canonical.ok() ? replica(*canonical) : nullptr;
  if (!known || known->confirmed()) return then({});
  if (known->resolver().held())
    return later([then, error = *known->resolver().held()] { then(error); });
  flushes_.add_with_timeout(
      {.targets = {{known, 0}},
       .done = withdrawable([this, url, known, then](const Result<void>& done) {
         if (!done.ok()) return then(done);
         // Whoever made it was told that it cannot be.
         known->ended() ? then(*known->ended()) : once_shared(url, then);
       })});
}

void Syncer::request_of_shared(bus::Body body, Repeat repeat, Done<void> done) {
  const std::string url = url_of(body);
  once_shared(url, [this, body = std::move(body), repeat, done](const Result<void>& shared) {
    shared.ok() ? request_done(body, repeat, done) : done(shared);
  });
}

Done<void> Syncer::once_in_force(const std::string& url, Done<void> done) {
  return [this, url, done = std::move(done)](const Result<void>& result) {
    const Result<std::string> canonical = own_url(url, identity_);
    if (!result.ok() || !canonical.ok() || !follows(*canonical)) return done(result);
    // `changed` follows `done`, where anything has changed: it is here before any later answer.
    request(bus::Describe{.url = url}, Repeat::kNo, [done](const Result<Answer>&) { done({}); });
  };
}

void Syncer::request_done(bus::Body body, Repeat repeat, Done<void> done) {
  request_for_caller(std::move(body), repeat, [done = std::move(done)](Result<Answer> answer) {
    const Result<bus::Done> finished = expect<bus::Done>(std::move(answer));
    done(finished.ok() ? Result<void>() : Result<void>(finished.error()));
  });
}

void Syncer::request_value(bus::Body body, Repeat repeat, Done<Value> done) {
  request_for_caller(std::move(body), repeat, [done = std::move(done)](Result<Answer> answer) {
    if (answer.ok() && std::holds_alternative<bus::Done>(answer->body)) return done(Value());
    Result<bus::ValueReply> reply = expect<bus::ValueReply>(std::move(answer));
    if (!reply.ok()) return done(reply.error());
    done(std::move(reply->value));
  });
}

void Syncer::give_up_connection(const std::string& why) {
  log::warning("sync", why + "; reconnecting");
  link_.restart(why);
}

void Syncer::on_open(Replica& replica, bus::Channel channel) {
  held_back_.erase(replica.url());  // It sends by itself once it is ready.
  channels_[channel] = replica.weak_from_this();
  talks_.follow(replica.url(), channel);
  local_.copies().touch(replica.url(), LocalCopies::Change::kRemote);
}

void Syncer::on_close(bus::Channel channel) {
  const auto node = channels_.extract(channel);
  if (node.empty()) return;
  if (const auto replica = node.mapped().lock()) talks_.follow(replica->url(), 0);
}

void Syncer::on_queued(Replica& replica) {
  status_.note_write();
  local_.copies().touch(replica.url(), LocalCopies::Change::kLocal);
}

void Syncer::on_settled(Replica& replica) {
  local_.requests().on_settled(replica);
  local_.copies().touch(replica.url());
  if (!is_being_created(replica)) requests_.release(replica.url(), why_not_created(replica));
  flushes_.finish_later();
  status_.touch();
  if (closed_) closed_->unload_later();
}

void Syncer::on_rejected(Replica& replica, const Error& error) {
  status_.touch();
  if (options_.hooks.on_rejected) options_.hooks.on_rejected(replica.url(), error);
}

void Syncer::on_violation(Replica& replica, const Error& error) {
  if (options_.hooks.on_violation) options_.hooks.on_violation(replica.url(), error);
}

void Syncer::on_ended(Replica& replica) {
  const auto self = replica.shared_from_this();
  leaving_.erase(&replica);
  status_.touch();
  // One that awaits an upgrade keeps its URL, so that no new copy replaces its stored queue.
  if (!replica.awaits_upgrade()) {
    if (ended_.empty()) later([this] { retire_ended(); });
    ended_.push_back(self);
    last_copies_[replica.url()] = replica.live();
    if (const auto found = replicas_.find(replica.url());
        found != replicas_.end() && found->second == self) {
      replicas_.erase(found);
      on_not_created(replica, *replica.ended());  // Where its create still waits.
    }
  }
  local_.on_ended(replica);
  talks_.forget(replica.url());
  denied_.erase(replica.url());
  if (replica.ended()->code() == Code::kDenied) denied_.emplace(replica.url(), *replica.ended());
  replica.live()->end(*replica.ended());
  if (options_.hooks.on_ended && replica.ended())
    options_.hooks.on_ended(replica.url(), *replica.ended());
}

void Syncer::retire_ended() {
  for (const auto& replica : std::exchange(ended_, {})) replica->live()->retire(*replica->ended());
  if (last_copies_.size() < sweep_copies_at_) return;
  std::erase_if(last_copies_, [](const auto& copy) { return copy.second.expired(); });
  sweep_copies_at_ = 2 * last_copies_.size();
}

void Syncer::later(std::function<void()> task) {
  executor_.post(scope_.bind([task = std::move(task)] { task(); }));
}

std::shared_ptr<Replica> Syncer::replica(const std::string& url) const {
  const auto found = replicas_.find(url);
  return found == replicas_.end() ? nullptr : found->second;
}

void Syncer::trace(bool sent, const bus::Body& body) const {
  if (message_trace_) message_trace_(sent, bus::name_of(body), url_of(body));
}

std::string Syncer::url_of(const bus::Body& body) const {
  if (const std::string* url = bus::url_in(body)) return *url;
  if (const bus::Channel* channel = bus::channel_in(body)) {
    if (const auto found = channels_.find(*channel); found != channels_.end()) {
      if (const auto replica = found->second.lock()) return replica->url();
    }
  }
  const bus::RequestId request = bus::request_of(body);
  const bus::Body* asked = request == 0 ? nullptr : requests_.find(request);
  const std::string* url = asked == nullptr ? nullptr : bus::url_in(*asked);
  return url == nullptr ? "" : *url;
}

}  // namespace syncline::sync
